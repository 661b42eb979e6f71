package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// assessCommit assesses whether a group partition's checkpoint is committed on the target, and is up to date.
func assessCommit(row flow.GroupPartition, checkpoint snapshot.Checkpoint, translation expectedTranslation) Assessment {
	if a, isUnknown := assessUnknownCommitData(row, checkpoint, translation); isUnknown {
		return a
	}
	f := row.Flow
	sync, next, commit := standing.ChainOf(row).OffsetSync.Link, standing.ChainOf(row).Checkpoint.Link, standing.ChainOf(row).Commit.Link
	_, _, _, isUncommitted := row.CompareTargetWithCheckpoint()
	isUnsynced := f.IsGroupOffsetSyncOn() == tristate.No && isUncommitted
	isCheckpointOld := next.IsOverdue() || next.IsDelayed
	switch {
	case offsetbounds.KeepsUp(row) && !row.ActiveOnTarget():
		return okAt(finding.StageNone, "its offset keeps up with the state file")
	case isUnsynced && !isCheckpointOld: // whoever fails over by checkpoints still needs those
		return blockedAt(finding.StageCommit, "group offset sync is disabled")
	case row.ActiveOnTarget():
		return okAt(finding.StageCommit, "active on "+f.Target)
	case isUncommitted && commit.State != standing.Off:
		return assessUncommittedCheckpoint(row, commit)
	case sync.IsInDoubt():
		return waitingFor(finding.StageOffsetSyncs, sync, DescribeLateOffsetSync(row))
	case isCheckpointOld:
		return waitingFor(finding.StageCheckpoints, next, fmt.Sprintf("its checkpoint for %s-%d is %s old, although it has consumed further",
			row.Topic, row.Part, finding.FormatAge(f.Model.SnapshotEndMs-checkpoint.Time)))
	case translation.isCertain() && !translation.Untranslatable && translation.TargetOffset > checkpoint.Downstream:
		return waitingFor(finding.StageCheckpoints, next, fmt.Sprintf("translated offset %d is waiting for the next checkpoint (every %d s)",
			translation.TargetOffset, f.CheckpointRound().Ms()/1000))
	}
	return okAt(finding.StageNone, "")
}

// DescribeLateOffsetSync takes a partition whose offset sync is in doubt.
func DescribeLateOffsetSync(row flow.GroupPartition) string {
	model := row.Flow.Model
	return fmt.Sprintf("the newest offset sync of %s-%d is %s old, although records were replicated since",
		row.Topic, row.Part, finding.FormatAge(model.SnapshotEndMs-model.WriteTime(row.SyncSummary().OrZero().Newest.Time)))
}

// assessUnknownCommitData returns an assessment and true if data that is needed to judge the group's offset on the
// target is unknown.
func assessUnknownCommitData(
	row flow.GroupPartition, checkpoint snapshot.Checkpoint, translation expectedTranslation,
) (Assessment, bool) {
	target := row.TargetOffset()
	if target.Unknown() {
		return unknownAt(finding.StageCommit, "committed.target", target.Reason()), true
	}
	if group := row.TargetGroup(); group.Unknown() {
		return unknownAt(finding.StageCommit, "targetGroup", group.Reason()), true
	}
	if offset, hasOffset := target.Value(); hasOffset {
		if offset > checkpoint.Downstream && translation.syncsState == snapshot.Unknown {
			// Only the offset syncs show whether an offset above the checkpoint is too high.
			return unknownAt(finding.StageCommit, "sync", row.SyncSummary().Reason()), true
		}
		if partition, exists := row.TargetPartition().Value(); exists && partition.End.Unknown() {
			return unknownAt(finding.StageAccuracy, "target.end", partition.End.Reason()), true
		}
		if reason := targetLogStartUnknownReason(row); reason != nil {
			return unknownAt(finding.StageAccuracy, "target.start", reason), true
		}
	}
	subject := flow.CheckSubject{Flow: row.Flow, Group: row.Group, Row: row}
	if reason := GroupTypeUnknownReason(row.Flow.Model, subject); reason != nil {
		// With some group types, MirrorMaker 2's commit fails or rewinds the offset.
		return unknownAt(finding.StageCommit, "targetGroup.type", reason), true
	}
	if reason := commitChecksUnknownReason(row, checkpoint); reason != nil {
		return unknownAt(finding.StageCommit, "committed.target", reason), true
	}
	if reason := TargetOffsetAwaitsReplicationReason(row); reason != nil {
		return unknownAt(finding.StageAccuracy, "exact", reason), true
	}
	return Assessment{}, false
}

// assessUncommittedCheckpoint assesses a group without members on the target, whose offset there is missing or below
// its checkpoint.
func assessUncommittedCheckpoint(row flow.GroupPartition, commit standing.Link) Assessment {
	const stage = finding.StageCommit
	f := row.Flow
	switch {
	case commit.State == standing.Waiting:
		interval := f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsInterval, 60)
		return waitingFor(stage, commit, fmt.Sprintf("checkpoint offset %d is waiting for the next group offset sync (every %d s)",
			row.Checkpoint().OrZero().Downstream, interval))
	case f.IsGroupOffsetSyncOn() == tristate.Unknown:
		return unknownAt(stage, "settings", f.Settings().UnknownReason)
	}
	return overdueAt(stage, "committed.target", commit)
}

// targetLogStartUnknownReason returns why the log start offset of an existing target partition is unknown, or nil.
func targetLogStartUnknownReason(row flow.GroupPartition) *snapshot.UnknownReason {
	if partition, exists := row.TargetPartition().Value(); exists && partition.Start.Unknown() {
		return partition.Start.Reason()
	}
	return nil
}

// commitChecksUnknownReason returns why it is unknown whether the offset on the target is out of range, has a wrong
// leader epoch, will be rewound, or cannot be committed because of the size of its metadata. Otherwise it returns nil.
func commitChecksUnknownReason(row flow.GroupPartition, checkpoint snapshot.Checkpoint) *snapshot.UnknownReason {
	model := row.Flow.Model
	subject := flow.CheckSubject{Flow: row.Flow, Group: row.Group, Topic: row.Topic, Row: row}
	if reason := targetLogStartUnknownReason(row); reason != nil && row.TargetOffset().ValueOr(0) > 0 {
		return reason
	}
	if HasTargetCommitWithLeaderEpoch(model, subject) {
		if reason := LeaderEpochEndUnknownReason(model, subject); reason != nil {
			return reason
		}
	}
	if MayMM2LowerTargetOffset(model, subject) && row.TargetOffset().ValueOr(0) > checkpoint.Downstream {
		return OverwriteRiskUnknownReason(model, subject)
	}
	exceedsDefaultLimit := CommitMetadataLength(checkpoint) > DefaultOffsetMetadataMaxBytes
	if exceedsDefaultLimit && MayCommitExceedMetadataLimit(model, subject) {
		return MetadataLimitUnknownReason(model, subject)
	}
	return nil
}

// MsUntilDecided returns after how long a second snapshot shows whether a late checkpoint or commit still comes. It
// returns 0 if neither is in doubt.
func MsUntilDecided(row flow.GroupPartition) int64 {
	switch a := assess(row); {
	case a.Link.IsOverdue() && a.Stage == finding.StageOffsetSyncs:
		return row.Flow.OffsetFlushDeadlineMs()
	case a.Link.IsOverdue():
		return row.Flow.CheckpointDeadlineMs()
	case a.Stage == finding.StageCommit && a.UnknownReason.HasCode(snapshot.ReasonNeedsSecondSnapshot):
		return row.Flow.GroupSyncDeadlineMs()
	}
	return 0
}
