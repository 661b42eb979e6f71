package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

var topicEmpty = check.Check{
	Code:          codes.CheckpointsEmpty,
	RequiredFacts: finding.CheckpointsTopic | finding.EffectiveSettings,
	Applies:       flow.HasGroupPartitions,
}.OnFlow(findEmptyCheckpointsTopic)

// findEmptyCheckpointsTopic reports a checkpoints topic without checkpoints. That is normal until a task has had time
// to translate an offset, so at least one checkpoint must be overdue.
func findEmptyCheckpointsTopic(f *flow.Flow) check.Problem {
	summary, known := f.CheckpointSummary.Value()
	if !known || len(summary.Newest) > 0 {
		return nil
	}
	for _, row := range f.GroupPartitions {
		if row.Part >= 0 && standing.ChainOf(row).Checkpoint.IsOverdue() {
			return emptyCheckpointsTopic{flow: f, overdueGroup: row.Group}
		}
	}
	return nil
}

type emptyCheckpointsTopic struct {
	flow         *flow.Flow
	overdueGroup string // one of the groups that should have a checkpoint
}

func (p emptyCheckpointsTopic) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s is empty, although group %s is assigned to a checkpoint task and its offset can "+
			"be translated", f.CheckpointsTopic, p.overdueGroup),
		Consequence: "No group has a translated offset.",
	}
	assignedAt := f.AssignedGroups.OrZero().Time
	fd.AddEvidence("records in "+f.CheckpointsTopic, f.CheckpointSummary.OrZero().Records)
	fd.AddEvidence("group given to a task", flow.FormatTimeAgo(f.Model.SnapshotEndMs, assignedAt))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.CheckpointConnectorStatusCommand(f))
	return fd
}

func (p emptyCheckpointsTopic) Fixes(check.MergedFinding) []repair.Fix {
	text := "The checkpoint task is RUNNING but writes no checkpoints. Search MirrorMaker 2's log for `caught " +
		"exception in scheduled task`, then restart " + repair.DeploymentPhrasesFor(p.flow).WhatToRestart + "."
	return repair.MM2Fix(text, repair.NextCommitWaitMs(p.flow), restartConnectorStep())
}
