package cutover

import (
	"context"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Check reports whether the selected groups could move. It writes nothing. A cluster that cannot be read makes the verdict Unknown.
func Check(ctx context.Context, q Request) (*Readiness, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}
	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	r, err := newRoute(reading, &q, &history.Wave{Selection: q.Selection, IsConsumersOnly: q.IsConsumersOnly}, waves)
	var ready *Readiness
	if err == nil {
		ready, err = r.check(reading)
	}
	if r == nil || ctx.Err() != nil || problem.KindOf(err) != problem.Incomplete {
		return ready, err
	}
	cause := operations.ToCodedError(err)
	ready = r.newReadiness()
	unread := Obstacle{
		ID:        cause.Code.String(),
		Title:     "A cluster could not be read",
		Cause:     cause.Cause.Error(),
		Fix:       textFix("%s", cause.Advice),
		IsUnknown: true,
	}
	if command := r.failoverAfter(err); command != "" {
		text := repair.Failover{Source: strconv.Quote(r.fromInfo.Alias)}.Condition()
		unread.Fix.Steps = []finding.FixStep{{Text: text, Command: command}}
	}
	ready.setVerdict([]Obstacle{unread}, nil)
	return ready, nil
}

func (r *route) check(ctx context.Context) (*Readiness, error) {
	r.readPair(ctx)
	x := r.newReadiness()
	obstacles, err := r.findObstacles(ctx, x)
	if err != nil {
		return nil, err
	}
	x.setVerdict(obstacles, r.acceptedIDs())
	return x, nil
}

// findObstacles selects the wave, and fills in x.
func (r *route) findObstacles(ctx context.Context, x *Readiness) (obstacles []Obstacle, _ error) {
	v, err := r.readInventory(ctx, x)
	if err != nil {
		return nil, err
	}
	if isNothingKnown := r.isSourceLost() && len(v.inventory.Consumed)+len(r.followingTopics()) == 0; isNothingKnown {
		x.Notes = nil // the plan has them, and says where offsets could come from
		return r.addPlan(ctx, x), nil
	}
	if x.Set, err = r.selectSet(v); err == nil {
		err = r.addLackingTopics(ctx, x, v)
	}
	if err != nil {
		return nil, err
	}
	if !x.IsConsumersOnly {
		x.LinkedSets = v.linkedSets(x.Groups)
	}
	if r.isSourceLost() {
		obstacles, err = r.checkFailover(ctx, x, v)
	} else {
		obstacles, err = r.checkReplication(ctx, x, v)
	}
	if err != nil || x.plan == nil {
		return obstacles, err
	}
	return r.checkApplications(ctx, x, v, obstacles)
}

// readInventory also sets r.sourceTopics.
func (r *route) readInventory(ctx context.Context, x *Readiness) (*sourceView, error) {
	if r.isSourceLost() {
		return r.recallInventory(ctx, x)
	}
	started := r.Now()
	known, err := r.from.inventory(ctx)
	if err != nil {
		return nil, err
	}
	inventory.NewReader(r.from.client).AddPipelines(ctx, known, nil)
	known.ReadAt, r.sourceTopics, x.inventory = started.UnixMilli(), known.Consumed, known
	return newSourceView(r.from.alias, known), nil
}

// checkReplication finds what keeps the wave's records and offsets from the target. It sets x.plan, unless a flow must
// be set up or repaired first.
func (r *route) checkReplication(ctx context.Context, x *Readiness, v *sourceView) ([]Obstacle, error) {
	returnFlow, isUsed, err := r.checkReturnFlow(ctx, x.Topics)
	if err != nil {
		return nil, err
	}
	x.usesReturnFlow = isUsed
	loops, err := r.loopObstacles(ctx)
	if err != nil {
		return nil, err
	}
	// If the flow that replicates records back is missing, go no further: other obstacles would be its consequences.
	if len(returnFlow) > 0 {
		unapplied := r.unappliedSpecObstacles()
		if len(unapplied) > 0 && !r.isAccepted(unapplied[0].ID) {
			// The steps follow from the spec. If its exclusion is not in effect, they could start a loop.
			returnFlow = nil
			x.Notes = append(x.Notes, "This move also needs a return flow. Its steps are shown once the resource is applied.")
		}
		return slices.Concat(unapplied, withoutIDsOf(returnFlow, loops), returnFlow), nil
	}
	diagnosed, err := r.diagnose(ctx, x, v)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(r.unappliedSpecObstacles(), loops, withoutIDsOf(loops, diagnosed))
	// The same holds for a flow that does not run.
	if down := codes.SourceConnectorNotWorking.String(); isUsed && hasObstacle(obstacles, down) && !r.isAccepted(down) {
		return obstacles, nil
	}
	if x.plan, err = r.plan(ctx, x.Set, false); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(x.plan.Groups, func(g plan.Group) bool { return g.Persistence.IsPrevented }) {
		// The operator has switched off the sync for these groups, as the fix of MM2D-710 says.
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.IsFailoverOnly })
	}
	obstacles = append(obstacles, r.addPlan(ctx, x)...)
	if isUsed && !r.isActiveActive() {
		if obstacles, err = r.withReturnLag(ctx, obstacles, x.plan); err != nil {
			return nil, err
		}
	} else if remaining, _ := splitAccepted(obstacles, r.acceptedIDs()); len(remaining) == 0 { // otherwise not worth the wait
		standing, err := r.arrivalObstacles(ctx, x.plan)
		if err != nil {
			return nil, err
		}
		obstacles = append(obstacles, standing...)
	}
	return obstacles, nil
}
