package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// flowTasks returns what to change in MirrorMaker 2 so that nothing can undo the moves, and what may be switched off
// afterwards.
func (h *History) flowTasks(pair PairState) (tasks []Task) {
	for _, m := range h.migrations(pair) {
		tasks = append(tasks, m.protectingTasks()...)
		if m.source.IsRead {
			tasks = slices.Concat(tasks, m.supplyTasks(), m.standbyTasks(), m.closingTasks())
		}
	}
	return tasks
}

// protectingTasks keep the flow that the groups came along from undoing their move. Its group offset sync commits
// whenever a group has no members, and up to 3.7.2 it rewinds a group on the new consumer protocol (KIP-848).
func (m migration) protectingTasks() []Task {
	if m.forward == nil {
		return nil
	}
	if m.mustStopFlow() {
		if IsHalted(m.forward) {
			return nil
		}
		return []Task{m.forwardTask(TaskStopFlow)}
	}
	if !MaySyncOffsets(m.forward) {
		return nil
	}
	synced := slices.DeleteFunc(slices.Clone(m.moved), func(id string) bool {
		filter := m.forward.ExplainGroupFilter(id)
		return filter.Known && !filter.Passes
	})
	if len(synced) > 0 {
		return []Task{m.exclusionTask(synced)}
	}
	return m.oldTaskWarning()
}

// mustStopFlow reports whether a failover has left no way to exclude the groups. MirrorMaker 2 takes no new setting
// while its worker is down, and cannot start without its source.
func (m migration) mustStopFlow() bool {
	if !m.wasFailover() {
		return false
	}
	isWorkerDown := m.forward.ConnectURL != "" && m.forward.Tasks.Unknown()
	return !m.source.IsRead || isWorkerDown && !m.needsForwardFlow()
}

func (m migration) exclusionTask(groups []string) Task {
	t := m.forwardTask(TaskExcludeGroups)
	t.Groups = groups
	t.ReplicatesLostRecords = m.wasFailover()
	t.OldTaskSeconds = m.forward.StoppedCheckpointTaskLifetimeMs() / 1000

	// In dedicated mode it stays urgent, because the process must run for the way back.
	isSyncStopped := activity.PausedOrStoppedState(m.forward, flow.CheckpointConnectorClass) != ""
	if m.forward.RunsOnConnect() && isSyncStopped && !m.needsForwardFlow() {
		t.Kind = TaskExcludeBeforeResume
	}
	return t
}

// oldTaskWarning covers the time between the exclusion of the groups and the end of the checkpoint task that still
// syncs them.
func (m migration) oldTaskWarning() []Task {
	if IsHalted(m.forward) {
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

// supplyTasks resume the flow that the groups came along, if producers may still run on its source. The groups'
// exclusion comes first.
func (m migration) supplyTasks() []Task {
	isCutOff := m.forward != nil && m.needsForwardFlow() && IsHalted(m.forward)
	if !isCutOff || len(m.protectingTasks()) > 0 {
		return nil
	}
	t := m.forwardTask(TaskResumeFlow)
	t.Groups, t.ReplicatesLostRecords = m.moved, m.wasFailover()
	return []Task{t}
}

// standbyTasks make the cluster that the groups have left ready for their return.
func (m migration) standbyTasks() (tasks []Task) {
	if m.hasStandbyFlow() && IsHalted(m.back) {
		tasks = append(tasks, m.backTask(TaskResumeFlow))
	}
	tasks = append(tasks, m.inclusionTasks()...)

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

// hasStandbyFlow reports whether the opposite flow is a permanent one, and was not set up just for a failback.
func (m migration) hasStandbyFlow() bool {
	isPermanent := m.isTwoWay || m.isReturn()
	return m.source.IsRead && m.back != nil && isPermanent
}

// inclusionTasks undo the exclusion with which the groups' previous move ended. That names each group in
// groups.exclude; a wider pattern is the operator's own.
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
