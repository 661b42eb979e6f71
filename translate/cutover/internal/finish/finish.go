package finish

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/verify"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Move waits for the consumers to resume on the target, and then saves the move as finished. Meanwhile it compares
// the records of both clusters, up to the log end offsets at the time of the cutover. waiting ends at --deadline and
// limits reads and waits; ctx is used for offset writes.
func Move(ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions) error {
	stored := verify.AppliedPlan(s, rec)
	if stored.Err != nil {
		return stored.Err
	}
	p := stored.Plan

	comparing, stop := context.WithCancel(waiting)
	defer stop()
	var compared *task.Future[*history.Comparison]
	wantsComparison := rec.Move.Comparison == nil && !s.IsSourceLost() && !opts.NoComparison
	if wantsComparison {
		var previous []history.TopicMove
		if s.Previous != nil {
			previous = append(previous, history.PausedTopics(s.Previous.Topics)...)
		}
		topics := comparableTopics(rec, previous)
		compared = task.Start(func() *history.Comparison {
			return read.ComparePausedLogs(comparing, in.Source, in.Target, topics, previous)
		})
	}

	if !rec.Move.IsProducersOnly() && !rec.Move.EndsDrill() {
		if err := awaitConsumers(ctx, waiting, in, s, rec, opts, p); err != nil {
			return err
		}
		rec.Report(cutover.Event{Kind: cutover.EventResumed})
	}
	if wantsComparison {
		in.ShowProgress("comparing the records of both clusters")
		c := compared.Wait()
		if waiting.Err() != nil {
			return problem.Wrap(problem.Incomplete, context.Cause(waiting))
		}
		if c != nil {
			rec.Move.Comparison, c.Time = c, rec.Now().UTC()
			rec.Report(cutover.Event{Kind: cutover.EventCompared})
		}
	}

	rec.Move.Times.Finished = rec.Now().UTC()
	if err := rec.Save(); err != nil {
		return err
	}
	rec.Report(cutover.Event{Kind: cutover.EventFinished})
	return nil
}

// comparableTopics returns the topics whose records can be compared: those that were replicated to the target and whose
// producers were stopped. previous holds the topics of the previous move.
//
// In a failback after a failover, it leaves out the topics with the same name on both clusters, and notes that in the
// move. It is unknown where the lost cluster's own records end, and where those that were replicated back begin.
func comparableTopics(rec *record.Recorder, previous []history.TopicMove) []history.TopicMove {
	hasUnknownStart := map[string]bool{}
	for _, t := range previous {
		hasUnknownStart[t.Topic] = t.Topic == t.TargetTopic && t.SourceEnds == nil
	}
	replicated := slices.DeleteFunc(history.PausedTopics(rec.Move.Topics), history.TopicMove.IsFromReplica)
	topics := slices.DeleteFunc(slices.Clone(replicated), func(t history.TopicMove) bool {
		return hasUnknownStart[t.Topic]
	})
	if len(topics) < len(replicated) {
		rec.Move.AddNotes("topics with the same name on both clusters were not " +
			"compared, because their offsets at the time of the failover are unknown")
	}
	return topics
}

// awaitConsumers watches both clusters until the groups have resumed on the target, and MirrorMaker 2 can no longer
// undo the write.
func awaitConsumers(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions, p *plan.Plan,
) error {
	topics := topicsThatMustNotGrow(waiting, in, s, rec)
	watch := newProgressWatch(in.Target, verify.GroupsThatSyncMayRaise(rec, p))
	for previous := rec.Now(); ; {
		now := rec.Now()
		in.Target.RecoverFromBrokerFailures(previous)
		watchSource(waiting, in, s, rec, p, topics, previous)
		err := watchTarget(ctx, waiting, in, s, rec, opts, p, watch)
		previous = now

		waits := resumeWaits(s, rec, opts)
		switch {
		case waiting.Err() != nil:
			return problem.Wrap(problem.Incomplete, context.Cause(waiting))
		case err != nil:
			waits = []cutover.Wait{cutover.UnreadableClusterWait(err)}
		case len(waits) > 0:
		case maySyncUndoWrite(rec, opts, p):
			waits = []cutover.Wait{{Kind: cutover.WaitOffsetSync}}
		default:
			return nil
		}

		rec.Report(cutover.Event{Kind: cutover.EventWaiting, Waits: waits})
		if err := rec.Pause(waiting, opts.Poll); err != nil {
			return err
		}
	}
}

// resumeWaits returns a Wait for the groups that have yet to start on the target, and one for those that have started
// but consumed nothing. It omits a Wait without groups, and returns nil with --accept resumed.
func resumeWaits(s *situation.Situation, rec *record.Recorder, opts request.RunOptions) []cutover.Wait {
	if s.IsAccepted(cutover.AcceptResumed) {
		return nil
	}
	absent, stalled := cutover.Wait{Kind: cutover.WaitResume}, cutover.Wait{Kind: cutover.WaitProgress}
	awaitsAll := rec.Move.WasMadeWithoutSource() && mayResumeMore(rec, opts)
	for i := range rec.Move.Groups {
		switch g := &rec.Move.Groups[i]; {
		case rec.Awaits(s, g) && (g.IsAwaited() || awaitsAll):
			absent.Names = append(absent.Names, g.ID)
		case rec.LacksProgress(s, g) && g.IsAwaited():
			stalled.Names = append(stalled.Names, g.ID)
		}
	}
	return slices.DeleteFunc([]cutover.Wait{absent, stalled}, func(w cutover.Wait) bool { return len(w.Names) == 0 })
}

// mayResumeMore reports whether to keep waiting for groups in a failover or a drill: none has resumed on the target
// yet, or the last one did less than opts.Quiet ago. Without the source, it is unknown which groups were idle, and waiting
// for those would never end.
func mayResumeMore(rec *record.Recorder, opts request.RunOptions) bool {
	last := rec.ResumedAt
	if last.IsZero() { // an earlier process may have seen them
		for _, g := range rec.Move.Groups {
			last = history.LaterTime(last, g.Resumed)
		}
	}
	return last.IsZero() || rec.Now().Sub(last) < opts.Quiet
}
