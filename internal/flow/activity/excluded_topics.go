package activity

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// CountStoppedByFilter counts the records of a partition that the flow used to replicate, and now leaves on the source
// because the source connector's topic filter excludes the topic. It returns nil if there are none. It also returns nil
// if the exclusion is a step of a move: the group has left for the target, or the topic is replicated back.
func CountStoppedByFilter(row flow.GroupPartition) *finding.CountRange {
	if row.Part < 0 || !row.Flow.SourceTopicFilterDecision(row.Topic).IsExcluded() {
		return nil
	}
	wasReplicated := row.SyncSummary().Known() && row.TargetPartition().Known()
	if !wasReplicated || row.SourceOffset().ValueOr(-1) < 0 || MayBeReplicatedBack(row.Flow, row.Topic) {
		return nil
	}
	hasArrived := row.ActiveOnTarget() || row.HasRunOnTarget() || row.Flow.IsRecordedOnTarget(row.Group)
	hasLeft := row.IsIdleOnSource() && hasArrived
	if lag := Progress(row).Waiting; !hasLeft && lag != nil && lag.Min > 0 {
		return lag
	}
	return nil
}

// MayBeReplicatedBack reports whether a flow in the opposite direction may replicate the topic under the same name, so
// that replicating it in this flow too would make a loop. Connect and Strimzi define the opposite flow elsewhere, so it
// is often not in the input. Its offset-syncs topic still gives it away.
func MayBeReplicatedBack(f *flow.Flow, topic string) bool {
	if f.TargetTopicName(topic) != topic {
		return false
	}
	if reverse := f.ReverseFlow(); reverse != nil {
		return reverse.TargetTopicName(topic) == topic && reverse.SourceTopicFilterDecision(topic).IsIncluded()
	}
	hasRecords := func(t snapshot.TopicLocation) bool { return t.Records > 0 }
	return slices.ContainsFunc(f.OtherSyncsTopics.OrZero(), hasRecords)
}

// topicsStoppedByFilter returns the consumed topics for which CountStoppedByFilter finds records.
func topicsStoppedByFilter(f *flow.Flow) map[string]bool {
	topics := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if CountStoppedByFilter(row) != nil {
			topics[row.Topic] = true
		}
	}
	return topics
}
