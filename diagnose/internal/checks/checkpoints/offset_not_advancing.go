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
)

var notAdvancing = check.Check{
	Code:        codes.CheckpointBehind,
	Granularity: finding.PerGroupPartition,
	Applies:     flow.MayPassCheckpointFilters,
}.OnRow(findOldCheckpoint)

// findOldCheckpoint reports a late checkpoint for which findOverdueCheckpoint lacks the facts.
func findOldCheckpoint(row flow.GroupPartition) check.Problem {
	f := row.Flow
	if !standing.ChainOf(row).Checkpoint.IsOutrun {
		return nil
	}
	isLate := standing.ChainOf(row).Checkpoint.State == standing.Late
	isDown := activity.ConnectorDownReason(f, flow.CheckpointConnectorClass) != "" || activity.MM2DownReason(f) != nil
	if standing.ChainOf(row).Checkpoint.Missed != nil || isDown || standing.ChainOf(row).Checkpoint.FrozenBelow != nil && !isLate {
		return nil // these have their own findings
	}
	assigned, isKnown := f.AssignedGroups.Value()
	return oldCheckpoint{
		row:           row,
		hasNoTask:     isKnown && assigned.Tasks == 0 && !f.ConnectorJustStarted(flow.CheckpointConnectorClass),
		hasStayedLate: isLate && f.Settings().UnknownReason == nil,
	}
}

type oldCheckpoint struct {
	row           flow.GroupPartition
	hasNoTask     bool // the connector drops the groups whose offsets it fails to read, and stays RUNNING
	hasStayedLate bool
}

func (p oldCheckpoint) Finding() *finding.Finding {
	row, f, checkpoint := p.row, p.row.Flow, p.row.Checkpoint().OrZero()
	age := finding.FormatAge(f.Model.SnapshotEndMs - checkpoint.Time)
	fd := &finding.Finding{
		Title:    "The checkpoint of {group} has stopped advancing",
		Severity: finding.Warning,
		Cause: fmt.Sprintf("the checkpoint of %s-%d is %s old, and the group has since advanced from offset %d to %d",
			row.Topic, row.Part, age, checkpoint.Upstream, row.SourceOffset().OrZero()),
		Consequence: "While no checkpoints are written, a failover causes more duplicates over time.",
	}
	switch {
	case p.hasNoTask:
		fd.Cause += ". The connector " + f.ConnectorName(flow.CheckpointConnectorClass) + " has no task, as when it fails to list the groups"
	case p.hasStayedLate:
		fd.Cause += ". No checkpoint came in the " + finding.FormatAge(f.MsSincePreviousSnapshot()) + " between two snapshots"
	default:
		fd.Kind, fd.Severity = check.KindMayBePending, finding.Info
		fd.Cause += ". Either the group has just resumed, or checkpoints have stopped"
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (p oldCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	if p.hasNoTask || p.hasStayedLate {
		return overdueCheckpoint{}.Fixes(m)
	}
	observe := repair.ManualStep{
		Text: "observe whether the checkpoints advance",
		Command: fmt.Sprintf("%s --observe %ds", repair.MM2DoctorCommand("diagnose", repair.MM2DoctorFlowArgs(f)),
			(f.CheckpointDeadlineMs()+flow.DeadlineMarginMs)/1000),
	}
	return repair.KafkaFix("Find out whether the next checkpoint arrives.", 0, observe)
}
