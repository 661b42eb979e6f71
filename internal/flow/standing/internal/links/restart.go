package links

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Up to 3.7.0, a checkpoint task that starts loads only the newest offset sync, and none of its earlier checkpoints. For a group
// below that offset sync, it then writes no checkpoint, and does not commit the last one (KAFKA-15905).

// loadedSync returns the only offset sync that such a task has loaded, and whether the group is below it.
func loadedSync(row flow.GroupPartition) (_ snapshot.Sync, isGroupBelow bool) {
	translated := flow.TranslatorForGeneration(row.Flow, mm2.Gen352, row.SyncSummary().OrZero()).Translate(row.SourceOffset().OrZero())
	return translated.OldestSync, translated.Known && translated.Untranslatable
}

// isCheckpointForgotten reports whether a checkpoint is uncommitted just as that bug would leave it.
func isCheckpointForgotten(row flow.GroupPartition) bool {
	start, isStartKnown := row.Flow.LastCheckpointTaskStartTime()
	if !isStartKnown || !isUncommittedBelowNewestSync(row) || row.Checkpoint().OrZero().Time >= start {
		return false
	}
	_, isBelow := loadedSync(row)
	return isBelow
}

// Forgotten is like isCheckpointForgotten, but is unknown for an old checkpoint of a task whose start time is unknown.
func Forgotten(row flow.GroupPartition) tristate.Value {
	_, isStartKnown := row.Flow.LastCheckpointTaskStartTime()
	switch isOld := !isCheckpointCurrent(row.Flow, row.CheckpointTime()); {
	case isCheckpointForgotten(row):
		return tristate.Yes
	case !isStartKnown && isOld && isUncommittedBelowNewestSync(row):
		return tristate.Unknown
	}
	return tristate.No
}

func isUncommittedBelowNewestSync(row flow.GroupPartition) bool {
	f, syncs := row.Flow, row.SyncSummary().OrZero()
	isBelowNewestSync := syncs != nil && row.SourceOffset().ValueOr(flow.UnboundedOffset) < syncs.Newest.Upstream
	return f.PossibleReleases().MayLoseSyncsAtRestart() && isBelowNewestSync && flow.AwaitsGroupOffsetSync(f.Model, flow.CheckSubject{Flow: f, Row: row})
}

// IsLeftToRest reports whether a task that commits for other groups no longer holds the group's uncommitted checkpoint. Its next
// checkpoint ends that. If the release may be free of the bug, a group without any offset is not given that excuse.
func IsLeftToRest(row flow.GroupPartition) bool {
	f := row.Flow
	isExplained := row.TargetOffset().Known() || f.PossibleReleases().LoseSyncsAtRestart()
	if !isExplained || !flow.AwaitsGroupOffsetSync(f.Model, flow.CheckSubject{Flow: f, Row: row}) || !IsCommitting(f) {
		return false
	}
	if commitsOnlyLastRound(f) {
		return !wasInLastRound(row) || mayHaveSkippedRounds(row)
	}
	start, isStartKnown := f.LastCheckpointTaskStartTime()
	isOfEarlierTask := isStartKnown && row.CheckpointTime() < start && start < lastCommitTime(f)
	// An affected task would have written the checkpoint again, if it could translate the same offset.
	return isOfEarlierTask && f.PossibleReleases().MayLoseSyncsAtRestart() && (isCheckpointForgotten(row) || offsetbounds.HasPassedCheckpoint(row))
}

// mayHaveSkippedRounds takes a release that commits only the checkpoints of its last round. A new offset sync leaves a group out
// of the rounds until it has passed that, so the last group offset sync may have had nothing to commit for it.
func mayHaveSkippedRounds(row flow.GroupPartition) bool {
	syncs := row.SyncSummary().OrZero()
	hasNewSync := syncs != nil && row.Flow.Model.WriteTime(syncs.Newest.Time) > UncommittedSince(row)
	return hasNewSync && row.CheckpointTime() > lastCommitTime(row.Flow)
}

// hasJustReachedLoadedSync reports whether a new checkpoint may be the first that such a task holds. The wait for its commit began
// with it, however long the earlier ones have waited.
func hasJustReachedLoadedSync(row flow.GroupPartition) bool {
	f, commit, syncs := row.Flow, row.SourceOffset().OrZero(), row.SyncSummary().OrZero()
	start, isStartKnown := f.LastCheckpointTaskStartTime()
	isNew := msSince(f, row.CheckpointTime()) <= commitDeadlineMs(f)
	if !isStartKnown || !isNew || syncs == nil || !f.PossibleReleases().MayLoseSyncsAtRestart() || UncommittedSince(row) >= start {
		return false
	}
	loaded, _ := loadedSync(row)
	consumed, produced := commit-loaded.Upstream, syncs.Newest.Upstream-loaded.Upstream
	if consumed < produced-consumed {
		return true
	}
	// A group that is closer to the end consumes at about the pace of its producers.
	passedMsAgo := float64(syncs.Newest.Time-loaded.Time) * float64(consumed) / float64(max(produced, 1))
	return produced > 0 && passedMsAgo <= float64(f.CheckpointRound().Ms()+commitDeadlineMs(f))
}

// commitsOnlyLastRound holds up to 3.4.0, where each round replaces all checkpoints in the task's memory (KAFKA-12468).
func commitsOnlyLastRound(f *flow.Flow) bool {
	return f.PossibleReleases().KeepOnlyNewestSync()
}

// FrozenBelow returns the loaded offset sync if the group's checkpoint stands where that bug would leave it, and otherwise nil. The
// restarted task has written others, and with all offset syncs it would have advanced this one too.
func FrozenBelow(row flow.GroupPartition) *snapshot.Sync {
	f, checkpoint, syncs := row.Flow, row.Checkpoint().OrZero(), row.SyncSummary().OrZero()
	start, isStartKnown := f.LastCheckpointTaskStartTime()
	wasPassedOver := isStartKnown && checkpoint.Time < start && start < f.LastCheckpointTime()
	if syncs == nil || !f.PossibleReleases().MayLoseSyncsAtRestart() || !wasPassedOver || !offsetbounds.HasConsumedPastTargetOffset(row) {
		return nil
	}
	loaded, isBelow := loadedSync(row)
	fixed := flow.TranslatorForGeneration(f, mm2.Gen371, syncs).Translate(row.SourceOffset().OrZero())
	if isBelow && fixed.Known && fixed.TargetOffset > checkpoint.Downstream {
		return &loaded
	}
	return nil
}

// BehindTask says whether that bug is why a group lacks a checkpoint.
func BehindTask(row flow.GroupPartition) tristate.Value {
	switch {
	case !mayLagBehindLoadedSyncs(row):
		return tristate.No
	case isBehindItsTask(row):
		return tristate.Yes
	}
	return tristate.Unknown
}

// MayMissFirstCheckpoint reports whether that bug may keep a group from getting a checkpoint unless it consumes again. Its discovery
// restarts the tasks, and by then the records above its offset may have a newer offset sync.
func MayMissFirstCheckpoint(row flow.GroupPartition) bool {
	hasRecordsAbove := row.SourceOffset().OrZero() < row.SourcePartition().OrZero().End.OrZero()
	awaitsRestart := row.Flow.PossibleReleases().MayLoseSyncsAtRestart() && !row.IsAssignedToCheckpointTask().ValueOr(true)
	return mayLagBehindLoadedSyncs(row) || awaitsRestart && hasRecordsAbove && row.Checkpoint().Absent()
}

// mayLagBehindLoadedSyncs reports whether that bug is a possible reason why a group lacks a checkpoint.
func mayLagBehindLoadedSyncs(row flow.GroupPartition) bool {
	f, syncs := row.Flow, row.SyncSummary().OrZero()
	isBelowNewestSync := syncs != nil && syncs.Newest.Upstream > row.SourceOffset().OrZero()
	return f.PossibleReleases().MayLoseSyncsAtRestart() && isBelowNewestSync && row.Checkpoint().Absent() && f.LastCheckpointTime() != 0
}

// isBehindItsTask reports whether a group lacks a checkpoint as that bug would have it, although the task's start time is
// unknown. The group is below an offset sync that is older than a checkpoint's deadline: a task that started since has nothing
// older, and one that holds an older sync would have used it by now.
func isBehindItsTask(row flow.GroupPartition) bool {
	f, offset := row.Flow, row.SourceOffset().OrZero()
	isInLog := offset >= row.SourcePartition().OrZero().Start.ValueOr(flow.UnboundedOffset)
	if !f.PossibleReleases().LoseSyncsAtRestart() || !isInLog || !row.IsAssignedToCheckpointTask().OrZero() {
		return false
	}
	return slices.ContainsFunc(flow.SyncsSinceLastRewind(row.SyncSummary().OrZero()), func(s syncstore.Sync) bool {
		return s.Upstream > offset && !isCheckpointCurrent(f, s.Time)
	})
}
