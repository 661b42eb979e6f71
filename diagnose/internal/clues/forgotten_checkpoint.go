package clues

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Up to 3.7.0, a checkpoint task commits only the checkpoints that it has computed itself. It does not reload earlier ones, and
// cannot compute them again for a group below the one offset sync that it has loaded (KAFKA-15905).

// ForgottenCheckpoint reports whether a checkpoint is uncommitted just as that bug would leave it: the task has started
// since, and such a release cannot translate the group's offset. It returns the offset sync that the task has loaded.
func ForgottenCheckpoint(row flow.GroupPartition) (loaded snapshot.Sync, isForgotten bool) {
	start, isStartKnown := row.Flow.LastCheckpointTaskStartTime()
	if !isStartKnown || !mayBeForgotten(row) || row.Checkpoint().OrZero().Time >= start {
		return loaded, false
	}
	affected := flow.TranslatorForGeneration(row.Flow, mm2.Gen352, row.SyncSummary().OrZero()).Translate(row.SourceOffset().OrZero())
	return affected.OldestSync, affected.Known && affected.Untranslatable
}

// MayBeLostInRestart is like ForgottenCheckpoint, but allows for a task whose start time is unknown, as on Kafka Connect.
func MayBeLostInRestart(row flow.GroupPartition) bool {
	f := row.Flow
	_, isForgotten := ForgottenCheckpoint(row)
	_, isStartKnown := f.LastCheckpointTaskStartTime()
	isOld := f.Model.SnapshotStartMs-row.CheckpointTime() > f.CheckpointDeadlineMs()
	return isForgotten || !isStartKnown && isOld && mayBeForgotten(row)
}

func mayBeForgotten(row flow.GroupPartition) bool {
	f, syncs := row.Flow, row.SyncSummary().OrZero()
	mayHaveBug := f.PossibleReleases().TranslationGenerations&mm2.LosesSyncsAtRestart != 0
	isBelowNewestSync := syncs != nil && row.SourceOffset().ValueOr(flow.UnboundedOffset) < syncs.Newest.Upstream
	return mayHaveBug && isBelowNewestSync && flow.AwaitsGroupOffsetSync(f.Model, flow.CheckSubject{Flow: f, Row: row})
}
