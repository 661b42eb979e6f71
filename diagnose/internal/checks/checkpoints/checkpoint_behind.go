package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var checkpointBehind = check.Check{
	Code:                  codes.CheckpointBehind,
	Granularity:           finding.PerGroupPartition,
	RequiredFacts:         translationFacts | finding.EffectiveSettings,
	RequiredPreviousFacts: translationFacts,
	Applies:               hasPendingTranslation,
	RequiredForVerdict:    true,
}.OnRow(findOverdueCheckpoint)

// hasPendingTranslation reports whether the group's source offset translates, or may translate, to a higher offset than
// its checkpoint has.
func hasPendingTranslation(model *flow.Model, s flow.CheckSubject) bool {
	if s.Flow.InPreviousSnapshot() == nil || !flow.MayPassCheckpointFilters(model, s) || s.Row.Checkpoint().Absent() {
		return false // it takes two snapshots to prove that a checkpoint is overdue
	}
	sourceOffset, ust := s.Row.SourceOffset().Get()
	if ust == snapshot.Unknown || s.Row.SyncSummary().Unknown() {
		return true
	}
	_, yes := offsetbounds.PendingCheckpoint(s.Row, sourceOffset)
	return yes && ust == snapshot.Known
}

// findOverdueCheckpoint reports a checkpoint that does not advance. The checkpoint task translates each group's offsets
// every emit.checkpoints.interval.seconds, so an offset that was translatable in the previous snapshot should have a
// checkpoint by now.
func findOverdueCheckpoint(row flow.GroupPartition) check.Problem {
	if activity.ConnectorDownReason(row.Flow, flow.CheckpointConnectorClass) != "" {
		return nil // a checkpoint connector that is down has its own finding (MM2D-208)
	}
	missed := standing.ChainOf(row).Checkpoint.Missed
	if missed == nil {
		return nil
	}
	return overdueCheckpoint{
		row:                row,
		checkpoint:         row.Checkpoint().OrZero(),
		sourceOffsetBefore: missed.SourceOffset,
		translated:         missed.TargetOffset,
		sync:               missed.Sync,
		taskHasSync:        missed.Certain,
	}
}

// overdueCheckpoint is a checkpoint that stays below the translation of the group's source offset.
type overdueCheckpoint struct {
	row                flow.GroupPartition
	checkpoint         snapshot.Checkpoint
	sourceOffsetBefore int64         // in the previous snapshot
	translated         int64         // the downstream offset that the checkpoint should have
	sync               snapshot.Sync // the offset sync that gives this translation
	taskHasSync        bool          // false if the task may not hold that offset sync
}

func (p overdueCheckpoint) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	interval := f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsInterval,
		flow.DefaultCheckpointIntervalSeconds)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the checkpoint of %s for %s-%d has stayed at %d for %s, although checkpoints are due every %d s. "+
			"An offset sync written %s ago translates the group's source offset %d to target offset %d",
			p.row.Group, p.row.Topic, p.row.Part,
			p.checkpoint.Downstream, finding.FormatAge(max(f.MsSincePreviousSnapshot(), f.Model.SnapshotEndMs-p.checkpoint.Time)), interval,
			finding.FormatAge(f.Model.SnapshotEndMs-p.sync.Time), p.sourceOffsetBefore, p.translated),
		Consequence: fmt.Sprintf("The group's offset on %s is stuck %s offsets behind, so a failover would "+
			"cause duplicates. The gap grows over time.", f.Target, finding.FormatCount(p.translated-p.checkpoint.Downstream)),
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.AddEvidence("U before", p.sourceOffsetBefore)
	fd.AddEvidence("translates to", p.translated)
	fd.AddEvidence("sync", syncText(p.sync))
	fd.AddEvidence("C", f.Model.FormatCheckpoint(p.checkpoint))
	fd.AddEvidence(mm2.KeyEmitCheckpointsInterval, interval)
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group))
	if !p.taskHasSync {
		fd.Severity = finding.Warning
		fd.AddEvidence("not proved", "that the task holds this offset sync; it may have discarded it on startup")
	}
	return fd
}

func (overdueCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	if activity.MM2DownReason(f) != nil {
		return repair.StartMM2Fix(f)
	}
	words := repair.DeploymentPhrasesFor(f)
	text := fmt.Sprintf("Run diagnose again with %s, correct what it finds, then restart %s.", words.LogLocation, words.WhatToRestart)
	if version := f.PossibleReleases().Version; !version.IsZero() && version.Before(3, 4, 1) {
		text += " Up to version 3.4.0, one group with a null committed offset blocks all groups of its task " +
			"(KAFKA-14545): upgrade."
	}
	return repair.SearchLogFix(flow.CheckpointConnectorClass, text, repair.RestartToFirstCommitMs(f),
		repair.DiagnoseWithLogStep(f), restartConnectorStep())
}
