package worker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var configDrift = check.Check{Code: codes.ConfigNotInForce, Granularity: finding.PerFlow, RequiredFacts: finding.RunningConfig | finding.FileConfig, RequiredForVerdict: true, OptionalFacts: finding.LogMessages,
	Applies: fileAndWorkerRead, Run: findConfigDrift, Fixes: applyFileConfig}

// fileAndWorkerRead reports whether mm2doctor tried to read both a configuration file and the running configuration of the flow.
func fileAndWorkerRead(_ *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	return wasRequested(f.FileConnectorConfigs()) && wasRequested(f.RunningConnectorConfigs()) && (f.FileConnectorConfigs().Unknown() || f.FileConnectorConfigs().ValueOr(snapshot.ConnectorConfigs{}).Enabled)
}

// comparedSettings lists the settings that affect offset translation, and the connectors that read them.
var comparedSettings = []struct {
	key string
	by  []string
}{
	{flow.KeySourceAlias, flow.SourceAndCheckpointConnectors}, {flow.KeyTargetAlias, flow.SourceAndCheckpointConnectors},
	{flow.KeyTopics, flow.SourceAndCheckpointConnectors}, {flow.KeyTopicsExclude, flow.SourceAndCheckpointConnectors},
	{flow.KeyGroups, []string{flow.CheckpointConnectorClass}}, {flow.KeyGroupsExclude, []string{flow.CheckpointConnectorClass}},
	{flow.KeyPolicyClass, flow.SourceAndCheckpointConnectors}, {flow.KeySeparator, flow.SourceAndCheckpointConnectors}, {flow.KeyInternalSeparator, flow.SourceAndCheckpointConnectors},
	{flow.KeyOffsetSyncsLocation, flow.SourceAndCheckpointConnectors}, {"emit.offset-syncs.enabled", flow.SourceAndCheckpointConnectors}, {"offset.lag.max", []string{flow.SourceConnectorClass}},
	{flow.KeyEmitCheckpointsEnabled, []string{flow.CheckpointConnectorClass}}, {flow.KeyEmitCheckpointsInterval, []string{flow.CheckpointConnectorClass}}, {flow.KeySyncGroupOffsetsEnabled, []string{flow.CheckpointConnectorClass}}, {flow.KeySyncGroupOffsetsInterval, []string{flow.CheckpointConnectorClass}},
	{"refresh.groups.enabled", []string{flow.CheckpointConnectorClass}}, {flow.KeyRefreshGroups, []string{flow.CheckpointConnectorClass}}, {"refresh.topics.enabled", []string{flow.SourceConnectorClass}}, {flow.KeyRefreshTopics, []string{flow.SourceConnectorClass}},
}

type settingDiff struct {
	key, connector string
	file, running  snapshot.ConfigEntry
}

// differences compares the running settings with the file. Values are parsed as ConfigDef does, list order is ignored, and two defaults are
// always equal.
func differences(f *flow.Flow) []settingDiff {
	var out []settingDiff
	for _, d := range comparedSettings {
		k, ok := conf.LookupMM2Key(d.key)
		if !ok || !k.IsSupportedIn(f.PossibleReleases().Version) {
			continue
		}
		for _, connector := range d.by {
			file, run := flow.ConnectorConfig(f.Settings().Configured, connector), flow.ConnectorConfig(f.Settings().Running, connector)
			if len(file) == 0 || len(run) == 0 {
				continue
			}
			if old := flow.LegacyKeyNames[d.key]; old != "" && (isSetExplicitly(file, old) || isSetExplicitly(run, old)) {
				continue
			}
			a, b := flow.FindConfigEntry(file, d.key), flow.FindConfigEntry(run, d.key)
			if a == nil || b == nil || isEquivalent(f, k, a, b) {
				continue
			}
			out = append(out, settingDiff{d.key, connector, *a, *b})
			break
		}
	}
	return out
}

// isEquivalent reports whether two values of a setting are equivalent. It assumes so if they cannot be compared: a default may depend on an
// unknown version, and a ${...} ConfigProvider reference may or may not have been resolved (connect-mirror-maker does so up to 3.4).
func isEquivalent(f *flow.Flow, k conf.MM2Key, a, b *snapshot.ConfigEntry) bool {
	bothDefault := a.Default && b.Default
	defaultUnknown := a.Default != b.Default && f.PossibleReleases().Version.IsZero() && len(k.Defaults) > 1
	return bothDefault || defaultUnknown || strings.Contains(a.Value+b.Value, "${") || sameValue(k.Type, a.Value, b.Value)
}

func isSetExplicitly(es []snapshot.ConfigEntry, key string) bool {
	e := flow.FindConfigEntry(es, key)
	return e != nil && !e.Default
}

func sameValue(t conf.Type, a, b string) bool {
	a, b = strings.TrimSpace(a), strings.TrimSpace(b)
	switch t {
	case conf.Boolean:
		return strings.EqualFold(a, b)
	case conf.List:
		return slices.Equal(sortedElements(a), sortedElements(b))
	case conf.Int, conf.Short, conf.Long:
		return strings.TrimPrefix(a, "+") == strings.TrimPrefix(b, "+")
	}
	return a == b
}

func sortedElements(s string) []string {
	out := slices.DeleteFunc(mm2.SplitList(s), func(p string) bool { return p == "" })
	slices.Sort(out)
	return slices.Compact(out)
}

// findConfigDrift reports running settings that differ from the file. It ignores the first minute after a start, because the previously
// stored configuration runs until the leader submits the new one.
func findConfigDrift(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	run, st := f.RunningConnectorConfigs().Get()
	diff := differences(f)
	start, started := f.ConnectorStartTime(flow.CheckpointConnectorClass)
	if st != snapshot.Known || len(diff) == 0 || started && model.SnapshotEndMs-start < flow.StartupGraceMs {
		return nil
	}
	if f.IsBeingEnabled() {
		return nil
	}
	fd := &finding.Finding{Subject: finding.Subject{File: diff[0].file.File, Line: diff[0].file.Line, Key: diff[0].key}}
	var words []string
	for _, d := range diff {
		fd.AddEvidence(d.key, fmt.Sprintf("file %q (%s), running %q", d.file.Value, flow.ConfigOrigin(d.file), valueText(d.running)))
		words = append(words, d.key)
	}
	if run.Time > 0 {
		fd.AddEvidence("stored", finding.FormatAge(model.SnapshotEndMs-run.Time)+" ago")
	}
	if started {
		fd.AddEvidence("connector started", finding.FormatAge(model.SnapshotEndMs-start)+" ago")
	}
	fd.Cause = fmt.Sprintf("MirrorMaker 2 is running with settings that differ from the file: %s", flow.JoinTruncated(words, 5))
	fd.Consequence = "The file's values have no effect. mm2doctor uses the running configuration."
	if slices.ContainsFunc(diff, func(d settingDiff) bool { return slices.Contains(TopicNamingKeys, d.key) }) {
		fd.Consequence = "The file's values have no effect. mm2doctor looked for the topic names that follow from the file, but the running configuration uses other names: topics reported as missing may well exist. " +
			"Put the running settings in the file and diagnose again."
	}
	fd.Cause += driftCause(f)
	switch repair.DeploymentMode(f) {
	case mm2.ModeConnect, mm2.ModeMSKConnect:
		fd.ConfirmCommands = []finding.SuggestedCommand{repair.ShowConnectorConfigCommand(f, flow.CheckpointConnectorClass, "the effective settings"), repair.ShowConnectorConfigCommand(f, flow.SourceConnectorClass, "the effective settings")}
		return fd
	case mm2.ModeStrimzi:
		fd.ConfirmCommands = []finding.SuggestedCommand{repair.ShowConnectorConfigCommand(f, flow.CheckpointConnectorClass, "the effective settings"), {Cluster: f.Target, Command: repair.KubectlCommand(f, "get", "-o yaml"), LookFor: "spec.mirrors: the configuration that the operator was given; status.conditions: any errors applying it"}}
		return fd
	}
	fd.ConfirmCommands = []finding.SuggestedCommand{repair.ConsumeTopicCommand(f.Dst, repair.WorkerStorageTopic(f, "config"), 0, "", "the newest connector-MirrorCheckpointConnector and connector-MirrorSourceConnector records")}
	if signs := f.LogMessages("KAFKA-15372"); len(signs) > 0 {
		fd.AddEvidence("log", signs[0].Text)
	}
	switch version := f.PossibleReleases().Version; {
	case version.IsZero() || version.AtLeast(3, 6, 2):
	case version.Before(3, 5, 0):
		fd.Bugs = []string{"KAFKA-15372", "KAFKA-9981"}
	default:
		fd.Bugs = []string{"KAFKA-15372"}
	}
	return fd
}

func driftCause(f *flow.Flow) string {
	switch repair.DeploymentMode(f) {
	case mm2.ModeConnect, mm2.ModeMSKConnect:
		return "; Connect runs the configuration that was last submitted, so editing the file alone has no effect"
	case mm2.ModeStrimzi:
		return ". Either the resource has not been applied since the file changed, or the operator failed to apply it, which its conditions show"
	}
	why, version := ". Either it has not been restarted since the file changed", f.PossibleReleases().Version
	if rollingRestartKeepsConfig(version) {
		why += ", or it was restarted one node at a time: up to 3.6.1 a node only submits its file if it is the leader when it starts; a follower logs `Using existing connector configuration` or `Using existing configuration` (KAFKA-15372)"
	}
	if version.IsZero() || version.AtLeast(3, 6, 2) {
		why += ", or the leader failed to submit it (`Failed to configure` in its log; since 3.9.0 emit.checkpoints.enabled=false is rejected)"
	}
	return why
}

// rollingRestartKeepsConfig reports whether a rolling restart may leave the old settings in effect, as it does up to 3.6.1 (KAFKA-15372).
func rollingRestartKeepsConfig(v mm2.Version) bool { return v.IsZero() || v.Before(3, 6, 2) }

func applyFileConfig(x check.MergedFinding) []repair.Fix {
	f, version := x.Flow, x.Flow.PossibleReleases().Version
	switch repair.DeploymentMode(f) {
	case mm2.ModeConnect, mm2.ModeMSKConnect:
		return submitFileSettings(f)
	case mm2.ModeStrimzi:
		return []repair.Fix{repair.KubectlApplyFix(f, "If the file is correct: apply it and check the resource's conditions. Otherwise correct the file.")}
	}
	text := "If the file is correct: make sure that every node has it, restart MirrorMaker 2, and search the leader's log for `Failed to configure`."
	steps := []repair.Step{repair.RestartStep(flow.SourceAndCheckpointConnectors)}
	if rollingRestartKeepsConfig(version) {
		text = "If the file is correct: stop all MirrorMaker 2 nodes, then start them. Since 3.6.2 and 3.7.0, whichever node is the leader submits its file."
		steps = []repair.Step{repair.ManualStep{Text: "stop MirrorMaker 2 on all nodes", Interrupts: []string{"replication of all flows on these nodes"}, Undo: "start it again"}, repair.StartStep(flow.SourceAndCheckpointConnectors)}
	}
	if version.IsZero() || version.AtLeast(3, 5, 0) {
		text += " With several nodes also set dedicated.mode.enable.internal.rest = true and listeners (KIP-710, 3.5.0)."
	}
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), steps...)
}

func submitFileSettings(f *flow.Flow) []repair.Fix {
	var steps []repair.Step
	for _, c := range flow.SourceAndCheckpointConnectors {
		var values finding.NamedValues
		for _, d := range differences(f) {
			if d.connector == c {
				values = append(values, snapshot.NameValue{Name: d.key, Value: d.file.Value})
			}
		}
		if len(values) > 0 {
			steps = append(steps, repair.ConfigStep{Connectors: []string{c}, Values: values})
		}
	}
	return repair.MM2Fix("If the file is correct, submit it to Connect; the connector restarts automatically. Otherwise correct the file.", repair.RestartToFirstCommitMs(f), steps...)
}

func valueText(e snapshot.ConfigEntry) string {
	if e.Default {
		return e.Value + " by default"
	}
	return e.Value
}

var TopicNamingKeys = []string{flow.KeySourceAlias, flow.KeyTargetAlias, flow.KeyPolicyClass, flow.KeySeparator, flow.KeyInternalSeparator, flow.KeyOffsetSyncsLocation}
