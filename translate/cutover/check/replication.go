package check

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkReplication returns the obstacles to replicating the wave's records and translating its offsets. In a failback,
// it also checks the return flow, which replicates back the records produced since the previous move. It sets
// found.Plan, unless that flow must be set up or repaired first.
func checkReplication(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, view *situation.SourceView,
) ([]cutover.Obstacle, error) {
	back, err := in.ReturnFlow(ctx, s, found.Topics)
	if err != nil {
		return nil, err
	}
	found.UsesReturnFlow = back.IsNeeded
	mixedTopics, err := in.MixedTopics(ctx, s, found.Topics)
	if err != nil {
		return nil, err
	}
	mixed := obstacle.MixedTopics(s, mixedTopics)
	if obstacle.AnyRemains(s, mixed) { // no return flow is offered before that is settled
		return mixed, nil
	}
	ofLoops, err := Loops(ctx, in, s)
	if err != nil {
		return nil, err
	}
	unapplied := obstacle.UnappliedSpecs(in.UnappliedSpecs(s))

	// If the flow that replicates records back is missing, go no further: other obstacles would be its consequences.
	if missing := obstacle.ReturnFlow(s, back); len(missing) > 0 {
		if obstacle.AnyRemains(s, unapplied) { // the steps follow from the spec, and could start a loop if its exclusion is not in effect
			found.AddNotes(note.LaterReturnFlow)
			return slices.Concat(unapplied, ofLoops), nil
		}
		return slices.Concat(unapplied, obstacle.WithoutIDsOf(missing, ofLoops), missing), nil
	}

	diagnosed, err := checkFlow(ctx, in, s, found, view)
	if err != nil {
		return nil, err
	}
	obstacles := slices.Concat(mixed, unapplied, ofLoops, obstacle.WithoutIDsOf(ofLoops, diagnosed))
	// Make no plan while the return flow is down: the plan's obstacles would only be consequences of that.
	connectorDown := codes.SourceConnectorNotWorking.String()
	if back.IsNeeded && obstacle.Has(obstacles, connectorDown) && !s.IsAccepted(connectorDown) {
		return obstacles, nil
	}
	return checkPlan(ctx, in, s, found, obstacles)
}

// Loops returns obstacles (reasons not to move yet) for topics that are, or may be, replicated in a loop
// between the two clusters.
func Loops(ctx context.Context, in *read.Reader, s *situation.Situation) ([]cutover.Obstacle, error) {
	report, err := in.Loops(ctx, s)
	if err != nil {
		return nil, err
	}
	obstacles, _ := obstacle.OfDiagnosis(report, false)
	return obstacles, nil
}

// checkFlow returns the obstacles that a diagnosis finds in the flow which replicates the wave's records to the target. On the
// groups' first move, it also sets the cost of a failover and the topics that no group consumes.
func checkFlow(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, view *situation.SourceView,
) ([]cutover.Obstacle, error) {
	report, err := in.Diagnosis(ctx, s, s.RequiredGroups(found.Groups), found.UsesReturnFlow)
	if report == nil {
		return nil, err
	}
	obstacles, notes := obstacle.OfFlow(s, report, found.Groups)
	found.AddNotes(notes...)
	if s.IsFirstMove(found.Groups) {
		found.Failover = note.FailoverCost(report)
		found.UnconsumedTopics = scope.TopicsInNoWave(s, report, view.UsedTopics(found.Topics))
	}
	return obstacles, nil
}

// checkPlan translates the groups' current offsets into found.Plan. To the obstacles found so far, it adds those of
// the plan, and one if its replication lag is not seen to shrink.
func checkPlan(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, obstacles []cutover.Obstacle,
) (_ []cutover.Obstacle, err error) {
	found.Plan, err = in.Plan(ctx, s, found.Set, read.ForCheck)
	if err != nil {
		return nil, err
	}
	obstacles = append(obstacle.WithoutRefutedByPlan(s, obstacles, found.Plan), addPlan(ctx, in, s, found)...)
	if found.UsesReturnFlow && !s.IsActiveActive() {
		stalled, err := in.AwaitArrivals(ctx, s, found.Plan)
		if err != nil {
			return nil, err
		}
		return obstacle.WithReturnLag(s, obstacles, found.Plan, stalled), nil
	}
	if obstacle.AnyRemains(s, obstacles) {
		return obstacles, nil // it is not worth waiting for records to arrive
	}
	stalled, err := Arrivals(ctx, in, s, found.Plan)
	return append(obstacles, stalled...), err
}

// addPlan copies the notes, offset totals, subscriptions and last known lag of found.Plan into the report, and returns the
// plan's obstacles. The optional groups that the plan lacks leave the wave.
func addPlan(ctx context.Context, in *read.Reader, s *situation.Situation, found *Result) []cutover.Obstacle {
	p := found.Plan
	found.Groups = nameset.Filter(found.Groups, func(id string) bool { return !s.StaysBehind(id, p) })
	obstacles, notes := obstacle.OfPlan(s, p, in.PlanFacts(ctx, s, p))
	found.AddNotes(notes...)
	kind, age := note.StateAge(s, p)
	found.AddNotesAs(kind, age...)

	found.Offsets = ofplan.TotalOffsets(p)
	found.LastLag = ofplan.LastKnownLag(p)
	hasOtherParts := ofplan.FindCaveat(p, plan.CaveatKeptTopics) != nil || len(found.Staying) > 0
	if topics := ofplan.TopicsToRead(p); hasOtherParts || history.RenamesTopics(ofplan.TopicMoves(p)) {
		found.Subscriptions = cutover.SubscriptionsOf(found.Groups, func(id string) []string { return topics[id] })
	}
	return obstacles
}

// Arrivals waits for records to reach the partitions with replication lag, and returns an obstacle (a reason
// not to move yet) if that is not seen for some of them. With --accept lag, it checks nothing.
func Arrivals(ctx context.Context, in *read.Reader, s *situation.Situation, p *plan.Plan) ([]cutover.Obstacle, error) {
	if s.IsAccepted(cutover.AcceptLag) {
		return nil, nil
	}
	stalled, err := in.AwaitArrivals(ctx, s, p)
	return obstacle.NoArrivals(s, stalled), err
}
