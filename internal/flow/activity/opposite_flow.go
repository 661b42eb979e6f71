package activity

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Connect and Strimzi define each direction by itself, so the opposite flow is often not in the input. Its traces on
// the clusters still give it away.

// ReturnWorkers returns the group of the workers of the resource that a failback creates, or "" if it has no members.
func ReturnWorkers(f *flow.Flow) string {
	if f.Resource == nil || !f.Src.GroupHasMembers(mm2.ReturnName(f.Resource.Name)) {
		return ""
	}
	return mm2.ReturnName(f.Resource.Name)
}

// HasTraceOfOppositeFlow reports whether a flow in the opposite direction may exist. The age of a trace settles nothing,
// since a flow writes no offset syncs while its topics are idle.
func HasTraceOfOppositeFlow(f *flow.Flow) bool {
	return hasSecondSyncsTopic(f) && !isCreatedByReader(f) || hasSyncsOfOtherFlow(f) || ReturnWorkers(f) != ""
}

// hasSecondSyncsTopic reports whether the opposite flow's offset-syncs topic exists. If the flow lacks its own, that
// topic shows a wrong offset-syncs.topic.location instead.
func hasSecondSyncsTopic(f *flow.Flow) bool {
	return f.MisplacedSyncsTopic.Known() && !f.Syncs.Absent()
}

// isCreatedByReader reports whether the second offset-syncs topic is empty and not compacted. A source connector creates a compacted
// topic, whereas a broker creates one with its defaults for a checkpoint task that looks in the wrong place.
func isCreatedByReader(f *flow.Flow) bool {
	second := f.MisplacedSyncsTopic.OrZero()
	cluster := f.Model.Clusters[second.Cluster]
	return second.Records == 0 && cluster != nil && cluster.TopicSetting(second.Topic, "cleanup.policy").OrZero().Value == "delete"
}

func hasSyncsOfOtherFlow(f *flow.Flow) bool {
	hasRecords := func(t snapshot.TopicLocation) bool { return t.Records > 0 }
	return hasSecondSyncsTopic(f) && hasRecords(f.MisplacedSyncsTopic.OrZero()) || slices.ContainsFunc(f.OtherSyncsTopics.OrZero(), hasRecords)
}

// IsReplicatedBack reports whether a flow in the opposite direction replicates the topic under the same name. Without
// that flow's settings, the answer is whether it was the last to replicate a record of the topic.
func IsReplicatedBack(f *flow.Flow, topic string) tristate.Value {
	reverse := f.ReverseFlow()
	switch {
	case f.TargetTopicName(topic) != topic, reverse != nil && reverse.TargetTopicName(topic) != topic:
		return tristate.No
	case reverse != nil && reverse.SourceTopicFilterDecision(topic).Known:
		return tristate.Of(reverse.SourceTopicFilterDecision(topic).Passes)
	case f.OppositeSyncSummary().Known():
		return tristate.Of(syncedBackCache.PerFlow(f, topicsLastSyncedBack)[topic])
	case hasSyncsOfOtherFlow(f):
		return tristate.Unknown
	}
	return tristate.No
}

// MayBeReplicatedBack reports whether the topic's newest records on the source may have come from the target.
func MayBeReplicatedBack(f *flow.Flow, topic string) bool {
	return IsReplicatedBack(f, topic) != tristate.No
}

var syncedBackCache flow.Cache[map[string]bool]

func topicsLastSyncedBack(f *flow.Flow) map[string]bool {
	topics := map[string]bool{}
	hasCheckpoint := lists.SetOf(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) string { return c.Topic })
	for _, back := range f.OppositeSyncSummary().OrZero().Partitions {
		own := f.PartitionSyncSummary(back.Topic, back.Partition)
		if own == nil && !isOwnEarlierSync(f, &back, hasCheckpoint) || own != nil && own.Newest.Time <= back.Newest.Time {
			topics[back.Topic] = true
		}
	}
	return topics
}

// isOwnEarlierSync takes a partition that the flow's offset-syncs topic lacks. If the flow has translated an offset of the topic all the
// same, it has used the other offset syncs for that, before offset-syncs.topic.location was changed.
func isOwnEarlierSync(f *flow.Flow, other *snapshot.PartitionSyncs, hasCheckpoint map[string]bool) bool {
	precedesOwnTopic := other.Newest.Time <= f.Syncs.OrZero().FirstRecordTime
	return f.ReverseFlow() == nil && precedesOwnTopic && hasCheckpoint[other.Topic]
}

// DisabledTasks says what becomes of the stored tasks of an opposite flow that mm2.properties disables. Its worker starts for the
// heartbeats, and runs those tasks until the leader has submitted the file and withdrawn them, which may fail.
type DisabledTasks int

const (
	NoDisabledTasks DisabledTasks = iota
	DisabledTasksWillRun
	DisabledTasksRun
)

// TasksOfDisabledFlow takes the enabled flow.
func TasksOfDisabledFlow(f *flow.Flow) DisabledTasks {
	at := slices.IndexFunc(f.Workers, func(w snapshot.Worker) bool { return w.HasTasksOfDisabledFlow })
	if at < 0 {
		return NoDisabledTasks
	}
	runsThisFile := StatusOf(f).Process == LivenessRunning && f.RunningConfig.Known() && !IsStoredAsDisabled(f)
	switch {
	case !runsThisFile:
		return DisabledTasksWillRun
	case f.Workers[at].AreTasksOrphaned:
		return DisabledTasksRun
	}
	return NoDisabledTasks // another process has enabled the flow: an active/active pair may have one file for each direction
}
