package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notAdvancing = check.Check{
	Code:        codes.CheckpointBehind,
	Granularity: finding.PerGroupPartition,
	Applies:     flow.MayPassCheckpointFilters,
}.OnRow(findOldCheckpoint)

// findOldCheckpoint reports a group that has consumed past an old offset sync, while its checkpoint is older than the
// deadline for a new one. Kafka does not say when the group committed, so it may also have just resumed after a pause.
// Two snapshots that are far enough apart decide that (findOverdueCheckpoint).
func findOldCheckpoint(row flow.GroupPartition) check.Problem {
	f := row.Flow
	isDecided := f.MsSincePreviousSnapshot() >= f.CheckpointDeadlineMs()
	if isDecided || f.Model.IsFromPaste() || !offsetbounds.HasConsumedPastTargetOffset(row) {
		return nil
	}
	if activity.ConnectorDownReason(f, flow.CheckpointConnectorClass) != "" || activity.MM2DownReason(f) != nil {
		return nil // these have their own findings
	}
	expected, checkpoint, isPending := offsetbounds.PendingCheckpoint(row, row.SourceOffset().OrZero())
	taskStart, _ := f.LastCheckpointTaskStartTime()
	dueSince := max(checkpoint.Time, expected.Sync.Time, taskStart)
	if !isPending || f.Model.SnapshotStartMs-dueSince < f.CheckpointDeadlineMs() {
		return nil
	}
	return oldCheckpoint{row: row, checkpoint: checkpoint, translated: expected.TargetOffset}
}

type oldCheckpoint struct {
	row        flow.GroupPartition
	checkpoint snapshot.Checkpoint
	translated int64 // the downstream offset that the next checkpoint should have
}

func (p oldCheckpoint) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	age := finding.FormatAge(f.Model.SnapshotEndMs - p.checkpoint.Time)
	fd := &finding.Finding{
		Title:    "The group's offset on the target has stopped advancing",
		Kind:     check.KindMayBePending,
		Severity: finding.Info,
		Notice:   fmt.Sprintf("its offset on %s has not advanced for %s, although it has consumed further", f.Target, age),
		Cause: fmt.Sprintf("the checkpoint has been %d for %s, but committed offset %d translates to %d. Either the "+
			"group has just resumed, or checkpoints have stopped", p.checkpoint.Downstream, age,
			row.SourceOffset().OrZero(),
			p.translated),
		Consequence: "If checkpoints have stopped, a failover causes more duplicates over time.",
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (oldCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	observe := repair.ManualStep{
		Text: "observe whether the checkpoints advance",
		Command: fmt.Sprintf("%s --observe %ds", repair.MM2DoctorCommand("diagnose", repair.MM2DoctorFlowArgs(f)),
			(f.CheckpointDeadlineMs()+flow.DeadlineMarginMs)/1000),
	}
	return repair.KafkaFix("Find out whether the next checkpoint arrives.", 0, observe)
}
