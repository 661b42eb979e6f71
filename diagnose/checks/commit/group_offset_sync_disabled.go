package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncDisabled = check.Check{Code: codes.GroupOffsetSyncDisabled, Granularity: finding.PerGroupPartition, RequiredFacts: finding.TargetOffset | finding.EffectiveSettings, OptionalFacts: finding.OtherFlows,
	Applies: flow.MayPassCheckpointFilters, SkipReason: offsetUnexplained, Run: findSyncDisabled, Fixes: switchSyncOn}

// offsetUnexplained returns why a checkpoint that the check needs is unknown, or nil. A group with a target offset always needs it: only
// the checkpoint shows whether that offset is up to date.
func offsetUnexplained(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if reason := s.Row.Checkpoint().Reason(); reason != nil && s.Row.TargetOffset().Known() {
		return reason
	}
	return flow.CheckpointUnknownReason(model, s)
}

func findSyncDisabled(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	c, t, has, behind := row.CompareTargetWithCheckpoint()
	commitsNone := f.IsGroupOffsetSyncOn() == flow.No || predatesGroupOffsetSync(f)
	if !commitsNone {
		return nil
	}
	suffers := behind || awaitsFirstCheckpoint(row)
	if !suffers && !willFallBehind(row) {
		return nil
	}
	_, e, _ := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsEnabled)
	checkpoint, written := "none", ""
	if row.Checkpoint().Unknown() {
		checkpoint = "not shown"
	} else if row.Checkpoint().Known() {
		checkpoint, written = model.FormatCheckpoint(c), "checkpoints are written but "
	}
	fd := &finding.Finding{
		Subject:         row.FindingSubject(),
		Observed:        finding.NamedValues{{Name: flow.KeySyncGroupOffsetsEnabled, Value: e.Value}, {Name: "set in", Value: flow.ConfigOrigin(e)}, {Name: "C", Value: checkpoint}, flow.TargetOffsetEvidence(t, has)},
		Cause:           fmt.Sprintf("sync.group.offsets.enabled is false (%s), so %sno group offsets are committed on %s", flow.ConfigOrigin(e), written, f.Target),
		Consequence:     "After a failover, consumers of these groups start according to auto.offset.reset, or from an older committed offset.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f)},
	}
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = e.File, e.Line, flow.KeySyncGroupOffsetsEnabled
	switch {
	case predatesGroupOffsetSync(f):
		fd.Cause = "MirrorMaker 2 before 2.7.0 has no group offset sync (KIP-545)"
	case f.ReverseFlow() != nil && f.ReverseFlow().IsGroupOffsetSyncOn() == flow.Yes:
		// Group offset sync in one direction only is the usual active/standby setup. Warn only if the group has no target offset.
		fd.Severity = finding.Info
		if row.TargetOffset().Absent() {
			fd.Severity = finding.Warning
		}
		fd.Cause += "; it is enabled in the opposite flow"
	case !e.Default, !suffers:
		fd.Severity = finding.Warning
	}
	return fd
}

// awaitsFirstCheckpoint reports whether a group is assigned to a checkpoint task, but has no known checkpoint and no target offset yet.
// mm2doctor reports disabled group offset sync for such a group too, because its first checkpoint will not be committed.
func awaitsFirstCheckpoint(row flow.GroupPartition) bool {
	isOfTask := row.IsAssignedToCheckpointTask().ValueOr(row.Flow.Model.IsFromPaste())
	return !row.Checkpoint().Known() && row.TargetOffset().Absent() && row.SourceOffset().ValueOr(-1) >= 0 && isOfTask
}

// willFallBehind reports whether the group's target offset will become outdated: the group still consumes on the source, and
// sync.group.offsets.enabled was left at its default, false.
func willFallBehind(row flow.GroupPartition) bool {
	f := row.Flow
	_, e, _ := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsEnabled)
	return e.Default && row.TargetOffset().Known() && f.Src.GroupHasMembers(row.Group) && !row.ActiveOnTarget()
}

func predatesGroupOffsetSync(f *flow.Flow) bool {
	v := f.PossibleReleases().Version
	return !v.IsZero() && v.Before(2, 7, 0)
}

func switchSyncOn(x check.MergedFinding) []repair.Fix {
	f, words := x.Flow, repair.DeploymentPhrasesFor(x.Flow)
	if slices.ContainsFunc(x.GroupPartitions(), flow.GroupPartition.CheckpointSkipsRecords) {
		return repair.KafkaFix("Keep group offset sync disabled for now: it would commit checkpoints that skip records (MM2D-404). "+
			"Set the offsets with mm2doctor translate, or keep them current with mm2doctor follow.", 0,
			repair.SetExactOffsetsSteps(f, x.GroupPartitions())...)
	}
	on := repair.SetConfigStep(f, flow.KeySyncGroupOffsetsEnabled, "true")
	if predatesGroupOffsetSync(f) {
		return repair.MM2Fix("Upgrade "+words.WhatToUpgrade+" to 3.7.1 or newer and set sync.group.offsets.enabled = true.", repair.RestartToFirstCommitMs(f),
			repair.UpgradeStep(mm2.V(3, 7, 1)), on)
	}
	if o := f.ReverseFlow(); o != nil {
		return repair.MM2Fix(fmt.Sprintf("If these groups run on %s: enable group offset sync%s. Keep it disabled for them in %s.",
			f.Source, words.ApplyConfigHint, o.Name()), repair.RestartToFirstCommitMs(f), on)
	}
	return repair.MM2Fix("Enable group offset sync"+words.ApplyConfigHint+". Groups that have members on "+f.Target+" are not changed.", repair.RestartToFirstCommitMs(f), on)
}
