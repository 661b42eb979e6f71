package checkpoints

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var connector = check.Check{Code: codes.CheckpointConnectorNotWorking, Granularity: finding.PerFlow, OptionalFacts: finding.OtherFlows, Run: findConnector, Fixes: fixConnector}

func findConnector(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	fd := &finding.Finding{Slug: slugs.CheckpointConnectorFailed, Subject: finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Consequence:     "No checkpoints are written and no group offsets are committed on " + f.Target + ", while data is still being replicated.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.CheckpointConnectorStatusCommand(f)}}
	on, e, told := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsEnabled)
	run, _ := f.RunningConnectorConfigs().Get()
	since, idle := timeWithoutTasks(f)
	switch {
	case told && !on:
		fd.Slug, fd.Cause = slugs.CheckpointsDisabled, fmt.Sprintf("emit.checkpoints.enabled is false (%s)", flow.ConfigOrigin(e))
		fd.Observed = finding.NamedValues{{Name: flow.KeyEmitCheckpointsEnabled, Value: e.Value}, {Name: "set in", Value: flow.ConfigOrigin(e)}}
		fd.Subject.File, fd.Subject.Line, fd.Subject.Key = e.File, e.Line, e.Key
		if sync, se, ok := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsEnabled); ok && !sync && !e.Default && !se.Default {
			fd.Severity = finding.Info // checkpoints and group offset sync are explicitly off: a data-only flow
		} else if v := f.PossibleReleases().Version; sync && !v.IsZero() && v.AtLeast(3, 9, 0) {
			fd.Cause += "; sync.group.offsets.enabled depends on checkpoints, and since 3.9.0 the connector is rejected altogether (KIP-1031)"
		}
	case len(run.Checkpoint) == 0 && len(run.Source) > 0 && !f.WritesCheckpointsSince(run.Time):
		fd.Slug, fd.Cause = slugs.CheckpointConnectorMissing, missingConnectorText(f)
		fd.Observed = finding.NamedValues{{Name: "connectors", Value: flow.SourceConnectorClass}}
		if isReturnFlow(f) {
			fd.Severity, fd.Notice = finding.Info, "no checkpoint connector, so group offsets on "+f.Target+" do not advance"
			fd.Cause += "; group offsets are synced only in the opposite flow"
		}
	case f.Model.IsFromPaste() && f.RunningConnectorConfigs().Unknown() && f.Resource != nil && !slices.Contains(f.Resource.Sections, "checkpointConnector"):
		fd.Slug, fd.Cause = slugs.CheckpointConnectorMissing, fmt.Sprintf("spec.mirrors[%d] of %s has no checkpointConnector", f.Resource.MirrorIndex, f.File)
	case f.ConnectorDownReason(flow.CheckpointConnectorClass) != "":
		fd.Cause, fd.Observed = f.ConnectorDownReason(flow.CheckpointConnectorClass), f.TaskStateEvidence(flow.CheckpointConnectorClass)
		if f.PausedOrStoppedState(flow.CheckpointConnectorClass) == "PAUSED" {
			fd.Consequence = "No new checkpoints are written. A paused task still commits its existing checkpoints from a separate thread, so group offsets on " + f.Target + " stay at those checkpoints."
		}
	case idle:
		fd.Slug, fd.Bugs = slugs.NoCheckpointTasks, []string{"KAFKA-17232"}
		fd.Cause = fmt.Sprintf("the connector has been RUNNING for %s without a task, although its filters match %s", finding.FormatAge(since), finding.CountWithNoun(countEligibleGroups(f), "group"))
		fd.Observed = f.TaskStateEvidence(flow.CheckpointConnectorClass)
	default:
		return nil
	}
	return fd
}

// isReturnFlow reports whether the flow only brings records back to the cluster that its groups came from. Group offset sync in one
// direction only is the usual active/standby setup, as for MM2D-301, provided that every group has an offset to return to.
func isReturnFlow(f *flow.Flow) bool {
	opposite := f.ReverseFlow()
	if !f.ReplicatesOnlyRecords() || opposite == nil || opposite.IsGroupOffsetSyncOn() != flow.Yes {
		return false
	}
	return !slices.ContainsFunc(f.GroupPartitions, func(row flow.GroupPartition) bool {
		return row.PredictFailover().Outcome != finding.OutcomeExcluded && !row.TargetOffset().Known()
	})
}

func missingConnectorText(f *flow.Flow) string {
	switch {
	case f.Mode == mm2.ModeStrimzi:
		return fmt.Sprintf("%s on %s has a source connector for %s but no checkpoint connector", repair.WorkerStorageTopic(f, "config"), f.Target, f.Name())
	case repair.DeploymentMode(f) == mm2.ModeDedicated:
		return fmt.Sprintf("mm2-configs.%s.internal on %s has a source connector but no checkpoint connector", f.Source, f.Target)
	case f.ConnectURL == "":
		return fmt.Sprintf("the input has a MirrorSourceConnector for %s but no MirrorCheckpointConnector", f.Name())
	}
	return fmt.Sprintf("the Connect cluster at %s has a MirrorSourceConnector for %s but no MirrorCheckpointConnector", f.ConnectURL, f.Name())
}

func fixConnector(x check.MergedFinding) []repair.Fix {
	f, words := x.Flow, repair.DeploymentPhrasesFor(x.Flow)
	restart := repair.RestartStep{flow.CheckpointConnectorClass}
	switch {
	case x.Finding.Slug == slugs.CheckpointsDisabled:
		return repair.MM2Fix("Enable checkpoints"+words.ApplyConfigHint+".", repair.RestartToFirstCommitMs(f), repair.SetConfigStep(f, flow.KeyEmitCheckpointsEnabled, "true"))
	case x.Finding.Slug == slugs.CheckpointConnectorMissing:
		return createConnector(f)
	case x.Finding.Slug == slugs.NoCheckpointTasks:
		return repair.MM2Fix("Restart "+words.WhatToRestart+": up to 3.8, the initial group load is never retried if it times out (KAFKA-17232).", repair.RestartToFirstCommitMs(f), restart)
	case f.PausedOrStoppedState(flow.CheckpointConnectorClass) != "":
		return repair.MM2Fix("Resume the connector.", repair.RestartToFirstCommitMs(f), repair.ResumeStep(flow.CheckpointConnectorClass))
	}
	return repair.MM2Fix("Correct what made the connector fail (its log has the stack trace), then restart "+words.WhatToRestart+".", repair.RestartToFirstCommitMs(f), restart)
}

// timeWithoutTasks returns how long, in ms, the checkpoint connector has had no task. long is true if it should have discovered groups by
// now. If its start time is unknown (Connect REST API), two snapshots must both show it running with no task.
func timeWithoutTasks(f *flow.Flow) (since int64, long bool) {
	a, st := f.CheckpointTaskGroups().Get()
	if st != snapshot.Known || a.Tasks > 0 || countEligibleGroups(f) == 0 || f.MsSincePreviousSnapshot() <= f.GroupDiscoveryDeadlineMs() {
		return 0, false
	}
	if f.WritesCheckpointsSince(a.Time) {
		return 0, false
	}
	if start, known := f.ConnectorStartTime(flow.CheckpointConnectorClass); known {
		return f.Model.SnapshotEndMs - start, min(f.Model.SnapshotEndMs-start, f.Model.SnapshotEndMs-a.Time) > f.GroupDiscoveryDeadlineMs()
	}
	if !isConnectorRunning(f, flow.CheckpointConnectorClass) || !isConnectorRunning(f.InPreviousSnapshot(), flow.CheckpointConnectorClass) {
		return 0, false
	}
	before, st := f.InPreviousSnapshot().CheckpointTaskGroups().Get()
	return f.MsSincePreviousSnapshot(), st == snapshot.Known && before.Tasks == 0
}

func isConnectorRunning(f *flow.Flow, connector string) bool {
	return slices.ContainsFunc(f.Tasks().ValueOr(nil), func(t snapshot.TaskStatus) bool {
		return t.Connector == connector && t.Task < 0 && t.State == "RUNNING"
	})
}

// createConnector returns a fix that creates the checkpoint connector with the settings it must share with the source connector.
func createConnector(f *flow.Flow) []repair.Fix {
	switch repair.DeploymentMode(f) {
	case mm2.ModeDedicated:
		return repair.MM2Fix("Restart MirrorMaker 2 with a configuration that enables checkpoints; its log shows why the connector was not created.", repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
	case mm2.ModeStrimzi:
		return []repair.Fix{repair.AddCheckpointConnectorFix(f)}
	}
	props := finding.NamedValues{{Name: "connector.class", Value: "org.apache.kafka.connect.mirror." + flow.CheckpointConnectorClass}, {Name: flow.KeySourceAlias, Value: f.Source}, {Name: flow.KeyTargetAlias, Value: f.Target},
		{Name: "source.cluster.bootstrap.servers", Value: strings.Join(f.Src.Bootstrap, ",")}, {Name: "target.cluster.bootstrap.servers", Value: strings.Join(f.Dst.Bootstrap, ",")},
		{Name: flow.KeySyncGroupOffsetsEnabled, Value: "true"}}
	props = append(props, repair.ByteArrayConverterSettings...)
	for _, key := range []string{flow.KeyTopics, flow.KeyTopicsExclude, flow.KeyPolicyClass, flow.KeySeparator, flow.KeyInternalSeparator, flow.KeyOffsetSyncsLocation,
		flow.KeyProducerOverrideBootstrap} {
		if e, st := f.Setting(flow.SourceConnectorClass, key).Get(); st == snapshot.Known && !e.Default {
			props = append(props, snapshot.NameValue{Name: key, Value: e.Value})
		}
	}
	step := repair.ManualStep{Text: "save these settings and the source.cluster.* and target.cluster.* client settings as JSON in checkpoint.json, then create the connector", Properties: props,
		Command: "curl -fsS -X PUT -H 'Content-Type: application/json' --data @checkpoint.json " + repair.ShellQuotedConnectorURL(f, flow.CheckpointConnectorClass, "/config")}
	if f.Setting(flow.SourceConnectorClass, flow.KeyProducerOverrideBootstrap).Known() {
		step.Text += "; it also needs the source connector's other producer.override.* settings"
	}
	if f.Mode == mm2.ModeMSKConnect {
		step.Text, step.Command = "set it in the configuration of a new connector, with source.cluster.* and target.cluster.* client settings, on the target's kafkaCluster (aws kafkaconnect create-connector)", ""
	}
	return repair.MM2Fix("Create the checkpoint connector, with the same aliases, topics, policy and offset-syncs location as the source connector, and with the same client settings for the two clusters.", repair.RestartToFirstCommitMs(f), step)
}
