package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var behindCheckpoint = check.Check{
	Code:                  codes.TargetBehindCheckpoint,
	Granularity:           finding.PerGroupPartition,
	RequiredFacts:         commitFacts | finding.EffectiveSettings,
	RequiredPreviousFacts: commitFacts,
	Applies:               flow.AwaitsGroupOffsetSync,
}.OnRow(findOverdueCommit)

// findOverdueCommit reports a checkpoint that is not committed on the target. The task commits the checkpoints of every
// group without members there each sync.group.offsets.interval.seconds.
func findOverdueCommit(row flow.GroupPartition) check.Problem {
	checkpoint := row.Checkpoint().OrZero()
	dueSince := offsetbounds.CheckpointUncommittedSince(checkpoint)
	if !hasCommitDeadlinePassed(row.Flow, dueSince) || !wasIdleAndBehind(row) && !lacksOffsetSinceRestart(row) {
		return nil
	}
	return overdueCommit{row: row, checkpoint: checkpoint, dueSince: dueSince}
}

// lacksOffsetSinceRestart needs no second snapshot: no consumer can have undone a commit that was never made.
func lacksOffsetSinceRestart(row flow.GroupPartition) bool {
	_, isForgotten := clues.ForgottenCheckpoint(row)
	return isForgotten && row.TargetOffset().Absent() && offsetbounds.IsCommitOverdue(row, row.Checkpoint().OrZero())
}

// hasCommitDeadlinePassed reports whether a healthy task would by now have made a commit that is due since the given time.
func hasCommitDeadlinePassed(f *flow.Flow, dueSince int64) bool {
	now := f.Model.SnapshotStartMs
	return now-dueSince >= f.GroupSyncDeadlineMs() && !taskJustStarted(f, now)
}

// wasIdleAndBehind reports whether the group already had no members and the same too-low target offset in the previous
// snapshot. That snapshot must be old enough for a group offset sync to have run since. The result is also true,
// without a previous snapshot, if __consumer_offsets shows that the group has been untouched for long enough.
func wasIdleAndBehind(row flow.GroupPartition) bool {
	if hasLongBeenIdle(row) {
		return true
	}
	previous, ok := row.InPreviousSnapshot()
	if !ok || row.Flow.MsSincePreviousSnapshot() < row.Flow.GroupSyncDeadlineMs() || previous.ActiveOnTarget() {
		return false
	}
	checkpoint, offset, hasOffset, _ := row.CompareTargetWithCheckpoint()
	oldCheckpoint, oldOffset, hadOffset, wasBehind := previous.CompareTargetWithCheckpoint()
	isUnchanged := offset == oldOffset && hasOffset == hadOffset
	return wasBehind && isUnchanged && oldCheckpoint.Downstream <= checkpoint.Downstream
}

// hasLongBeenIdle reports whether __consumer_offsets shows that the group has been untouched on the target for longer
// than MirrorMaker 2 needs to commit a checkpoint. Then nothing can have blocked or undone the commit, and one snapshot
// is enough to show that it is overdue.
func hasLongBeenIdle(row flow.GroupPartition) bool {
	checkpoint := row.Checkpoint().OrZero()
	since, known := row.UntouchedOnTargetSince()
	return known && checkpoint.Time > 0 && offsetbounds.IsCommitOverdue(row, checkpoint) && hasCommitDeadlinePassed(row.Flow, since)
}

type overdueCommit struct {
	row        flow.GroupPartition
	checkpoint snapshot.Checkpoint
	dueSince   int64 // Unix ms
}

func (p overdueCommit) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%[4]s, although MirrorMaker 2 should have committed "+
			"checkpoint offset %[1]d of %[5]s-%[6]d there %[2]s ago. No member on %[3]s blocks the commit",
			p.checkpoint.Downstream, finding.FormatAge(f.Model.SnapshotEndMs-p.dueSince), f.Target, describeUnchangedOffset(row), row.Topic, row.Part),
		Consequence: "After a failover, the group resumes from an old offset, or uses auto.offset.reset if it has " +
			"no offset.",
	}
	if clues.MayBeLostInRestart(row) {
		fd.Cause += ". Either the commit is rejected, as for a missing ACL, or a restart has lost the checkpoint, as before 3.7.1 (KAFKA-15905)"
		fd.Bugs = []string{"KAFKA-15905"}
	}
	fd.AddEvidence("C", f.Model.FormatCheckpoint(p.checkpoint))
	addTargetOffset(fd, row)
	fd.AddEvidence(mm2.KeySyncGroupOffsetsInterval, syncIntervalSeconds(f))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (overdueCommit) Fixes(m check.MergedFinding) []repair.Fix {
	if activity.MM2DownReason(m.Flow) != nil {
		return repair.StartMM2Fix(m.Flow)
	}
	words := repair.DeploymentPhrasesFor(m.Flow)
	if rows := m.GroupPartitions(); len(rows) > 0 && len(check.RowsWhere(rows, clues.MayBeLostInRestart)) == len(rows) {
		text := "Before 3.7.1, a restarted task never commits the earlier checkpoints of a lagging or idle group (KAFKA-15905), and " +
			"another restart does not help. Set the offsets with mm2doctor translate. If " + words.LogLocation +
			" has `Unable to sync offsets for consumer group`, the cause is that error instead."
		return repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(m.Flow, rows)...)
	}
	text := fmt.Sprintf("Search for `Unable to sync offsets for consumer group` in %s. One possible cause is a "+
		"missing Read ACL on the group or topic. Fix the logged error, "+
		"then restart %s.", words.LogLocation, words.WhatToRestartShort)
	restart := repair.RestartStep{flow.CheckpointConnectorClass}
	return repair.SearchLogFix(flow.CheckpointConnectorClass, text, repair.NextCommitWaitMs(m.Flow), restart)
}
