package links

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// OffsetSync judges whether the source task writes offset syncs for the records that it has replicated.
func OffsetSync(row flow.GroupPartition) Link {
	syncs := row.SyncSummary()
	switch {
	case syncs.Unknown():
		return unknown(syncs.Reason())
	case syncs.Absent():
		return judgeFirstSync(row)
	case MissedSync(row).Known():
		return Link{State: Late}
	case hasOutrunNewestSync(row):
		return inDoubt("either traffic has just resumed, or offset syncs have stopped")
	}
	return Link{State: Renewed}
}

// hasOutrunNewestSync reports whether far more records than offset.lag.max were replicated and consumed after the newest offset
// sync, and that is older than a flush.
func hasOutrunNewestSync(row flow.GroupPartition) bool {
	f := row.Flow
	if f.Model.IsFromPaste() || !offsetbounds.HasConsumedPastTargetOffset(row) {
		return false
	}
	newest, targetEnd := row.SyncSummary().OrZero().Newest, row.TargetPartition().OrZero().End.OrZero()
	unsynced := min(row.SourceOffset().OrZero()-newest.Upstream, targetEnd-newest.Downstream)
	if unsynced <= 2*flow.DefaultOffsetLagMax || msSince(f, newest.Time) <= f.OffsetFlushDeadlineMs() {
		return false
	}
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	emitsAtLagMax, _ := f.EmitsSyncEveryLagMax()
	return emitsAtLagMax && f.Settings().UnknownReason == nil && unsynced/2 > lagMax
}

func judgeFirstSync(row flow.GroupPartition) Link {
	if !hasTargetRecords(row) || awaitsFirstFlush(row.Flow) || hasReplicationJustBegun(row) || maySyncBeQueued(row) {
		return Link{State: Waiting}
	}
	return Link{State: Late}
}

func hasTargetRecords(row flow.GroupPartition) bool {
	end, _ := row.TargetLogEndOffset()
	return end > 0
}

// awaitsFirstFlush reports whether the source task is known to be too new to have stored its offsets. Offset syncs that it
// could not send at once are written only then.
func awaitsFirstFlush(f *flow.Flow) bool {
	start, isKnown := f.LastSourceTaskStartTime()
	return isKnown && f.Model.SnapshotEndMs-start < f.OffsetFlushDeadlineMs()
}

// hasReplicationJustBegun reports whether the partition's first offset sync may still be pending, because its oldest
// source record is recent. If the source partition is empty, it goes by how long the target has had records.
func hasReplicationJustBegun(row flow.GroupPartition) bool {
	f := row.Flow
	firstRecord := row.SourcePartition().OrZero().FirstRecordTime
	switch {
	case firstRecord.Unknown():
		return false
	case firstRecord.Known():
		return msSince(f, firstRecord.OrZero()) < f.OffsetFlushDeadlineMs()
	}
	before, ok := row.InPreviousSnapshot()
	return !ok || f.MsSincePreviousSnapshot() < f.OffsetFlushDeadlineMs() || !hasTargetRecords(before)
}

var firstSyncsCache flow.Cache[bool]

// maySyncBeQueued reports whether the partition's first offset sync may still be in the source task's queue. That is
// possible even if the task and the records are old, because in an initial replication a task reaches some partitions
// only after minutes. Once no more records arrive, it sends only mm2.MaxSyncsInFlight of its queue at each offset commit.
func maySyncBeQueued(row flow.GroupPartition) bool {
	f := row.Flow
	if before, ok := row.InPreviousSnapshot(); ok && f.MsSincePreviousSnapshot() < f.OffsetFlushDeadlineMs() {
		if end, known := before.TargetLogEndOffset(); known && end == 0 || before.TargetPartition().Absent() {
			return true
		}
	}
	commitsToDrain := int64(1 + len(f.ConnectorOffsets.OrZero())/mm2.MaxSyncsInFlight)
	stored := f.LastReplicatedOffset(row.Topic, row.Part).OrZero().Time
	if stored > 0 && f.ConnectorOffsets.Known() && msSince(f, stored) > commitsToDrain*f.OffsetFlushDeadlineMs() {
		return false
	}
	return firstSyncsCache.PerFlow(f, areFirstSyncsArriving)
}

// areFirstSyncsArriving reports whether some partition got its first offset sync within the last two offset commits of
// the source connector. If the offset-syncs topic has lost records or was recreated, a partition's oldest sync may not
// be its first. It then counts as the first only if its downstream offset is 0.
func areFirstSyncsArriving(f *flow.Flow) bool {
	syncs := f.Syncs.OrZero()
	firstCheckpoint := f.CheckpointSummary.OrZero().FirstRecordTime
	isComplete := syncs.Records == syncs.End && (firstCheckpoint == 0 || firstCheckpoint >= syncs.FirstRecordTime)
	return slices.ContainsFunc(syncs.Partitions, func(p snapshot.PartitionSyncs) bool {
		isFirst := isComplete || p.Oldest.Downstream == 0
		return isFirst && p.Oldest.Time > 0 && msSince(f, p.Oldest.Time) < f.OffsetFlushDeadlineMs()
	})
}
