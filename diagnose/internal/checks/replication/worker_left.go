package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

var workerLeft = check.Check{Code: codes.ReplicationStalled}.OnFlow(findLeftWorker)

const (
	kindAwaitsReassignment = "awaits reassignment"
	// KindAllAwaitsReassignment is the Kind of a finding about a worker that has left, if no other is seen to replicate.
	KindAllAwaitsReassignment = "all awaits reassignment"
)

// findLeftWorker reports work of the source connector that Connect keeps for a worker that has left. The connector may be
// UNASSIGNED while its tasks run elsewhere, so records must be waiting too, or none be arriving.
func findLeftWorker(f *flow.Flow) check.Problem {
	if !canJudgeBacklog(f) || !activity.HasUnassignedSourceWork(f) {
		return nil
	}
	p := leftWorker{flow: f, stopsAll: standing.JobsOf(f).Records.IsIdle}
	for _, row := range replicatedPartitions(f) {
		if wait, isWaiting := waitOf(row); isWaiting && wait.awaitsWorker() && (!p.longest.row.IsSet() || wait.idleMs > p.longest.idleMs) {
			p.longest = wait
		}
	}
	p.reassignment = p.longest.reassignment
	if p.reassignment == nil && p.stopsAll && f.RunsOnConnect() { // in dedicated mode, the heartbeats show whether a node is back
		p.reassignment = activity.PendingReassignment(f, f.Model.SnapshotStartMs-f.LastSyncTime())
	}
	if p.reassignment == nil {
		return nil
	}
	return p
}

// awaitsWorker reports whether Connect's own state explains the backlog. That needs no deadline.
func (p overdueBacklog) awaitsWorker() bool {
	return p.cause == causeWorkerLeft && p.backlog.State == lag.Stalled
}

type leftWorker struct {
	flow         *flow.Flow
	reassignment *activity.Reassignment
	longest      overdueBacklog // zero if no selected partition has a backlog
	stopsAll     bool
}

func (p leftWorker) Finding() *finding.Finding {
	f, r := p.flow, p.reassignment
	connector := f.ConnectorName(flow.SourceConnectorClass)
	what := connector
	if r.Status.Task >= 0 {
		what = fmt.Sprintf("task %d of %s", r.Status.Task, connector)
	}
	fd := &finding.Finding{
		Slug:     slugs.ReplicationOverdue,
		Severity: finding.Warning,
		Kind:     kindAwaitsReassignment,
		Title:    "A worker has left, and its share of the records waits for another",
		Subject:  finding.Subject{Connector: connector},
		Cause: fmt.Sprintf("Connect reports %s as UNASSIGNED. It keeps the tasks of a worker that has left for %s (%s), "+
			"even if a new worker is idle", what, finding.FormatAge(r.DelayMs), flow.KeyRebalanceDelay),
		Consequence: "If you fail over now, the unreplicated records are missing on " + f.Target + ".",
	}
	if p.stopsAll {
		fd.Kind = KindAllAwaitsReassignment
	}
	if p.longest.row.IsSet() {
		fd.Cause += "; " + p.longest.describe()
	}
	fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	return fd
}

func (p leftWorker) Fixes(check.MergedFinding) []repair.Fix {
	waitMs := p.reassignment.LeftMs + p.flow.TaskStartupMs()
	text := fmt.Sprintf("Wait for up to %s, until Connect reassigns the tasks. Restarting a connector or task does not help.", finding.FormatAge(waitMs))
	return repair.MM2Fix(text, waitMs)
}
