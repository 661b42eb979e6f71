package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// IsReplicatedTopic reports whether the source connector is known to replicate the topic. It is false for internal
// topics.
func (f *Flow) IsReplicatedTopic(topic string) bool {
	if f.IsKafkaOrMM2InternalTopic(topic) || f.IsNeverReplicatedTopic(topic) || f.IsReplicatedFromTarget(topic) {
		return false
	}
	if d := f.SourceTopicFilterDecision(topic); d.Known {
		return d.Passes
	}
	return f.ResolveGroupPartition("", topic, 0).SyncSummary().Known()
}

// MeasureLag returns the replication lag of every partition that the flow replicates, whether or not a group consumes
// it, and of the consumed topics that a changed filter has stopped. If topics is not empty, only matching topics are
// measured. The partitions of a topic are adjacent in the result.
func (f *Flow) MeasureLag(topics []NamePattern) (out []finding.PartitionLag) {
	stopped := f.topicsStoppedByFilter()
	for _, t := range f.Src.snapshotCluster.Topics.ValueOr(nil) {
		isSelected := len(topics) == 0 || anyMatch(topics, t.Name)
		if !isSelected || !f.IsReplicatedTopic(t.Name) && !stopped[t.Name] {
			continue
		}
		if len(t.Partitions) == 0 { // its metadata could not be read
			out = append(out, finding.PartitionLag{
				Flow:        f.Name(),
				Topic:       t.Name,
				TargetTopic: f.TargetTopicName(t.Name),
				Partition:   -1,
			})
		}
		for _, p := range t.Partitions {
			out = append(out, f.ResolveGroupPartition("", t.Name, p.ID).measureLag())
		}
	}
	return out
}

func (row GroupPartition) measureLag() finding.PartitionLag {
	lag := finding.PartitionLag{
		Flow:        row.Flow.Name(),
		Topic:       row.Topic,
		TargetTopic: row.TargetTopicName,
		Partition:   row.Part,
	}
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
	if oldest := row.oldestUnreplicatedTime(); oldest > 0 {
		lag.AgeMs = snapshot.KnownFact(max(0, row.Flow.Model.SnapshotEndMs-oldest))
	}
	lag.IsStalled = lag.Records > row.Flow.possibleTrailingMarkers() && row.showsNoProgress()
	return lag
}

// maxProducerClockLeadMs is how far in the future a record's timestamp may lie, and still count as "just now".
const maxProducerClockLeadMs = 60_000

// oldestUnreplicatedTime returns the timestamp (Unix ms) of the oldest unreplicated record. It returns 0 if that is
// unknown or in the future: producers may set any timestamp, and such a record would never seem to have waited.
func (row GroupPartition) oldestUnreplicatedTime() (ms int64) {
	if first := row.firstUnreplicated(); first != nil {
		ms = first.Time
	} else if row.isTargetEmpty() {
		ms = row.SourcePartition().OrZero().FirstRecordTime.OrZero()
	}
	if ms > row.Flow.Model.SnapshotEndMs+maxProducerClockLeadMs {
		return 0
	}
	return ms
}

// nextOffsetToReplicate estimates the source offset that the source connector replicates next. The estimate errs on the
// high side, so that replication lag is not overstated. end is the source offset up to which the connector can read.
// ok is false if neither the log offsets, nor the offset syncs, nor the connector's stored offset give an answer.
func (row GroupPartition) nextOffsetToReplicate(end int64) (next int64, ok bool) {
	start, startState := row.SourcePartition().ValueOr(snapshot.Partition{}).Start.Get()
	isSourceEmpty := start == end
	if startState == snapshot.Known && (isSourceEmpty || row.isTargetEmpty()) {
		return start, true
	}
	fromSyncs, unknownReason := row.MaxNextOffsetToReplicate()
	isPlausible := fromSyncs <= end+DefaultOffsetGapAllowance
	if unknownReason == nil && isPlausible {
		return max(fromSyncs, start), true
	}
	return row.nextOffsetIfCaughtUp(end)
}

// nextOffsetIfCaughtUp returns the offset after the source connector's stored offset. ok is true only if that is at
// the source's end, apart from one transaction marker. The connector stores its offset only about once a minute, so a
// lower stored offset may just be out of date, and does not show replication lag.
func (row GroupPartition) nextOffsetIfCaughtUp(end int64) (next int64, ok bool) {
	stored, state := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Get()
	next = stored.Offset + 1
	remaining := end - next
	isCaughtUp := remaining >= 0 && remaining <= oneTrailingMarker
	return next, state == snapshot.Known && isCaughtUp
}

// isTargetEmpty reports whether no record of the partition is on the target. It is false if the source connector has
// transforms, because they may send the records to another topic.
func (row GroupPartition) isTargetEmpty() bool {
	end, known := row.TargetLogEndOffset()
	isEmptyOrAbsent := known && end == 0 || row.TargetPartition().Absent()
	return isEmptyOrAbsent && row.TargetTopicName != "" && !row.Flow.HasTransforms()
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
