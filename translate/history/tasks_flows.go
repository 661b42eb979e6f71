package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// flowTasks returns the changes that the operator must or may make to MirrorMaker 2 after groups have moved, and the
// optional tasks that conclude the move.
//
// It handles each migration, which is the result of all moves in one direction. For groups that moved from a to b, the
// source is a, the forward flow is a->b, and the back flow is b->a. If the source cannot be read, only the tasks that
// protect the groups' offsets are returned.
func (h *History) flowTasks(pair PairState) (tasks []Task) {
	for _, m := range h.migrations(pair) {
		tasks = append(tasks, m.protectingTasks()...)
		if m.source.IsRead {
			tasks = slices.Concat(tasks, m.supplyTasks(), m.standbyTasks(), m.closingTasks())
		}
	}
	return tasks
}

// protectingTasks returns at most one task that keeps the forward flow from overwriting the moved groups' offsets: stop
// the flow, exclude the groups from it, or wait until their exclusion has taken effect.
//
// The offsets are at risk because group offset sync commits whenever a group has no members. Up to 3.7.2, it also
// rewinds a group on the new consumer protocol (KIP-848).
func (m migration) protectingTasks() []Task {
	if m.forward == nil {
		return nil
	}

	if m.mustStopFlow() {
		if activity.StatusOf(m.forward).IsHalted() {
			return nil
		}
		return []Task{m.forwardTask(TaskStopFlow)}
	}

	if !MaySyncOffsets(m.forward) {
		return nil
	}

	// Assume that a group is synced unless the filter is known to exclude it.
	synced := slices.DeleteFunc(slices.Clone(m.moved), func(id string) bool {
		filter := m.forward.ExplainGroupFilter(id)
		return filter.Known && !filter.Passes
	})
	if len(synced) > 0 {
		return []Task{m.exclusionTask(synced)}
	}
	return m.oldTaskWarning()
}

// mustStopFlow reports whether the forward flow must be stopped after a failover, because it cannot be reconfigured to
// exclude the groups. MirrorMaker 2 cannot start without its source, and accepts no new setting while its Connect
// worker is down. In the second case, the flow is spared if the groups still need its records.
func (m migration) mustStopFlow() bool {
	if !m.wasFailover() {
		return false
	}
	isWorkerDown := m.forward.ConnectURL != "" && m.forward.Tasks.Unknown()
	return !m.source.IsRead || isWorkerDown && !m.needsForwardFlow()
}

// exclusionTask returns the task to exclude groups from the forward flow. The task is optional
// (TaskExcludeBeforeResume) if the checkpoint connector is paused or stopped on Connect, and the groups need no more
// records from the flow.
func (m migration) exclusionTask(groups []string) Task {
	t := m.forwardTask(TaskExcludeGroups)
	t.Groups = groups
	t.ReplicatesLostRecords = m.wasFailover()
	t.OldTaskSeconds = m.forward.StoppedCheckpointTaskLifetimeMs() / 1000

	// In dedicated mode the exclusion is always required, because the same process must run for a failback.
	isSyncStopped := activity.PausedOrStoppedState(m.forward, flow.CheckpointConnectorClass) != ""
	if m.forward.RunsOnConnect() && isSyncStopped && !m.needsForwardFlow() {
		t.Kind = TaskExcludeBeforeResume
	}
	return t
}

// oldTaskWarning returns a task that warns that the groups' offsets may still be synced although they are excluded, or
// nil if the flow is stopped or that time has passed.
//
// After a change of settings, the replaced checkpoint task can keep committing for a while (KAFKA-15090). If it can do
// so for 90 s and was replaced 30 s ago, the result is TaskAwaitOldTask with 60 s. If the time of the replacement is
// unknown, the result is the optional TaskMindOldTask with the full 90 s.
func (m migration) oldTaskWarning() []Task {
	if activity.StatusOf(m.forward).IsHalted() {
		return nil
	}

	t := m.forwardTask(TaskMindOldTask)
	leftMs := m.forward.StoppedCheckpointTaskLifetimeMs()
	if replacedAt, isKnown := m.forward.LastCheckpointTaskStartTime(); isKnown {
		t.Kind = TaskAwaitOldTask
		leftMs -= m.forward.Model.SnapshotEndMs - replacedAt
	}
	if leftMs < 1000 {
		return nil
	}

	t.Groups, t.OldTaskSeconds = m.moved, leftMs/1000
	return []Task{t}
}

// supplyTasks returns a task to resume the forward flow, if it is stopped and the moved groups still need records that
// are produced on the source. It returns nil while a protecting task remains, because the resumed flow could overwrite
// the groups' offsets.
func (m migration) supplyTasks() []Task {
	isCutOff := m.forward != nil && m.needsForwardFlow() && activity.StatusOf(m.forward).IsHalted()
	if !isCutOff || len(m.protectingTasks()) > 0 {
		return nil
	}

	t := m.forwardTask(TaskResumeFlow)
	t.Groups, t.ReplicatesLostRecords = m.moved, m.wasFailover()
	return []Task{t}
}

// standbyTasks returns the tasks that make the source a standby to which the groups can return: resume the back flow,
// include the groups in it, and replicate the topics that it does not cover yet.
func (m migration) standbyTasks() (tasks []Task) {
	if m.hasStandbyFlow() && activity.StatusOf(m.back).IsHalted() {
		tasks = append(tasks, m.backTask(TaskResumeFlow))
	}
	tasks = append(tasks, m.inclusionTasks()...)

	// A topic whose producers are still on the source does not need to be replicated to it.
	t := m.backTask(TaskKeepStandby)
	for _, topic := range m.producerTopics(m.moved) {
		isReplicated := m.back != nil && m.back.SourceTopicFilterDecision(topic).Passes
		if !isReplicated && m.history.producers[topic].Cluster != m.from {
			t.Topics = append(t.Topics, topic)
		}
	}
	if len(t.Topics) > 0 {
		t.Forward = &NextMove{To: m.from, IsDryRun: true}
		tasks = append(tasks, t)
	}
	return tasks
}

// hasStandbyFlow reports whether the source can be read and has a permanent back flow, rather than one set up just for
// a failback. The flow is permanent if each cluster is the other's standby, or if the groups have failed back, which
// makes it the original flow.
func (m migration) hasStandbyFlow() bool {
	isPermanent := m.isTwoWay || m.isReturn()
	return m.source.IsRead && m.back != nil && isPermanent
}

// inclusionTasks returns a task to remove the moved groups from groups.exclude of a permanent back flow, where they
// were added after their previous move. It lists only groups that are excluded by their exact name, since a wider
// pattern is the operator's own setting.
func (m migration) inclusionTasks() []Task {
	if !m.hasStandbyFlow() {
		return nil
	}

	t := m.backTask(TaskIncludeGroups)
	for _, id := range m.moved {
		filter := m.back.GroupFilterDecision(id)
		if filter.Known && filter.Excluded && filter.Pattern == repair.LiteralPattern(id) {
			t.Groups = append(t.Groups, id)
		}
	}
	if len(t.Groups) == 0 {
		return nil
	}
	return []Task{t}
}
