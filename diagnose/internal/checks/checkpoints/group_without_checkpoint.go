package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var groupWithoutCheckpoint = check.Check{
	Code:                  codes.GroupWithoutCheckpoint,
	Granularity:           finding.PerGroupPartition,
	RequiredFacts:         translationFacts | finding.EffectiveSettings,
	RequiredPreviousFacts: finding.SourceOffset,
	Applies:               lacksCheckpoint,
}.OnRow(findMissingCheckpoint)

func findMissingCheckpoint(row flow.GroupPartition) check.Problem {
	if !IsFirstCheckpointOverdue(row, true) {
		return nil
	}
	return missingCheckpoint{row}
}

// IsFirstCheckpointOverdue reports whether a group partition with a translatable offset should have a checkpoint by
// now. Normally the previous snapshot must show the same offset, to rule out a very recent commit. If every offset in
// the log is translatable, one snapshot is enough: since 3.4.1, a group is assigned to a checkpoint task only after it
// has committed. needTwoSnapshots disables that shortcut.
func IsFirstCheckpointOverdue(row flow.GroupPartition, needTwoSnapshots bool) bool {
	f := row.Flow
	if !row.PassesCheckpointFilters().OrZero() || !row.IsAssignedToCheckpointTask().OrZero() {
		return false
	}
	if c := f.CheckpointTopicSummary().OrZero(); c.BadCount > 0 && len(c.Newest) == 0 {
		return false // the checkpoint may be among the unreadable records (MM2D-210)
	}
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 {
		return false
	}
	translation, state, _ := row.SimulateTranslation(sourceOffset)
	if state != snapshot.Known || !translation.Known || translation.Untranslatable || translation.TargetOffset < 0 {
		return false
	}
	if !taskHadTimeToCheckpoint(f, translation.Sync) {
		return false
	}
	hasAssignmentTime := f.CheckpointTaskGroups().OrZero().Time != 0 // the Connect REST API does not report it
	if !needTwoSnapshots && hasAssignmentTime {
		if start, known := row.SourcePartition().OrZero().Start.Value(); known && translation.OldestSync.Upstream <= start {
			return true // the offset syncs cover the whole log, so even the group's first commit was translatable
		}
	}
	previous, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() < f.CheckpointDeadlineMs() {
		return false
	}
	return previous.SourceOffset().ValueOr(-1) == sourceOffset
}

// taskHadTimeToCheckpoint reports whether the checkpoint task has had time to write a checkpoint from the given offset
// sync. The task's start, the assignment of its groups, and the sync must all be old enough.
func taskHadTimeToCheckpoint(f *flow.Flow, sync snapshot.Sync) bool {
	cutoff := f.Model.SnapshotStartMs - f.CheckpointDeadlineMs()
	if start, known := f.LastCheckpointTaskStartTime(); known && start > cutoff {
		return false
	}
	return f.CheckpointTaskGroups().OrZero().Time < cutoff && sync.Time < cutoff
}

// lacksCheckpoint reports whether a group partition may pass the filters but has no checkpoint, although the
// checkpoints topic exists.
func lacksCheckpoint(model *flow.Model, s flow.CheckSubject) bool {
	if !flow.MayPassCheckpointFilters(model, s) || !s.Row.Checkpoint().Absent() {
		return false
	}
	return s.Flow.CheckpointTopicSummary().Known() && !s.Row.SyncSummary().Absent()
}

// missingCheckpoint is a group partition whose first checkpoint is overdue.
type missingCheckpoint struct{ row flow.GroupPartition }

func (p missingCheckpoint) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	sourceOffset := row.SourceOffset().OrZero()
	translation, _, _ := row.SimulateTranslation(sourceOffset)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group's checkpoint is overdue, although the group is assigned to a checkpoint task. "+
			"The group's offset %d on %s can be translated to %d on %s",
			sourceOffset, f.Source, translation.TargetOffset, f.Target),
		Consequence: "The group has no offset for this partition on " + f.Target + ".",
	}
	fd.AddEvidence("U", sourceOffset)
	fd.AddEvidence("translates to", translation.TargetOffset)
	fd.AddEvidence("sync", syncText(translation.Sync))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (missingCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	words := repair.DeploymentPhrasesFor(m.Flow)
	text := fmt.Sprintf("Search for `Error querying offsets for consumer group` in %s. The usual cause is a missing "+
		"Describe ACL on the group. Correct the error, then restart %s.", words.LogLocation, words.WhatToRestart)
	return repair.SearchLogFix(flow.CheckpointConnectorClass, text, repair.NextCommitWaitMs(m.Flow), restartConnectorStep())
}
