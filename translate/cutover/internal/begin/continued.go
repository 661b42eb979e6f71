package begin

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/quiet"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// RecallCheck restores what the readiness check of a continued move had found.
func RecallCheck(s *situation.Situation, rec *record.Recorder) {
	if !rec.Move.IsWritten() {
		rec.Move.Accepted = slices.DeleteFunc(rec.Move.Accepted, func(o history.Obstacle) bool { return record.IsTakenBack(s, o) })
	}
	s.AcceptedEarlier = rec.Move.Accepted
	s.Outputs, _ = history.TopicNames(history.PausedTopics(rec.Move.Topics))
	s.Previous = s.History.ArrivalBefore(s.From.Alias, history.Set{Groups: rec.Move.GroupIDs(), Topics: s.Outputs})
	s.SourceTopics = map[string][]string{}
	for _, g := range rec.Move.Groups {
		s.SourceTopics[g.ID] = g.SourceTopics
	}
}

// ContinuesFailover reports whether the run goes on with a failover whose offsets are written.
func ContinuesFailover(rec *record.Recorder) bool {
	return rec.Move != nil && rec.Move.IsFailover() && rec.Move.IsWritten()
}

// recheckDeployment checks MirrorMaker 2 again when a move is resumed before its offsets are written. It returns an
// error if a KafkaMirrorMaker2 resource is not applied, records are replicated in a loop, or records do not reach the
// target. The operator may have changed the deployment since the readiness check, as when setting up a failback.
func recheckDeployment(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	if s.IsSourceLost() || rec.Move.IsWritten() {
		return nil
	}
	in.Pair(ctx, s)
	loops, err := check.Loops(ctx, in, s)
	if err != nil {
		return err
	}
	if err := rec.StopOnObstacles(s, append(obstacle.UnappliedSpecs(in.UnappliedSpecs(s)), loops...), nil); err != nil {
		return err
	}
	return recheckArrivals(ctx, in, s, rec)
}

// recheckArrivals returns an error if replication has stalled since the readiness check of a resumed move. It skips the
// check if the consumers are stopped already, because it would only prolong the downtime.
func recheckArrivals(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	groups, err := in.Source.Groups(ctx, rec.Move.GroupIDs())
	if err != nil || len(sighting.Activity{Groups: groups}.RunningGroups()) == 0 {
		return err
	}
	candidate, err := quiet.NewCandidatePlan(ctx, in, s, rec)
	if err != nil {
		return err
	}
	obstacles, err := check.Arrivals(ctx, in, s, candidate.Plan)
	if err != nil {
		return err
	}
	return rec.StopOnObstacles(s, obstacles, nil)
}
