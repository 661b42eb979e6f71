package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// findGroupBehindTask reports a lagging group without an offset on the target, in a release that has KAFKA-15905. It is for
// a task of which it is unknown which offset syncs it has loaded.
func findGroupBehindTask(row flow.GroupPartition) check.Problem {
	switch isBehind := standing.ChainOf(row).Checkpoint.BehindTask; {
	case !row.TargetOffset().Absent(), isBehind == tristate.No:
		return nil
	case isBehind == tristate.Yes && isOneOffWithoutFault(row), isBehind == tristate.Unknown && isOneOffPassedOver(row):
		return oneOffGroup{row: row}
	case isBehind == tristate.Yes:
		return groupBehindTask{row}
	}
	return nil
}

// isOneOffPassedOver reports whether a task that serves other groups has had its rounds for one that nobody may need. The release
// would only tell why it wrote no checkpoint, and leave the same question.
func isOneOffPassedOver(row flow.GroupPartition) bool {
	return standing.GroupOf(row.Flow, row.Group).MayBeOneOff && hasHadRounds(row) && !outcome.Predict(row).LacksRecords()
}

// hasHadRounds reports whether the group's checkpoint task has had the time for it, and is seen to write checkpoints.
func hasHadRounds(row flow.GroupPartition) bool {
	job := standing.JobsOf(row.Flow).Checkpoints
	return row.IsAssignedToCheckpointTask().OrZero() && !job.IsStarting && !job.IsIdle
}

type groupBehindTask struct{ row flow.GroupPartition }

func (p groupBehindTask) Finding() *finding.Finding {
	row, f, newest := p.row, p.row.Flow, p.row.SyncSummary().OrZero().Newest
	fd := &finding.Finding{
		Severity: finding.Warning,
		Title:    "The {group} probably {lags|lag} behind every usable offset sync",
		Cause: fmt.Sprintf("the group has a checkpoint task but no checkpoint, and is %s offsets behind the newest offset "+
			"sync. Up to version 3.7.0, a starting task discards all but the newest (KAFKA-15905)",
			finding.FormatCount(newest.Upstream-row.SourceOffset().OrZero())),
		Consequence: "MirrorMaker 2 writes no checkpoint until the group has passed the offset sync with which the task started.",
		Bugs:        []string{"KAFKA-15905"},
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.AddEvidence("newest sync", flow.FormatOffsetSync(newest))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (groupBehindTask) Fixes(m check.MergedFinding) []repair.Fix {
	return setOrAwaitOffsetsFix(m)
}
