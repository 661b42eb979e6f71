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

var groupWithoutCheckpoint = check.Check{
	Code:                  codes.GroupWithoutCheckpoint,
	Granularity:           finding.PerGroupPartition,
	RequiredFacts:         translationFacts | finding.EffectiveSettings,
	RequiredPreviousFacts: finding.SourceOffset,
	Applies:               lacksCheckpoint,
}.OnRow(findMissingCheckpoint)

func findMissingCheckpoint(row flow.GroupPartition) check.Problem {
	if standing.ChainOf(row).Checkpoint.State != standing.Late {
		return nil
	}
	return missingCheckpoint{row}
}

// lacksCheckpoint reports whether a group partition may pass the filters but has no checkpoint, although the
// checkpoints topic exists.
func lacksCheckpoint(model *flow.Model, s flow.CheckSubject) bool {
	if !flow.MayPassCheckpointFilters(model, s) || !s.Row.Checkpoint().Absent() {
		return false
	}
	return s.Flow.CheckpointSummary.Known() && !s.Row.SyncSummary().Absent()
}

// missingCheckpoint is a group partition whose first checkpoint is overdue.
type missingCheckpoint struct{ row flow.GroupPartition }

func (p missingCheckpoint) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	sourceOffset := row.SourceOffset().OrZero()
	translation, _, _ := row.SimulateTranslation(sourceOffset)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the checkpoint of %s for %s-%d is overdue, although the group is assigned to a checkpoint task. "+
			"The group's offset %d on %s can be translated to %d on %s",
			row.Group, row.Topic, row.Part, sourceOffset, f.Source, translation.TargetOffset, f.Target),
		Consequence: "The group has no offset for this partition on " + f.Target + ".",
	}
	fd.AddEvidence("U", sourceOffset)
	fd.AddEvidence("translates to", translation.TargetOffset)
	fd.AddEvidence("sync", syncText(translation.Sync))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (missingCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	words := repair.DeploymentPhrasesFor(m.Flow)
	text := fmt.Sprintf("Search for `Error querying offsets for consumer group` in %s. "+
		"Correct the error, then restart %s.", words.LogLocation, words.WhatToRestart)
	return repair.SearchLogFix(flow.CheckpointConnectorClass, text, repair.NextCommitWaitMs(m.Flow), restartConnectorStep())
}
