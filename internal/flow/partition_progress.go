package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Progress is judged for each partition by itself. A missing ACL, a rejected batch or a leader that cannot be reached
// stops one partition, while heartbeats and all other partitions go on.

// IsReplicationStalled reports whether the partition has unreplicated records, and nothing shows work on them.
func (row GroupPartition) IsReplicationStalled() bool {
	waiting := row.PredictFailover().Unreplicated
	return waiting != nil && waiting.Min > row.Flow.possibleTrailingMarkers() && row.showsNoProgress()
}

// possibleTrailingMarkers returns how many offsets at the end of a source partition may be transaction markers, which
// are never replicated.
func (f *Flow) possibleTrailingMarkers() int64 {
	if f.Src.HasTransactions() == tristate.No {
		return 0
	}
	return MaxTrailingTxnMarkers
}

// showsNoProgress is meant for a partition with replication lag. It is false if the connector has recently worked on
// this very partition, or if the records have only just arrived.
func (row GroupPartition) showsNoProgress() bool {
	return CachePerPartition(row, "shows no progress", func(row GroupPartition) bool {
		f := row.Flow
		hasRecentProgress := f.Model.SnapshotStartMs-row.LastProgressTime() <= f.OffsetFlushDeadlineMs()
		return !hasRecentProgress && !row.HasAdvancedSincePreviousSnapshot() && !row.hasOnlyNewRecordsWaiting()
	})
}

// LastProgressTime returns when (Unix ms) the source connector last wrote an offset sync or stored an offset for the
// partition. It returns 0 if it never did, or if that is unknown.
func (row GroupPartition) LastProgressTime() int64 {
	at := row.Flow.LastReplicatedOffset(row.Topic, row.Part).OrZero().Time
	if syncs := row.SyncSummary().OrZero(); syncs != nil {
		at = max(at, syncs.Newest.Time)
	}
	return at
}

// HasAdvancedSincePreviousSnapshot reports whether the target partition has grown, or the connector has stored another
// offset for it, between two snapshots.
func (row GroupPartition) HasAdvancedSincePreviousSnapshot() bool {
	previous, ok := row.InPreviousSnapshot()
	if !ok {
		return false
	}
	oldEnd, hadEnd := previous.TargetLogEndOffset()
	end, hasEnd := row.TargetLogEndOffset()
	hasGrown := hasEnd && end > oldEnd && (hadEnd || previous.TargetPartition().Absent())
	if hasGrown && !row.hasUnconfirmedGrowth() {
		return true
	}
	oldStored := previous.Flow.LastReplicatedOffset(row.Topic, row.Part)
	stored, isStored := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Value()
	return isStored && !oldStored.Unknown() && (oldStored.Absent() || stored.Offset != oldStored.OrZero().Offset)
}

// hasUnconfirmedGrowth reports whether the target partition has grown further than the source connector can have
// written in silence. The connector writes an offset sync at least every offset.lag.max records, and stores its offset at
// every flush. If it has done neither, the records may come from another producer, and are no sign of replication.
func (row GroupPartition) hasUnconfirmedGrowth() bool {
	f, syncs := row.Flow, row.SyncSummary().OrZero()
	stored, isStored := f.LastReplicatedOffset(row.Topic, row.Part).Value()
	targetEnd, hasTargetEnd := row.TargetLogEndOffset()
	sourceEnd, hasSourceEnd := row.ReplicableEndOffset()
	if syncs == nil || !isStored || !hasTargetEnd || !hasSourceEnd {
		return false
	}
	lagMax, _ := f.OffsetLagMax()
	lacksSync := targetEnd-syncs.Newest.Downstream > lagMax+MaxTrailingTxnMarkers
	lacksStoredOffset := sourceEnd-max(stored.Offset, syncs.Newest.Upstream) > DefaultOffsetGapAllowance
	isSilent := f.Model.SnapshotStartMs-row.LastProgressTime() > f.OffsetFlushDeadlineMs()
	return lacksSync && lacksStoredOffset && isSilent
}

// hasOnlyNewRecordsWaiting reports whether the unreplicated records arrived too recently for any progress to show.
func (row GroupPartition) hasOnlyNewRecordsWaiting() bool {
	f := row.Flow
	if oldest := row.oldestUnreplicatedTime(); oldest > 0 {
		return f.Model.SnapshotStartMs-oldest <= row.pickupDeadlineMs() && f.isReplicatingAnything()
	}
	previous, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() > f.OffsetFlushDeadlineMs() {
		return false
	}
	lagBefore := previous.ReplicationLag()
	return lagBefore != nil && lagBefore.Min == 0
}

// pickupDeadlineMs returns how long a new record may wait for the source connector.
func (row GroupPartition) pickupDeadlineMs() int64 {
	if row.isTargetEmpty() {
		return min(row.Flow.TopicDiscoveryDeadlineMs(), MaxPendingMs)
	}
	return maxReplicationDelayMs
}

func (f *Flow) isReplicatingAnything() bool { return f.replicatedRecently() || f.targetGrew() }

// MaxPendingMs is the longest time for which work counts as pending, however long MirrorMaker 2's intervals are.
const MaxPendingMs = 60 * 60_000

// PendingDeadlineMs returns the time in which a working MirrorMaker 2 discovers a partition and a group, replicates,
// emits a checkpoint and commits it. An unknown interval counts with its default, so there always is a deadline.
func (f *Flow) PendingDeadlineMs() int64 {
	discoveryMs := max(f.TopicDiscoveryDeadlineMs(), f.GroupDiscoveryDeadlineMs())
	return min(discoveryMs+f.OffsetFlushDeadlineMs()+f.CheckpointDeadlineMs()+f.GroupSyncDeadlineMs(), MaxPendingMs)
}

// LastSignOfWork returns the newest time (Unix ms) at which MirrorMaker 2 worked on this group partition, or got a reason
// to: a task started, or the oldest unreplicated record arrived. It returns 0 if there is no such sign.
func (row GroupPartition) LastSignOfWork() int64 {
	f := row.Flow
	if row.HasAdvancedSincePreviousSnapshot() {
		return f.Model.SnapshotStartMs
	}
	at := max(row.LastProgressTime(), row.oldestUnreplicatedTime(), f.LastStartTime())
	if row.IsReplicationStalled() {
		return at // the group's checkpoints say nothing about its records
	}
	if lag := row.ReplicationLag(); lag != nil && lag.Min > 0 {
		// A few offsets may be transaction markers, or records of this moment. Only a timestamp shows that they wait.
		if row.oldestUnreplicatedTime() > 0 && row.showsNoProgress() {
			return at
		}
		return f.Model.SnapshotStartMs
	}
	if row.hasUnconfirmedGrowth() {
		return at
	}
	assignment := f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{})
	return max(at, row.Checkpoint().OrZero().Time, assignment.Time)
}

// ReplicatedBeyondSince returns the time (Unix ms) of the oldest known offset sync at or above a target offset, or 0.
func (row GroupPartition) ReplicatedBeyondSince(targetOffset int64) int64 {
	if summary := row.SyncSummary().OrZero(); summary != nil {
		for _, sync := range syncsSinceLastRewind(summary) {
			if sync.Downstream >= targetOffset {
				return sync.Time
			}
		}
	}
	return 0
}
