package cutover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A move waits for the replication lag while the applications are stopped. So before anything is stopped, each
// partition with lag must be seen to get records from MirrorMaker 2. A diagnosis without findings does not show that:
// it allows minutes for a restart.
const (
	arrivalTimeout = 10 * time.Second
	// maxConfirmationWait limits the wait for a connector that seldom stores its offsets.
	maxConfirmationWait = 3 * time.Minute
	minArrivalPoll      = time.Second
)

// awaitArrivals waits until MirrorMaker 2 has replicated records of each partition that had lag when the plan was made.
// It returns those for which that was not seen.
func (r *route) awaitArrivals(ctx context.Context, p *plan.Plan) (stalled []plan.LogEnd, _ error) {
	stalled = slices.DeleteFunc(slices.Clone(p.LogEnds), func(e plan.LogEnd) bool { return e.Unreplicated <= 0 })
	s := r.sessionFor(nil)
	defer s.Close()
	if len(stalled) == 0 || !r.selectOwnFlow(s) {
		return stalled, nil
	}

	s.Request.AllReplicatedTopics = true
	s.ReadIncrementally()
	first, err := s.TakeSnapshot(ctx)
	for latest, began := first, r.Now(); err == nil; {
		var timeout time.Duration
		stalled, timeout = withoutArrivals(stalled, latest)
		waited := r.Now().Sub(began)
		if len(stalled) == 0 || waited >= timeout {
			return stalled, nil
		}
		if err = r.Sleep(ctx, max(minArrivalPoll, waited/4)); err == nil {
			latest, err = s.TakeSnapshotWithPrevious(ctx, first)
		}
	}
	return nil, r.to.wrapReadError(err)
}

// withoutArrivals returns the partitions for which the snapshot does not confirm that MirrorMaker 2 has replicated a
// record since the plan, and how long to wait for them in total. If any of them has got no record at all, that is
// arrivalTimeout. Otherwise it is the time that the connector may take to store its offsets, which would confirm that
// it wrote the new records.
func withoutArrivals(ends []plan.LogEnd, s *snapshot.Snapshot) (stalled []plan.LogEnd, timeout time.Duration) {
	f := flow.NewModel(s).Flows[0]
	timeout = time.Duration(activity.ReplicationDeadlines(f).TraceMs) * time.Millisecond
	timeout = min(max(timeout, arrivalTimeout), maxConfirmationWait)
	for _, e := range ends {
		switch activity.Progress(f.ResolveGroupPartition("", e.From.Topic, e.From.Partition)).ArrivalSince(e.TargetEnd) {
		case lag.NoArrival:
			stalled = append(stalled, e)
			timeout = arrivalTimeout
		case lag.UnconfirmedArrival:
			stalled = append(stalled, e)
		}
	}
	return stalled, timeout
}

// arrivalObstacles waits for records to reach the partitions with replication lag, and returns an obstacle (a reason
// not to move yet) if that is not seen for some of them. With --accept lag, it checks nothing.
func (r *route) arrivalObstacles(ctx context.Context, p *plan.Plan) ([]Obstacle, error) {
	if r.isAccepted(AcceptLag) {
		return nil, nil
	}
	stalled, err := r.awaitArrivals(ctx, p)
	return r.noArrivalsObstacle(stalled), err
}

// noArrivalsObstacle returns the obstacle for partitions whose replication has stalled, or nil if there are none.
func (r *route) noArrivalsObstacle(stalled []plan.LogEnd) []Obstacle {
	if len(stalled) == 0 {
		return nil
	}
	waiting := lagWaitOf(stalled)
	id := r.direction()
	return []Obstacle{{
		ID:     UnknownReplication,
		Title:  "Replication was not seen to work",
		Topics: waiting.Names,
		Cause: fmt.Sprintf("the replication lag is %s in %s, and MirrorMaker 2 was not seen to "+
			"replicate any of them to %q",
			finding.CountWithNoun(int(waiting.Records), "record"), finding.CountWithNoun(len(stalled), "partition"), id.Target),
		Impact: "The applications would stay stopped while the move waits for these records.",
		Fix: textFix("Leave the applications running. Make sure that MirrorMaker 2 runs, and try again. "+
			"A flow needs two or three minutes to start. If the lag stays, mm2doctor diagnose --flow %s:%s shows why.",
			id.Source, id.Target),
		IsAcceptable: true,
	}}
}

// withReturnLag revises the obstacles of a failback, whose plan reports records as missing while they are still being
// replicated back. If records are seen to arrive, it drops those obstacles. If replication has stalled, it reports that
// in their place, unless the operator has given up the records with --accept lag.
func (r *route) withReturnLag(obstacles []Obstacle, p *plan.Plan, stalled []plan.LogEnd) []Obstacle {
	if givesUpRecords := len(stalled) > 0 && r.isAccepted(AcceptLag); givesUpRecords {
		return obstacles
	}
	obstacles = explainByReturnLag(obstacles, p)
	if len(stalled) == 0 { // the move waits for the rest, and then checks again
		return slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.ID == AcceptLag })
	}
	if hasObstacle(obstacles, AcceptLag) {
		return obstacles
	}
	return append(obstacles, r.noArrivalsObstacle(stalled)...)
}

// recheckArrivals returns an error if replication has stalled since the readiness check of a resumed move. It skips the
// check if the consumers are stopped already, because it would only prolong the downtime.
func (r *runner) recheckArrivals(ctx context.Context) error {
	groups, err := r.from.groups(ctx, r.move.GroupIDs())
	if err != nil || len(clusterActivity{groups: groups}.runningGroups()) == 0 {
		return err
	}
	candidate, err := r.newCandidatePlan(ctx)
	if err != nil {
		return err
	}
	obstacles, err := r.arrivalObstacles(ctx, candidate.plan)
	if err != nil {
		return err
	}
	return r.stopOnObstacles(obstacles, nil)
}
