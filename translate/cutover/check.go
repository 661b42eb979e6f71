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
	ready := r.newReadiness()
	obstacles, err := r.findObstacles(ctx, ready)
	if err != nil {
		return nil, err
	}
	ready.setVerdict(obstacles, r.acceptedIDs())
	return ready, nil
}

// findObstacles selects the wave, and fills in ready.
func (r *route) findObstacles(ctx context.Context, ready *Readiness) (obstacles []Obstacle, _ error) {
	view, err := r.readInventory(ctx, ready)
	if err != nil {
		return nil, err
	}
	if isNothingKnown := r.isSourceLost() && len(view.inventory.Consumed)+len(r.followingTopics()) == 0; isNothingKnown {
		ready.Notes = nil // the plan has them, and says where offsets could come from
		return r.addPlan(ctx, ready), nil
	}
	if ready.Set, err = r.selectSet(view); err == nil {
		err = r.addLackingTopics(ctx, ready, view)
	}
	if err != nil {
		return nil, err
	}
	if !ready.IsConsumersOnly {
		ready.LinkedSets = view.linkedSets(ready.Groups)
	}
	if r.isSourceLost() {
		obstacles, err = r.checkFailover(ctx, ready, view)
	} else {
		obstacles, err = r.checkReplication(ctx, ready, view)
	}
	if err != nil || ready.plan == nil {
		return obstacles, err
	}
	return r.checkApplications(ctx, ready, view, obstacles)
}

// readInventory also sets r.sourceTopics.
func (r *route) readInventory(ctx context.Context, ready *Readiness) (*sourceView, error) {
	if r.isSourceLost() {
		return r.recallInventory(ctx, ready)
	}
	started := r.Now()
	known, err := r.from.inventory(ctx)
	if err != nil {
		return nil, err
	}
	inventory.NewReader(r.from.client).AddPipelines(ctx, known, nil)
	known.ReadAt, r.sourceTopics, ready.inventory = started.UnixMilli(), known.Consumed, known
	return newSourceView(r.from.alias, known), nil
}

// checkReplication finds what keeps the wave's records and offsets from the target. It sets ready.plan, unless a flow must
// be set up or repaired first.
func (r *route) checkReplication(ctx context.Context, ready *Readiness, view *sourceView) ([]Obstacle, error) {
	returnFlow, isUsed, err := r.checkReturnFlow(ctx, ready.Topics)
	if err != nil {
		return nil, err
	}
	ready.usesReturnFlow = isUsed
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
			ready.Notes = append(ready.Notes, "This move also needs a return flow. Its steps are shown once the resource is applied.")
		}
		return slices.Concat(unapplied, withoutIDsOf(returnFlow, loops), returnFlow), nil
	}
	diagnosed, err := r.diagnose(ctx, ready, view)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(r.unappliedSpecObstacles(), loops, withoutIDsOf(loops, diagnosed))
	// The same holds for a flow that does not run.
	if down := codes.SourceConnectorNotWorking.String(); isUsed && hasObstacle(obstacles, down) && !r.isAccepted(down) {
		return obstacles, nil
	}
	if ready.plan, err = r.plan(ctx, ready.Set, false); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(ready.plan.Groups, func(g plan.Group) bool { return g.Persistence.IsPrevented }) {
		// The operator has switched off the sync for these groups, as the fix of MM2D-710 says.
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.IsFailoverOnly })
	}
	obstacles = append(obstacles, r.addPlan(ctx, ready)...)
	if isUsed && !r.isActiveActive() {
		if obstacles, err = r.withReturnLag(ctx, obstacles, ready.plan); err != nil {
			return nil, err
		}
	} else if remaining, _ := splitAccepted(obstacles, r.acceptedIDs()); len(remaining) == 0 { // otherwise not worth the wait
		standing, err := r.arrivalObstacles(ctx, ready.plan)
		if err != nil {
			return nil, err
		}
		obstacles = append(obstacles, standing...)
	}
	return obstacles, nil
}
