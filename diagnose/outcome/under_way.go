package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// Under traffic, some record, checkpoint or commit is always pending. This file distinguishes that from work that is late.

// isOrdinaryWait takes a partition with a safe offset, whose pending work shows progress.
func isOrdinaryWait(row flow.GroupPartition) bool {
	model, progress := row.Flow.Model, activity.Progress(row)
	isOverFixedLimit := ExceedsDuplicatesLimit(row) && !IsJudgedByDesign(row)
	hasOldBacklog := progress.Records > 0 && standing.DeadlinesOf(row.Flow).Records.IsExceededBy(progress.AgeMs.OrZero())
	return !isOverFixedLimit && !hasOldBacklog && !model.IsFromPaste()
}

// awaitsFewerDuplicates reports whether a group has many duplicates, and MirrorMaker 2 has yet to lower their number.
func awaitsFewerDuplicates(row flow.GroupPartition) bool {
	if !ExceedsDuplicatesLimit(row) {
		return false
	}
	return !IsJudgedByDesign(row) || row.PendingCommit(row.SourceOffset().OrZero()) > row.TargetOffset().OrZero()
}
