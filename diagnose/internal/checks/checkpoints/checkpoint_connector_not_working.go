package checkpoints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var connector = check.Check{
	Code: codes.CheckpointConnectorNotWorking,
}.OnFlow(findConnectorNotWorking)

// findConnectorNotWorking reports why the checkpoint connector does no work. It is the only connector that translates
// group offsets, and records are replicated without it, so its absence is easily missed.
func findConnectorNotWorking(f *flow.Flow) check.Problem {
	if standing.Of(f).MayBeForFailback {
		return findFailedConnector(f)
	}
	if isOn, setting, known := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled); known && !isOn {
		return disabledCheckpoints{f, setting}
	}
	running := f.RunningConfig.OrZero()
	hasOnlySourceConnector := len(running.Checkpoint) == 0 && len(running.Source) > 0
	if hasOnlySourceConnector && !standing.JobsOf(f).HasWrittenCheckpointsSince(running.Time) {
		return missingConnector{f}
	}
	hasOnlyPastedResource := f.Model.IsFromPaste() && f.RunningConfig.Unknown() && f.Resource != nil
	if hasOnlyPastedResource && !slices.Contains(f.Resource.Sections, "checkpointConnector") {
		return missingConnectorSection{f}
	}
	if reason := activity.ConnectorDownReason(f, flow.CheckpointConnectorClass); reason != "" && !areOnlyReplacedOnesDown(f) {
		return downConnector{activity.DownConnector(f, flow.CheckpointConnectorClass), reason}
	}
	if ms, isLong := timeWithoutTasks(f); isLong {
		return connectorWithoutTasks{f, ms}
	}
	return nil
}

// areOnlyReplacedOnesDown reports whether each checkpoint connector that is down was stopped, and another runs with its filters.
// A paused one still commits.
func areOnlyReplacedOnesDown(f *flow.Flow) bool {
	const class = flow.CheckpointConnectorClass
	all := f.PerConnector(class)
	for _, own := range all {
		replacesIt := func(other *flow.Flow) bool {
			differs := func(key string) bool {
				return own.Setting(class, key).OrZero().Value != other.Setting(class, key).OrZero().Value
			}
			filters := []string{mm2.KeyGroups, mm2.KeyGroupsExclude, mm2.KeyTopics, mm2.KeyTopicsExclude}
			return isConnectorRunning(other) && activity.ConnectorDownReason(other, class) == "" && !slices.ContainsFunc(filters, differs)
		}
		isReplaced := activity.PausedOrStoppedState(own, class) == snapshot.Stopped && slices.ContainsFunc(all, replacesIt)
		if activity.ConnectorDownReason(own, class) != "" && !isReplaced {
			return false
		}
	}
	return true
}

// findFailedConnector is for a return flow, which needs no checkpoint connector. One that has failed is still a fault.
func findFailedConnector(f *flow.Flow) check.Problem {
	reason := activity.ConnectorDownReason(f, flow.CheckpointConnectorClass)
	if reason == "" || activity.PausedOrStoppedState(f, flow.CheckpointConnectorClass) != "" {
		return nil
	}
	return downConnector{activity.DownConnector(f, flow.CheckpointConnectorClass), reason}
}

// timeWithoutTasks returns how long the checkpoint connector has had no task. isLong is true if it should have
// discovered groups by now. The Connect REST API does not report when a connector started; in that case, two snapshots
// must both show the connector running with no task.
func timeWithoutTasks(f *flow.Flow) (ms int64, isLong bool) {
	assigned, known := f.AssignedGroups.Value()
	if !known || assigned.Tasks > 0 || countEligibleGroups(f) == 0 {
		return 0, false
	}
	search := standing.DeadlinesOf(f).GroupSearch
	if !search.IsExceededBy(f.MsSincePreviousSnapshot()) || standing.JobsOf(f).HasWrittenCheckpointsSince(assigned.Time) {
		return 0, false
	}
	if start, known := f.ConnectorStartTime(flow.CheckpointConnectorClass); known {
		now := f.Model.SnapshotEndMs
		return now - start, search.IsExceededBy(min(now-start, now-assigned.Time))
	}
	if !isConnectorRunning(f) || !isConnectorRunning(f.InPreviousSnapshot()) {
		return 0, false
	}
	before, known := f.InPreviousSnapshot().AssignedGroups.Value()
	return f.MsSincePreviousSnapshot(), known && before.Tasks == 0
}

func isConnectorRunning(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool {
		return t.Connector == flow.CheckpointConnectorClass && t.Task < 0 && t.State == snapshot.Running
	})
}

// connectorFinding returns a finding about a checkpoint connector that does no work. The caller adds the cause.
func connectorFinding(f *flow.Flow, slug finding.Slug) *finding.Finding {
	fd := &finding.Finding{
		Slug:        slug,
		Subject:     connectorSubject(f),
		Consequence: "No checkpoints are written and no group offsets are committed on " + f.Target + ".",
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.CheckpointConnectorStatusCommand(f))
	if slug == slugs.CheckpointConnectorMissing {
		fd.Title = "The flow has no checkpoint connector"
	}
	if isSwitchedOff := slug == slugs.CheckpointConnectorMissing || slug == slugs.CheckpointsDisabled; isSwitchedOff && f.HasNoCommits() {
		fd.Severity = finding.Warning
		fd.Consequence = "No group has committed an offset on " + f.Source + " yet. One that does will get none on " + f.Target + "."
	}
	return fd
}

// disabledCheckpoints is a flow with emit.checkpoints.enabled = false.
type disabledCheckpoints struct {
	flow    *flow.Flow
	setting snapshot.ConfigEntry
}

func (p disabledCheckpoints) Finding() *finding.Finding {
	f, setting := p.flow, p.setting
	fd := connectorFinding(f, slugs.CheckpointsDisabled)
	fd.Title = "Checkpoints are switched off"
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = setting.File, setting.Line, setting.Key
	fd.Cause = fmt.Sprintf("emit.checkpoints.enabled is false (%s)", flow.ConfigOrigin(setting))
	fd.AddEvidence(mm2.KeyEmitCheckpointsEnabled, setting.Value)
	fd.AddEvidence("set in", flow.ConfigOrigin(setting))

	isSyncOn, _, _ := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	if isSyncOn && f.PossibleReleases().Version.Has(mm2.OffsetSyncsSwitch) {
		fd.Cause += ". sync.group.offsets.enabled needs checkpoints, so since version 3.9.0 the connector's " +
			"configuration is " +
			"rejected (KIP-1031)"
	}
	return fd
}

func (p disabledCheckpoints) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	text := "Enable checkpoints" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + ". "
	if f.IsGroupOffsetSyncOn() == tristate.No {
		text += "Group offset sync is off too, and comes second: diagnose first checks that the checkpoints skip no records. "
	}
	text += finding.RecordsOnlyAdvice(f.Name())
	enable := repair.SetConfigStep(f, mm2.KeyEmitCheckpointsEnabled, "true")
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), enable)
}

// missingConnector is a flow that runs a source connector but no checkpoint connector.
type missingConnector struct{ flow *flow.Flow }

func (p missingConnector) Finding() *finding.Finding {
	fd := connectorFinding(p.flow, slugs.CheckpointConnectorMissing)
	fd.Cause = p.cause()
	fd.AddEvidence("connectors", flow.SourceConnectorClass)
	return fd
}

func (p missingConnector) cause() string {
	f := p.flow
	switch {
	case f.Mode == mm2.ModeStrimzi, f.FoundWorker.Exists():
		return fmt.Sprintf("%s on %s has a source connector for %s but no checkpoint connector",
			f.WorkerName(mm2.ConfigStorageTopic), cmp.Or(f.FoundWorker.Cluster, f.Target), f.Name())
	case repair.DeploymentMode(f) == mm2.ModeDedicated:
		return fmt.Sprintf("%s on %s has a source connector but no checkpoint connector",
			f.WorkerName(mm2.ConfigStorageTopic), f.Target)
	case f.ConnectURL == "":
		return fmt.Sprintf("the input has a MirrorSourceConnector for %s but no MirrorCheckpointConnector", f.Name())
	}
	return fmt.Sprintf("the Connect cluster at %s has a MirrorSourceConnector for %s but no MirrorCheckpointConnector",
		f.ConnectURL, f.Name())
}

func (p missingConnector) Fixes(check.MergedFinding) []repair.Fix { return createOrDeclareFix(p.flow) }

// missingConnectorSection is an entry of spec.mirrors, in a pasted Strimzi resource, that has no checkpointConnector
// section.
type missingConnectorSection struct{ flow *flow.Flow }

func (p missingConnectorSection) Finding() *finding.Finding {
	f := p.flow
	fd := connectorFinding(f, slugs.CheckpointConnectorMissing)
	fd.Cause = fmt.Sprintf("spec.mirrors[%d] of %s has no checkpointConnector", f.Resource.MirrorIndex, f.File)
	return fd
}

func (p missingConnectorSection) Fixes(check.MergedFinding) []repair.Fix {
	return createOrDeclareFix(p.flow)
}

// downConnector is a checkpoint connector that has failed, or is paused or stopped.
type downConnector struct {
	flow   *flow.Flow
	reason string
}

func (p downConnector) Finding() *finding.Finding {
	f := p.flow
	fd := connectorFinding(f, slugs.CheckpointConnectorFailed)
	fd.Cause = p.reason
	fd.Observed = f.TaskStateEvidence(flow.CheckpointConnectorClass)
	state := activity.PausedOrStoppedState(f, flow.CheckpointConnectorClass)
	if state != "" {
		fd.Title = "The {connector} {is|are} " + strings.ToLower(string(state))
	}
	if state == snapshot.Paused && f.IsGroupOffsetSyncOn() != tristate.No {
		fd.Consequence = "It writes no new checkpoints, but still commits its old ones on " + f.Target + "."
	} else if state != "" && standing.PairOf(f).Outage == standing.SourceLost { // it has nothing to translate, and a failover asks for this
		fd.Severity = finding.Info
	}
	return fd
}

func (p downConnector) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	wait := repair.RestartToFirstCommitMs(f)
	if activity.PausedOrStoppedState(f, flow.CheckpointConnectorClass) != "" {
		if standing.PairOf(f).Outage == standing.SourceLost {
			return repair.StartOnceReachableFix(f, flow.CheckpointConnectorClass)
		}
		return repair.StepsFix("Resume the connector.", wait, repair.ResumeStep(flow.CheckpointConnectorClass))
	}
	text := "Correct what made the connector fail (its log has the stack trace), then restart " +
		repair.DeploymentPhrasesFor(f).WhatToRestart + "."
	return repair.MM2Fix(text, wait, restartConnectorStep())
}

// connectorWithoutTasks is a running checkpoint connector that has created no task, although some groups pass its
// filters.
type connectorWithoutTasks struct {
	flow       *flow.Flow
	durationMs int64
}

func (p connectorWithoutTasks) Finding() *finding.Finding {
	f := p.flow
	fd := connectorFinding(f, slugs.NoCheckpointTasks)
	fd.Cause = fmt.Sprintf("the connector has been RUNNING for %s without a task, although its filters match %s",
		finding.FormatAge(p.durationMs), finding.CountWithNoun(countEligibleGroups(f), "group"))
	fd.Observed = f.TaskStateEvidence(flow.CheckpointConnectorClass)
	if p.hasLostItsTasks() {
		fd.Cause = fmt.Sprintf("the connector is RUNNING, but has removed its tasks, as when it fails to list the groups. Its filters match %s",
			finding.CountWithNoun(countEligibleGroups(f), "group"))
	} else {
		fd.Bugs = []string{"KAFKA-17232"}
	}
	return fd
}

// hasLostItsTasks reports whether checkpoints were written since the connector started, so that its start did not fail.
func (p connectorWithoutTasks) hasLostItsTasks() bool {
	start, isKnown := p.flow.ConnectorStartTime(flow.CheckpointConnectorClass)
	return isKnown && p.flow.LastCheckpointTime() > start
}

func (p connectorWithoutTasks) Fixes(m check.MergedFinding) []repair.Fix {
	if p.hasLostItsTasks() {
		return overdueCheckpoint{}.Fixes(m)
	}
	text := "Restart " + repair.DeploymentPhrasesFor(p.flow).WhatToRestart +
		". Up to version 3.8, the connector does not try again if listing the groups times out on startup " +
		"(KAFKA-17232)."
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow), restartConnectorStep())
}

// createOrDeclareFix allows for both intents: nothing shows whether the connector was forgotten or left out.
func createOrDeclareFix(f *flow.Flow) []repair.Fix {
	fixes := createConnectorFix(f)
	fixes[0].Effects = []gate.Effect{{
		Action: gate.Set, Object: gate.Connector(f.Name(), ""), Field: mm2.KeySyncGroupOffsetsEnabled, Value: "true",
	}}
	if standing.PairOf(f).Return == tristate.Yes { // it may serve a failback, in which synced offsets would do harm
		return slices.Insert(fixes, 0, repair.DeclareRecordsOnlyFix(f))
	}
	fixes[0].Text += " " + finding.RecordsOnlyAdvice(f.Name())
	return fixes
}

// createConnectorFix returns a fix that creates the checkpoint connector.
func createConnectorFix(f *flow.Flow) []repair.Fix {
	switch repair.DeploymentMode(f) {
	case mm2.ModeDedicated:
		text := "Restart MirrorMaker 2 with a configuration that enables checkpoints; its log shows why the " +
			"connector was not created."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), restartConnectorStep())
	case mm2.ModeStrimzi:
		return []repair.Fix{repair.AddCheckpointConnectorFix(f)}
	}
	step := repair.ManualStep{
		Text: "save these settings and the source.cluster.* and target.cluster.* client settings as JSON in " +
			"checkpoint.json, then create the connector",
		Properties:  newConnectorSettings(f),
		Command:     repair.CurlCommand(f, repair.SendJSONOptions("PUT", "@checkpoint.json"), flow.CheckpointConnectorClass, "/config"),
		Undo:        "delete the connector",
		UndoCommand: repair.CurlCommand(f, "-X DELETE", flow.CheckpointConnectorClass, ""),
	}
	if f.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Known() {
		step.Text += "; it also needs the source connector's other producer.override.* settings"
	}
	if f.Mode == mm2.ModeMSKConnect {
		step.Text = "set it in the configuration of a new connector, with source.cluster.* and target.cluster.* " +
			"client settings, on the target's kafkaCluster (aws kafkaconnect create-connector)"
		step.Command, step.UndoCommand = "", ""
	}
	steps := append([]repair.Step{step}, repair.StrandedOffsetsSteps(f)...)
	return repair.MM2Fix("Create the checkpoint connector, with the source connector's settings.", repair.RestartToFirstCommitMs(f), steps...)
}

// newConnectorSettings returns the configuration of a checkpoint connector, including the settings that it must share
// with the source connector.
func newConnectorSettings(f *flow.Flow) finding.NamedValues {
	settings := finding.NamedValues{
		{Name: "connector.class", Value: "org.apache.kafka.connect.mirror." + flow.CheckpointConnectorClass},
		{Name: mm2.KeySourceAlias, Value: f.Source},
		{Name: mm2.KeyTargetAlias, Value: f.Target},
		{Name: "source.cluster.bootstrap.servers", Value: strings.Join(f.Src.Bootstrap, ",")},
		{Name: "target.cluster.bootstrap.servers", Value: strings.Join(f.Dst.Bootstrap, ",")},
		{Name: mm2.KeySyncGroupOffsetsEnabled, Value: "true"},
	}
	settings = append(settings, repair.ByteArrayConverterSettings...)
	sharedKeys := slices.Concat(
		[]string{mm2.KeyTopics, mm2.KeyTopicsExclude}, mm2.NamingKeys, []string{mm2.KeyProducerOverrideBootstrap})
	for _, key := range sharedKeys {
		if e, known := f.Setting(flow.SourceConnectorClass, key).Value(); known && !e.Default {
			settings = append(settings, snapshot.NameValue{Name: key, Value: e.Value})
		}
	}
	// The default of 3 fails on a smaller cluster. The factor of the replicated topics is known to suit the target.
	if e, known := f.Setting(flow.SourceConnectorClass, "replication.factor").Value(); known && !e.Default {
		settings = append(settings, snapshot.NameValue{Name: "checkpoints.topic.replication.factor", Value: e.Value})
	}
	return settings
}
