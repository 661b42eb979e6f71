package activity

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

// CountStoppedByFilter counts the records of a partition that the flow used to replicate, and now leaves on the source
// because the source connector's topic filter excludes the topic. It returns nil if there are none. It also returns nil
// if the exclusion is a step of a move: the group has left for the target, the topic is replicated back, or other
// flows take it to the target. Those count what they have yet to replicate.
func CountStoppedByFilter(row flow.GroupPartition) *finding.CountRange {
	if row.Part < 0 || !row.Flow.SourceTopicFilterDecision(row.Topic).IsExcluded() {
		return nil
	}
	wasReplicated := (row.SyncSummary().Known() || row.Checkpoint().Known()) && row.TargetPartition().Known()
	if !wasReplicated || row.SourceOffset().ValueOr(-1) < 0 || MayBeReplicatedBack(row.Flow, row.Topic) {
		return nil
	}
	if _, hasOtherRoute := row.Flow.OtherRouteOf(row.Topic); hasOtherRoute {
		return nil
	}
	hasArrived := row.ActiveOnTarget() || row.HasRunOnTarget() || row.Flow.IsRecordedOnTarget(row.Group)
	hasLeft := row.IsIdleOnSource() && hasArrived
	lag := Progress(row).Waiting
	if hasLeft || lag == nil || lag.IsZeroCount() {
		return nil
	}
	// Beside compaction or transactions, offsets cannot prove a small lag. A group that goes on consuming shows that records come.
	if lag.Min > 0 || offsetbounds.HasPassedCheckpoint(row) && row.IsRunningOnSource() {
		return lag
	}
	return nil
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
