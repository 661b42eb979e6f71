package links

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

// Checkpoint judges whether the checkpoint task follows the group in the partition. Kafka does not say when a group passed an
// offset, so it may have just resumed after a pause, and only two snapshots show that a checkpoint is Late.
func Checkpoint(row flow.GroupPartition) Link {
	switch commit := row.SourceOffset(); {
	case !row.PassesCheckpointFilters().ValueOr(true), row.Flow.NeverHadCheckpointConnector():
		return Link{State: Off}
	case commit.Unknown(), row.Checkpoint().Unknown():
		return unknown(cmp.Or(commit.Reason(), row.Checkpoint().Reason()))
	case commit.ValueOr(-1) < 0:
		return Link{State: Renewed}
	case row.Checkpoint().Absent():
		return judgeFirstCheckpoint(row)
	}
	return judgeNextCheckpoint(row)
}

func judgeNextCheckpoint(row flow.GroupPartition) Link {
	switch isOutrun := HasOutrunCheckpoint(row); {
	case MissedCheckpoint(row) != nil, isOutrun && hasStayedOutrun(row):
		return Link{State: Late}
	case isOutrun && mayAwaitNextRound(row):
		return Link{State: Waiting}
	case isOutrun && (AwaitsFirstRound(row.Flow) || awaitsTask(row)):
		return Link{State: Waiting, IsDelayed: true}
	case isOutrun:
		return inDoubt("either the group has just resumed, or its checkpoints have stopped")
	}
	translation, _, _ := row.SimulateTranslation(row.SourceOffset().OrZero())
	if translation.Known && !translation.Untranslatable && translation.TargetOffset > row.Checkpoint().OrZero().Downstream {
		return Link{State: Waiting}
	}
	return Link{State: Renewed}
}

// awaitsTask reports whether a connector that serves other groups has yet to find this one again.
func awaitsTask(row flow.GroupPartition) bool {
	return AwaitsDiscovery(row.Flow, row.Group) && IsWritingCheckpoints(row.Flow)
}

// HasOutrunCheckpoint reports whether the group is further ahead of an old checkpoint than translation explains. Checkpoint says
// whether that is a fault.
func HasOutrunCheckpoint(row flow.GroupPartition) bool {
	f := row.Flow
	cutoff := f.Model.SnapshotStartMs - f.CheckpointDeadlineMs()
	dueSince := cutoff
	if hasMissedRound(f) {
		dueSince = f.Model.SnapshotStartMs - roundDeadlineMs(f)
	}
	isOld := 0 < row.CheckpointTime() && row.CheckpointTime() < dueSince
	if !isOld || f.Model.IsFromPaste() || !needsCheckpoints(row) || !isCheckpointOwed(row, cutoff) {
		return false
	}
	// A task translates a group's partitions of a topic together, so a new checkpoint for one is evidence for all.
	if newestCheckpoints.PerGroup(f, row.Group, newestCheckpointOfEachTopic)[row.Topic] >= dueSince {
		return false
	}
	return !hasJustFallenBehind(row, cutoff)
}

// needsCheckpoints is false if the group's offset on the target comes from elsewhere, and no task is meant to go on. A
// task commits from its memory, so the offset can advance while its producer writes no checkpoint.
func needsCheckpoints(row flow.GroupPartition) bool {
	if offsetbounds.HasConsumedPastTargetOffset(row) {
		return true
	}
	isOnlyOnSource := offsetbounds.HasPassedCheckpoint(row) && !row.ActiveOnTarget() && !row.HasRunOnTarget()
	f := row.Flow
	isReplicating := f.LastSyncTime() > row.CheckpointTime()+f.CheckpointDeadlineMs()
	mayRun := hasRunningCheckpointTask(f) || !f.Tasks.Known() && isReplicating
	return isOnlyOnSource && mayRun && row.IsAssignedToCheckpointTask().ValueOr(true)
}

// hasJustFallenBehind reports whether a recent snapshot had another checkpoint, or a commit that called for no new one.
func hasJustFallenBehind(row flow.GroupPartition, cutoff int64) bool {
	previous, hasPrevious := row.InPreviousSnapshot()
	isRecent := hasPrevious && row.Flow.MsSincePreviousSnapshot() <= 2*row.Flow.CheckpointDeadlineMs()
	if !isRecent || !previous.SourceOffset().Known() || !previous.Checkpoint().Known() || !previous.SyncSummary().Known() {
		return false
	}
	if previous.Checkpoint().OrZero().Offset != row.Checkpoint().OrZero().Offset {
		return true
	}
	_, wasPredictable := offsetbounds.ExpectedCheckpoint(previous, previous.SourceOffset().OrZero())
	return !offsetbounds.HasPassedCheckpoint(previous) || wasPredictable && !isCheckpointOwed(previous, cutoff)
}

// hasStayedOutrun reports whether the group had outrun the same checkpoint in the previous snapshot, and a running task has
// had the time to replace it since.
func hasStayedOutrun(row flow.GroupPartition) bool {
	f := row.Flow
	previous, hasPrevious := row.InPreviousSnapshot()
	hadTime := f.MsSincePreviousSnapshot() >= f.CheckpointDeadlineMs() && !AwaitsFirstRound(f)
	return hasPrevious && hadTime && HasOutrunCheckpoint(previous) && previous.Checkpoint().OrZero().Offset == row.Checkpoint().OrZero().Offset
}

var newestCheckpoints flow.Cache[map[string]int64]

func newestCheckpointOfEachTopic(f *flow.Flow, group string) map[string]int64 {
	newest := map[string]int64{}
	for _, row := range f.PartitionsOfGroup(group) {
		newest[row.Topic] = max(newest[row.Topic], row.CheckpointTime())
	}
	return newest
}

// Miss is a checkpoint that was due in the previous snapshot.
type Miss struct {
	offsetbounds.Expectation
	SourceOffset int64 // the group's commit in that snapshot
}

// MissedCheckpoint returns the checkpoint that is still missing more than two intervals after it was due, or nil. This test
// suits every release: up to 3.4.0, MirrorMaker 2 emits a checkpoint at each interval, and from 3.4.1 on whenever the offset advances.
func MissedCheckpoint(row flow.GroupPartition) *Miss {
	f := row.Flow
	previous, exists := row.InPreviousSnapshot()
	if !exists || f.MsSincePreviousSnapshot() < f.CheckpointDeadlineMs() || !hadSameTaskSince(previous, row) {
		return nil
	}
	before, wasKnown := previous.SourceOffset().Value()
	if !wasKnown || row.SourceOffset().ValueOr(-1) < before || !previous.Checkpoint().Known() || !previous.SyncSummary().Known() {
		return nil
	}
	expected, isPending := offsetbounds.PendingCheckpoint(row, before)
	isUnchanged := row.Checkpoint().OrZero().Offset == previous.Checkpoint().OrZero().Offset
	if !isPending || !isUnchanged || expected.Sync.Offset > previous.SyncSummary().OrZero().Newest.Offset {
		return nil
	}
	return &Miss{expected, before}
}

// hadSameTaskSince reports whether the group was assigned in both snapshots, to a task that had loaded its offset syncs by the first.
func hadSameTaskSince(previous, row flow.GroupPartition) bool {
	f, since := row.Flow, previous.Flow.Model.SnapshotEndMs
	start, isStartKnown := f.LastCheckpointTaskStartTime()
	wasStarting := isStartKnown && since-start < f.CheckpointDeadlineMs()
	wasAssigned := previous.IsAssignedToCheckpointTask().OrZero() && row.IsAssignedToCheckpointTask().OrZero()
	return wasAssigned && !wasStarting && f.AssignedGroups.OrZero().Time <= since
}
