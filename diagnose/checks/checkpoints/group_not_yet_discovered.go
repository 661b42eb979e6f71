package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notDiscovered = check.Check{Code: codes.GroupNotYetDiscovered, Granularity: finding.PerGroup, RequiredFacts: finding.AssignedGroups,
	Applies: flow.AnyPartitionPassesFilters, Run: findNotDiscovered, Fixes: waitForRefresh}

// findNotDiscovered reports a group that passes the filters but is not yet assigned to a checkpoint task.
func findNotDiscovered(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if flow.UnsupportedGroupIDReason(s.Group) != "" || f.CheckpointTaskHasGroup(s.Group) || f.ConnectorDownReason(flow.CheckpointConnectorClass) != "" {
		return nil
	}
	if g := f.Src.Group(s.Group); g == nil || g.State.Absent() {
		return nil
	}
	interval := f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeyRefreshGroups, 600)
	a := f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{})
	fd := &finding.Finding{
		Observed:    finding.NamedValues{{Name: flow.KeyRefreshGroups, Value: interval}, {Name: "groups given to tasks", Value: len(a.Groups)}, {Name: "list written", Value: flow.FormatTimeAgo(model.SnapshotEndMs, a.Time)}},
		Cause:       fmt.Sprintf("the group passes the filters but is not among the %d assigned to checkpoint tasks", len(a.Groups)),
		Consequence: "Until it is discovered, consumers of the group that fail over start according to auto.offset.reset.",

		ConfirmCommands: []finding.SuggestedCommand{repair.ShowAssignedGroupsCommand(f)},
	}
	within := finding.FormatAge(interval*1000 + f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs())
	switch p, why := f.Liveness(); {
	case p >= flow.LivenessSuspect:
		fd.Cause += "; MirrorMaker 2 discovers it when it refreshes groups, which is not happening at present: " + why
		fd.Consequence = "Consumers of the group that fail over start according to auto.offset.reset."

	case isDiscoveryOverdue(f, s.Group):
		fd.Severity = finding.Error
		fd.Cause += fmt.Sprintf("; it already had offsets %s ago, and MirrorMaker 2 should discover new groups every %d s", finding.FormatAge(f.MsSincePreviousSnapshot()), interval)
	case p == flow.LivenessUnknown:
		fd.Cause += fmt.Sprintf("; MirrorMaker 2 discovers new groups every %d s: if it is running, which is unknown%s, the group will appear on %s within %s", interval, f.LastActivityNote(), f.Target, within)
	default:
		fd.Cause += fmt.Sprintf("; MirrorMaker 2 discovers new groups every %d s: the group will appear on %s within %s", interval, f.Target, within)
	}
	return fd
}

// isDiscoveryOverdue reports whether the group was already eligible in a previous snapshot that is older than a group refresh. No API tells
// a group's age, so one snapshot cannot show this.
func isDiscoveryOverdue(f *flow.Flow, group string) bool {
	if f.MsSincePreviousSnapshot() <= f.GroupDiscoveryDeadlineMs() || f.Settings().UnknownReason != nil {
		return false
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), func(row flow.GroupPartition) bool {
		before, ok := row.InPreviousSnapshot()
		return ok && row.KnownToPassCheckpointFilters() && before.SourceOffset().ValueOr(-1) >= 0
	})
}

func waitForRefresh(x check.MergedFinding) []repair.Fix {
	f, it := x.Flow, repair.DeploymentPhrasesFor(x.Flow).WhatToRestart
	if p, _ := f.Liveness(); p >= flow.LivenessSuspect {
		return repair.MM2Fix("Start "+it+" again: it discovers groups on startup.", repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
	}
	if x.Finding.Severity == finding.Error {
		return repair.MM2Fix("Restart "+it+": it discovers groups on startup. If the group is still missing then, its principal lacks the Describe ACL on the group.",
			repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
	}
	return repair.MM2Fix(fmt.Sprintf("Wait for one group refresh (%d s). If the group is older than that, restart %s: it discovers groups on startup.", f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeyRefreshGroups, 600), it),
		f.GroupDiscoveryDeadlineMs()+f.GroupSyncDeadlineMs())
}
