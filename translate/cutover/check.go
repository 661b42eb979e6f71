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

// Check reports whether the selected groups could move. It writes nothing. A cluster that cannot be read makes the
// verdict Unknown.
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

	isClusterUnreadable := r != nil && ctx.Err() == nil && problem.KindOf(err) == problem.Incomplete
	if !isClusterUnreadable {
		return ready, err
	}
	ready = r.newReadiness()
	unread := r.unreadableClusterObstacle(err)
	ready.setVerdict([]Obstacle{unread}, nil)
	return ready, nil
}

// unreadableClusterObstacle converts the error of a failed read into an obstacle, that is, a reason not to move yet. If
// the source could not be read, the obstacle's fix also offers a failover.
func (r *route) unreadableClusterObstacle(err error) Obstacle {
	cause := operations.ToCodedError(err)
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
	return unread
}

// check runs the readiness check on connected clusters.
func (r *route) check(ctx context.Context) (*Readiness, error) {
	r.readPair(ctx)
	ready := r.newReadiness()
	obstacles, err := r.findObstacles(ctx, ready)
	if err != nil {
		return nil, err
	}
	obstacles = append(obstacles, r.rehearsalObstacles(ready.plan)...)
	ready.setVerdict(r.obstaclesOfDrill(obstacles), r.acceptedIDs())
	return ready, nil
}

// findObstacles selects the wave (the groups and topics that move together), checks its replication and its
// applications, and returns all obstacles, accepted or not. It fills in ready, except for the verdict.
func (r *route) findObstacles(ctx context.Context, ready *Readiness) (obstacles []Obstacle, _ error) {
	view, err := r.readInventory(ctx, ready)
	if err != nil {
		return nil, err
	}
	feed, err := r.checkFeed(ctx, ready)
	if remaining, _ := splitAccepted(feed, r.acceptedIDs()); err != nil || len(remaining) > 0 {
		return feed, err // other obstacles would be its consequences
	}
	r.recallChainedTopics(view)
	isNothingKnown := r.isSourceLost() && len(view.inventory.Consumed)+len(r.followingTopics()) == 0
	if isNothingKnown {
		ready.Notes = nil // the plan has them, and says where offsets could come from
		return r.addPlan(ctx, ready), nil
	}

	ready.Set, err = r.selectSet(view)
	if err != nil {
		return nil, err
	}
	upstream := r.upstreamGroupObstacles(ctx, ready.Groups)
	if len(upstream) > 0 && !r.isAccepted(NotOnSource) {
		return slices.Concat(feed, upstream), nil // a plan would take synced offsets for the groups' own
	}
	if err := r.addLackingTopics(ctx, ready, view); err != nil {
		return nil, err
	}
	if err := r.narrowToMovingParts(ctx, ready, view); err != nil {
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
	obstacles = slices.Concat(r.drillObstacles(ready.Groups, view), feed, upstream, obstacles)
	obstacles, err = r.checkApplications(ctx, ready, view, obstacles)
	return append(obstacles, r.checkOtherFlows(ready)...), err
}

// readInventory reads the source's groups and topics, and keeps them in ready.inventory. If the source is lost, it
// takes them from the state file and the checkpoints instead. In both cases it sets r.sourceTopics.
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
	known.ReadAt = started.UnixMilli()
	r.sourceTopics = known.Consumed
	ready.inventory = known
	return newSourceView(r.from.alias, known), nil
}

// checkReplication returns the obstacles to replicating the wave's records and translating its offsets. In a failback,
// it also checks the return flow, which replicates back the records produced since the previous move. It sets
// ready.plan, unless that flow must be set up or repaired first.
func (r *route) checkReplication(ctx context.Context, ready *Readiness, view *sourceView) ([]Obstacle, error) {
	missingReturnFlow, usesReturnFlow, err := r.checkReturnFlow(ctx, ready.Topics)
	if err != nil {
		return nil, err
	}
	ready.usesReturnFlow = usesReturnFlow
	mixed, err := r.mixedTopicsObstacle(ctx, ready.Topics)
	if err != nil || len(mixed) > 0 && !r.isAccepted(MixedTopics) { // no return flow is offered before that is settled
		return mixed, err
	}
	loops, err := r.loopObstacles(ctx)
	if err != nil {
		return nil, err
	}

	// If the flow that replicates records back is missing, go no further: other obstacles would be its consequences.
	if len(missingReturnFlow) > 0 {
		unapplied := r.unappliedSpecObstacles()
		if len(unapplied) > 0 && !r.isAccepted(unapplied[0].ID) {
			// The steps follow from the spec. If its exclusion is not in effect, they could start a loop.
			ready.note("This move also needs a return flow. Its steps are shown once the resource is applied.")
			return slices.Concat(unapplied, loops), nil
		}
		return slices.Concat(unapplied, withoutIDsOf(missingReturnFlow, loops), missingReturnFlow), nil
	}

	diagnosed, err := r.diagnose(ctx, ready, view)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(mixed, r.unappliedSpecObstacles(), loops, withoutIDsOf(loops, diagnosed))

	// Make no plan while the return flow is down: the plan's obstacles would only be consequences of that.
	connectorDown := codes.SourceConnectorNotWorking.String()
	if usesReturnFlow && hasObstacle(obstacles, connectorDown) && !r.isAccepted(connectorDown) {
		return obstacles, nil
	}
	return r.checkPlan(ctx, ready, obstacles)
}

// checkPlan translates the groups' current offsets into ready.plan. To the obstacles found so far, it adds those of
// the plan, and one if its replication lag is not seen to shrink.
func (r *route) checkPlan(ctx context.Context, ready *Readiness, obstacles []Obstacle) (_ []Obstacle, err error) {
	ready.plan, err = r.plan(ctx, ready.Set, forCheck)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(ready.plan.Groups, func(g plan.Group) bool { return g.Persistence.IsPrevented }) {
		// The operator has switched off the sync for these groups, as the fix of MM2D-710 says.
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.IsFailoverOnly })
	}
	obstacles = append(slices.DeleteFunc(obstacles, r.isCausedByOtherParts), r.addPlan(ctx, ready)...)

	if ready.usesReturnFlow && !r.isActiveActive() {
		return r.withReturnLag(ctx, obstacles, ready.plan)
	}
	if remaining, _ := splitAccepted(obstacles, r.acceptedIDs()); len(remaining) > 0 {
		return obstacles, nil // it is not worth waiting for records to arrive
	}
	stalled, err := r.arrivalObstacles(ctx, ready.plan)
	return append(obstacles, stalled...), err
}
