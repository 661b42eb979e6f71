package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// HasMoved reports whether the group has left the source and continued to consume this partition on the target. Its
// offset on the target then reflects its own progress there, and is not a translation of its source offset.
func (row GroupPartition) HasMoved() bool {
	if !row.ActiveOnTarget() && !row.WasConsumedOnTarget() && !row.wasConsumedAfterRecordedMove() {
		return false
	}
	if !row.SourceOffset().Known() || row.isRunningOnSource() {
		return false
	}
	targetOffset := row.TargetOffset().ValueOr(-1)
	if end, known := row.TargetLogEndOffset(); !known || targetOffset < 0 || targetOffset > end {
		return false
	}
	if row.ActiveOnTarget() {
		return !row.Checkpoint().Unknown() && !CachePerFlow(row.Flow, "groups that block a commit", groupsBlockingCommit)[row.Group]
	}
	return !row.Flow.Moves.HasReturned(row.Group) && row.consumedAfterLastCheckpoint()
}

// wasConsumedAfterRecordedMove covers a consumer that uses assign(). It never joins its group, so only the history
// tells its commit from that of an admin tool.
func (row GroupPartition) wasConsumedAfterRecordedMove() bool {
	if !row.Flow.hasRecordedMove(row.Group) {
		return false
	}
	stored, state := row.TargetCommit().Get()
	return state == snapshot.Known && committedByConsumer(stored)
}

// isRunningOnSource reports whether the group has members on the source, or commits there without any, as a consumer
// that uses assign() does. A single snapshot shows that by a checkpoint that is much newer than the group's members on the
// target: from 3.4.1 on, only a changed offset, a new offset sync below it or a starting task writes one.
func (row GroupPartition) isRunningOnSource() bool {
	if _, advances := row.PreviousSourceOffset(); advances || !row.IsIdleOnSource() {
		return true
	}
	f, joined := row.Flow, row.TargetGroup().OrZero().StateSince
	if mayRepeatCheckpoints, _ := f.ExtrapolatesOffsets(); mayRepeatCheckpoints || joined == 0 || !row.ActiveOnTarget() {
		return false
	}
	taskStart, isStartKnown := f.LastCheckpointTaskStartTime()
	checkpoint := row.Checkpoint().OrZero()
	lastSyncBelow := row.ReplicatedBeyondSince(checkpoint.Downstream - 1)
	expectedUntil := max(joined, lastSyncBelow, taskStart+f.TaskStartupMs()) + f.CheckpointDeadlineMs()
	hasConsumed := checkpoint.Upstream > 0 // an empty partition gets its first checkpoint with its first record
	return hasConsumed && isStartKnown && lastSyncBelow > 0 && checkpoint.Time > expectedUntil
}

// MayHaveMoved reports whether the group may have moved to the target and then stopped, while nothing shows on which
// cluster it consumed last. To decide that, mm2doctor needs the time of the group's commit on the target, and a release
// that writes a checkpoint only when it changes (3.4.1 and later).
func (row GroupPartition) MayHaveMoved() bool {
	if row.ActiveOnTarget() || !row.HasRunOnTarget() || !row.IsIdleOnSource() || row.HasMoved() {
		return false
	}
	if _, advances := row.PreviousSourceOffset(); advances {
		return false
	}
	if row.mayHaveFailedBack() {
		return true
	}
	if !row.WasConsumedOnTarget() || !row.continuedFromCheckpoint() {
		return false
	}
	repeatsCheckpoints, _ := row.Flow.ExtrapolatesOffsets()
	return repeatsCheckpoints || row.TargetCommit().ValueOr(snapshot.CommittedOffset{}).Time == 0
}

// mayHaveFailedBack reports whether the group may have failed back along this flow, so that its offset on the target is
// its own progress. That is assumed if the reverse flow exists, this flow does not sync group offsets, and the offset
// is within the target's log but above any correct translation. Better evidence may be lacking: without group offset
// sync the checkpoints show nothing, and Kafka Streams commits no leader epoch.
func (row GroupPartition) mayHaveFailedBack() bool {
	if row.Flow.IsGroupOffsetSyncOn() != tristate.No || row.Flow.ReverseFlow() == nil || !row.SourceOffset().Known() {
		return false
	}
	end, known := row.TargetLogEndOffset()
	offset := row.TargetOffset().ValueOr(-1)
	return known && offset <= end && offset > row.OffsetBounds(row.SourceOffset().ValueOr(0)).High
}

// HasRunOnTarget reports whether the group has had members on the target. A group that only tools commit to has no protocol type.
func (row GroupPartition) HasRunOnTarget() bool {
	return row.TargetGroup().ValueOr(snapshot.Group{}).ProtocolType != ""
}

// groupsBlockingCommit returns the groups that have members on the target but are behind their translated offset in
// some partition. Such a group did not resume where it left off on the source, and its members keep MirrorMaker 2 from
// committing the translated offset.
func groupsBlockingCommit(f *Flow) map[string]bool {
	blocking := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || !row.ActiveOnTarget() {
			continue
		}
		if sourceOffset := row.SourceOffset().ValueOr(-1); sourceOffset >= 0 && row.TargetOffset().ValueOr(-1) < row.pendingCommit(sourceOffset) {
			blocking[row.Group] = true
		}
	}
	return blocking
}

// WasConsumedOnTarget reports whether a member of the group committed its offset on the target. A leader epoch in the
// commit is not enough, because an admin tool can commit one too. However, a tool can commit only while the group is
// empty, and its commit does not give the group a protocol type.
func (row GroupPartition) WasConsumedOnTarget() bool {
	stored, state := row.TargetCommit().Get()
	if state != snapshot.Known || !committedByConsumer(stored) {
		return false
	}
	group := row.TargetGroup().ValueOr(snapshot.Group{})
	committedWhileEmpty := !row.ActiveOnTarget() && group.StateSince > 0 && stored.Time > group.StateSince
	return group.ProtocolType != "" && !committedWhileEmpty
}

// MayBeTranslatedByTool reports whether the target offset looks like one that mm2doctor's follow or translate command
// committed: it has no leader epoch, and is not above the translation of the source offset. Such offsets change between
// checkpoints although nobody consumes on the target.
func (row GroupPartition) MayBeTranslatedByTool() bool {
	stored, state := row.TargetCommit().Get()
	if state != snapshot.Known || committedByConsumer(stored) || !row.SourceOffset().Known() {
		return false
	}
	bounds := row.OffsetBounds(row.SourceOffset().ValueOr(0))
	highest := bounds.High
	for _, sync := range slices.Backward(bounds.syncs) {
		// After this offset sync, the target gains at most as many offsets as the source, unless exactly-once adds
		// transaction markers.
		if sync.Upstream <= bounds.sourceOffset && !row.Flow.MayUseExactlyOnce() {
			highest = min(highest, sync.Downstream+bounds.sourceOffset-sync.Upstream)
			break
		}
	}
	return stored.Offset <= highest
}

// consumedAfterLastCheckpoint reports whether the group continued on the target from a synced offset, and nothing has happened on the
// source since. A later checkpoint means that the group went on consuming on the source, as after a drill.
func (row GroupPartition) consumedAfterLastCheckpoint() bool {
	written := row.Checkpoint().ValueOr(snapshot.Checkpoint{}).Time
	return row.continuedFromCheckpoint() && 0 < written && written < row.TargetCommit().ValueOr(snapshot.CommittedOffset{}).Time
}

// continuedFromCheckpoint reports whether the group's offset on the target is above its checkpoint, and the group was
// not rewound on the source. It is false unless group offset sync is enabled, because the consumers may otherwise have
// started according to auto.offset.reset, and so have skipped records.
func (row GroupPartition) continuedFromCheckpoint() bool {
	checkpoint, state := row.Checkpoint().Get()
	syncs := row.SyncSummary().ValueOr(nil)
	if state != snapshot.Known || syncs == nil || syncs.DownstreamRewinds > 0 || row.Flow.IsGroupOffsetSyncOn() != tristate.Yes {
		return false
	}
	return row.TargetOffset().ValueOr(-1) > checkpoint.Downstream && checkpoint.Upstream <= row.SourceOffset().ValueOr(-1)
}
