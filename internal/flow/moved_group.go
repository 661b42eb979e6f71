package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// HasMoved reports whether the group has left the source and continued to consume this partition on the target. Its
// offset on the target then reflects its own progress there, and is not a translation of its source offset.
func (row GroupPartition) HasMoved() bool { return row.moved() == tristate.Yes }

// MayHaveMoved reports whether the group may have moved to the target and then stopped, while nothing shows who
// committed there, or on which cluster it consumed last.
func (row GroupPartition) MayHaveMoved() bool { return row.moved() == tristate.Unknown }

var blockingGroupsCache Cache[map[string]bool]

func (row GroupPartition) moved() tristate.Value {
	f := row.Flow
	mayHaveArrived := row.ActiveOnTarget() || row.HasRunOnTarget() || f.HasRecordedMove(row.Group)
	if !mayHaveArrived || !row.SourceOffset().Known() || row.IsRunningOnSource() {
		return tristate.No
	}
	targetOffset := row.TargetOffset().ValueOr(-1)
	if end, known := row.TargetLogEndOffset(); !known || targetOffset < 0 || targetOffset > end {
		return tristate.No
	}
	if row.ActiveOnTarget() {
		hasResumed := !row.Checkpoint().Unknown() && !blockingGroupsCache.PerFlow(f, groupsBlockingCommit)[row.Group]
		return residence.HasMoved(residence.Partition{HasMembers: true, HasResumed: hasResumed})
	}
	if f.DeclaredHome(row.Group) == residence.OnSource && !f.isRecordedOnTarget(row.Group) {
		return tristate.No // its run on the target was a drill
	}
	repeatsCheckpoints, _ := f.ExtrapolatesOffsets()
	isSyncOff := f.IsGroupOffsetSyncOn() == tristate.No
	return residence.HasMoved(residence.Partition{
		Author:             row.TargetAuthor(),
		CommitTime:         row.TargetCommit().OrZero().Time,
		HasArrived:         f.HasRecordedMove(row.Group),
		HasReturned:        f.Moves.HasReturned(row.Group),
		IsPastCheckpoint:   row.continuedFromCheckpoint(),
		IsAheadWithoutSync: isSyncOff && targetOffset > row.OffsetBounds(row.SourceOffset().OrZero()).High,
		CheckpointTime:     row.Checkpoint().OrZero().Time,
		RepeatsCheckpoints: repeatsCheckpoints,
	})
}

// WasConsumedOnTarget reports whether one of the group's consumers is known to have committed its offset on the target.
func (row GroupPartition) WasConsumedOnTarget() bool {
	return row.TargetAuthor().Is(committer.Consumer)
}

// IsRunningOnSource reports whether the group has members on the source, or commits there without any, as a consumer
// that uses assign() does. A single snapshot shows that by a checkpoint that is much newer than the group's members on the
// target: from 3.4.1 on, only a changed offset, a new offset sync below it or a starting task writes one.
func (row GroupPartition) IsRunningOnSource() bool {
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
		if sourceOffset := row.SourceOffset().ValueOr(-1); sourceOffset >= 0 && row.TargetOffset().ValueOr(-1) < row.PendingCommit(sourceOffset) {
			blocking[row.Group] = true
		}
	}
	return blocking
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

// UnprefixedTopicConsumed detects a group that failed over but consumes "orders" on the target instead of the remote
// topic "a.orders". It returns the name of the topic that the group consumes.
func (row GroupPartition) UnprefixedTopicConsumed() (name string, yes bool) {
	f := row.Flow
	// A consumer that works off a backlog in one topic may not commit in the other for a long time.
	isSubscribed := slices.Contains(row.TargetGroup().OrZero().Subscriptions, row.TargetTopicName)
	if row.TargetTopicName == row.Topic || isSubscribed {
		return "", false
	}
	unprefixed := findCommit(row.ListedOnTarget(), row.Topic, row.Part)
	// Pasted CLI output does not show who committed. With such input, a group is taken to consume the unprefixed
	// topic if it is active and has no offset in the remote topic.
	ignoresRemoteTopic := f.Model.IsFromPaste() && row.ActiveOnTarget() && row.TargetOffset().Absent()
	if unprefixed != nil && ignoresRemoteTopic {
		return row.Topic, true
	}
	if unprefixed == nil || !row.consumesOnlyOwnTopic(*unprefixed) {
		return "", false
	}
	end, known := row.TargetLogEndOffset()
	return row.Topic, known && end > max(0, row.TargetOffset().OrZero())
}
