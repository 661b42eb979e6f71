package replication

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
)

var overdue = check.Check{
	Code:        codes.ReplicationStalled,
	Granularity: finding.PerPartition,
	Applies:     flow.MayBeReplicatedPartition,
	SkipReason:  backlogUnknownReason,
}.OnRow(findOverdueBacklog)

// findOverdueBacklog reports a partition whose unreplicated records have waited for longer than MirrorMaker 2 needs to
// discover the partition and replicate them. One snapshot is enough if their timestamps are known.
func findOverdueBacklog(row flow.GroupPartition) check.Problem {
	p, isWaiting := waitOf(row)
	if !isWaiting || p.awaitsWorker() { // findLeftWorker reports that once for the flow
		return nil
	}
	isOverdue := p.backlog.State == lag.Stalled && backlogDeadline(row.Flow, p.backlog).FitsIn(p.idleMs)
	cannotBegin := p.cause == causeNoResetPolicy && !p.backlog.HasAdvanced
	if !isOverdue && !cannotBegin {
		return nil
	}
	return p
}

// waitOf returns for how long a partition's backlog has waited, and why, whether or not that is too long.
func waitOf(row flow.GroupPartition) (_ overdueBacklog, isWaiting bool) {
	f, backlog := row.Flow, activity.Progress(row)
	if !backlog.HasDatedBacklog() && !wasSeenToWait(row) || !canJudgeBacklog(f) || findStall(row) != nil {
		return overdueBacklog{}, false
	}
	taskStart, isTaskStartKnown := f.LastSourceTaskStartTime()
	if !isTaskStartKnown {
		// Connect's REST API does not say when a task started. The first offset sync shows that the flow is not new,
		// but not that its tasks have run ever since. A worker that is still starting has run only other connectors.
		taskStart = max(f.Syncs.OrZero().FirstRecordTime, activity.LastStartTime(f))
	}
	p := overdueBacklog{
		row:              row,
		backlog:          backlog,
		idleMs:           f.Model.SnapshotStartMs - max(backlog.OldestTimestampMs, backlog.LastProgressMs, taskStart),
		isTaskStartKnown: isTaskStartKnown,
	}
	if !backlog.HasDatedBacklog() {
		p.idleMs = backlog.Standstill.DurationMs
	}
	p.reassignment = activity.PendingReassignment(f, p.idleMs)
	p.cause = p.findCause(taskStart)
	return p, true
}

// wasSeenToWait reports whether offsets that must hold records to replicate have waited from one snapshot to another.
func wasSeenToWait(row flow.GroupPartition) bool {
	p, connector := activity.Progress(row), row.SourceConnector()
	mayOmitRecords := connector.UsesReadCommitted() || connector.MayDropRecords()
	return p.Standstill.HadBacklog && p.Standstill.Offsets > lag.MaxGap && row.TargetEnd().OrZero() > 0 && !mayOmitRecords
}

// AwaitsProofOfStall reports whether the partition's backlog is overdue, and only a later snapshot can rule out that
// the source task has just started.
func AwaitsProofOfStall(row flow.GroupPartition) bool {
	p, isOverdue := findOverdueBacklog(row).(overdueBacklog)
	isJudged := isOverdue && backlogUnknownReason(row.Flow.Model, flow.CheckSubject{Flow: row.Flow, Row: row}) == nil
	return isJudged && p.cause == causeNotFound && p.mayHaveJustStarted()
}

// mayHaveJustStarted reports whether the source task may have had no time to poll.
func (p overdueBacklog) mayHaveJustStarted() bool {
	return !p.isTaskStartKnown && !standing.DeadlinesOf(p.row.Flow).Poll.FitsIn(p.backlog.UnchangedMs)
}

// backlogDeadline returns how long a backlog may show no progress. A partition of which nothing was replicated may
// not have been discovered yet.
func backlogDeadline(f *flow.Flow, backlog *lag.Progress) standing.Deadline {
	if backlog.LastProgressMs == 0 {
		return standing.DeadlinesOf(f).FirstRecords.Capped()
	}
	return standing.DeadlinesOf(f).Records.Capped()
}

func (p overdueBacklog) findCause(taskStart int64) overdueCause {
	f := p.row.Flow
	wasNeverReplicated := p.backlog.LastProgressMs == 0
	_, isLatest := startsAtLatest(f)
	isNewerThanTasks := p.isTaskStartKnown && p.backlog.OldestTimestampMs > taskStart
	switch {
	case wasNeverReplicated && lacksResetPolicy(p.row):
		return causeNoResetPolicy
	case p.reassignment != nil:
		return causeWorkerLeft
	case mayAwaitItsTurn(f, p.idleMs):
		return causeMayAwaitItsTurn
	case wasNeverReplicated && isLatest:
		return causeStartsAtLatest
	case wasNeverReplicated && isNewerThanTasks && clues.IsInSourceTask(p.row).Unknown():
		return causeProbablyUnassigned
	}
	return causeNotFound
}

// lacksResetPolicy reports whether the source connector cannot begin to read a partition, because its consumer has
// auto.offset.reset=none. Before 3.6.2 it seeks to offset 0, which fails only if that offset was deleted.
func lacksResetPolicy(row flow.GroupPartition) bool {
	f := row.Flow
	setting := f.SourceConsumerSetting(mm2.KeyOffsetReset).OrZero()
	return strings.EqualFold(strings.TrimSpace(setting.Value), "none") &&
		(usesResetPolicyForNewPartitions(f) || row.SourcePartition().OrZero().Start.OrZero() > 0)
}

// longestTurnMs is how long a partition may wait while the source connector is seen to replicate others.
const longestTurnMs = 10 * 60_000

var oldBacklogCache flow.Cache[bool]

// mayAwaitItsTurn reports whether a partition may be idle only because the source connector is busy with other
// partitions. A consumer fetches its partitions in turn, and if thousands of them have a backlog, it takes minutes to
// reach each one.
func mayAwaitItsTurn(f *flow.Flow, idleMs int64) bool {
	isRecent := func(ms int64) bool { return !standing.DeadlinesOf(f).Records.FitsIn(f.Model.SnapshotStartMs - ms) }
	if idleMs < longestTurnMs {
		return isRecent(f.LastSyncTime())
	}
	return oldBacklogCache.PerFlow(f, func(f *flow.Flow) bool {
		for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
			backlog := activity.Progress(s.Row)
			isOld := backlog.HasDatedBacklog() && !isRecent(backlog.OldestTimestampMs)
			if s.Flow == f && isOld && isRecent(backlog.LastProgressMs) {
				return true
			}
		}
		return false
	})
}

// overdueCause is why a backlog is not replicated. It is also the finding's Kind.
type overdueCause string

const (
	causeNotFound           overdueCause = ""
	causeStartsAtLatest     overdueCause = "starts at latest"
	causeNoResetPolicy      overdueCause = "no reset policy"
	causeMayAwaitItsTurn    overdueCause = "may await its turn"
	causeProbablyUnassigned overdueCause = "probably unassigned"
	causeWorkerLeft         overdueCause = kindAwaitsReassignment
)

type overdueBacklog struct {
	row              flow.GroupPartition
	backlog          *lag.Progress
	idleMs           int64
	isTaskStartKnown bool
	reassignment     *activity.Reassignment // nil unless Connect waits for a worker
	cause            overdueCause
}

func (p overdueBacklog) describe() string {
	return describeBacklog(p.row) + "; nothing was replicated for " + finding.FormatAge(p.idleMs)
}

func (p overdueBacklog) Finding() *finding.Finding {
	row, f, idle := p.row, p.row.Flow, finding.FormatAge(p.idleMs)
	fd := &finding.Finding{
		Slug:     slugs.ReplicationOverdue,
		Severity: finding.Error,
		Kind:     string(p.cause),
		Cause:    p.describe(),
		Consequence: "The partition's pending records are not on " + f.Target + ", and waiting will not bring them " +
			"there.",
	}
	if p.mayHaveJustStarted() || p.cause == causeStartsAtLatest || p.cause == causeMayAwaitItsTurn {
		fd.Severity = finding.Warning
	}
	fd.AddEvidence("replication lag", p.backlog.Records)
	fd.AddEvidence("no progress for", idle)
	fd.Confirm(targetOffsetsCommand(row, "the log end offset does not grow"), repair.ShowAssignedPartitionsCommand(f))

	switch p.cause {
	case causeStartsAtLatest:
		setting, _ := startsAtLatest(f)
		fd.Cause += fmt.Sprintf(". With auto.offset.reset=latest (%s), only new records are replicated",
			flow.ConfigOrigin(setting))
	case causeNoResetPolicy:
		origin := flow.ConfigOrigin(f.SourceConsumerSetting(mm2.KeyOffsetReset).OrZero())
		fd.Severity = finding.Error
		fd.Cause = fmt.Sprintf("with auto.offset.reset=none (%s), the source connector cannot begin to read a "+
			"partition, and every poll of its task fails. %s", origin, describeBacklog(row))
	case causeMayAwaitItsTurn:
		fd.Title = "A partition of {topic} is not being replicated"
		fd.Cause += ". The partition has stalled, or is waiting while the connector catches up on other partitions"
		fd.Consequence = "If you fail over now, the unreplicated records are missing on " + f.Target + "."
	case causeProbablyUnassigned:
		fd.Cause += ". The source tasks are older than the partition's first record, so probably no task is assigned " +
			"to it (MM2D-124)"
	case causeNotFound:
		fd.IfUnexplained = ". The cause was not found" + walk.Needs(row, steps.Fetch, steps.Produce).Summary()
	}
	return fd
}

func (p overdueBacklog) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	switch p.cause {
	case causeProbablyUnassigned:
		return assignNewPartitionsFix(f)
	case causeStartsAtLatest:
		text := "If " + f.Target + " needs the existing records, let the source connector start at the earliest " +
			"offset. This affects only partitions from which nothing has been replicated yet."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), startAtEarliestStep(f))
	case causeNoResetPolicy:
		text := "Let the source connector start new partitions at the beginning."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), startAtEarliestStep(f))
	}
	text := "The remaining causes show only in " + repair.DeploymentPhrasesFor(f).LogLocation +
		". Run diagnose again with that log, then restart the source connector."
	actions := []repair.Step{repair.DiagnoseWithLogStep(f), repair.RestartSourceConnectorsStep(m.Flow, m.GroupPartitions())}
	if p.cause == causeMayAwaitItsTurn {
		text = "If a large backlog is being replicated, wait for it. Otherwise run diagnose again with " +
			repair.DeploymentPhrasesFor(f).LogLocation + "."
		actions = actions[:1]
	}
	return repair.SearchLogFix(flow.SourceConnectorClass, text, f.TaskStartupMs()+activity.ReplicationDeadlines(f).FaultMs, actions...)
}
