package flow

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// MirrorMaker 2 stores its progress by topic name. If a source topic is recreated while it is stopped, and grows past
// the stored offset, it resumes at that offset. The offset syncs then continue without a trace of the change, but the
// target has the old topic's records in the place of the new topic's first ones. Only the timestamps show that.

// LateStart describes a source partition whose replication continued at an offset of an earlier topic.
type LateStart struct {
	snapshot.FirstRecordTimes
	// Replication of the new topic began at a source offset from MinStart to MaxStart. MinStart is 0 if the timestamps
	// have another explanation.
	MinStart, MaxStart int64
}

// MayHaveRecreatedSources is false if no partition of the flow has a LateStart.
func (f *Flow) MayHaveRecreatedSources() bool {
	return f != nil && len(f.LateFirstRecords) > 0
}

// findLateStart returns nil unless the source's first record is newer than both its supposed replica and the oldest
// offset sync. One of the two would not do: a target may keep older records, and a producer's clock may be ahead.
func findLateStart(row GroupPartition) *LateStart {
	f := row.Flow
	first := FindPartition(f.LateFirstRecords, row.Topic, row.Part,
		func(t *snapshot.FirstRecordTimes) (string, int32) { return t.Topic, t.Partition })
	if first == nil || first.OnTarget >= first.OnSource || !row.keepsTimestamps() {
		return nil
	}
	syncs := row.SyncSummary().OrZero()
	targetStart, isStartKnown := row.TargetPartition().OrZero().Start.Value()
	if syncs == nil || !isStartKnown || syncs.Oldest.Downstream > max(syncs.Oldest.Upstream, targetStart) {
		return nil // the target's first record may be from another producer
	}
	r := &LateStart{FirstRecordTimes: *first, MaxStart: row.SourcePartition().OrZero().End.OrZero()}
	for _, sync := range SyncsSinceLastRewind(syncs) {
		if sync.Time < first.OnSource {
			r.MinStart = max(r.MinStart, sync.Upstream+1)
		} else if sync.Time > first.OnSource+f.OffsetFlushDeadlineMs() { // an earlier one may have been queued
			r.MaxStart = min(r.MaxStart, sync.Upstream)
		}
	}
	if rewind := syncs.LastRewind; rewind != nil && rewind.After.Time >= first.OnSource {
		if rewind.After.Upstream == 0 || syncs.Rewinds > 1 {
			return nil // the new topic was replicated from its start, or may have been
		}
		r.MaxStart = min(r.MaxStart, rewind.After.Upstream)
	}
	if targetStart > 0 {
		r.MinStart = 0 // a first record with a timestamp in the future looks the same
	}
	r.MinStart = min(r.MinStart, r.MaxStart)
	return r
}

// keepsTimestamps reports whether the replicas in the partition are known to have the timestamps of their originals.
func (row GroupPartition) keepsTimestamps() bool {
	f := row.Flow
	timestampType := f.Dst.TopicSetting(row.TargetTopicName, KeyTimestampType).OrZero().Value
	return timestampType == "CreateTime" && !f.HasTransforms()
}

// MayMissRecordsAfterRecreation reports whether the group may stand below the offset at which the replication of a
// recreated source topic began.
func (row GroupPartition) MayMissRecordsAfterRecreation() bool {
	if !row.Flow.MayHaveRecreatedSources() {
		return false
	}
	start, from := row.Recreation().LateStart, row.SourceOffset().ValueOr(-1)
	return start != nil && 0 <= from && from < start.MaxStart
}

// MissingAfterRecreation counts the records of a recreated source topic that the group has yet to consume, and that
// were never replicated. If there is only a reason and no count, the target may lack some.
func (row GroupPartition) MissingAfterRecreation() (missing *finding.CountRange, why string) {
	if !row.MayMissRecordsAfterRecreation() {
		return nil, ""
	}
	r, from := row.Recreation().LateStart, row.SourceOffset().OrZero()
	if from >= r.MinStart {
		return nil, fmt.Sprintf("%s seems to have been recreated on %s, so %s may lack records that the group has yet "+
			"to consume", row.Topic, row.Flow.Source, row.Flow.Target)
	}
	why = fmt.Sprintf("%s was recreated on %s, and its first records were not replicated", row.Topic, row.Flow.Source)
	return finding.CountBetween(r.MinStart-from, r.MaxStart-from), why
}
