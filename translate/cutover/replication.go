package cutover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A move waits for the replication lag while the applications are stopped. So before anything is stopped, each partition
// with lag must be seen to get records. A diagnosis without findings does not show that: it allows MirrorMaker 2
// minutes for a restart.
const (
	arrivalTimeout = 10 * time.Second
	arrivalPoll    = 250 * time.Millisecond
)

// awaitArrivals waits until the target of each partition with lag has grown since the plan was made. It returns those
// whose target has not.
func (r *route) awaitArrivals(ctx context.Context, p *plan.Plan) (standing []plan.LogEnd, _ error) {
	standing = slices.DeleteFunc(slices.Clone(p.LogEnds), func(e plan.LogEnd) bool { return e.Unreplicated <= 0 })
	for deadline := r.Now().Add(arrivalTimeout); len(standing) > 0; {
		var topics []string
		for _, e := range standing {
			topics = append(topics, e.To.Topic)
		}
		ends, _, err := r.to.logEnds(ctx, sortedSet(topics))
		if err != nil {
			return nil, err
		}
		hasGrown := func(e plan.LogEnd) bool { return e.TargetEnd >= 0 && offsetIn(ends, e.To) > e.TargetEnd }
		standing = slices.DeleteFunc(standing, hasGrown)
		if len(standing) == 0 || !r.Now().Before(deadline) {
			break
		}
		if err := r.Sleep(ctx, arrivalPoll); err != nil {
			return nil, r.to.wrapReadError(err)
		}
	}
	return standing, nil
}

// arrivalObstacles returns an obstacle if the move would wait for replication that is not seen to work.
func (r *route) arrivalObstacles(ctx context.Context, p *plan.Plan) ([]Obstacle, error) {
	if r.isAccepted(AcceptLag) {
		return nil, nil
	}
	standing, err := r.awaitArrivals(ctx, p)
	return r.noArrivalsObstacle(standing), err
}

func (r *route) noArrivalsObstacle(standing []plan.LogEnd) []Obstacle {
	if len(standing) == 0 {
		return nil
	}
	lag, flow := lagWaitOf(standing), r.direction()
	return []Obstacle{{
		ID:     UnknownReplication,
		Title:  "Replication was not seen to work",
		Topics: lag.Names,
		Cause: fmt.Sprintf("the replication lag is %s in %s, of which none arrived on %q within %s",
			finding.CountWithNoun(int(lag.Records), "record"), finding.CountWithNoun(len(standing), "partition"),
			flow.Target, finding.FormatAge(arrivalTimeout.Milliseconds())),
		Impact: "The applications would stay stopped while the move waits for these records.",
		Fix: textFix("Leave the applications running. Make sure that MirrorMaker 2 runs, and try again. A flow needs two "+
			"or three minutes to start. If the lag stays, mm2doctor diagnose --flow %s:%s shows why.", flow.Source, flow.Target),
		IsAcceptable: true,
	}}
}

// withReturnLag revises the obstacles of a failback's plan, which takes records that are on their way back for missing.
func (r *route) withReturnLag(ctx context.Context, obstacles []Obstacle, p *plan.Plan) ([]Obstacle, error) {
	standing, err := r.awaitArrivals(ctx, p)
	if givesUpRecords := len(standing) > 0 && r.isAccepted(AcceptLag); err != nil || givesUpRecords {
		return obstacles, err
	}
	obstacles = explainByReturnLag(obstacles, p)
	if len(standing) == 0 { // the move waits for the rest, and then checks again
		return slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.ID == AcceptLag }), nil
	}
	if hasObstacle(obstacles, AcceptLag) {
		return obstacles, nil
	}
	return append(obstacles, r.noArrivalsObstacle(standing)...), nil
}

// recheckArrivals stops a resumed move whose replication has ceased since its readiness check. Once the consumers are
// stopped, that would only prolong the downtime.
func (r *runner) recheckArrivals(ctx context.Context) error {
	groups, err := r.from.groups(ctx, r.move.groupIDs())
	if err != nil || len(activity{groups: groups}.runningGroups()) == 0 {
		return err
	}
	c, err := r.newCandidatePlan(ctx)
	if err != nil {
		return err
	}
	obstacles, err := r.arrivalObstacles(ctx, c.plan)
	if err != nil {
		return err
	}
	return r.stopOnObstacles(obstacles, nil)
}
