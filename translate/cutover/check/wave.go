package check

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Result is the report of a readiness check, with what a move that begins must record beside it.
type Result struct {
	*cutover.Readiness
	Plan           *plan.Plan // nil if the check has ended before it
	Inventory      *saved.Inventory
	UsesReturnFlow bool
	OtherFlows     []history.OtherFlow
	TakesAll       bool            // see history.Move.TakesAll
	UnsetGroups    plan.Shortfalls // selected groups that a failover cannot move; see plan.Plan.UnsetGroups

	selectedGroups []string // Groups, with the optional ones that stay behind
}

// SaveWave stores a wave to whose history the check has added topics.
type SaveWave func(*history.Wave) error

// Wave runs the readiness check on connected clusters. It changes nothing there, and no file unless through save.
func Wave(ctx context.Context, in *read.Reader, s *situation.Situation, save SaveWave) (*Result, error) {
	in.Pair(ctx, s)
	found := &Result{Readiness: s.NewReadiness(in.Now())}
	obstacles, err := findObstacles(ctx, in, s, found, save)
	if err != nil {
		return nil, err
	}
	obstacles = append(obstacles, checkRehearsal(in, s, found.Plan)...)
	found.RefusedGroups = ofplan.RefusedGroups(found.Plan)
	obstacle.SetVerdict(s, found.Readiness, obstacles)
	return found, nil
}

// findObstacles returns all obstacles, accepted or not. It ends early where further ones would only be consequences, which
// also spares the reads that they need.
func findObstacles(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, save SaveWave,
) ([]cutover.Obstacle, error) {
	view, err := TakeInventory(ctx, in, s, found)
	if err != nil {
		return nil, err
	}
	change, err := in.FeedChange(ctx, s, view.Inventory)
	if err != nil {
		return nil, err
	}
	ofFeed := obstacle.Feed(s, change)
	if obstacle.AnyRemains(s, ofFeed) {
		return ofFeed, nil
	}

	scope.RecallChainedTopics(s, view)
	if scope.IsNothingKnown(s, view) {
		found.Notes = nil // the plan has them, and says where offsets could come from
		return addPlan(ctx, in, s, found), nil
	}
	if err := selectWave(s, found, view); err != nil {
		return nil, err
	}
	upstream := obstacle.NotOnSource(s, found.Groups, in.FlowWithFeeders(ctx, s, thirdcluster.UnmovedGroups(s, found.Groups)))
	if obstacle.AnyRemains(s, upstream) { // a plan would take synced offsets for the groups' own
		return slices.Concat(ofFeed, upstream), nil
	}
	if err := settleTopics(ctx, in, s, found, view, save); err != nil {
		return nil, err
	}

	var ofOffsets []cutover.Obstacle
	if s.IsSourceLost() {
		ofOffsets, err = checkFailover(ctx, in, s, found, view)
	} else {
		ofOffsets, err = checkReplication(ctx, in, s, found, view)
	}
	if err != nil || found.Plan == nil {
		return ofOffsets, err
	}

	obstacles := slices.Concat(obstacle.SyncTowardsHome(s, found.Groups, view), obstacle.TestOutput(s, found.Groups, view))
	obstacles = slices.Concat(obstacles, ofFeed, upstream, ofOffsets)
	ofApplications, err := checkApplications(ctx, in, s, found, view, obstacles)
	return slices.Concat(obstacles, ofApplications, checkOtherFlows(in, s, found)), err
}

// checkRehearsal returns what a dry run or a drill must find while there is time to mend it. p may be nil.
func checkRehearsal(in *read.Reader, s *situation.Situation, p *plan.Plan) []cutover.Obstacle {
	if !s.IsRehearsal && s.Drill == cutover.NoDrill {
		return nil
	}
	return append(obstacle.UnwritableHistory(in.Store.Dir, in.Store.CheckWritable()), obstacle.StaleState(p)...)
}
