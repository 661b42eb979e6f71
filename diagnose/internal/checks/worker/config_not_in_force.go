package worker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/drift"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var configDrift = check.Check{
	Code:               codes.ConfigNotInForce,
	RequiredFacts:      finding.RunningConfig | finding.FileConfig,
	Applies:            wereBothConfigsRequested,
	RequiredForVerdict: true,
}.OnFlow(findConfigDrift)

// wereBothConfigsRequested reports whether mm2doctor tried to read both a configuration file and the running configuration of
// the flow.
func wereBothConfigsRequested(_ *flow.Model, s flow.CheckSubject) bool {
	file := s.Flow.FileConfig
	mayBeEnabled := file.Unknown() || file.OrZero().Enabled
	return wasRequested(file) && wasRequested(s.Flow.RunningConfig) && mayBeEnabled
}

// findConfigDrift reports running settings that differ from the file. It ignores the first minute after a start,
// because the previously stored configuration runs until the leader submits the new one. A difference in topic names
// is reported even then, as pending, because it explains why the topics of the file are missing.
func findConfigDrift(f *flow.Flow) check.Problem {
	diffs := settingDiffs(f)
	if !f.RunningConfig.Known() || len(diffs) == 0 {
		return nil
	}
	start, isRunning := earliestStart(f)
	justStarted := isRunning && f.Model.SnapshotEndMs-start < flow.StartupGraceMs
	if justStarted && f.Mode == mm2.ModeStrimzi && f.StrimziResource().Live == nil { // no start brings a stale export up to date
		_, isStale := repair.StaleFileAdvice(f)
		justStarted = !isStale
	}
	isSubmitted := isRunning && hasSubmittedFile(f, diffs, start)
	mayOutlastRestart := drift.MayDifferByHost(diffs[0].key) || slices.ContainsFunc(diffs, settingDiff.disablesCheckpoints)
	isPending := activity.MayBeApplyingFile(f) && !isSubmitted && !mayOutlastRestart
	explainsMissingTopics := isPending && slices.ContainsFunc(diffs, settingDiff.namesTopics)
	if justStarted && !isSubmitted && !explainsMissingTopics || activity.IsBeingEnabled(f) {
		return nil
	}
	return driftedConfig{flow: f, diffs: diffs, isPending: isPending}
}

// earliestStart returns since when the flow has run. One connector alone also starts when it moves to another worker.
func earliestStart(f *flow.Flow) (startMs int64, isRunning bool) {
	for _, class := range bothConnectors {
		if ms, runs := f.ConnectorStartTime(class); runs && (!isRunning || ms < startMs) {
			startMs, isRunning = ms, true
		}
	}
	return startMs, isRunning
}

// hasSubmittedFile reports whether the leader has had its turn: it submits all connectors at once, and the source
// connector has had a value of the file for a while that the checkpoint connector lacks.
func hasSubmittedFile(f *flow.Flow, diffs []settingDiff, startMs int64) bool {
	const submissionMs = 15_000
	running := f.RunningConfig.OrZero()
	isSettled := running.Time > 0 && f.Model.SnapshotEndMs-max(startMs, running.Time) > submissionMs
	return f.Mode == mm2.ModeDedicated && isSettled && slices.ContainsFunc(diffs, func(d settingDiff) bool {
		ofSource := flow.FindConfigEntry(running.Source, d.key)
		return d.connector == flow.CheckpointConnectorClass && hasValue(d.file) && ofSource != nil && !ofSource.Default && ofSource.Value == d.file.Value
	})
}

func (d settingDiff) disablesCheckpoints() bool {
	return d.key == mm2.KeyEmitCheckpointsEnabled && strings.EqualFold(strings.TrimSpace(d.file.Value), "false")
}

func (d settingDiff) namesTopics() bool { return slices.Contains(TopicNamingKeys, d.key) }

var bothConnectors = flow.SourceAndCheckpointConnectors

// TopicNamingKeys lists the settings that determine the names or the location of a flow's topics.
var TopicNamingKeys = append([]string{mm2.KeySourceAlias, mm2.KeyTargetAlias}, mm2.NamingKeys...)

// rollingRestartKeepsConfig reports whether a rolling restart may leave the old settings in effect, as it does up to
// 3.6.1 (KAFKA-15372).
func rollingRestartKeepsConfig(v mm2.Version) bool { return v.IsZero() || v.Before(3, 6, 2) }

// driftedConfig lists the settings whose running value is not that of the file.
type driftedConfig struct {
	flow      *flow.Flow
	diffs     []settingDiff
	isPending bool // the restart that is under way may end the difference
}

func (p driftedConfig) Finding() *finding.Finding {
	f, first, now := p.flow, p.diffs[0], p.flow.Model.SnapshotEndMs
	fd := &finding.Finding{
		Subject:     finding.Subject{File: first.file.File, Line: first.file.Line, Key: first.key},
		Consequence: "Some settings in the file are not in effect. This report is based on the running configuration.",
	}
	var keys []string
	for _, d := range p.diffs {
		if !slices.Contains(keys, d.key) {
			keys = append(keys, d.key)
			fd.AddEvidence(d.key, d.evidence())
		}
	}
	if stored := f.RunningConfig.OrZero().Time; stored > 0 {
		fd.AddEvidence("stored", finding.FormatAge(now-stored)+" ago")
	}
	if start, isRunning := earliestStart(f); isRunning {
		fd.AddEvidence("connector started", finding.FormatAge(now-start)+" ago")
	}
	fd.Cause = "these settings differ between the configuration file and the running MirrorMaker 2: " +
		flow.JoinTruncated(keys, 5)
	if p.isPending {
		fd.Kind, fd.Title = finding.KindTransient, "MirrorMaker 2 may be restarting, and has not applied the file yet"
		fd.Cause += ". It has just shut down or started, and its leader applies the file at the end of a start"
		fd.Consequence = "These settings are not in effect yet."
		return fd
	}
	if slices.ContainsFunc(p.diffs, settingDiff.namesTopics) {
		fd.Consequence = "Some settings in the file are not in effect. mm2doctor looked for the topic names that " +
			"follow from the file, but the running configuration uses other names. Topics reported as missing may " +
			"well exist. Put the running settings in the file and diagnose again."
	}
	if drift.MayDifferByHost(first.key) { // and so may all others
		fd.Severity = finding.Info
		fd.Consequence = "If the file is a copy with the addresses, paths or logins of another host, nothing is wrong. " +
			"Otherwise these settings may not be in effect."
	}
	switch repair.DeploymentMode(f) {
	case mm2.ModeConnect, mm2.ModeMSKConnect:
		p.describeOnConnect(fd)
	case mm2.ModeStrimzi:
		p.describeOnStrimzi(fd)
	default:
		p.describeDedicated(fd)
	}
	if !slices.ContainsFunc(p.diffs, settingDiff.isInConnectorConfig) {
		fd.Cause += ". If the connector shows the file's values, its tasks have not received them: check that its " +
			"worker can reach the leader's REST address"
	}
	return fd
}

func (p driftedConfig) showSettingsCommand(connector string) finding.SuggestedCommand {
	return repair.ShowConnectorConfigCommand(p.flow, connector, "the effective settings")
}

func (p driftedConfig) describeOnConnect(fd *finding.Finding) {
	fd.Cause += ". Connect runs the configuration that was last submitted, so editing the file alone has no effect"
	fd.Confirm(p.showSettingsCommand(flow.CheckpointConnectorClass), p.showSettingsCommand(flow.SourceConnectorClass))
}

func (p driftedConfig) describeOnStrimzi(fd *finding.Finding) {
	fd.Cause += ". Either the file is older than the resource, or it has not been applied, or the operator failed to apply " +
		"it, which its conditions show"
	fd.Confirm(p.showSettingsCommand(flow.CheckpointConnectorClass))
	fd.Confirm(finding.SuggestedCommand{
		Cluster: p.flow.Target,
		Command: repair.KubectlCommand(p.flow, "get", "-o yaml"),
		LookFor: "spec.mirrors: the configuration that the operator was given; " +
			"status.conditions: any errors applying it",
	})
}

// dedicatedNodes returns the group of a flow's workers in dedicated mode, and its number of members, or 0 if that is
// unknown. All processes with the same source alias and target cluster join that group, whatever else their files say.
func dedicatedNodes(f *flow.Flow) (group string, nodes int) {
	group = f.WorkerName(mm2.WorkerGroupID)
	return group, len(flow.LookupGroup(f.Dst, group).OrZero().Members.OrZero())
}

func (p driftedConfig) describeDedicated(fd *finding.Finding) {
	f, version := p.flow, p.flow.PossibleReleases().Version
	if group, nodes := dedicatedNodes(f); nodes > 1 {
		fd.Cause += fmt.Sprintf(". %d processes share this flow (group %s). Only the leader's file counts, and it "+
			"may differ from this one. Or the leader has not been restarted since the file changed", nodes, group)
		fd.AddEvidence("members of "+group, nodes)
	} else {
		fd.Cause += ". Perhaps MirrorMaker 2 has not been restarted since the file changed"
	}
	if rollingRestartKeepsConfig(version) {
		fd.Cause += ". Or the nodes were restarted one at a time. Up to version 3.6.1, a node applies its file only " +
			"if it starts as the leader. A follower logs `Using existing connector configuration` or `Using existing " +
			"configuration` (KAFKA-15372)"
	}
	switch {
	case version.IsZero() || version.AtLeast(3, 6, 2):
		fd.Cause += ". Or the leader node could not apply the file, and logged `Failed to configure`. Since 3.9.0, " +
			"one cause of that error is emit.checkpoints.enabled=false"
	case version.Before(3, 5, 0):
		fd.Bugs = []string{"KAFKA-15372", "KAFKA-9981"}
	default:
		fd.Bugs = []string{"KAFKA-15372"}
	}
	if logged := f.LogMessages("KAFKA-15372"); len(logged) > 0 {
		fd.AddEvidence("log", logged[0].Text)
	}
	fd.Confirm(repair.ConsumeConfigTopicCommand(f,
		"the newest connector-MirrorCheckpointConnector and connector-MirrorSourceConnector records"))
}

func (p driftedConfig) Fixes(check.MergedFinding) []repair.Fix {
	if advice, isStale := repair.StaleFileAdvice(p.flow); isStale {
		return repair.MM2Fix(advice, 0)
	}
	if p.isPending {
		text := "If the file is correct, let the restart finish."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow))
	}
	switch repair.DeploymentMode(p.flow) {
	case mm2.ModeConnect, mm2.ModeMSKConnect:
		return p.submitToConnectFix()
	case mm2.ModeStrimzi:
		text := "If the file is correct: apply it and check the resource's conditions. Otherwise correct the file, or " +
			"renew it if it is an export."
		fix := repair.KubectlApplyFix(p.flow, text)
		fix.RestartsSourceTasks = p.concernsSourceConnector()
		return []repair.Fix{fix}
	}
	if slices.ContainsFunc(p.diffs, settingDiff.disablesCheckpoints) { // a restart would be rejected again, or end the checkpoints
		text := "If group offsets are needed on " + p.flow.Target + ", enable checkpoints in the file, then restart MirrorMaker 2."
		enable := repair.SetConfigStep(p.flow, mm2.KeyEmitCheckpointsEnabled, "true")
		return append(repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow), enable), p.restartDedicatedFix()...)
	}
	return p.restartDedicatedFix()
}

func (p driftedConfig) concernsSourceConnector() bool {
	return slices.ContainsFunc(p.diffs, func(d settingDiff) bool { return d.connector == flow.SourceConnectorClass })
}

func (p driftedConfig) submitToConnectFix() []repair.Fix {
	var steps []repair.Step
	for _, class := range allConnectors {
		for _, own := range p.flow.PerConnector(class) {
			isOfOther := func(d settingDiff) bool { return d.connector != class || d.of != own }
			if diffs := slices.DeleteFunc(slices.Clone(p.diffs), isOfOther); len(diffs) > 0 {
				steps = append(steps, repair.OnConnector(p.flow, own, submitStep(own, class, diffs)))
			}
		}
	}
	text := "If the file is correct, submit it to Connect; the connector restarts automatically. Otherwise correct " +
		"the file, or renew it if it is an export."
	return []repair.Fix{{
		Text:                text,
		WaitMs:              repair.RestartToFirstCommitMs(p.flow),
		Steps:               steps,
		RestartsSourceTasks: p.concernsSourceConnector(),
	}}
}

// submitStep gives a connector the values of its file. That is left to the user if the snapshot lacks one of them, or
// the name of the connector.
func submitStep(own *flow.Flow, class string, diffs []settingDiff) repair.Step {
	var values finding.NamedValues
	for _, d := range diffs {
		if !hasValue(d.file) || class == flow.HeartbeatConnectorClass {
			return repair.ManualStep{
				Text: "save the running configuration of " + own.ConnectorName(class) + ", then submit its file",
				Undo: "submit the saved configuration",
			}
		}
		values = append(values, snapshot.NameValue{Name: d.key, Value: d.file.Value})
	}
	return repair.ConfigStep{Connectors: []string{class}, Values: values}
}

func (p driftedConfig) restartDedicatedFix() []repair.Fix {
	version := p.flow.PossibleReleases().Version
	text := "If the file is correct, put it on every node and restart MirrorMaker 2. Then search the leader node's " +
		"log for `Failed to configure`."
	steps := []repair.Step{repair.RestartStep(bothConnectors)}
	if rollingRestartKeepsConfig(version) {
		text = "If the file is correct: stop all MirrorMaker 2 nodes, then start them. Since 3.6.2 and 3.7.0, " +
			"whichever node is the leader submits its file."
		stopAll := repair.ManualStep{
			Text:       "stop MirrorMaker 2 on all nodes",
			Interrupts: []string{"replication of all flows on these nodes"},
			Undo:       "start it again",
			Effects:    repair.OnConnectors(gate.Stop, p.flow, bothConnectors...),
		}
		steps = []repair.Step{stopAll, repair.StartStep(bothConnectors)}
	}
	if _, nodes := dedicatedNodes(p.flow); nodes > 1 {
		text = "To avoid stopping any topic, first give all processes one file that covers the topics of each. " + text
		sameFile := repair.ManualStep{
			Text: "compare the files of all processes; if they differ, merge them and give each process the result",
			Undo: "restore the files",
		}
		steps = slices.Insert(steps, 0, repair.Step(sameFile))
	}
	if version.IsZero() || version.AtLeast(3, 5, 0) {
		text += " With several nodes, also set dedicated.mode.enable.internal.rest = true (since 3.5.0, KIP-710), " +
			"and set `listeners` to a REST address that the other nodes can reach."
	}
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow), steps...)
}
