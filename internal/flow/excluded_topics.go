package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// IsTopicExcludedOnPurpose reports whether the topic filter excludes the topic, and nothing suggests a mistake.
func (row GroupPartition) IsTopicExcludedOnPurpose() bool {
	return row.TopicFilterDecision().IsExcluded() && !row.IsExcludedUnintentionally() && row.CountStoppedByFilter() == nil
}

// CountStoppedByFilter counts the records of a partition that the flow used to replicate, and now leaves on the source
// because the source connector's topic filter excludes the topic. It returns nil if there are none. It also returns nil
// if the exclusion is a step of a move: the group has left for the target, or the topic is replicated back.
func (row GroupPartition) CountStoppedByFilter() *finding.CountRange {
	if row.Part < 0 || !row.Flow.SourceTopicFilterDecision(row.Topic).IsExcluded() {
		return nil
	}
	wasReplicated := row.SyncSummary().Known() && row.TargetPartition().Known()
	if !wasReplicated || row.SourceOffset().ValueOr(-1) < 0 || row.Flow.MayBeReplicatedBack(row.Topic) {
		return nil
	}
	hasArrived := row.ActiveOnTarget() || row.HasRunOnTarget() || row.Flow.isRecordedOnTarget(row.Group)
	hasLeft := row.IsIdleOnSource() && hasArrived
	if lag := row.Progress().Waiting; !hasLeft && lag != nil && lag.Min > 0 {
		return lag
	}
	return nil
}

// MayBeReplicatedBack reports whether a flow in the opposite direction may replicate the topic under the same name, so
// that replicating it in this flow too would make a loop. Connect and Strimzi define the opposite flow elsewhere, so it
// is often not in the input. Its offset-syncs topic still gives it away.
func (f *Flow) MayBeReplicatedBack(topic string) bool {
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
func (f *Flow) topicsStoppedByFilter() map[string]bool {
	topics := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.CountStoppedByFilter() != nil {
			topics[row.Topic] = true
		}
	}
	return topics
}

// ExcludedConsumers returns the groups that consume a replicated topic, and that the user's group filter excludes
// although they have not moved. It returns nothing if the user has named the groups to check, or the flow syncs none.
func (f *Flow) ExcludedConsumers() (ids []string) {
	if f.SelectedByFlag.Groups || f.SelectedByFlag.Topics || f.IsReturnFlow() {
		return nil
	}
	isReplicated := func(o snapshot.CommittedOffset) bool { return f.IsReplicatedTopic(o.Topic) }
	for _, g := range f.Src.Groups().OrZero() {
		if f.isExcludedByUser(g.ID) && slices.ContainsFunc(g.Offsets.OrZero(), isReplicated) && !f.HasFinishedMove(g.ID) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}
