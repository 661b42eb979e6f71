package check

import (
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// FinalPlan returns the obstacles and notes of a plan that was made for the move m while its applications were stopped.
// source is the latest observation of that cluster.
func FinalPlan(
	ctx context.Context, in *read.Reader, s *situation.Situation, m *history.Move, p *plan.Plan, source sighting.Activity,
) (obstacles []cutover.Obstacle, notes []string, _ error) {
	obstacles, notes = obstacle.OfPlan(s, p, in.PlanFacts(ctx, s, p))
	if m.UsesReturnFlow && !s.IsAccepted(cutover.AcceptLag) {
		obstacles = obstacle.ExplainByReturnLag(obstacles, p)
	}
	if s.IsSourceLost() {
		return obstacles, notes, nil
	}
	lost, err := LostOffsets(in, s, p)
	if err != nil {
		return nil, nil, err
	}

	// Each consumed topic must be replicated, unless an accepted or unavoidable obstacle already names it.
	var consumed []string
	for _, g := range source.Groups {
		consumed = append(consumed, g.CommittedTopics()...)
	}
	for _, known := range slices.Concat(m.Accepted, m.Unavoidable) {
		consumed = nameset.Without(consumed, known.Topics)
	}
	unreplicated := obstacle.UnreplicatedTopics(obstacle.WithoutIgnoredTopics(s, sorted.Set(consumed), m.GroupIDs()), p, obstacles)

	outgoing := maps.Clone(source.Ends)
	maps.DeleteFunc(outgoing, func(topic string, _ []int64) bool { return producer.IsFilledFromTarget(s, topic) })
	return slices.Concat(obstacles, obstacle.UnknownEnds(p, outgoing), lost, unreplicated), notes, nil
}

// LostOffsets returns an obstacle (a reason not to move) if plan p lacks committed offsets that the readiness check has
// saved. It fails if the saved file cannot be read.
func LostOffsets(in *read.Reader, s *situation.Situation, p *plan.Plan) ([]cutover.Obstacle, error) {
	path := in.Store.StatePath(s.Wave)
	saved, err := in.Store.ReadState(s.Wave)
	if err != nil {
		return nil, problem.Usagef("%s: %v; restore the file, or delete %s and start again",
			path, err, in.Store.WavePath(s.Wave.Name))
	}
	saved.Positions = slices.DeleteFunc(saved.Positions, func(e statefile.Entry) bool { return s.IsOptional(e.Group) })
	return obstacle.LostOffsets(saved, path, p), nil
}
