package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var storeLoad = check.Check{
	Code:               codes.StoreLoadFailed,
	RequiredFacts:      finding.CheckpointsTopic,
	Generations:        mm2.GenerationsOf(mm2.Gen341, mm2.Gen352, mm2.Gen371),
	SkipReason:         storeLoadUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findFailedStoreLoad)

// logKindStoreLoadFailed is the kind of the log message "caught exception in scheduled task: starting (checkpoint and)
// offset sync stores".
const logKindStoreLoadFailed = "store-load-failed"

// findFailedStoreLoad reports a checkpoint task that is RUNNING but idle, because loading the offset syncs or checkpoints at
// startup failed or hangs (3.4.1+). The evidence is a log message, or that the task has written no checkpoint although
// at least two groups need one.
func findFailedStoreLoad(f *flow.Flow) check.Problem {
	checkpoints, ok := f.CheckpointSummary.Value()
	if !ok || activity.ConnectorDownReason(f, flow.CheckpointConnectorClass) != "" {
		return nil
	}
	task := idleTask{flow: f, start: firstTaskStart(f), lastCheckpoint: checkpoints.LastRecordTime}
	for _, m := range f.LogMessages(logKindStoreLoadFailed) {
		isOver := task.lastCheckpoint > m.LastSeen || task.start > m.LastSeen
		if m.LastSeen != 0 && !isOver {
			return loggedLoadFailure{idleTask: task, message: m}
		}
	}
	if task.lastCheckpoint == 0 || !hasNoCheckpointSince(f, checkpoints, task.start) {
		return nil
	}
	silent := silentTask{idleTask: task}
	isDue := func(row flow.GroupPartition) bool { return row.Part >= 0 && isCheckpointDueSince(row, task.start) }
	if silent.due = lists.Filter(f.GroupPartitions, isDue); len(silent.due) == 0 {
		return nil
	}
	// A single group may lack a checkpoint for reasons that other checks report (MM2D-207, MM2D-214). A group that is left
	// out of the verdict still shows what the task does.
	isSecondWitness := func(g snapshot.Group) bool {
		return g.ID != silent.due[0].Group && slices.ContainsFunc(f.SourceRowsOf(g.ID), isDue)
	}
	if len(silent.groups()) < 2 && !slices.ContainsFunc(f.Src.Groups().OrZero(), isSecondWitness) {
		return nil
	}
	return silent
}

// storeLoadUnknownReason returns why mm2doctor cannot tell whether the checkpoint task loaded its offset syncs, or nil if it can.
func storeLoadUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if reason := f.Tasks.Reason(); reason.IsRequestFailure() {
		return reason
	}
	if !hasNoCheckpointSince(f, f.CheckpointSummary.OrZero(), firstTaskStart(f)) {
		return nil
	}
	reasons := []*snapshot.UnknownReason{
		f.AssignedGroups.Reason(), f.Syncs.Reason(), f.Settings().UnknownReason,
	}
	return lists.FindOrZero(reasons, (*snapshot.UnknownReason).IsRequestFailure)
}

// firstTaskStart returns when the longest-running checkpoint task entered RUNNING, in Unix milliseconds, or 0 if that
// is unknown.
func firstTaskStart(f *flow.Flow) (at int64) {
	for _, t := range f.Tasks.OrZero() {
		isRunningTask := t.Connector == flow.CheckpointConnectorClass && t.Task >= 0 && t.State == snapshot.Running
		if isRunningTask && t.Time > 0 && (at == 0 || t.Time < at) {
			at = t.Time
		}
	}
	return at
}

// hasNoCheckpointSince reports whether all checkpoints predate a task start, although the task has had time to write one.
func hasNoCheckpointSince(f *flow.Flow, checkpoints snapshot.CheckpointSummary, start int64) bool {
	return start > 0 && !isTooRecentForCheckpoint(f, start) && checkpoints.Records != 0 &&
		checkpoints.LastRecordTime < start
}

// isTooRecentForCheckpoint reports whether a task that started, or got its groups, at the given time may still be about
// to write its first checkpoint.
func isTooRecentForCheckpoint(f *flow.Flow, at int64) bool {
	return !standing.DeadlinesOf(f).Checkpoint.FitsIn(f.Model.SnapshotStartMs - at - flow.StartupGraceMs)
}

// isCheckpointDueSince reports whether a healthy task that started at the given time would have checkpointed the group
// partition. From 3.4.1 to 3.7.0, one snapshot can show that, because a new task checkpoints every translatable offset.
// Later versions skip unchanged offsets. For them, and for versions before 3.4.1, it takes two snapshots.
func isCheckpointDueSince(row flow.GroupPartition, start int64) bool {
	f := row.Flow
	if !row.KnownToPassCheckpointFilters() {
		return false
	}
	justAssigned := isTooRecentForCheckpoint(f, f.AssignedGroups.OrZero().Time)
	if !row.IsAssignedToCheckpointTask().OrZero() || justAssigned {
		return false
	}
	if missed := standing.ChainOf(row).Checkpoint.Missed; missed != nil && missed.Certain {
		return true
	}
	generations := f.PossibleReleases().TranslationGenerations
	if generations.Has(mm2.Gen371) || generations.Has(mm2.Gen24) || generations.Has(mm2.Gen33) {
		return false
	}
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	sourceOffset, hasOffset := row.SourceOffset().Value()
	if !hasCheckpoint || !hasOffset || checkpoint.Time >= start || sourceOffset < checkpoint.Upstream {
		return false
	}
	// The restarted task must write the checkpoint again if it can translate its upstream offset with an offset sync
	// written before the restart.
	expected, ok := offsetbounds.ExpectedCheckpoint(row, checkpoint.Upstream)
	return ok && expected.Certain && expected.Sync.Time <= start
}

// idleTask is a checkpoint task that is RUNNING but writes nothing.
type idleTask struct {
	flow           *flow.Flow
	start          int64 // Unix ms; 0 if unknown
	lastCheckpoint int64 // Unix ms
}

func (t idleTask) findingWithCause(cause string) *finding.Finding {
	f := t.flow
	fd := &finding.Finding{
		Subject: finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Cause:   cause,
		Consequence: "Until the checkpoint task is restarted, its groups get no translated or synced offsets. The " +
			"task still reports RUNNING.",
		Observed: f.TaskStateEvidence(flow.CheckpointConnectorClass),
	}
	fd.AddEvidence("newest checkpoint", flow.FormatTimeAgo(f.Model.SnapshotEndMs, t.lastCheckpoint))
	fd.Confirm(repair.CheckpointConnectorStatusCommand(f), repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (t idleTask) Fixes(check.MergedFinding) []repair.Fix {
	f := t.flow
	text := "Search for `caught exception in scheduled task: starting` and `Error polling` in " +
		repair.DeploymentPhrasesFor(f).LogLocation + ". Possible causes are an unreadable record in the offset-syncs " +
		"topic, a failed topic lookup, or a missing Read ACL. Fix the problem, then restart the checkpoint task."
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
}

// loggedLoadFailure is an idle task that has logged its failure.
type loggedLoadFailure struct {
	idleTask
	message snapshot.LogMessage
}

func (p loggedLoadFailure) Finding() *finding.Finding {
	age := finding.FormatAge(p.flow.Model.SnapshotEndMs - p.message.LastSeen)
	fd := p.findingWithCause(fmt.Sprintf("MirrorMaker 2 logged this %s ago: %s; no checkpoint has been written since",
		age, p.message.Text))
	fd.AddEvidence("log", p.message.Text)
	if p.start == 0 {
		fd.Severity = finding.Warning
		fd.Cause += ". The task's last start time is unknown"
	}
	return fd
}

// silentTask is a checkpoint task that is RUNNING and has logged no failure, but has not written the checkpoints that
// are due.
type silentTask struct {
	idleTask
	due []flow.GroupPartition
}

func (p silentTask) groups() []string {
	return slices.Compact(lists.Map(p.due, func(row flow.GroupPartition) string { return row.Group }))
}

func (p silentTask) Finding() *finding.Finding {
	first, groups := p.due[0], p.groups()
	expected, _ := offsetbounds.ExpectedCheckpoint(first, first.Checkpoint().OrZero().Upstream)
	fd := p.findingWithCause(fmt.Sprintf("the checkpoint task has been running for %s without writing any "+
		"checkpoint, although %s should have received one. For example, %s should have a checkpoint for %s-%d with "+
		"target offset %d. Either the task did not load its offset syncs, or its poll loop is failing",
		finding.FormatAge(p.flow.Model.SnapshotEndMs-p.start), finding.CountWithNoun(len(groups), "group"),
		first.Group, first.Topic, first.Part, expected.TargetOffset))
	fd.AddEvidence("groups that had to get one", flow.JoinTruncated(groups, 5))
	return fd
}
