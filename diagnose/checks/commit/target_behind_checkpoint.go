package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var behindCheckpoint = check.Check{Code: codes.TargetBehindCheckpoint, Granularity: finding.PerGroupPartition,
	RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup | finding.EffectiveSettings, RequiredPreviousFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup,
	Applies: flow.AwaitsGroupOffsetSync, Run: findBehind, Fixes: fixTargetBehind}

func findBehind(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	c, t, has, _ := row.CompareTargetWithCheckpoint()
	if !commitDeadlinePassed(model, f, flow.CheckpointUncommittedSince(c)) || !wasIdleAndBehind(row) {
		return nil
	}
	return &finding.Finding{
		Observed:        finding.NamedValues{{Name: "C", Value: model.FormatCheckpoint(c)}, flow.TargetOffsetEvidence(t, has), {Name: flow.KeySyncGroupOffsetsInterval, Value: f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsInterval, 60)}},
		Cause:           fmt.Sprintf("the checkpoint offset is %d and a commit has been due for %s, but the group has no members on %s and its committed offset there is still %s", c.Downstream, finding.FormatAge(model.SnapshotEndMs-flow.CheckpointUncommittedSince(c)), f.Target, flow.FormatOffsetOrNone(t, has)),
		Consequence:     "After a failover the group resumes too early, or according to auto.offset.reset.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f)},
	}
}

// commitDeadlinePassed reports whether a healthy checkpoint task would by now have committed a checkpoint written at the given time.
func commitDeadlinePassed(model *flow.Model, f *flow.Flow, written int64) bool {
	start, known := f.LastCheckpointTaskStartTime()
	return model.SnapshotStartMs-written >= f.GroupSyncDeadlineMs() && !(known && model.SnapshotStartMs-start < repair.NextCommitWaitMs(f))
}

// wasIdleAndBehind reports whether the group already had no members and the same too-low target offset in the previous snapshot. That
// snapshot must be old enough for a group offset sync to have run since. It is not needed if __consumer_offsets shows the same.
func wasIdleAndBehind(row flow.GroupPartition) bool {
	if hasLongBeenIdle(row) {
		return true
	}
	before, ok := row.InPreviousSnapshot()
	if !ok || row.Flow.MsSincePreviousSnapshot() < row.Flow.GroupSyncDeadlineMs() || before.ActiveOnTarget() {
		return false
	}
	c, t, has, _ := row.CompareTargetWithCheckpoint()
	was, stood, had, behind := before.CompareTargetWithCheckpoint()
	return behind && was.Downstream <= c.Downstream && stood == t && had == has
}

// hasLongBeenIdle reports whether one snapshot is enough to show that the commit is overdue: for longer than a commit may take, nothing on
// the target has blocked or undone it.
func hasLongBeenIdle(row flow.GroupPartition) bool {
	c := row.Checkpoint().ValueOr(snapshot.Checkpoint{})
	since, known := row.UntouchedOnTargetSince()
	return known && c.Time > 0 && row.IsCommitOverdue(c) && commitDeadlinePassed(row.Flow.Model, row.Flow, since)
}

func fixTargetBehind(x check.MergedFinding) []repair.Fix {
	if x.Flow.MM2DownReason() != nil {
		return repair.StartMM2Fix(x.Flow)
	}
	words := repair.DeploymentPhrasesFor(x.Flow)
	return repair.MM2Fix(fmt.Sprintf("Search for `Unable to sync offsets for consumer group` in %s (missing Read ACL on the group or topic), fix the reported problem, then restart %s.", words.LogLocation, words.WhatToRestartShort),
		repair.NextCommitWaitMs(x.Flow), repair.RestartStep{flow.CheckpointConnectorClass})
}
