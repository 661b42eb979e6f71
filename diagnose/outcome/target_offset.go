package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// checkTargetOffset compares the group's committed offset on the target with the bounds of the correct translated
// offset.
func checkTargetOffset(row flow.GroupPartition, sourceOffset int64, target snapshot.Partition, deleted loss.Count) Prediction {
	end, start := target.End.ValueOr(0), target.Start.ValueOr(0)
	bounds := offsetbounds.Of(row, sourceOffset)
	isResetOnSource := sourceOffset < row.SourcePartition().OrZero().Start.OrZero()
	if deleted.Max > 0 && (isResetOnSource || standing.RowOf(row).Progress == standing.Moved) { // its source offset is not where it would go on
		deleted = loss.Count{}
	}
	lag := activity.Progress(row).Waiting
	targetOffset, state := row.TargetOffset().Get()
	checkpoint, needsCutover := checkpointForCutover(row)
	if needsCutover {
		targetOffset, state = checkpoint, snapshot.Known
	}
	if state == snapshot.Unknown && deleted.Min > 0 {
		return withDeletedRecords(row, Prediction{}, deleted)
	}
	if state == snapshot.Unknown {
		return unknownFailover("committed.target", row.TargetOffset().Reason())
	}
	isBelowLogStart := targetOffset < start && target.Start.Known()
	isOutOfRange := targetOffset < 0 || targetOffset > end || isBelowLogStart
	if state == snapshot.Absent || isOutOfRange {
		return failoverWithoutUsableOffset(row, bounds, target, deleted)
	}
	out := Prediction{ResumePoint: finding.ResumePoint{
		TargetOffset: new(targetOffset),
		Duplicates:   bounds.DuplicatesIfResumedAt(targetOffset),
		Loss:         finding.Loss{Skipped: bounds.SkippedIfResumedAt(targetOffset), Unreplicated: lag},
		Why:          bounds.DescribeEvidence(),
		NeedsCutover: needsCutover,
	}}
	if deleted.Min > 0 {
		return withDeletedRecords(row, out, deleted)
	}
	out = judgeOffsetInRange(row, out, bounds, targetOffset)
	if out.Outcome == finding.OutcomeResumes && !out.Moved && deleted.Max > 0 {
		out.setUndetermined("exact", explainPossibleDeletion(row))
	}
	if out.Outcome != finding.OutcomeResumes || out.Moved {
		return out
	}
	if offsets := offsetbounds.UnexplainedBeforeSyncs(row); offsets > 0 {
		out.setUndetermined("exact", fmt.Sprintf("%s-%d on %s has no record for at least %s that the group has yet to consume. "+
			"They are lost, or were an aborted transaction", row.TargetTopicName, row.Part, row.Flow.Target,
			finding.CountWithNoun(offsets, "offset"))+offsetbounds.AdviceToSettle(row))
	}
	return out
}

// checkpointForCutover returns the checkpoint of a group whose ID has members from another region on the target. These keep
// MirrorMaker 2 from committing it, and must be stopped for a failover anyway, in which cutover sets at least that offset.
func checkpointForCutover(row flow.GroupPartition) (offset int64, isNeeded bool) {
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	isBlocked := row.Flow.SharingOf(row.Group) == flow.SharedAndRunning && !row.TargetOffset().Unknown()
	return checkpoint.Downstream, isBlocked && hasCheckpoint && checkpoint.Downstream >= row.TargetOffset().ValueOr(-1)
}

func withDeletedRecords(row flow.GroupPartition, out Prediction, deleted loss.Count) Prediction {
	out.Outcome, out.Missing = finding.OutcomeRecordsMissing, finding.CountOf(deleted)
	out.Why = fmt.Sprintf("%s-%d on %s begins at offset %d, after the group's next record",
		row.TargetTopicName, row.Part, row.Flow.Target, row.TargetPartition().OrZero().Start.OrZero())
	return out
}

func explainPossibleDeletion(row flow.GroupPartition) string {
	why := fmt.Sprintf("%s-%d on %s starts at offset %d, and may no longer have records that the group has yet to consume",
		row.TargetTopicName, row.Part, row.Flow.Target, row.TargetPartition().OrZero().Start.OrZero())
	return why + offsetbounds.AdviceToSettle(row)
}

// failoverWithoutUsableOffset predicts the failover of a group whose offset on the target is missing or out of range,
// so that auto.offset.reset applies. deleted counts the unconsumed records that the target has deleted.
func failoverWithoutUsableOffset(
	row flow.GroupPartition, bounds *offsetbounds.Bounds, target snapshot.Partition, deleted loss.Count,
) Prediction {
	end, start := target.End.ValueOr(0), target.Start.ValueOr(0)
	out := Prediction{Outcome: finding.OutcomeNoOffset}
	out.Unreplicated = activity.Progress(row).Waiting
	out.SkippedIfLatest = bounds.UnconsumedCountRange(end)
	out.DuplicatesIfEarliest = bounds.DuplicatesIfResumedAt(start)
	if deleted.Max > 0 {
		out.Missing = finding.CountOf(deleted)
	}
	if offset, state := row.TargetOffset().Get(); state == snapshot.Known && offset >= 0 {
		out.Why = fmt.Sprintf("offset %d is out of range for %s-%d on %s, which has offsets %d to %d",
			offset, row.TargetTopicName, row.Part, row.Flow.Target, start, end)
	}
	if row.Recreation().MayBeRerouted { // the records that the group would miss are then in another topic
		out.SkippedIfLatest, out.DuplicatesIfEarliest = nil, nil
		return out
	}
	if end == start && out.Unreplicated.IsZeroCount() && deleted.Max == 0 {
		// The target partition is empty and no records await replication, so no offset is needed as long as that lasts.
		out.Outcome, out.IsEmptyWithoutOffset = finding.OutcomeResumes, true
		out.Duplicates, out.Skipped = finding.CountBetween(0, 0), finding.CountBetween(0, 0)
	}
	return out
}

// judgeOffsetInRange completes the prediction for a group whose committed offset on the target is within the target's log.
// The caller has already filled out with the numbers of duplicate and skipped records that follow from bounds.
func judgeOffsetInRange(
	row flow.GroupPartition, out Prediction, bounds *offsetbounds.Bounds, targetOffset int64,
) Prediction {
	f, sourceOffset := row.Flow, row.SourceOffset().OrZero()
	if row.SyncSummary().Absent() && offsetbounds.HasConsumedAll(row, sourceOffset) {
		out.Why = "the group has consumed every record on " + f.Source
	}
	passed := offsetbounds.RecordsPassedOver(row, bounds)
	out.DuplicatesAfterSync = out.Duplicates
	due := row.PendingCommit(sourceOffset)
	if due > targetOffset && !isLeftUncommitted(row, targetOffset) {
		out.DuplicatesAfterSync = bounds.DuplicatesIfResumedAt(due)
	}
	if standing.RowOf(row).Progress == standing.Moved {
		out.Outcome = finding.OutcomeResumes
		out.Moved = true
		out.Why = "its own consumers committed this offset on " + f.Target
		return out
	}
	addAssessment(row, &out, offsetbounds.AssessTargetOffset(row, bounds, targetOffset, due))
	switch {
	case passed.IsOfRecreatedSource: // the offset syncs are those of the old topic, so this comes before what they show
		out.setPassedOver(passed)
	case MayHaveReadOnTarget(row, out.Obstacle):
		out.Skipped = finding.CountBetween(0, *out.Skipped.Max)
		out.setUndetermined("committed.target", fmt.Sprintf("it has run on %s, and skips %s that only %[1]s has, unless it has read them there",
			f.Target, out.Obstacle.Skipped.WithNoun("record")))
	case !out.Skipped.IsZeroCount() && standing.RowOf(row).Progress == standing.MayHaveMoved:
		out.setUndetermined("committed.target", explainPossibleMove(row, targetOffset))
	case out.Skipped.Min > 0 && syncsPredateSourceTopic(row):
		why := fmt.Sprintf("the offset syncs of %s-%d refer to records that no longer exist on %s, "+
			"so they cannot show whether offset %d on %s skips records",
			row.Topic, row.Part, f.Source, targetOffset, f.Target)
		return unknownFailover("sync", snapshot.Undetermined(why))
	case out.Skipped.Min > 0:
		out.Outcome = finding.OutcomeSkipsRecords
	case isAboveEndedEpoch(row, targetOffset):
		out.setUndetermined("exact", fmt.Sprintf("offset %d on %s skips records if the source log was truncated: %s",
			targetOffset, f.Target, offsetbounds.RecordComparison(row).InexactReason))
	case passed.Why != "":
		out.setPassedOver(passed)
	case !out.Skipped.IsZeroCount():
		out.setUndetermined("exact", explainUnconfirmedOffset(row, &out, bounds, targetOffset))
	default:
		out.Outcome = finding.OutcomeResumes
	}
	return out
}

// MayHaveReadOnTarget reports whether compared records show target-only records below the group's offset, which it may have
// consumed there. MirrorMaker 2 has overwritten what it committed, so only the operator knows. obstacle may be nil.
func MayHaveReadOnTarget(row flow.GroupPartition, obstacle *offsetbounds.Obstacle) bool {
	compared := offsetbounds.RecordComparison(row)
	if obstacle == nil || obstacle.Kind != offsetbounds.TargetOnlyRecords || compared == nil || compared.TargetOnly == nil {
		return false
	}
	f := row.Flow
	isRunRecorded := f.Drills.On(f.Target, row.Group) != nil || f.Moves.HasReturned(row.Group)
	return row.HasRunOnTarget() && !isRunRecorded && !standing.ScopeOf(f.Model).IsForMove
}

// isAboveEndedEpoch reports whether a target offset is safe only if the group's client commits a stale leader epoch.
func isAboveEndedEpoch(row flow.GroupPartition, targetOffset int64) bool {
	c := offsetbounds.RecordComparison(row)
	return c != nil && c.MayHaveStaleEpoch && c.TargetOffset != nil && targetOffset > *c.TargetOffset
}

func (p *Prediction) setPassedOver(passed offsetbounds.PassedOver) {
	if passed.Missing == nil {
		p.setUndetermined("exact", passed.Why)
		return
	}
	p.Outcome, p.Missing, p.Why = finding.OutcomeRecordsMissing, passed.Missing, passed.Why
}

// explainPossibleMove says why the target offset of a group that has had members on the target cannot be judged: the
// group may have moved there for good, or may have run there only for a failover drill.
func explainPossibleMove(row flow.GroupPartition, targetOffset int64) string {
	if standing.RowOf(row).WasConsumedOnTarget() {
		return fmt.Sprintf("its own consumers committed offset %d on %s, which is correct if the group has moved, "+
			"but may skip records if that was a drill", targetOffset, row.Flow.Target)
	}
	return fmt.Sprintf("it has run on %s, so offset %d is correct if the group has moved, "+
		"but may skip records if that was a drill", row.Flow.Target, targetOffset)
}

// explainUnconfirmedOffset says why the group's offset on the target may skip records, and how to find out.
func explainUnconfirmedOffset(
	row flow.GroupPartition, out *Prediction, bounds *offsetbounds.Bounds, targetOffset int64,
) string {
	f := row.Flow
	if reason := row.SyncSummary().Reason(); reason != nil && f.Model.IsFromPaste() {
		return fmt.Sprintf("only offset syncs can show whether offset %d on %s is correct: %s",
			targetOffset, f.Target, reason.Why)
	}
	var why string
	switch {
	case out.Obstacle.IsAboutEarlierRecords(): // its finding says why
		return fmt.Sprintf("offset %d on %s may skip %s", out.Obstacle.Offset, f.Target, out.Obstacle.Skipped.WithNoun("record"))
	case out.Obstacle != nil:
		why = out.Why
	case targetOffset > bounds.High && offsetbounds.MayPassOnlyCompacted(row):
		why = fmt.Sprintf("offset %d on %s skips records, unless compaction has removed those from offset %d up to it",
			targetOffset, f.Target, bounds.Low)
	case targetOffset > bounds.High:
		why = fmt.Sprintf("offset %d on %s may skip records: estimated from the offset syncs, "+
			"the correct offset is at most %d", targetOffset, f.Target, bounds.High)
	default:
		why = fmt.Sprintf("offset %d on %s may skip records. The offset syncs show only that the correct offset is "+
			"between %s", targetOffset, f.Target, bounds.String())
	}
	if offsetbounds.MayBeSettled(row) && out.Obstacle == nil && f.StateWrittenAt == 0 {
		return why + ". To check the offset, add --records, or pass the journal or state file from " +
			"`translate` or `follow`"
	}
	return why + offsetbounds.AdviceToSettle(row)
}

// IsExcusedByCompaction reports whether the offset syncs are no reason for a finding about the group's target offset in a
// compacted topic. Either it is shown to skip nothing, or it may be an exact translation, and its outcome is unknown. An
// offset that fits a checkpoint, even one from before a rewind, or stems from the group's consumers is no such translation.
func IsExcusedByCompaction(row flow.GroupPartition) bool {
	if !offsetbounds.MayPassOnlyCompacted(row) {
		return false
	}
	bounds, offset := offsetbounds.Of(row, row.SourceOffset().OrZero()), row.TargetOffset().OrZero()
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	// A rewind on the source leaves a checkpoint for the new commit, and a target commit that is older (or has no known time).
	mayPredateRewind := checkpoint.Upstream == bounds.SourceOffset && row.TargetCommit().OrZero().Time <= checkpoint.Time
	mayBeFromCheckpoint := hasCheckpoint && (offset <= checkpoint.Downstream || bounds.IsJustAfterSync(offset) || mayPredateRewind)
	mayBeExact := !mayBeFromCheckpoint && !standing.RowOf(row).WasConsumedOnTarget()
	return mayBeExact || bounds.SkippedIfResumedAt(offset).IsZeroCount()
}

// addAssessment adds the assessment of the target offset to a prediction.
func addAssessment(row flow.GroupPartition, out *Prediction, a offsetbounds.OffsetAssessment) {
	out.Skipped, out.Duplicates = a.Skipped, a.Duplicates
	if a.Obstacle != nil {
		out.Obstacle, out.Why = a.Obstacle, offsetbounds.DescribeObstacle(row, a.Obstacle)
	}
	if a.Accepts(*out.TargetOffset) {
		out.EvidenceLevel, out.Assumptions = a.Grade.Level, a.Grade.Assumptions
		out.AssumesRepeats = a.Grade.Assumptions&proof.AssumeSurplusIsRepeat != 0
	}
}

// NextCommitExceedsSafeOffset reports whether the offset that MirrorMaker 2 would commit next is above Obstacle.Safe,
// the highest target offset known to skip no records. If the user reset the group to that safe offset, group offset
// sync (if enabled) would then move it forward again.
func NextCommitExceedsSafeOffset(row flow.GroupPartition) bool {
	o := Predict(row).Obstacle
	return o != nil && row.PendingCommit(row.SourceOffset().ValueOr(-1)) > o.Safe
}

// syncsPredateSourceTopic reports whether even the newest offset sync is beyond the source's log end, as after the
// topic was recreated.
func syncsPredateSourceTopic(row flow.GroupPartition) bool {
	syncs := row.SyncSummary().ValueOr(nil)
	return syncs != nil && syncs.Newest.Upstream >= offsetbounds.SourceEndOrUnbounded(row)
}

// isLeftUncommitted reports whether nothing raises the group's offset to its checkpoint: a restart has lost that, or group offset
// sync is disabled and the offset is the same in two snapshots, so no other writer (such as mm2doctor follow) changes it either.
func isLeftUncommitted(row flow.GroupPartition, targetOffset int64) bool {
	if row.Flow.IsGroupOffsetSyncOn() != tristate.No {
		return standing.ChainOf(row).Commit.IsLeftToRest
	}
	if offsetbounds.KeepsUp(row) {
		return true // follow commits its own translation, which for a held group lies below the checkpoint
	}
	earlier, exists := row.InPreviousSnapshot()
	return exists && earlier.TargetOffset().ValueOr(-1) == targetOffset
}

// SkipsAtHome reports whether a failover skips records, and no move to the target can explain the offset there. It is false
// for the diagnosis before a move, whose plan deals with such an offset and which every error would hold up.
func SkipsAtHome(row flow.GroupPartition) bool {
	f := row.Flow
	staysOnSource := standing.GroupOf(f, row.Group).IsSurelyOnSource() && !standing.ScopeOf(f.Model).IsForMove
	return Predict(row).Outcome == finding.OutcomeSkipsRecords && staysOnSource
}
