package cutover

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/apply"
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
	if err == nil {
		var found *checkResult
		if found, err = r.check(reading, func(*history.Wave) error { return nil }); err == nil {
			return found.Readiness, nil
		}
	}

	isClusterUnreadable := r != nil && ctx.Err() == nil && problem.KindOf(err) == problem.Incomplete
	if !isClusterUnreadable {
		return nil, err
	}
	ready := r.newReadiness(r.Now())
	r.setVerdict(ready, r.unreadableClusterObstacle(operations.ToCodedError(err), r.failoverAfter(err)))
	return ready, nil
}

// unreadableClusterObstacle converts the error of a failed read into an obstacle. failover is the command line to offer if
// the source is lost for good, or "".
func (r *route) unreadableClusterObstacle(cause *problem.Error, failover string) []Obstacle {
	unread := Obstacle{
		ID:        cause.Code.String(),
		Title:     "A cluster could not be read",
		Cause:     cause.Cause.Error(),
		Fix:       textFix("%s", cause.Advice),
		IsUnknown: true,
	}
	if failover != "" {
		text := repair.Failover{Source: strconv.Quote(r.fromInfo.Alias)}.Condition()
		unread.Fix.Steps = []finding.FixStep{{Text: text, Command: failover}}
	}
	return []Obstacle{unread}
}

// checkResult is the report of a readiness check, with what a move that begins must record beside it.
type checkResult struct {
	*Readiness
	plan           *plan.Plan // nil if the check has ended before it
	inventory      *saved.Inventory
	usesReturnFlow bool
	otherFlows     []history.OtherFlow
	takesAll       bool            // see history.Move.TakesAll
	unsetGroups    plan.Shortfalls // selected groups that a failover cannot move; see plan.Plan.UnsetGroups
}

// saveWave stores a wave to whose history the check has added topics.
type saveWave func(*history.Wave) error

// check runs the readiness check on connected clusters. It changes nothing there, and no file unless through save.
func (r *route) check(ctx context.Context, save saveWave) (*checkResult, error) {
	r.readPair(ctx)
	found := &checkResult{Readiness: r.newReadiness(r.Now())}
	obstacles, err := r.findObstacles(ctx, found, save)
	if err != nil {
		return nil, err
	}
	obstacles = append(obstacles, r.checkRehearsal(found.plan)...)
	found.RefusedGroups = refusedGroups(found.plan)
	r.setVerdict(found.Readiness, obstacles)
	return found, nil
}

// findObstacles returns all obstacles, accepted or not. It ends early where further ones would only be consequences, which
// also spares the reads that they need.
func (r *route) findObstacles(ctx context.Context, found *checkResult, save saveWave) ([]Obstacle, error) {
	view, err := r.takeInventory(ctx, found)
	if err != nil {
		return nil, err
	}
	change, err := r.readFeedChange(ctx, view.inventory)
	if err != nil {
		return nil, err
	}
	ofFeed := r.feedObstacle(change)
	if r.isBlockedBy(ofFeed) {
		return ofFeed, nil
	}

	r.recallChainedTopics(view)
	if r.isNothingKnown(view) {
		found.Notes = nil // the plan has them, and says where offsets could come from
		return r.addPlan(ctx, found), nil
	}
	if err := r.selectWave(found, view); err != nil {
		return nil, err
	}
	upstream := r.upstreamGroupObstacles(found.Groups, r.readFlowWithFeeders(ctx, r.unmovedGroups(found.Groups)))
	if r.isBlockedBy(upstream) { // a plan would take synced offsets for the groups' own
		return slices.Concat(ofFeed, upstream), nil
	}
	if err := r.settleTopics(ctx, found, view, save); err != nil {
		return nil, err
	}

	var ofOffsets []Obstacle
	if r.isSourceLost() {
		ofOffsets, err = r.checkFailover(ctx, found, view)
	} else {
		ofOffsets, err = r.checkReplication(ctx, found, view)
	}
	if err != nil || found.plan == nil {
		return ofOffsets, err
	}

	obstacles := slices.Concat(r.syncTowardsHomeObstacle(found.Groups, view), r.testOutputObstacle(found.Groups, view))
	obstacles = slices.Concat(obstacles, ofFeed, upstream, ofOffsets)
	ofApplications, err := r.checkApplications(ctx, found, view, obstacles)
	return slices.Concat(obstacles, ofApplications, r.checkOtherFlows(found)), err
}

// takeInventory returns the source's groups and topics. If the source is lost, they come from the state file and the
// checkpoints, and found.plan is set to a plan for all of them.
func (r *route) takeInventory(ctx context.Context, found *checkResult) (*sourceView, error) {
	if !r.isSourceLost() {
		view, err := r.readInventory(ctx)
		if err == nil {
			found.inventory = view.inventory
		}
		return view, err
	}
	all, err := r.readPlanOfAllGroups(ctx)
	if err != nil {
		return nil, err
	}
	found.plan = all
	found.unsetGroups = lists.Filter(all.UnsetGroups, func(unset plan.Shortfall) bool { return r.wouldFailOver(unset.Group) })
	found.note(r.unknownSourceNotes(all, found.unsetGroups)...)
	return r.recallInventory(all), nil
}

// selectWave sets the groups and topics that move.
func (r *route) selectWave(found *checkResult, view *sourceView) error {
	chosen, err := r.selectSet(view)
	if err != nil {
		return err
	}
	found.Set, found.takesAll = chosen.Set, chosen.takesAll
	r.previous, r.outputs = chosen.previous, chosen.outputs
	return nil
}

// settleTopics adds the topics that a failback must bring along, and removes those of the groups' other parts.
func (r *route) settleTopics(ctx context.Context, found *checkResult, view *sourceView, save saveWave) error {
	if err := r.addLackingTopics(ctx, found.Readiness, view, save); err != nil {
		return err
	}
	divided := r.groupsWithOtherParts(found.Groups, view)
	live, err := r.readSourceGroups(ctx, divided)
	if err != nil {
		return err
	}
	found.Topics, r.sourceTopics = r.narrowToMovingParts(found.Set, view, divided, live)
	found.Staying = r.stayingSubscriptions(found.Groups)
	found.note(r.stayingPartsNotes(found.Staying)...)
	if !found.IsConsumersOnly {
		found.LinkedSets = view.linkedSets(found.Groups)
	}
	return nil
}

// isNothingKnown reports whether a failover has neither groups nor producers to move.
func (r *route) isNothingKnown(view *sourceView) bool {
	return r.isSourceLost() && len(view.inventory.Consumed)+len(r.followingTopics()) == 0
}

// isBlockedBy reports whether the operator has yet to remove or accept one of the obstacles.
func (r *route) isBlockedBy(obstacles []Obstacle) bool {
	remaining, _ := splitAccepted(obstacles, r.acceptedIDs())
	return len(remaining) > 0
}

// refusedGroups returns the groups for which a plan sets no offsets. p may be nil.
func refusedGroups(p *plan.Plan) (groups []string) {
	for _, g := range cmp.Or(p, &plan.Plan{}).Groups {
		if g.Action == plan.ActionRefused {
			groups = append(groups, g.Group)
		}
	}
	return groups
}

// readInventory reads the groups and topics of a source that is not lost, and sets r.sourceTopics.
func (r *route) readInventory(ctx context.Context) (*sourceView, error) {
	started := r.Now()
	known, err := r.from.inventory(ctx)
	if err != nil {
		return nil, err
	}
	inventory.NewReader(r.from.client).AddPipelines(ctx, known, nil)
	known.ReadAt = started.UnixMilli()
	r.sourceTopics = known.Consumed
	return newSourceView(r.from.alias, known), nil
}

// readSourceGroups returns the members and offsets of groups on the source, or nil if that is lost.
func (r *route) readSourceGroups(ctx context.Context, ids []string) (map[string]apply.LiveGroup, error) {
	if len(ids) == 0 || r.isSourceLost() {
		return nil, nil
	}
	return r.from.groups(ctx, ids)
}

// checkReplication returns the obstacles to replicating the wave's records and translating its offsets. In a failback,
// it also checks the return flow, which replicates back the records produced since the previous move. It sets
// found.plan, unless that flow must be set up or repaired first.
func (r *route) checkReplication(ctx context.Context, found *checkResult, view *sourceView) ([]Obstacle, error) {
	back, err := r.readReturnFlow(ctx, found.Topics)
	if err != nil {
		return nil, err
	}
	found.usesReturnFlow = back.isNeeded
	mixedTopics, err := r.readMixedTopics(ctx, found.Topics)
	if err != nil {
		return nil, err
	}
	mixed := r.mixedTopicsObstacle(mixedTopics)
	if r.isBlockedBy(mixed) { // no return flow is offered before that is settled
		return mixed, nil
	}
	ofLoops, err := r.checkLoops(ctx)
	if err != nil {
		return nil, err
	}
	unapplied := unappliedSpecObstacles(r.readUnappliedSpecs())

	// If the flow that replicates records back is missing, go no further: other obstacles would be its consequences.
	if missing := r.returnFlowObstacle(back); len(missing) > 0 {
		if r.isBlockedBy(unapplied) { // the steps follow from the spec, and could start a loop if its exclusion is not in effect
			found.note(laterReturnFlowNote)
			return slices.Concat(unapplied, ofLoops), nil
		}
		return slices.Concat(unapplied, withoutIDsOf(missing, ofLoops), missing), nil
	}

	diagnosed, err := r.checkFlow(ctx, found, view)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(mixed, unapplied, ofLoops, withoutIDsOf(ofLoops, diagnosed))
	// Make no plan while the return flow is down: the plan's obstacles would only be consequences of that.
	connectorDown := codes.SourceConnectorNotWorking.String()
	if back.isNeeded && hasObstacle(obstacles, connectorDown) && !r.isAccepted(connectorDown) {
		return obstacles, nil
	}
	return r.checkPlan(ctx, found, obstacles)
}

const laterReturnFlowNote = "This move also needs a return flow. Its steps are shown once the resource is applied."

// checkPlan translates the groups' current offsets into found.plan. To the obstacles found so far, it adds those of
// the plan, and one if its replication lag is not seen to shrink.
func (r *route) checkPlan(ctx context.Context, found *checkResult, obstacles []Obstacle) (_ []Obstacle, err error) {
	found.plan, err = r.plan(ctx, found.Set, forCheck)
	if err != nil {
		return nil, err
	}
	obstacles = append(r.withoutRefutedByPlan(obstacles, found.plan), r.addPlan(ctx, found)...)
	if found.usesReturnFlow && !r.isActiveActive() {
		stalled, err := r.awaitArrivals(ctx, found.plan)
		if err != nil {
			return nil, err
		}
		return r.withReturnLag(obstacles, found.plan, stalled), nil
	}
	if r.isBlockedBy(obstacles) {
		return obstacles, nil // it is not worth waiting for records to arrive
	}
	stalled, err := r.arrivalObstacles(ctx, found.plan)
	return append(obstacles, stalled...), err
}

// withoutRefutedByPlan removes, in place, the obstacles of a diagnosis that do not hold for the move that p plans.
func (r *route) withoutRefutedByPlan(obstacles []Obstacle, p *plan.Plan) []Obstacle {
	if slices.ContainsFunc(p.Groups, func(g plan.Group) bool { return g.Persistence.IsPrevented }) {
		// The operator has switched off the sync for these groups, as the fix of MM2D-710 says.
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.IsFailoverOnly })
	}
	return slices.DeleteFunc(obstacles, func(o Obstacle) bool { return r.isCausedByOtherParts(o) })
}
