package syncs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncsDisabled = check.Check{Code: codes.OffsetSyncsDisabled, Granularity: finding.PerFlow,
	Applies: flow.HasGroupPartitions, SkipReason: versionOfSwitchUnknown, Run: findSyncsDisabled, Fixes: switchSyncsOn}

// syncsSwitchedOff reports whether emit.offset-syncs.enabled (KIP-1031, 3.9.0) is false although checkpoints are not disabled.
func syncsSwitchedOff(f *flow.Flow) (e snapshot.ConfigEntry, off bool) {
	on, e, ok := f.BoolSetting(flow.SourceConnectorClass, flow.KeyEmitOffsetSyncsEnabled)
	if !ok || on {
		return e, false
	}
	wanted, _, known := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsEnabled)
	return e, !known || wanted
}

func versionOfSwitchUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	_, off := syncsSwitchedOff(f)
	if !off || !f.PossibleReleases().Version.IsZero() || disablingTookEffect(f) {
		return nil
	}
	return &snapshot.UnknownReason{Code: "undetermined", Why: flow.KeyEmitOffsetSyncsEnabled + " is false, which only takes effect in MirrorMaker 2 3.9.0 and newer, and the version is unknown; pass --mm2-version"}
}

// disablingTookEffect reports whether emit.offset-syncs.enabled=false took effect: 3.9.0+ creates neither the offset-syncs topic nor the
// checkpoint connector (verified on 3.9.1), while older versions create both.
func disablingTookEffect(f *flow.Flow) bool {
	run, st := f.RunningConnectorConfigs().Get()
	return f.Syncs().Absent() && st == snapshot.Known && len(run.Source) > 0 && len(run.Checkpoint) == 0
}

func findSyncsDisabled(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	e, off := syncsSwitchedOff(f)
	if !off || !f.PossibleReleases().Version.IsZero() && f.PossibleReleases().Version.Before(3, 9, 0) {
		return nil
	}
	return &finding.Finding{
		Subject:         finding.Subject{Connector: f.ConnectorName(flow.SourceConnectorClass), File: e.File, Line: e.Line, Key: e.Key},
		Observed:        finding.NamedValues{{Name: flow.KeyEmitOffsetSyncsEnabled, Value: e.Value}, {Name: "set in", Value: flow.ConfigOrigin(e)}},
		Cause:           fmt.Sprintf("%s is %s on the source connector (%s): it writes no offset syncs, and without them nothing can be translated", flow.KeyEmitOffsetSyncsEnabled, e.Value, flow.ConfigOrigin(e)),
		Consequence:     "Checkpoints do not advance; a checkpoint connector with the same setting is rejected (can't run without offset syncs).",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.CheckpointConnectorStatusCommand(f)}, Bugs: []string{"KAFKA-16254"},
	}
}

func switchSyncsOn(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	return repair.MM2Fix("Enable offset syncs"+repair.DeploymentPhrasesFor(f).ApplyConfigHint+". Records replicated in the meantime get no offset syncs: set those offsets by comparing records.",
		f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f), append([]repair.Step{repair.SetConfigStep(f, flow.KeyEmitOffsetSyncsEnabled, "true")}, repair.SetExactOffsetsSteps(f, f.GroupPartitions)...)...)
}
