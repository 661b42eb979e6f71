package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// isReplicatedTopic reports whether the source connector is known to replicate the topic. It is false for internal
// topics.
func (f *Flow) isReplicatedTopic(topic string) bool {
	if f.IsKafkaOrMM2InternalTopic(topic) || f.IsNeverReplicatedTopic(topic) || f.IsReplicatedFromTarget(topic) {
		return false
	}
	if d := f.SourceTopicFilterDecision(topic); d.Known {
		return d.Passes
	}
	return f.ResolveGroupPartition("", topic, 0).SyncSummary().Known()
}

// MeasureLag returns the replication lag of every partition that the flow replicates, whether or not a group consumes
// it. If topics is not empty, only matching topics are measured. The partitions of a topic are adjacent in the result.
func (f *Flow) MeasureLag(topics []NamePattern) (out []finding.PartitionLag) {
	for _, t := range f.Src.snapshotCluster.Topics.ValueOr(nil) {
		if len(topics) > 0 && !anyMatch(topics, t.Name) || !f.isReplicatedTopic(t.Name) {
			continue
		}
		if len(t.Partitions) == 0 { // its metadata could not be read
			out = append(out, finding.PartitionLag{Flow: f.Name(), Topic: t.Name, TargetTopic: f.TargetTopicName(t.Name), Partition: -1})
		}
		for _, p := range t.Partitions {
			out = append(out, f.ResolveGroupPartition("", t.Name, p.ID).measureLag())
		}
	}
	return out
}

func (row GroupPartition) measureLag() finding.PartitionLag {
	lag := finding.PartitionLag{Flow: row.Flow.Name(), Topic: row.Topic, TargetTopic: row.TargetTopicName, Partition: row.Part}
	end, hasEnd := row.ReplicableEndOffset()
	next, hasNext := row.nextOffsetToReplicate(end)
	if !hasEnd || !hasNext {
		return lag
	}
	lag.IsKnown, lag.SourceEnd, lag.Offsets = true, end, max(0, end-next)
	lag.TargetEnd, _ = row.TargetLogEndOffset()
	lag.MayBeFiltered, lag.DiscoveryMs = row.Flow.MayDropRecords(), row.Flow.TopicDiscoveryDeadlineMs()
	if lag.Offsets <= row.trailingGapAllowance() {
		lag.AgeMs = snapshot.KnownFact[int64](0)
		return lag
	}
	lag.Records = lag.Offsets
	oldest := row.SourcePartition().ValueOr(snapshot.Partition{}).FirstRecordTime.ValueOr(0)
	if first := row.firstUnreplicated(); first != nil {
		oldest = first.Time
	} else if !row.isTargetEmpty() {
		oldest = 0
	}
	if oldest > 0 {
		lag.AgeMs = snapshot.KnownFact(max(0, row.Flow.Model.SnapshotEndMs-oldest))
	}
	lag.IsStalled = lag.Records > MaxTrailingTxnMarkers && !row.Flow.replicatedRecently() && !row.Flow.targetGrew()
	return lag
}

// nextOffsetToReplicate returns the highest source offset that replication can have reached.
func (row GroupPartition) nextOffsetToReplicate(end int64) (next int64, ok bool) {
	start, hasStart := row.SourcePartition().ValueOr(snapshot.Partition{}).Start.Get()
	if hasStart == snapshot.Known && (start == end || row.isTargetEmpty()) {
		return start, true
	}
	if next, reason := row.MaxNextOffsetToReplicate(); reason == nil && next <= end+DefaultOffsetGapAllowance {
		return max(next, start), true
	}
	// The connector stores its offset only about once a minute, so it shows the lag only once there is none.
	stored, st := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Get()
	left := end - stored.Offset - 1
	return stored.Offset + 1, st == snapshot.Known && left >= 0 && left <= oneTrailingMarker
}

// isTargetEmpty reports whether no record of the partition is on the target. A transform may send records to another topic.
func (row GroupPartition) isTargetEmpty() bool {
	end, known := row.TargetLogEndOffset()
	return (known && end == 0 || row.TargetPartition().Absent()) && row.TargetTopicName != "" && !row.Flow.HasTransforms()
}

// trailingGapAllowance returns how many offsets at the end of the partition may hold nothing to replicate.
func (row GroupPartition) trailingGapAllowance() int64 {
	syncs := row.SyncSummary().ValueOr(nil)
	switch {
	case row.Flow.MayDropRecords():
		return DefaultOffsetGapAllowance
	case row.Flow.Src.HasTransactions() == tristate.No:
		return 0
	case syncs != nil && advancedEqually(syncs) && !row.Flow.MayUseExactlyOnce():
		return oneTrailingMarker
	case !row.Flow.UsesReadCommitted(): // aborted records are replicated too
		return MaxTrailingTxnMarkers
	}
	return DefaultOffsetGapAllowance
}
