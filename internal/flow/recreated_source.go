package flow

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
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
	return f != nil && len(f.LateFirstRecords)+len(f.RecordsAtZero) > 0
}

// HasRecordsOfOldSource reports whether the timestamps prove that the target partition begins with the records of an earlier source
// topic. A comparison would take them for another producer's, and the new topic's first records for dropped ones.
func (row GroupPartition) HasRecordsOfOldSource() bool {
	return row.provenFirstRecordOfNewTopic() != nil
}

// IsRecordOfOldSource reports whether a target offset is one of those records.
func (row GroupPartition) IsRecordOfOldSource(targetOffset int64) bool {
	first := row.provenFirstRecordOfNewTopic()
	return first != nil && targetOffset < first.FirstAsNew
}

func (row GroupPartition) provenFirstRecordOfNewTopic() *snapshot.FirstRecordTimes {
	if !row.Flow.MayHaveRecreatedSources() {
		return nil
	}
	if late := row.Recreation().LateStart; late != nil {
		if late.MinStart == 0 {
			return nil
		}
		return &late.FirstRecordTimes
	}
	if first := row.firstRecordOfNewTopic(); first != nil && !row.mayBeDatedAhead(first) {
		return first
	}
	return nil
}

// firstRecordOfNewTopic returns nil unless the source's first record is newer than both an offset sync at or above its offset, and
// its supposed replica. One of the two would not do: a target may keep older records, and a producer's clock may be ahead.
func (row GroupPartition) firstRecordOfNewTopic() *snapshot.FirstRecordTimes {
	first := row.findIfOlderOnTarget(row.Flow.LateFirstRecords)
	syncs := row.SyncSummary().OrZero()
	targetStart, isStartKnown := row.TargetPartition().OrZero().Start.Value()
	if first == nil || syncs == nil || !isStartKnown {
		return nil
	}
	if first.Offset == 0 {
		mayBeginWithOtherProducer := syncs.Oldest.Downstream > max(syncs.Oldest.Upstream, targetStart)
		if mayBeginWithOtherProducer {
			return nil
		}
		return first
	}
	// The replica would lie at or below that of any later record. It need not exist if replication has begun above its original.
	precedesReplica := func(sync syncstore.Sync) bool {
		return sync.Upstream >= first.Offset && sync.Time < first.OnSource && sync.Downstream < first.FirstAsNew
	}
	isDatedAhead := row.Flow.Model.WriteTime(first.OnSource) == 0 && row.mayBeDatedAhead(first)
	if isDatedAhead || !slices.ContainsFunc(AllStoredSyncs(syncs), precedesReplica) {
		return nil
	}
	return first
}

// mayBeDatedAhead reports whether a first record with a timestamp in the future would leave the same signs, because the target
// may not have its replica.
func (row GroupPartition) mayBeDatedAhead(first *snapshot.FirstRecordTimes) bool {
	syncs, targetStart := row.SyncSummary().OrZero(), row.TargetPartition().OrZero().Start.OrZero()
	if first.Offset == 0 {
		return targetStart > 0
	}
	isBelowFirst := func(sync syncstore.Sync) bool { return sync.Upstream <= first.Offset && sync.Downstream >= targetStart }
	return !slices.ContainsFunc(AllStoredSyncs(syncs), isBelowFirst) || row.IsTargetCompacted() == tristate.Yes
}

func (row GroupPartition) findIn(records []snapshot.FirstRecordTimes) *snapshot.FirstRecordTimes {
	return FindPartition(records, row.Topic, row.Part, func(t *snapshot.FirstRecordTimes) (string, int32) { return t.Topic, t.Partition })
}

// findIfOlderOnTarget returns nil unless the target's record is older than the source's, and so cannot be its replica.
func (row GroupPartition) findIfOlderOnTarget(records []snapshot.FirstRecordTimes) *snapshot.FirstRecordTimes {
	first := row.findIn(records)
	if first == nil || first.OnTarget >= first.OnSource || !row.keepsTimestamps() {
		return nil
	}
	return first
}

// SharesFirstRecord reports whether the record at offset 0 has the same timestamp in both logs. It is false for a topic that keeps
// its name, whose first records may have been replicated in the opposite direction.
func (row GroupPartition) SharesFirstRecord() bool {
	first := row.findIn(row.Flow.RecordsAtZero)
	return first != nil && first.OnSource > 0 && first.OnSource == first.OnTarget && row.TargetTopicName != row.Topic
}

// CountOlderOnTarget returns how many of the target's first records are older than the source's record at offset 0, if the offsets
// do not show a LateStart by themselves. It is 0 in a compacted topic, which may have lost the replica of that record.
func (row GroupPartition) CountOlderOnTarget() int64 {
	first := row.findIfOlderOnTarget(row.Flow.RecordsAtZero)
	if first == nil || row.Recreation().LateStart != nil {
		return 0
	}
	if row.IsSourceCompacted() != tristate.No || row.IsTargetCompacted() != tristate.No {
		return 0
	}
	return first.FirstAsNew
}

// findLateStartAtZero needs no offset sync of the old topic, which compaction removes. If the target's first records are older than
// the source's first, and too few offsets are left for the replicas below the oldest sync, then those stand in the place of others.
func findLateStartAtZero(row GroupPartition) *LateStart {
	first, syncs := row.findIfOlderOnTarget(row.Flow.RecordsAtZero), row.SyncSummary().OrZero()
	if first == nil || syncs.MayHaveRewoundBelow(first.FirstAsNew) {
		return nil
	}
	oldest := syncstore.Sync{Upstream: syncs.Oldest.Upstream, Downstream: syncs.Oldest.Downstream}
	if oldest.Upstream == oldest.Downstream {
		start := min(first.FirstAsNew, oldest.Upstream)
		return &LateStart{FirstRecordTimes: *first, MinStart: start, MaxStart: start}
	}
	// Duplicates of a crash, or records that retention had deleted when replication began, make the offsets differ. A few older
	// records prove little then: they may have event times, or be another producer's.
	lacking := loss.BetweenSyncs(syncstore.Sync{Downstream: min(first.FirstAsNew, oldest.Downstream)}, oldest)
	keepsEveryRecord := row.IsSourceCompacted() == tristate.No
	if !keepsEveryRecord || !first.AreMostOlder(oldest.Downstream) || !lacking.ExceedsMarkers() {
		return nil
	}
	return &LateStart{FirstRecordTimes: *first, MinStart: lacking.Size(), MaxStart: oldest.Upstream}
}

func findLateStart(row GroupPartition) *LateStart {
	f, first := row.Flow, row.firstRecordOfNewTopic()
	if first == nil {
		return findLateStartAtZero(row)
	}
	syncs := row.SyncSummary().OrZero()
	r := &LateStart{FirstRecordTimes: *first, MaxStart: row.SourcePartition().OrZero().End.OrZero()}
	for _, sync := range SyncsSinceLastRewind(syncs) {
		isOfNewRecord := first.FirstAsNew > 0 && sync.Downstream >= first.FirstAsNew
		if sync.Time < first.OnSource {
			r.MinStart = max(r.MinStart, sync.Upstream+1)
		} else if isOfNewRecord || sync.Time > first.OnSource+f.OffsetFlushDeadlineMs() { // an earlier one may have been queued
			r.MaxStart = min(r.MaxStart, sync.Upstream)
		}
	}
	if rewind := syncs.LastRewind; rewind != nil && rewind.After.Time >= first.OnSource {
		if rewind.After.Upstream <= first.Offset || syncs.Rewinds > 1 {
			return nil // the new topic was replicated from its start, or may have been
		}
		r.MaxStart = min(r.MaxStart, rewind.After.Upstream)
	}
	if row.mayBeDatedAhead(first) {
		r.MinStart = 0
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

// MissingAfterRecreation counts the records of a recreated source topic that the group has yet to consume, and that
// were never replicated. If there is only a reason and no count, the target may lack some.
func (row GroupPartition) MissingAfterRecreation() (missing *finding.CountRange, why string) {
	if !row.Flow.MayHaveRecreatedSources() {
		return nil, ""
	}
	r, commit := row.Recreation().LateStart, row.SourceOffset().ValueOr(-1)
	if r == nil || commit < 0 || max(commit, r.Offset) >= r.MaxStart {
		return nil, ""
	}
	from := max(commit, r.Offset)
	if from >= r.MinStart {
		return nil, fmt.Sprintf("%s seems to have been recreated on %s, so %s may lack records that the group has yet "+
			"to consume", row.Topic, row.Flow.Source, row.Flow.Target)
	}
	why = fmt.Sprintf("%s was recreated on %s, and its first records were not replicated", row.Topic, row.Flow.Source)
	return finding.CountBetween(r.MinStart-from, r.MaxStart-from), why
}

// BacklogOfOldSource describes what a group had yet to consume of a source topic that was recreated under a running MirrorMaker 2.
// The target still has those records, but MirrorMaker 2 translates the group's offsets in the new topic to offsets above them.
type BacklogOfOldSource struct {
	Target TargetOffsets
	Most   int64 // how many records of that range the group may not have consumed
}

var checkpointsBeforeRewindCache Cache[checkpointIndex]

// BacklogOfOldSource returns the zero value if the group's last checkpoint in the old topic shows that it had consumed all of it.
// MirrorMaker 2 writes no checkpoint for progress above its last offset sync, so the group may have consumed more than that shows.
func (row GroupPartition) BacklogOfOldSource() BacklogOfOldSource {
	checkpoints := row.Flow.CheckpointsBeforeRewind
	if checkpoints.IsZero() || row.Part < 0 {
		return BacklogOfOldSource{}
	}
	first, syncs := row.firstRecordOfNewTopic(), row.SyncSummary().OrZero()
	if first == nil || !first.IsFirstAfter(syncs.LastRewind) || !IsSourceReread(syncs.LastRewind) {
		return BacklogOfOldSource{}
	}
	before, after := syncs.LastRewind.Before, syncs.LastRewind.After
	if checkpoints.Unknown() {
		return BacklogOfOldSource{Target: TargetOffsets{End: after.Downstream}, Most: after.Downstream}
	}
	index := checkpointsBeforeRewindCache.PerFlow(row.Flow, func(*Flow) checkpointIndex { return newCheckpointIndex(checkpoints.OrZero()) })
	last := index[checkpointKey{row.Group, row.TargetTopicName, row.Part}]
	if last == nil {
		return BacklogOfOldSource{}
	}
	most := before.Upstream - last.Upstream + after.Downstream - before.Downstream
	if most <= 0 {
		return BacklogOfOldSource{}
	}
	return BacklogOfOldSource{Target: TargetOffsets{Start: last.Downstream, End: after.Downstream}, Most: most}
}
