package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// The offset of a group that has moved does not show where its consumers began: one that auto.offset.reset has sent to the log
// end looks like one that has read every record. So its skipped records are unknown, unless something else shows that.

func skippedInMove(row flow.GroupPartition) *finding.CountRange {
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	isStillSafe := sourceOffset >= 0 && targetOffset >= 0 && offsetbounds.Of(row, sourceOffset).SkippedIfResumedAt(targetOffset).IsZeroCount()
	if isStillSafe || isCountedByHistory(row.Flow, row.Group) || offsetbounds.HasStartedSafely(row) {
		return finding.CountBetween(0, 0)
	}
	return finding.CountAtLeast(0)
}

// skippedByDepartedGroup is for a group that has moved, and that the flow no longer checks.
func skippedByDepartedGroup(f *flow.Flow, group string) *finding.CountRange {
	rows := f.SourceRowsOf(group)
	if len(rows) == 0 && !isCountedByHistory(f, group) {
		return finding.CountAtLeast(0)
	}
	skipped := finding.CountBetween(0, 0)
	for _, row := range rows {
		skipped.Add(skippedInMove(row))
	}
	return skipped
}

func isCountedByHistory(f *flow.Flow, group string) bool {
	return f.IsRecordedOnTarget(group) && !sorted.Contains(f.Moves.MayHaveSkipped, group)
}
