package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var storeLoad = check.Check{Code: codes.StoreLoadFailed, Granularity: finding.PerFlow, RequiredFacts: finding.CheckpointsTopic, OptionalFacts: finding.LogMessages, Generations: mm2.GenerationsOf(mm2.Gen341, mm2.Gen352, mm2.Gen371), RequiredForVerdict: true, SkipReason: loadUnknown, Run: findStoreLoad, Fixes: reload}

// logKindStoreLoadFailed is the kind of the log message "caught exception in scheduled task: starting (checkpoint and) offset sync stores".
const logKindStoreLoadFailed = "store-load-failed"

// firstTaskStart returns when the longest-running checkpoint task entered RUNNING, in Unix milliseconds.
func firstTaskStart(f *flow.Flow) (int64, bool) {
	var at int64
	for _, t := range f.Tasks().ValueOr(nil) {
		if t.Connector == flow.CheckpointConnectorClass && t.Task >= 0 && t.State == "RUNNING" && t.Time > 0 && (at == 0 || t.Time < at) {
			at = t.Time
		}
	}
	return at, at > 0
}

// findStoreLoad reports a checkpoint task that is RUNNING but idle, because loading the offset syncs or checkpoints at startup failed or
// hangs (3.4.1+). The evidence is a log message, or that the task has written no checkpoint although at least two groups need one.
func findStoreLoad(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	c, st := f.CheckpointTopicSummary().Get()
	if st != snapshot.Known || f.ConnectorDownReason(flow.CheckpointConnectorClass) != "" {
		return nil
	}
	start, told := firstTaskStart(f)
	fd := &finding.Finding{Subject: finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)}, Observed: f.TaskStateEvidence(flow.CheckpointConnectorClass),
		Consequence:     "No offsets are translated or committed for any of the task's groups until it is restarted; its state stays RUNNING.",
		ConfirmCommands: []finding.SuggestedCommand{repair.CheckpointConnectorStatusCommand(f), repair.ConsumeCheckpointsCommand(f)}}
	fd.AddEvidence("newest checkpoint", flow.FormatTimeAgo(model.SnapshotEndMs, c.LastRecordTime))
	for _, sign := range f.LogMessages(logKindStoreLoadFailed) {
		// A later checkpoint or task start means that the failure is over.
		if sign.LastSeen == 0 || c.LastRecordTime > sign.LastSeen || told && start > sign.LastSeen {
			continue
		}
		fd.Cause = fmt.Sprintf("MirrorMaker 2 logged this %s ago: %s; no checkpoint has been written since", finding.FormatAge(model.SnapshotEndMs-sign.LastSeen), sign.Text)
		fd.AddEvidence("log", sign.Text)
		if !told {
			fd.Severity = finding.Warning
			fd.Cause += ". The task's last start time is unknown"
		}
		return fd
	}
	if !told || model.SnapshotStartMs-start < f.CheckpointDeadlineMs()+flow.StartupGraceMs || c.Records == 0 || c.LastRecordTime == 0 || c.LastRecordTime >= start {
		return nil
	}
	var groups []string
	var first *flow.GroupPartition
	for i, row := range f.GroupPartitions {
		if row.Part < 0 || !isCheckpointDueSince(row, start) {
			continue
		}
		if first == nil {
			first = &f.GroupPartitions[i]
		}
		groups = append(groups, row.Group)
	}
	if groups = slices.Compact(groups); len(groups) < 2 {
		return nil // a single group may lack a checkpoint for reasons that other checks report (MM2D-207, MM2D-214)
	}
	t, _ := first.ExpectedCheckpoint(first.Checkpoint().ValueOr(snapshot.Checkpoint{}).Upstream)
	fd.AddEvidence("groups that had to get one", flow.JoinTruncated(groups, 5))
	fd.Cause = fmt.Sprintf("the checkpoint task has been running for %s without writing any checkpoint, although %s should have received one (%s, %s-%d: translates to %d): it did not load its offset syncs, or its poll loop is failing", finding.FormatAge(model.SnapshotEndMs-start), finding.CountWithNoun(len(groups), "group"), first.Group, first.Topic, first.Part, t.TargetOffset)
	return fd
}

func reload(x check.MergedFinding) []repair.Fix {
	return repair.MM2Fix("Search for `caught exception in scheduled task: starting` and `Error polling` in "+repair.DeploymentPhrasesFor(x.Flow).LogLocation+". Possible causes are a record that is not an offset sync, a failed topic lookup, or a missing Read ACL. Fix the problem, then restart the checkpoint task.",
		repair.RestartToFirstCommitMs(x.Flow), repair.RestartStep{flow.CheckpointConnectorClass})
}

// loadUnknown returns why mm2doctor cannot tell whether the checkpoint task loaded its offset syncs, or nil if it can.
func loadUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if reason := f.Tasks().Reason(); reason.IsRequestFailure() {
		return reason
	}
	start, told := firstTaskStart(f)
	c, _ := f.CheckpointTopicSummary().Get()
	if !told || c.Records == 0 || c.LastRecordTime >= start || model.SnapshotStartMs-start < f.CheckpointDeadlineMs()+flow.StartupGraceMs {
		return nil
	}
	for _, reason := range []*snapshot.UnknownReason{f.CheckpointTaskGroups().Reason(), f.Syncs().Reason(), f.Settings().UnknownReason} {
		if reason.IsRequestFailure() {
			return reason
		}
	}
	return nil
}

// isCheckpointDueSince reports whether a healthy task that started at the given time would have checkpointed the group partition. Up to
// 3.7.0, a new task checkpoints every translatable offset. Later versions skip unchanged offsets, so proof takes two snapshots.
func isCheckpointDueSince(row flow.GroupPartition, start int64) bool {
	f := row.Flow
	if !row.KnownToPassCheckpointFilters() {
		return false
	}
	justAssigned := f.Model.SnapshotStartMs-f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{}).Time < f.CheckpointDeadlineMs()+flow.StartupGraceMs
	if !row.IsAssignedToCheckpointTask().ValueOr(false) || justAssigned {
		return false
	}
	if t, _, _, due := row.OverdueCheckpoint(); due && t.Certain {
		return true
	}
	if f.PossibleReleases().TranslationGenerations.Has(mm2.Gen371) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen33) {
		return false
	}
	c, cst := row.Checkpoint().Get()
	u, ust := row.SourceOffset().Get()
	if cst != snapshot.Known || ust != snapshot.Known || c.Time >= start || u < c.Upstream {
		return false
	}
	// The restarted task must write checkpoint c again if it can translate c.Upstream with an offset sync written before the restart.
	t, ok := row.ExpectedCheckpoint(c.Upstream)
	return ok && t.Certain && t.Sync.Time <= start
}
