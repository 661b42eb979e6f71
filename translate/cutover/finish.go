package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// finish waits for the consumers to resume on the target, and then saves the move as finished. Meanwhile it compares
// the records of both clusters, up to the log end offsets at the time of the cutover. waiting ends at --deadline and
// limits reads and waits; ctx is used for offset writes.
func (r *runner) finish(ctx, waiting context.Context) error {
	stored := r.appliedPlan()
	if stored.Err != nil {
		return stored.Err
	}
	p := stored.Plan

	comparing, stop := context.WithCancel(waiting)
	defer stop()
	var compared *task.Future[*history.Comparison]
	wantsComparison := r.move.Comparison == nil && !r.isSourceLost() && !r.NoComparison
	if wantsComparison {
		var previous []history.TopicMove
		if r.previous != nil {
			previous = append(previous, history.PausedTopics(r.previous.Topics)...)
		}
		topics := r.comparableTopics(previous)
		compared = task.Start(func() *history.Comparison { return comparePausedLogs(comparing, r.from, r.to, topics, previous) })
	}

	if !r.move.IsProducersOnly() && !r.move.EndsDrill() {
		if err := r.awaitConsumers(ctx, waiting, p); err != nil {
			return err
		}
		r.report(Event{Kind: EventResumed})
	}
	if wantsComparison {
		r.Session.Progress("comparing the records of both clusters")
		c := compared.Wait()
		if waiting.Err() != nil {
			return problem.Wrap(problem.Incomplete, context.Cause(waiting))
		}
		if c != nil {
			r.move.Comparison, c.Time = c, r.Now().UTC()
			r.report(Event{Kind: EventCompared})
		}
	}

	r.move.Times.Finished = r.Now().UTC()
	if err := r.save(); err != nil {
		return err
	}
	r.report(Event{Kind: EventFinished})
	return nil
}

// comparableTopics returns the topics whose records can be compared: those that were replicated to the target and whose
// producers were stopped. previous holds the topics of the previous move.
//
// In a failback after a failover, it leaves out the topics with the same name on both clusters, and notes that in the
// move. It is unknown where the lost cluster's own records end, and where those that were replicated back begin.
func (r *runner) comparableTopics(previous []history.TopicMove) []history.TopicMove {
	hasUnknownStart := map[string]bool{}
	for _, t := range previous {
		hasUnknownStart[t.Topic] = t.Topic == t.TargetTopic && t.SourceEnds == nil
	}
	replicated := slices.DeleteFunc(history.PausedTopics(r.move.Topics), history.TopicMove.IsFromReplica)
	topics := slices.DeleteFunc(slices.Clone(replicated), func(t history.TopicMove) bool {
		return hasUnknownStart[t.Topic]
	})
	if len(topics) < len(replicated) {
		r.move.AddNotes("topics with the same name on both clusters were not " +
			"compared, because their offsets at the time of the failover are unknown")
	}
	return topics
}

// awaitConsumers watches both clusters until the groups have resumed on the target, and MirrorMaker 2 can no longer
// undo the write.
func (r *runner) awaitConsumers(ctx, waiting context.Context, p *plan.Plan) error {
	topics := r.topicsThatMustNotGrow(waiting)
	watch := newProgressWatch(r.to, r.groupsThatSyncMayRaise(p))
	for previous := r.Now(); ; {
		now := r.Now()
		r.to.client.RecoverFromBrokerFailures(previous)
		r.watchSource(waiting, p, topics, previous)
		err := r.watchTarget(ctx, waiting, p, watch)
		previous = now

		waits := r.resumeWaits()
		switch {
		case waiting.Err() != nil:
			return problem.Wrap(problem.Incomplete, context.Cause(waiting))
		case err != nil:
			waits = []Wait{unreadableClusterWait(err)}
		case len(waits) > 0:
		case r.maySyncUndoWrite(p):
			waits = []Wait{{Kind: WaitOffsetSync}}
		default:
			return nil
		}

		r.report(Event{Kind: EventWaiting, Waits: waits})
		if err := r.pause(waiting, r.Poll); err != nil {
			return err
		}
	}
}

// resumeWaits returns a Wait for the groups that have yet to start on the target, and one for those that have started
// but consumed nothing. It omits a Wait without groups, and returns nil with --accept resumed.
func (r *runner) resumeWaits() []Wait {
	if r.isAccepted(AcceptResumed) {
		return nil
	}
	absent, stalled := Wait{Kind: WaitResume}, Wait{Kind: WaitProgress}
	awaitsAll := r.move.WasMadeWithoutSource() && r.mayResumeMore()
	for i := range r.move.Groups {
		switch g := &r.move.Groups[i]; {
		case r.awaits(g) && (g.IsAwaited() || awaitsAll):
			absent.Names = append(absent.Names, g.ID)
		case r.lacksProgress(g) && g.IsAwaited():
			stalled.Names = append(stalled.Names, g.ID)
		}
	}
	return slices.DeleteFunc([]Wait{absent, stalled}, func(w Wait) bool { return len(w.Names) == 0 })
}

// mayResumeMore reports whether to keep waiting for groups in a failover or a drill: none has resumed on the target
// yet, or the last one did less than Run.Quiet ago. Without the source, it is unknown which groups were idle, and waiting
// for those would never end.
func (r *runner) mayResumeMore() bool {
	last := r.resumedAt
	if last.IsZero() { // an earlier process may have seen them
		for _, g := range r.move.Groups {
			last = history.LaterTime(last, g.Resumed)
		}
	}
	return last.IsZero() || r.Now().Sub(last) < r.Quiet
}

// recordIncident records something unexpected about the named groups or topics in the move, and reports it if it is
// new.
func (r *runner) recordIncident(kind history.IncidentKind, names []string, detail string) {
	if incident := r.move.AddIncident(kind, r.Now(), names, detail); incident != nil {
		r.report(Event{Kind: EventIncident, Incident: incident})
	}
}

// reportRemaining reports the changes that MirrorMaker 2 still needs after the move, and writes scripts for them.
// Without these changes, it could overwrite the new offsets, or would not keep the other cluster ready for a failover.
func (r *runner) reportRemaining(ctx context.Context) {
	// groups.exclude is one list, so its new value must also have the groups of waves that ran beside this one.
	waves, err := r.Store.Waves()
	if err == nil {
		r.history = history.New(r.Store, waves, r.direction())
	}

	state := history.PairState{
		Clusters:   map[string]history.ClusterState{r.fromInfo.Alias: {IsRead: !r.isSourceLost()}},
		Flows:      r.readFlows(ctx),
		IsTwoWay:   r.move.IsTwoWay,
		LeftBehind: r.history.LeftBehind(),
	}
	tasks := r.withInstructions(r.history.TasksAfterMove(r.direction(), state), state.Flows)
	if tasks = append(tasks, r.thirdClusterTasks(waves)...); len(tasks) > 0 {
		WriteTaskScripts(r.Store.Dir, tasks)
		r.report(Event{Kind: EventRemaining, Tasks: tasks})
	}
}
