package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// PairState is what was read from the two clusters of a history, and from the flows between them.
type PairState struct {
	Clusters map[string]ClusterState // by alias
	Flows    FlowsBySource
	// Groups are the recorded states of the groups, corrected by what the clusters show.
	Groups []GroupStatus
	// Standbys has, for a cluster that cannot be read, the clusters to which its groups may fail over. Without an entry, that is
	// the other one of the pair.
	Standbys map[string][]string
	// LeftBehind is the result of History.LeftBehind.
	LeftBehind snapshot.Outages

	IsTwoWay bool // each cluster is the standby of the other
	HasLoop  bool // records are replicated in a loop, or would be if a flow were resumed
}

// ClusterState is what was read from one cluster. The zero value stands for one that did not answer.
type ClusterState struct {
	IsConnected bool
	IsRead      bool // its groups and topics could be read too
	Topics      []string
	// IdleGroups have not consumed here since the move that brought them.
	IdleGroups []string
	// Offsets has the committed offsets, by group.
	Offsets map[string]map[kafka.TopicPartition]int64
	// LogEnds has the log end offsets, by partition, of the topics that TopicsToMeasure names. It is nil if they could
	// not be read.
	LogEnds map[string][]int64
}

// RemainingTasks returns what is left to do, with the required tasks before the optional ones. It reads no file and
// no cluster.
//
// It returns neither TaskEndLoop nor TaskPreventLoop. Those need a diagnosis of the running flows, so cutover/status
// makes them. If pair.HasLoop is set, the tasks that are unsafe in a loop are left out.
//
// For example, after all groups have moved from a to b, the flow a->b must exclude them (TaskExcludeGroups). The
// operator may then make a their standby (TaskKeepStandby), shut it down (TaskSwitchOff) or return (TaskMoveBack).
func (h *History) RemainingTasks(pair PairState) []Task {
	tasks := slices.Concat(
		h.failedFlowTasks(pair),
		h.misplacedGroupTasks(pair.Groups),
		h.failoverTasks(pair),
		h.UnfinishedMoveTasks(pair.Groups),
		h.idleGroupTasks(pair),
		h.flowTasks(pair),
		h.producerTasks(pair),
		h.catchUpTasks(pair),
		replayTasks(pair, h.Home.Source, h.Home.Target),
	)
	if pair.HasLoop {
		tasks = slices.DeleteFunc(tasks, Task.isUnsafeInLoop)
	}

	var required, optional []Task
	for _, t := range tasks {
		if t.Kind.IsOptional() {
			optional = append(optional, t)
		} else {
			required = append(required, t)
		}
	}
	return append(required, optional...)
}

// TopicsToMeasure returns, by cluster, the topics whose log end offsets RemainingTasks needs. They show whether
// producers still write to a cluster that the groups have left, and whether groups that are back have caught up.
func (h *History) TopicsToMeasure(pair PairState) map[string][]string {
	topics := map[string][]string{}
	for _, m := range h.migrations(pair) {
		if m.maySwitchOffSource() || m.mayRemoveFlow() {
			topics[m.from] = m.applicationTopics()
		}
	}
	for _, c := range h.untranslatedCommits(pair) {
		if home := h.Home.Source; !slices.Contains(topics[home], c.Topic) {
			topics[home] = append(topics[home], c.Topic)
		}
	}
	return topics
}

// TasksAfterMove returns the changes that MirrorMaker 2 needs right after a move in this direction: the flow in that
// direction must stop syncing the moved groups' offsets, and a permanent opposite flow must stop excluding the groups.
// The replay of records that the move has passed comes last. Of pair.Clusters, only the source's IsRead is used.
func (h *History) TasksAfterMove(direction mm2.FlowID, pair PairState) []Task {
	m := h.newMigration(direction, pair)
	m.moved = h.GroupsOn(direction.Target)
	return slices.Concat(m.protectingTasks(), m.inclusionTasks(), replayTasks(pair, direction.Target))
}
