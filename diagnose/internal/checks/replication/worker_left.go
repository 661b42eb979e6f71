package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// describeReassignment completes the finding about a partition that stands still while Connect waits for its task's worker.
func describeReassignment(fd *finding.Finding, f *flow.Flow, r *activity.Reassignment) {
	what := f.ConnectorName(flow.SourceConnectorClass)
	if r.Status.Task >= 0 {
		what = fmt.Sprintf("task %d of %s", r.Status.Task, what)
	}
	fd.Severity = finding.Warning
	fd.Title = "A worker has left, and its share of the records waits for another"
	fd.Cause = fmt.Sprintf("Connect reports %s as UNASSIGNED. It keeps the tasks of a worker that has left for %s (%s), "+
		"even if a new worker is idle; %s", what, finding.FormatAge(r.DelayMs), flow.KeyRebalanceDelay, fd.Cause)
	fd.Consequence = "If you fail over now, the unreplicated records are missing on " + f.Target + "."
}

func awaitReassignmentFix(f *flow.Flow, r *activity.Reassignment) []repair.Fix {
	waitMs := r.LeftMs + f.TaskStartupMs()
	text := fmt.Sprintf("Wait for up to %s, until Connect reassigns the tasks. Restarting a connector or task does not help.", finding.FormatAge(waitMs))
	return repair.MM2Fix(text, waitMs)
}

// awaitsWorker reports whether Connect's own state explains the partition's backlog.
func awaitsWorker(row flow.GroupPartition) bool {
	p, isOverdue := findOverdueBacklog(row).(overdueBacklog)
	return isOverdue && p.cause == causeWorkerLeft
}
