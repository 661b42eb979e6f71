package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// closingTasks returns the optional tasks that conclude a migration, in which groups have left one cluster (the source)
// for the other: export the records that a failover left unreplicated, switch off the source or remove the flow of a
// failback, and move the groups back.
func (m migration) closingTasks() (tasks []Task) {
	if m.wasFailover() {
		tasks = append(tasks, m.exportTask())
	}
	switch {
	case m.maySwitchOffSource():
		t := m.forwardTask(TaskSwitchOff)
		t.Groups, t.Topics = m.staying, m.topicsInUse()
		if unmoved := m.topicsInNoMove(t.Topics); len(t.Groups) == 0 && len(unmoved) > 0 && !m.wasFailover() {
			t.Forward = &NextMove{To: m.to, Topics: unmoved}
		}
		tasks = append(tasks, t)
	case m.mayRemoveFlow():
		t := m.forwardTask(TaskRemoveReturnFlow)
		t.Topics = slices.DeleteFunc(m.topicsInUse(), func(topic string) bool {
			return !m.forward.SourceTopicFilterDecision(topic).Passes
		})
		tasks = append(tasks, t)
	}
	return append(tasks, m.wayBackTasks()...)
}

// maySwitchOffSource reports whether to offer switching off the source: the moved groups no longer need it, and the
// migration is not a failback.
func (m migration) maySwitchOffSource() bool { return !m.isReturn() && m.isSourceDispensable() }

// mayRemoveFlow reports whether a flow that was set up for a failback still runs, although all groups have returned and
// need nothing more from its source.
func (m migration) mayRemoveFlow() bool {
	isRunning := m.forward != nil && !activity.StatusOf(m.forward).IsHalted()
	haveAllReturned := m.isReturn() && len(m.staying) == 0
	return isRunning && haveAllReturned && m.isSourceDispensable()
}

// isSourceDispensable reports whether the moved groups are seen to need nothing more from the cluster that they left.
func (m migration) isSourceDispensable() bool {
	isKeptForRollback := len(m.staying) == 0 && slices.ContainsFunc(m.moved, m.mayStillRollBack)
	return m.source.IsRead && !m.needsForwardFlow() && !isKeptForRollback
}

// mayStillRollBack reports whether a group's planned move has not finished.
func (m migration) mayStillRollBack(group string) bool {
	last, hasMoved := m.history.LastArrival(group)
	return hasMoved && !last.IsFailover() && !last.IsFinished()
}

// wayBackTasks returns a task that moves back the groups which originally ran on the source. It returns nil if there
// are none, or if the migration is itself a failback between clusters that replicate only one way.
func (m migration) wayBackTasks() []Task {
	if m.isReturn() && !m.isTwoWay {
		return nil
	}

	t := m.backTask(TaskMoveBack)
	movesProducers := false
	for _, id := range m.history.groupsWithOrigin(m.from, m.moved) {
		t.Groups = append(t.Groups, id)
		if last, _ := m.history.LastArrival(id); !last.IsConsumersOnly && !last.IsActiveActive() {
			movesProducers = true
		}
	}
	if len(t.Groups) == 0 {
		return nil
	}

	t.Forward = &NextMove{To: m.from, IsConsumersOnly: m.needsForwardFlow() && !movesProducers}
	if m.isTwoWay { // the cluster has groups of its own
		t.Forward.Groups = t.Groups
	}
	return []Task{t}
}

// exportTask returns the task to export the records that the last failover left unreplicated on the source.
//
// It also covers the topics of failed-over groups in m.staying, such as those whose offsets have changed.
func (m migration) exportTask() Task {
	groups := slices.Concat(m.moved, m.staying)
	t := m.forwardTask(TaskExportLost)
	t.Topics = m.producerTopics(groups)
	for _, e := range m.history.Written {
		if e.IsFailover() && e.From.Alias == m.from {
			t.ExportFile = e.Wave.ExportFile(e.Move)
		}
	}
	return t
}

// topicsInUse returns the source's topics that producers may still write: those that have grown since their producers
// moved, and those that were written but have no log end offsets from such a move. If the current log end offsets are
// unknown, it returns all application topics.
func (m migration) topicsInUse() []string {
	if m.source.LogEnds == nil {
		return m.applicationTopics()
	}

	endsAtMove := map[string][]int64{}
	for _, e := range m.history.Written {
		for _, t := range PausedTopics(e.Topics) {
			if e.From.Alias == m.from && t.SourceEnds != nil {
				endsAtMove[t.Topic] = t.SourceEnds
			}
		}
	}

	var inUse []string
	for _, topic := range m.applicationTopics() {
		ends := m.source.LogEnds[topic]
		wasEverWritten := slices.ContainsFunc(ends, func(end int64) bool { return end > 0 })
		if wasEverWritten && !slices.Equal(ends, endsAtMove[topic]) {
			inUse = append(inUse, topic)
		}
	}
	return inUse
}

// topicsInNoMove returns those of the source's topics that the flow replicates, and whose producers no move has taken along.
func (m migration) topicsInNoMove(topics []string) []string {
	return lists.Filter(topics, func(topic string) bool {
		return m.forward != nil && m.forward.IsReplicatedTopic(topic) && m.history.ProducersOf(topic).Cluster != m.to
	})
}

// applicationTopics returns the source's topics, without those that Kafka or MirrorMaker 2 writes.
func (m migration) applicationTopics() []string {
	return slices.DeleteFunc(slices.Clone(m.source.Topics), m.isInternalOrReplica)
}

// isInternalOrReplica reports whether a topic on the source is internal to Kafka or MirrorMaker 2, or is replicated
// from the other cluster.
func (m migration) isInternalOrReplica(topic string) bool {
	if m.back != nil {
		origin, isReplica := m.back.SourceTopicOf(topic)
		if isReplica && m.back.SourceTopicFilterDecision(origin).Passes {
			return true
		}
	}
	if m.forward == nil {
		return false
	}
	isInternal := m.forward.IsKafkaOrMM2InternalTopic(topic) || m.forward.IsNeverReplicatedTopic(topic)
	return isInternal || m.forward.IsReplicatedFromTarget(topic)
}
