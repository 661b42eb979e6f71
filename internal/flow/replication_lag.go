package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ReplicationLag returns the partition's replication lag as a range of records, or nil if it is unknown.
func (row GroupPartition) ReplicationLag() *finding.CountRange {
	return CachePerPartition(row, "not mirrored", GroupPartition.computeReplicationLag)
}

func (row GroupPartition) computeReplicationLag() *finding.CountRange {
	f := row.Flow
	end, ok := row.ReplicableEndOffset()
	if !ok {
		return nil
	}
	src, _ := row.SourcePartition().Get()
	from := src.Start.ValueOr(0)
	if end <= from {
		return finding.CountBetween(0, 0)
	}
	next, proved := from, false // lower bound of the next offset to replicate
	if p, st := f.LastReplicatedOffset(row.Topic, row.Part).Get(); st == snapshot.Known && p.Offset < end {
		next, proved = max(next, p.Offset+1), true
	}
	if ps, st := row.SyncSummary().Get(); st == snapshot.Known && ps.Newest.Upstream < end {
		next, proved = max(next, ps.Newest.Upstream+1), true
	}
	reached, reason := row.MaxNextOffsetToReplicate()
	if first := row.firstUnreplicated(); reason != nil && first != nil {
		reached, reason = first.Offset, nil
	} else if reason == nil && row.targetOffsetsAreDense() {
		next = max(next, min(end, reached)) // the target has no offset gaps, so its growth shows how far replication got
	}
	if reason != nil {
		if !proved && row.TargetPartition().Known() {
			return nil
		}
		return finding.CountBetween(0, end-next)
	}
	least := end - max(next, reached)
	if least <= row.trailingOffsetsWithoutRecords() {
		least = 0
	}
	return finding.CountBetween(max(0, least), end-next)
}

// trailingOffsetsWithoutRecords returns how much apparent lag may hold nothing to replicate. If a timestamp shows where
// the unreplicated offsets begin and the connector replicates every record, only transaction markers remain.
func (row GroupPartition) trailingOffsetsWithoutRecords() int64 {
	allowance := row.LagExplainableByOffsetGaps()
	first := row.firstUnreplicated()
	if first == nil || row.Flow.UsesReadCommitted() || row.Flow.MayDropRecords() {
		return allowance
	}
	if end, _ := row.ReplicableEndOffset(); end-first.Offset <= MaxTrailingTxnMarkers {
		return allowance
	}
	return min(allowance, MaxTrailingTxnMarkers)
}

// LostRecordsIfTargetEmpty reports whether the target's log end offset is 0 although the source connector has stored an
// offset for the partition. lost counts the missing records that the source still has. A first record that is
// replicated during the snapshot cannot cause a false result, because the stored offset is read before the log end
// offset.
func (row GroupPartition) LostRecordsIfTargetEmpty() (lost int64, yes bool) {
	if end, ok := row.TargetLogEndOffset(); !ok || end > 0 {
		return 0, false
	}
	src, st := row.SourcePartition().Get()
	p, pst := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Get()
	if st != snapshot.Known || pst != snapshot.Known || !src.Start.Known() || !src.End.Known() || row.Flow.MayDropRecords() {
		return 0, false
	}
	lost = p.Offset + 1 - src.Start.ValueOr(0)
	return lost, lost > 0 && p.Offset < src.End.ValueOr(0) // a stored offset beyond the source's end means that the source topic was recreated too
}

// CountMissingOnTarget counts the records at or after sourceOffset that the source connector has passed but the target lacks.
// For a target partition that was never written to, it counts from the source's log start. It returns nil if none are evident.
func (row GroupPartition) CountMissingOnTarget(sourceOffset int64) *finding.CountRange {
	src, st := row.SourcePartition().Get()
	if st != snapshot.Known || !src.Start.Known() || !src.End.Known() {
		return nil
	}
	from := max(sourceOffset, src.Start.ValueOr(0))
	if lost, empty := row.LostRecordsIfTargetEmpty(); empty {
		return finding.CountBetween(lost, lost)
	}
	if passed, empty := row.syncedToEmptyTarget(); empty && from <= passed && passed < src.End.ValueOr(0) {
		return finding.CountBetween(1, src.End.ValueOr(0)-from)
	}
	// Check whether replication began after the group's committed offset.
	pass := row.passCovering(from)
	if len(pass.syncs) == 0 || pass.start < 0 || pass.syncs[0].Downstream > 0 || pass.syncs[0].Upstream <= from {
		return row.CountDroppedRecords(from)
	}
	lacks := pass.syncs[0].Upstream - from
	if lacks <= 1 || row.SourceMayHaveOffsetGaps() {
		return finding.CountBetween(0, lacks)
	}
	return finding.CountBetween(lacks, lacks)
}

// syncedToEmptyTarget reports whether the partition has offset syncs although the target's end offset is 0, and returns the newest
// sync's upstream offset. It applies only when the source connector's stored offsets are unknown.
func (row GroupPartition) syncedToEmptyTarget() (passed int64, yes bool) {
	end, known := row.TargetLogEndOffset()
	if !known || end > 0 || !row.Flow.SourceConnectorOffsets().Unknown() {
		return 0, false
	}
	ps := row.SyncSummary().ValueOr(nil)
	if ps == nil {
		return 0, false
	}
	return ps.Newest.Upstream, true
}

// SourceMayHaveOffsetGaps reports whether the source partition may have offsets with no record to replicate, due to compaction or aborted transactions.
func (row GroupPartition) SourceMayHaveOffsetGaps() bool {
	return row.Flow.UsesReadCommitted() || row.IsSourceCompacted() != tristate.No
}

// IsMM2Active reports whether MirrorMaker 2 is active, judging by heartbeats, other recent writes or changes between
// two snapshots. Pass true for records if source records are waiting to be replicated. The test is then stricter: if no
// new heartbeat arrived between the snapshots, a target partition must have grown.
func (f *Flow) IsMM2Active(records bool) tristate.Value {
	p, _ := f.Liveness()
	if p >= LivenessSuspect || f.ConnectorDownReason(SourceConnectorClass) != "" {
		return tristate.No
	}
	if elapsed, interval, ok := f.HeartbeatAgeAndIntervalMs(); ok {
		sameBeat := f.InPreviousSnapshot() != nil && f.InPreviousSnapshot().LastHeartbeatTime().ValueOr(0) == f.LastHeartbeatTime().ValueOr(0)
		missedOne := elapsed > interval+heartbeatJitterMs
		switch {
		case records && missedOne && f.InPreviousSnapshot() == nil:
			return tristate.Unknown // a heartbeat is overdue, so MirrorMaker 2 may have just stopped
		case records && sameBeat && f.MsSincePreviousSnapshot() >= min(2*interval, maxReplicationDelayMs):
			return tristate.Of(f.targetGrew())
		case elapsed <= missedHeartbeatLimit*interval+1000:
			return tristate.Yes
		case f.InPreviousSnapshot() == nil || f.MsSincePreviousSnapshot() < 2*interval:
			return tristate.Unknown
		}
		return tristate.No
	}
	if f.InPreviousSnapshot() != nil && records {
		return tristate.Of(f.targetGrew())
	}
	newest, ok := f.LastActivity()
	toldByConnect := f.RunsOnConnect() && p == LivenessRunning
	if records && !toldByConnect && f.Model.SnapshotStartMs-newest.At > 1000+heartbeatJitterMs {
		return tristate.Unknown
	}
	if p == LivenessRunning {
		return tristate.Yes
	}
	at := max(newest.At, f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{}).Time)
	if ok && f.Model.SnapshotStartMs-at < f.CheckpointDeadlineMs() {
		return tristate.Yes
	}
	return tristate.Unknown
}

// MayHaveUndetectedLag reports whether the partition may have replication lag that mm2doctor cannot confirm, because it knows neither the
// source connector's progress nor whether MirrorMaker 2 is running, or because other producers may hide the lag.
func (row GroupPartition) MayHaveUndetectedLag(waiting *finding.CountRange) bool {
	if waiting != nil && row.hasUnconfirmedGrowth() {
		return true
	}
	if p, _ := row.Flow.Liveness(); p != LivenessUnknown || waiting == nil || waiting.IsAtMost(row.LagExplainableByOffsetGaps()) {
		return false
	}
	_, untold := row.MaxNextOffsetToReplicate()
	return untold != nil
}

// LivenessRecheckDelayMs returns the wait before a second snapshot can show whether MirrorMaker 2 runs; ok is false if it is down.
func (f *Flow) LivenessRecheckDelayMs() (ms int64, ok bool) {
	if p, _ := f.Liveness(); p >= LivenessSuspect || f.ConnectorDownReason(SourceConnectorClass) != "" {
		return 0, false
	}
	_, interval, beats := f.HeartbeatAgeAndIntervalMs()
	if !beats {
		return maxReplicationDelayMs, true
	}
	if ms = missedHeartbeatLimit*interval + 1000; ms > maxAutoWaitMs {
		return maxReplicationDelayMs, true
	}
	return ms, true
}

// MaxTrailingTxnMarkers is the replication lag, in offsets, that may be just transaction markers at the end of the source partition.
const MaxTrailingTxnMarkers = 10

// replicatedRecently reports whether the source connector wrote an offset sync or stored an offset within about two flush intervals.
func (f *Flow) replicatedRecently() bool {
	return CachePerFlow(f, "copied lately", func(f *Flow) bool {
		if e := f.InPreviousSnapshot(); e != nil && !slices.Equal(e.SourceConnectorOffsets().ValueOr(nil), f.SourceConnectorOffsets().ValueOr(nil)) {
			return e.SourceConnectorOffsets().Known() && f.SourceConnectorOffsets().Known()
		}
		newest := f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).LastRecordTime
		for _, p := range f.SourceConnectorOffsets().ValueOr(nil) {
			newest = max(newest, p.Time)
		}
		return f.Model.SnapshotStartMs-newest <= f.OffsetFlushDeadlineMs()
	})
}

// heartbeatJitterMs is how late a heartbeat may be before it counts as missed.
const heartbeatJitterMs = 500

// maxReplicationDelayMs is longer than a healthy source connector needs to replicate a record.
const maxReplicationDelayMs = 5_000

func (f *Flow) targetGrew() bool { return CachePerFlow(f, "copies grew", anyTargetPartitionGrew) }

func anyTargetPartitionGrew(f *Flow) bool {
	for _, row := range f.GroupPartitions {
		e, ok := row.InPreviousSnapshot()
		if !ok || row.Part < 0 {
			continue
		}
		was, known := e.TargetLogEndOffset()
		if is, ok := row.TargetLogEndOffset(); ok && known && is > was {
			return true
		}
	}
	return false
}
