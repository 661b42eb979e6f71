package offsetbounds

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The checkpoint task has two jobs: emitting checkpoints and committing them as group offsets. Either can fail while the other and the
// heartbeats continue, so each job's progress needs its own evidence.

// CheckpointUncommittedSince returns when (Unix ms) the group's checkpoints got ahead of its committed offset on the target. If that is
// unknown, it returns the checkpoint's timestamp, which can be much later because MirrorMaker 2 keeps writing new checkpoints.
func CheckpointUncommittedSince(c snapshot.Checkpoint) int64 {
	return cmp.Or(c.AheadOfTargetSince, c.Time)
}

// IsGroupOffsetSyncProgressing reports whether there is evidence that the pending checkpoint or group offset sync for this partition will arrive.
func IsGroupOffsetSyncProgressing(row flow.GroupPartition) bool {
	f := row.Flow
	if !row.TargetOffset().Known() && !f.HasSyncedAnyGroup() {
		return false
	}
	c, st := row.Checkpoint().Get()
	switch {
	case f.CheckpointTaskJustStarted():
		return true
	case st != snapshot.Known:
		awaitsDiscovery := !row.IsAssignedToCheckpointTask().ValueOr(true) || !row.TargetPartition().Known()
		return awaitsDiscovery || f.Model.SnapshotStartMs-f.LastCheckpointTime() <= f.CheckpointDeadlineMs()
	case row.TargetOffset().ValueOr(-1) < c.Downstream:
		return !IsCommitLate(row)
	}
	return f.Model.SnapshotStartMs-row.CheckpointTime() <= f.CheckpointDeadlineMs()
}

// MaxTransientStateMs is how long, in ms, a transient state may last, such as MirrorMaker 2 starting or a coordinator loading.
const MaxTransientStateMs = 60_000

// SnapshotsRuleOutTransientState reports whether the two snapshots are so far apart that a state seen in both is not
// transient.
func SnapshotsRuleOutTransientState(f *flow.Flow) bool {
	return f.MsSincePreviousSnapshot() >= MaxTransientStateMs
}

// HasWrittenCheckpointsSince reports whether checkpoints were written after the given time (Unix ms) and are still being
// written. If at is 0, it uses the time of the previous snapshot. Checkpoints can appear although the checkpoint
// connector was seen to be missing or without tasks, because another Connect cluster may be running it.
func HasWrittenCheckpointsSince(f *flow.Flow, at int64) bool {
	last := f.LastCheckpointTime()
	if at == 0 && f.InPreviousSnapshot() != nil {
		at = f.InPreviousSnapshot().Model.SnapshotEndMs
	}
	return at > 0 && last > at+flow.DeadlineMarginMs && f.Model.SnapshotStartMs-last < f.CheckpointDeadlineMs()
}

// HasConsumedPastTargetOffset reports whether the group has consumed further on the source since its checkpoint, while
// it has no members on the target and its offset there still equals that checkpoint. If MirrorMaker 2 cannot translate
// the new source offset, the offset on the target stays where it is.
func HasConsumedPastTargetOffset(row flow.GroupPartition) bool {
	c, state := row.Checkpoint().Get()
	isFromCheckpoint := row.TargetOffset().ValueOr(flow.UnboundedOffset) <= c.Downstream // the newest may not be committed
	isSynced := state == snapshot.Known && isFromCheckpoint && !row.ActiveOnTarget()
	return isSynced && row.SourceOffset().ValueOr(-1) > c.Upstream
}

// MayBeFrozenByRestart reports whether the group's checkpoint stands where KAFKA-15905 would leave it, if the release is
// not known: the restarted task has written others, and with all offset syncs it would have advanced this one too. It
// returns the only offset sync that an affected task has loaded.
func MayBeFrozenByRestart(row flow.GroupPartition) (loaded snapshot.Sync, mayBeFrozen bool) {
	f, checkpoint, syncs := row.Flow, row.Checkpoint().OrZero(), row.SyncSummary().OrZero()
	start, isStartKnown := f.LastCheckpointTaskStartTime()
	mayHaveBug := f.PossibleReleases().TranslationGenerations&mm2.LosesSyncsAtRestart != 0
	wasPassedOver := isStartKnown && checkpoint.Time < start && start < f.LastCheckpointTime()
	if syncs == nil || !mayHaveBug || !wasPassedOver || !HasConsumedPastTargetOffset(row) {
		return loaded, false
	}
	commit := row.SourceOffset().OrZero()
	affected := flow.TranslatorForGeneration(f, mm2.Gen352, syncs).Translate(commit)
	fixed := flow.TranslatorForGeneration(f, mm2.Gen371, syncs).Translate(commit)
	return affected.OldestSync, affected.Untranslatable && fixed.Known && fixed.TargetOffset > checkpoint.Downstream
}

// IsCommitLate takes a partition whose checkpoint is not committed, and reports whether it has waited longer than usual. That is
// a reason for doubt, whereas IsCommitOverdue is one for a finding.
func IsCommitLate(row flow.GroupPartition) bool {
	return !row.Flow.CheckpointTaskJustStarted() && UncommittedForMs(row) > row.Flow.GroupSyncDeadlineMs()
}

// UncommittedForMs returns how long the partition's checkpoint has waited for its commit on the target.
func UncommittedForMs(row flow.GroupPartition) int64 {
	model := row.Flow.Model
	return model.SnapshotStartMs - model.WriteTime(CheckpointUncommittedSince(row.Checkpoint().OrZero()))
}

// IsCommitOverdue reports whether a healthy MirrorMaker 2 would have committed the checkpoint by now. It is false just after a task start.
func IsCommitOverdue(row flow.GroupPartition, c snapshot.Checkpoint) bool {
	f := row.Flow
	budget := f.GroupSyncDeadlineMs() + f.CheckpointDeadlineMs()
	if start, ok := f.LastCheckpointTaskStartTime(); ok && f.Model.SnapshotEndMs-start < budget+f.TaskStartupMs() {
		return false
	}
	return f.Model.SnapshotStartMs-CheckpointUncommittedSince(c) > budget
}

// MayLagBehindLoadedSyncs reports whether KAFKA-15905 is a possible reason why a group lacks a checkpoint.
func MayLagBehindLoadedSyncs(row flow.GroupPartition) bool {
	f, syncs := row.Flow, row.SyncSummary().OrZero()
	mayHaveBug := f.PossibleReleases().TranslationGenerations&mm2.LosesSyncsAtRestart != 0
	isBelowNewestSync := syncs != nil && syncs.Newest.Upstream > row.SourceOffset().OrZero()
	return mayHaveBug && isBelowNewestSync && row.Checkpoint().Absent() && f.LastCheckpointTime() != 0
}

// IsBehindItsTask reports whether a group lacks a checkpoint as KAFKA-15905 would have it, although the task's start
// time is unknown, as with Connect's REST API. The group is below an offset sync that is older than a checkpoint's
// deadline: a task that started since has nothing older, and one that holds an older sync would have used it by now.
func IsBehindItsTask(row flow.GroupPartition) bool {
	f, offset := row.Flow, row.SourceOffset().OrZero()
	hasBug := f.PossibleReleases().TranslationGenerations&^mm2.LosesSyncsAtRestart == 0
	isInLog := offset >= row.SourcePartition().OrZero().Start.ValueOr(flow.UnboundedOffset)
	if !hasBug || !isInLog || !row.IsAssignedToCheckpointTask().OrZero() || !MayLagBehindLoadedSyncs(row) {
		return false
	}
	cutoff := f.Model.SnapshotStartMs - f.CheckpointDeadlineMs()
	return slices.ContainsFunc(flow.SyncsSinceLastRewind(row.SyncSummary().OrZero()), func(s syncstore.Sync) bool {
		return s.Upstream > offset && s.Time < cutoff
	})
}
