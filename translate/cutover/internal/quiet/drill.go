package quiet

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// ReplanDrill returns a plan to write at once, in place of the one from the start of the quiet period. Production and group
// offset sync go on in a drill, so that one is out of date.
//
// It returns nil if another client has committed on the standby meanwhile, such as a test consumer that uses assign().
func ReplanDrill(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, earlier *plan.Plan,
) (*plan.Plan, error) {
	if s.WithSource != nil && !rec.Move.IsProducersOnly() {
		if err := in.StateFromSource(ctx, s, rec.Move.GroupIDs()); err != nil {
			return nil, err
		}
	}
	candidate, err := NewCandidatePlan(ctx, in, s, rec)
	if err != nil {
		return nil, err
	}
	if groups := groupsCommittingBetween(earlier, candidate.Plan); len(groups) > 0 {
		rec.Report(cutover.Event{Kind: cutover.EventWaiting, Waits: []cutover.Wait{{Kind: cutover.WaitTargetCommits, Names: groups}}})
		return nil, nil
	}
	return candidate.Plan, in.MeasureTestOutput(ctx, s, rec.Move)
}

// groupsCommittingBetween returns the groups whose target offsets have changed from one plan to the next, unless group
// offset sync explains that.
func groupsCommittingBetween(earlier, later *plan.Plan) (groups []string) {
	before := map[ofplan.GroupPartition]int64{}
	for g, row := range earlier.Rows() {
		if row.CurrentCommit != nil {
			before[ofplan.GroupPartition{Group: g.Group, TopicPartition: row.TargetPartition()}] = row.CurrentCommit.Offset
		}
	}
	for g, row := range later.Rows() {
		now := row.CurrentCommit
		hasChanged := now != nil && now.Offset != before[ofplan.GroupPartition{Group: g.Group, TopicPartition: row.TargetPartition()}]
		if hasChanged && !row.MayBeSynced {
			groups = append(groups, g.Group)
		}
	}
	return sorted.Set(groups)
}

// checkDrillIsCurrent fails if another wave has set the offsets while a drill was waiting. The consumers on the standby may
// then be production.
func checkDrillIsCurrent(s *situation.Situation, rec *record.Recorder) error {
	if !rec.Move.IsDrill() {
		return nil
	}
	waves, err := rec.Store.Waves()
	if err == nil && history.HasMovedOn(s.Wave, waves) {
		return cutover.RefuseUnwrittenf("another wave has taken groups of this drill meanwhile, so leave their consumers running; " +
			"mm2doctor cutover status shows where they are")
	}
	return err
}
