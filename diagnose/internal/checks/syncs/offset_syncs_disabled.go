package syncs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncsDisabled = check.Check{
	Code:       codes.OffsetSyncsDisabled,
	Applies:    flow.HasGroupPartitions,
	SkipReason: settingSupportUnknownReason,
}.OnFlow(findDisabledSyncs)

// disabledSyncs is emit.offset-syncs.enabled=false (KIP-1031, 3.9.0) in a flow that emits checkpoints.
type disabledSyncs struct {
	f       *flow.Flow
	setting snapshot.ConfigEntry
}

func findDisabledSyncs(f *flow.Flow) check.Problem {
	on, setting, known := f.BoolSetting(flow.SourceConnectorClass, mm2.KeyEmitOffsetSyncsEnabled)
	if !known || on || isKnownToBeBefore(f, 3, 9, 0) {
		return nil
	}
	if on, _, known := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled); known && !on {
		return nil
	}
	return disabledSyncs{f, setting}
}

// settingSupportUnknownReason returns a reason if emit.offset-syncs.enabled is false, but it is unknown whether the
// running version supports that setting (3.9.0 and later).
func settingSupportUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if findDisabledSyncs(f) == nil || !f.PossibleReleases().Version.IsZero() || disablingTookEffect(f) {
		return nil
	}
	return snapshot.Undetermined("emit.offset-syncs.enabled is false, which only takes effect in MirrorMaker 2 " +
		"3.9.0 and newer, and the version is unknown; pass --mm2-version")
}

// disablingTookEffect reports whether emit.offset-syncs.enabled=false took effect: 3.9.0+ creates neither the
// offset-syncs topic nor the checkpoint connector, while older versions create both.
func disablingTookEffect(f *flow.Flow) bool {
	running := f.RunningConfig.OrZero()
	return f.Syncs.Absent() && len(running.Source) > 0 && len(running.Checkpoint) == 0
}

func (p disabledSyncs) Finding() *finding.Finding {
	f, e := p.f, p.setting
	fd := &finding.Finding{
		Subject: finding.Subject{
			Connector: f.ConnectorName(flow.SourceConnectorClass), File: e.File, Line: e.Line, Key: e.Key,
		},
		Cause: fmt.Sprintf("emit.offset-syncs.enabled is %s on the source connector (%s), so it writes no offset "+
			"syncs. Without them, no group offset can be translated", e.Value, flow.ConfigOrigin(e)),
		Consequence: "Checkpoints do not advance. A checkpoint connector with offset syncs disabled is rejected with " +
			"`can't run without offset syncs`.",
		Bugs: []string{"KAFKA-16254"},
	}
	fd.AddEvidence(mm2.KeyEmitOffsetSyncsEnabled, e.Value)
	fd.AddEvidence("set in", flow.ConfigOrigin(e))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.CheckpointConnectorStatusCommand(f))
	return fd
}

func (p disabledSyncs) Fixes(check.MergedFinding) []repair.Fix {
	f := p.f
	text := "Enable offset syncs" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + ". Records that were " +
		"replicated while offset syncs were off never get an offset sync. For groups still reading those records, " +
		"set the offsets with mm2doctor translate."
	enable := repair.SetConfigStep(f, mm2.KeyEmitOffsetSyncsEnabled, "true")
	return repair.MM2Fix(text, f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f), thenSetExactOffsets(f, enable)...)
}
