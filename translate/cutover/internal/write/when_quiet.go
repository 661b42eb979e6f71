package write

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/quiet"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// WhenQuiet waits until producers and consumers have been stopped for the quiet period (opts.Quiet), and then
// writes the offsets. Every attempt, also after the process was killed, starts with a new quiet period and a new plan.
// That plan finds the offsets of an earlier attempt already correct. Only a plan that MirrorMaker 2's own commits have
// outdated is replaced without a new quiet period.
func WhenQuiet(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) error {
	log := quiet.NewLog(s, rec, opts)
	for {
		p, err := quiet.Await(waiting, in, s, rec, opts, log)
		if err == nil && rec.Move.IsDrill() {
			p, err = quiet.ReplanDrill(waiting, in, s, rec, p)
		}
		if err != nil {
			return err
		}
		if p == nil || addTopics(s, rec, p) {
			continue
		}
		if err := checkFinalPlan(waiting, in, s, rec, p, log.Last); err != nil {
			return err
		}
		rec.Move.Groups = slices.DeleteFunc(rec.Move.Groups, func(g history.GroupMove) bool { return s.StaysBehind(g.ID, p) })
		rec.Move.LastLag = ofplan.LastKnownLag(p)
		rec.Report(cutover.Event{
			Kind:        cutover.EventQuiet,
			Offsets:     ofplan.TotalOffsets(p),
			Streams:     note.WithFinalRisks(rec.Move.Streams, p),
			Precautions: notePrecautions(s, rec, p),
		})
		if isWritten, err := writeOffsets(ctx, waiting, in, s, rec, opts, p, log); isWritten || err != nil {
			return err
		}
	}
}

// addTopics adds the topics that the groups have begun to consume since the readiness check, as with a pattern
// subscription. If it adds any, the quiet period must start again, because their producers have not been watched.
func addTopics(s *situation.Situation, rec *record.Recorder, p *plan.Plan) (hasAdded bool) {
	known, _ := history.TopicNames(rec.Move.Topics)
	for _, t := range producer.WithRoles(s, ofplan.TopicMoves(p)) {
		if !sorted.Contains(known, t.Topic) {
			rec.Move.Topics = append(rec.Move.Topics, t)
			hasAdded = true
		}
	}
	history.SortTopics(rec.Move.Topics)
	return hasAdded
}

// checkFinalPlan returns an error if the plan that is about to be applied has obstacles that the operator has not accepted. They
// may have arisen since the readiness check. o is the latest observation of the clusters.
func checkFinalPlan(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, p *plan.Plan, o *sighting.Observation,
) error {
	obstacles, notes, err := check.FinalPlan(ctx, in, s, rec.Move, p, o.From)
	if err != nil {
		return err
	}
	rec.Move.AddNotes(notes...)
	return rec.StopOnObstacles(s, obstacles, notes)
}

// ReportDone tells the operator that the consumers may start on the target, also if an earlier run has written the offsets.
func ReportDone(s *situation.Situation, rec *record.Recorder) {
	rec.Report(cutover.Event{
		Kind:     cutover.EventWritten,
		Offsets:  rec.Move.Offsets,
		Reminder: recallPrecautions(rec),
		Staying:  thirdcluster.StayingSubscriptions(s, rec.Move.GroupIDs()),
	})
}
