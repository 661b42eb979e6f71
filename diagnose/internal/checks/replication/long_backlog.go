package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var longBacklog = check.Check{
	Code:        codes.ReplicationLagging,
	Granularity: finding.PerPartition,
	Applies:     flow.MayBeReplicatedPartition,
	SkipReason:  backlogUnknownReason,
}.OnRow(findLongBacklog)

// findLongBacklog reports a partition that is being replicated but is far behind.
func findLongBacklog(row flow.GroupPartition) check.Problem {
	f := row.Flow
	isMeasuredDirectly := standing.DeadlinesOf(f).Records.FitsIn(f.MsSincePreviousSnapshot())
	backlog := activity.Progress(row)
	if backlog.CatchUp.Length != lag.Long || backlog.State == lag.Growing || isMeasuredDirectly || !canJudgeBacklog(f) {
		return nil
	}
	return slowBacklog{row: row, backlog: backlog}
}

// canJudgeBacklog is false for pasted output, which shows no times, and if the source connector is known to be down.
func canJudgeBacklog(f *flow.Flow) bool {
	return !f.Model.IsFromPaste() && !activity.StatusOf(f).IsReplicationDown()
}

// backlogUnknownReason returns a reason if old records that appear to be unreplicated may have been left out on
// purpose. A connector that drops records, or skips aborted ones, leaves no sign on the target that it has read them.
func backlogUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f, backlog := s.Flow, activity.Progress(s.Row)
	isOld := backlog.HasDatedBacklog() && standing.DeadlinesOf(f).Records.FitsIn(backlog.AgeMs.OrZero())
	if !isOld || backlog.State == lag.Growing || !canJudgeBacklog(f) {
		return nil
	}
	maySkipAborted := s.Row.SourceConnector().UsesReadCommitted() && f.Src.HasTransactions() != tristate.No
	if !maySkipAborted && !f.MayDropRecords() {
		return nil
	}
	if wait, isWaiting := waitOf(s.Row); isWaiting && wait.awaitsWorker() {
		return nil
	}
	return snapshot.Undetermined("old records are not on the target, but they may be aborted, or dropped by the " +
		"connector; run mm2doctor compare to find out")
}

func describeBacklog(row flow.GroupPartition) string {
	backlog := activity.Progress(row)
	text := fmt.Sprintf("%s-%d has a replication lag of %s", row.Topic, row.Part, activity.FormatBacklog(backlog))
	if backlog.OldestTimestampMs == 0 {
		return text
	}
	age := finding.FormatAge(row.Flow.Model.SnapshotEndMs - backlog.OldestTimestampMs)
	return text + ", the oldest with a timestamp from " + age + " ago"
}

type slowBacklog struct {
	row     flow.GroupPartition
	backlog *lag.Progress
}

func (p slowBacklog) Finding() *finding.Finding {
	f := p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s. At its recent throughput, MirrorMaker 2 needs %s to replicate them",
			describeBacklog(p.row), finding.FormatAge(p.backlog.CatchUp.Ms)),
		Consequence: "If you fail over now, the unreplicated records are missing on " + f.Target + ".",
	}
	fd.AddEvidence("replication lag", p.backlog.Records)
	if p.backlog.OldestTimestampMs > 0 {
		fd.AddEvidence("oldest record", finding.FormatAge(f.Model.SnapshotEndMs-p.backlog.OldestTimestampMs))
	}
	fd.Confirm(sourceOffsetsCommand(p.row, "the log end offset"))
	fd.Confirm(targetOffsetsCommand(p.row, "the log end offset, which is behind"))
	noteQuotas(f, fd)
	noteRecentStart(f, fd)
	return fd
}

func (slowBacklog) Fixes(m check.MergedFinding) []repair.Fix {
	return catchUpFixes(m.Flow)
}
