package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var checkpointBehind = check.Check{Code: codes.CheckpointBehind, Granularity: finding.PerGroupPartition, RequiredFacts: finding.PartitionCheckpoint | finding.PartitionSyncs | finding.SourceOffset | finding.AssignedGroups | finding.EffectiveSettings, RequiredPreviousFacts: finding.SourceOffset | finding.PartitionCheckpoint | finding.PartitionSyncs | finding.AssignedGroups, RequiredForVerdict: true,
	Applies: hasPendingTranslation, Run: findCheckpointBehind, Fixes: fixCheckpointBehind}

// hasPendingTranslation reports whether the group's source offset translates, or may translate, to a higher offset than its checkpoint has.
func hasPendingTranslation(model *flow.Model, s flow.CheckSubject) bool {
	if s.Flow.InPreviousSnapshot() == nil || !flow.MayPassCheckpointFilters(model, s) || s.Row.Checkpoint().Absent() {
		return false // it takes two snapshots to prove that a checkpoint is overdue
	}
	sourceOffset, ust := s.Row.SourceOffset().Get()
	if ust == snapshot.Unknown || s.Row.SyncSummary().Unknown() {
		return true
	}
	_, _, yes := s.Row.PendingCheckpoint(sourceOffset)
	return yes && ust == snapshot.Known
}

func findCheckpointBehind(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	if f.ConnectorDownReason(flow.CheckpointConnectorClass) != "" {
		return nil // a checkpoint connector that is down has its own finding (MM2D-208)
	}
	translation, c, before, yes := row.OverdueCheckpoint()
	if !yes {
		return nil
	}
	sourceOffset, _ := row.SourceOffset().Get()
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "U before", Value: before}, {Name: "translates to", Value: translation.TargetOffset}, {Name: "sync", Value: fmt.Sprintf("%d -> %d (offset %d)", translation.Sync.Upstream, translation.Sync.Downstream, translation.Sync.Offset)},
			{Name: "C", Value: model.FormatCheckpoint(c)}, {Name: flow.KeyEmitCheckpointsInterval, Value: f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsInterval, flow.DefaultCheckpointIntervalSeconds)}},
		Cause: fmt.Sprintf("committed offset %d translates to %d using an offset sync that is %s old, but the checkpoint offset is still %d after %s, although the task emits checkpoints every %d s", before, translation.TargetOffset, finding.FormatAge(model.SnapshotEndMs-translation.Sync.Time), c.Downstream,
			finding.FormatAge(f.MsSincePreviousSnapshot()), f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsInterval, flow.DefaultCheckpointIntervalSeconds)),
		Consequence:     fmt.Sprintf("The group's offset on %s is not advancing: after a failover it would consume %d offsets again, and more over time.", f.Target, translation.TargetOffset-c.Downstream),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
	if !translation.Certain {
		fd.Severity = finding.Warning
		fd.Cause += "; a task that could not read its old checkpoints on startup (`Not authorized to access checkpoints topic` in its log) does not have that offset sync"
	}
	return fd
}

func fixCheckpointBehind(x check.MergedFinding) []repair.Fix {
	if x.Flow.MM2DownReason() != nil {
		return repair.StartMM2Fix(x.Flow)
	}
	words := repair.DeploymentPhrasesFor(x.Flow)
	text := fmt.Sprintf("Search %s for `Error querying offsets for consumer group` (affects one group: a missing Describe ACL, or an unreachable coordinator), `Failure polling consumer state for checkpoints` or `Unexpected exception in Thread[KafkaBasedLog` (affect all groups of the task). Fix the reported problem, then restart %s.", words.LogLocation, words.WhatToRestartShort)
	switch version := x.Flow.PossibleReleases().Version; {
	case version.IsZero():
		text += " From 3.4.1 to 3.7.0 a restart leaves lagging groups without new checkpoints until they pass the newest offset sync (KAFKA-15905)."
	case version.Before(3, 4, 1):
		text += " Up to 3.4.0, one group with a null committed offset blocks all groups of its task (KAFKA-14545): upgrade."
	case version.Before(3, 7, 1):
		text += " In this version a restart leaves lagging groups without new checkpoints until they pass the newest offset sync (KAFKA-15905)."
	}
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(x.Flow), repair.RestartStep{flow.CheckpointConnectorClass})
}
