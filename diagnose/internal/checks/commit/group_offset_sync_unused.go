package commit

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncDisabledWithoutGroups = check.Check{
	Code:       codes.GroupOffsetSyncDisabled,
	SkipReason: commitsUnknownReason,
}.OnFlow(findDefaultWithoutGroups)

// findDefaultWithoutGroups reports group offset sync that is left at its default (KIP-545) while no group has committed. It
// harms nobody yet, and shows no purpose either: the first group would get no offset.
func findDefaultWithoutGroups(f *flow.Flow) check.Problem {
	if !isSyncLeftAtDefault(f) || !f.HasNoCommits() {
		return nil
	}
	return defaultWithoutGroups{f}
}

// isSyncLeftAtDefault is false where another check asks for the purpose, or the sync may rightly be off.
func isSyncLeftAtDefault(f *flow.Flow) bool {
	isOn, setting, isKnown := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	emitsCheckpoints, _, _ := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled)
	isDefault := isKnown && !isOn && setting.Default && !predatesGroupOffsetSync(f)
	// Without checkpoints, MM2D-208 asks for the purpose. Of two opposite flows, only one needs the sync.
	isAskedElsewhere := !emitsCheckpoints || f.HasOnlySourceConnector() || f.ReverseFlow() != nil
	return isDefault && !isAskedElsewhere && !f.SelectedByFlag.Groups
}

// commitsUnknownReason returns why an empty list of groups does not show that no group has committed, or nil.
func commitsUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if reason := f.Src.GroupsComplete.Reason(); reason.IsRequestFailure() && len(f.GroupPartitions) == 0 && isSyncLeftAtDefault(f) {
		return reason
	}
	return nil
}

type defaultWithoutGroups struct{ flow *flow.Flow }

func (p defaultWithoutGroups) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Severity:    finding.Warning,
		Subject:     finding.Subject{Key: mm2.KeySyncGroupOffsetsEnabled},
		Cause:       "sync.group.offsets.enabled is false (the default), so no group offsets are committed on " + f.Target,
		Consequence: "No group has committed an offset on " + f.Source + " yet. One that does will get none on " + f.Target + ".",
	}
	fd.AddEvidence(mm2.KeySyncGroupOffsetsEnabled, "false")
	fd.Confirm(finding.SuggestedCommand{Cluster: f.Source, Command: repair.ConsumerGroupsCommand(f.Src, "--list"), LookFor: "the groups that exist"})
	return fd
}

func (p defaultWithoutGroups) Fixes(check.MergedFinding) []repair.Fix {
	return enableOrDeclareFix(p.flow)
}
