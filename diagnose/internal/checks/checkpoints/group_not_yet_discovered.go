package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var notDiscovered = check.Check{
	Code:          codes.GroupNotYetDiscovered,
	Granularity:   finding.PerGroup,
	RequiredFacts: finding.AssignedGroups,
	Applies:       flow.AnyPartitionPassesFilters,
}.OnSubject(findUndiscoveredGroup)

// findUndiscoveredGroup reports a group that passes the filters but is not yet assigned to a checkpoint task.
func findUndiscoveredGroup(_ *flow.Model, s flow.CheckSubject) check.Problem {
	f := s.Flow
	discovery := standing.DiscoveryOf(f, s.Group)
	if discovery == standing.NotAwaited {
		return nil
	}
	return undiscoveredGroup{flow: f, isOverdue: discovery == standing.DiscoveryLate}
}

type undiscoveredGroup struct {
	flow      *flow.Flow
	isOverdue bool // a group refresh should have found it by now
}

func (p undiscoveredGroup) refreshSeconds() int64 {
	return p.flow.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeyRefreshGroups, 600)
}

func (p undiscoveredGroup) Finding() *finding.Finding {
	f, interval := p.flow, p.refreshSeconds()
	assigned := f.AssignedGroups.OrZero()
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group passes the filters but is not among those assigned to checkpoint tasks (%d)",
			len(assigned.Groups)),
		Consequence: "If the group fails over before MirrorMaker 2 discovers it, auto.offset.reset decides where its " +
			"consumers start.",
	}
	fd.AddEvidence(mm2.KeyRefreshGroups, interval)
	fd.AddEvidence("groups given to tasks", len(assigned.Groups))
	fd.AddEvidence("list written", flow.FormatTimeAgo(f.Model.SnapshotEndMs, assigned.Time))
	fd.Confirm(repair.ShowAssignedGroupsCommand(f))

	within := finding.FormatAge(interval*1000 + f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs())
	notice := fmt.Sprintf("MirrorMaker 2 looks for new groups every %d s (%s)", interval, mm2.KeyRefreshGroups)
	switch liveness, why := activity.StatusOf(f).Process, activity.StatusOf(f).Evidence; {
	case liveness >= activity.LivenessSuspect:
		fd.Cause += ". MirrorMaker 2 is not looking for new groups at present: " + why
		fd.Consequence = "If the group fails over, auto.offset.reset decides where its consumers start."
	case p.isOverdue:
		fd.Severity = finding.Error
		fd.Cause += fmt.Sprintf(". The group already had offsets %s ago, and MirrorMaker 2 should discover new "+
			"groups every %d s", finding.FormatAge(f.MsSincePreviousSnapshot()), interval)
	case liveness == activity.LivenessUnknown:
		fd.Notice = notice
		fd.Cause += fmt.Sprintf(". MirrorMaker 2 discovers new groups every %d s, but it is unknown whether "+
			"MirrorMaker 2 is running%s. If it is, the group will appear on %s within %s", interval,
			activity.LastActivityNote(f), f.Target, within)
	default:
		fd.Notice = notice
		fd.Cause += fmt.Sprintf(". MirrorMaker 2 discovers new groups every %d s, so the group will appear on %s "+
			"within %s", interval, f.Target, within)
	}
	return fd
}

func (p undiscoveredGroup) Fixes(m check.MergedFinding) []repair.Fix {
	f, process := p.flow, repair.DeploymentPhrasesFor(p.flow).WhatToRestart
	if activity.StatusOf(f).IsProcessMissing() {
		text := "Start " + process + " again: it discovers groups on startup."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), restartConnectorStep())
	}
	// Test the severity of the merged finding, not p.isOverdue: a consequence of this finding, or the user's
	// configuration, may have changed it.
	if m.Finding.Severity == finding.Error {
		text := "Restart " + process + ": it discovers groups on startup. If the group is still missing then, " +
			"MirrorMaker 2's principal lacks the Describe ACL on the group."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), restartConnectorStep())
	}
	text := fmt.Sprintf("Wait for one group refresh (%d s). If the group is older than that, restart %s: it "+
		"discovers groups on startup.", p.refreshSeconds(), process)
	return repair.MM2Fix(text, f.GroupDiscoveryDeadlineMs()+f.GroupSyncDeadlineMs())
}
