package outcome

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
)

// skippedIfTest takes a partition of a group that has moved. If that is only inferred, it counts the records that the
// group has consumed on the target and not on the source. Otherwise it returns nil.
func skippedIfTest(row flow.GroupPartition) *finding.CountRange {
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	if sourceOffset < 0 || targetOffset < 0 || !residence.IsMoveInferred(row.Flow, row.Group) {
		return nil
	}
	skipped := offsetbounds.Of(row, sourceOffset).SkippedIfResumedAt(targetOffset)
	if syncs, sourceEnd := row.SyncSummary().OrZero(), offsetbounds.SourceEndOrUnbounded(row); syncs != nil {
		// Unless the target has records of its own, the group can skip only what the source has above its commit.
		hasSurplus := syncs.DuplicateEvents > 0 || targetOffset-syncs.Newest.Downstream > sourceEnd-syncs.Newest.Upstream
		if unconsumed := sourceEnd - sourceOffset; !hasSurplus && unconsumed >= skipped.Min && !skipped.IsAtMost(unconsumed) {
			skipped.Max = &unconsumed
		}
	}
	return skipped
}

func addSkippedIfTest(g *finding.GroupOutcome, ofPartition *finding.CountRange) {
	if ofPartition != nil {
		g.SkippedIfTest = cmp.Or(g.SkippedIfTest, finding.CountBetween(0, 0)).Plus(ofPartition)
	}
}

func moveText(g *finding.GroupOutcome, target string) string {
	if g.SkippedIfTest != nil {
		return "appears to have moved to " + target
	}
	return "has moved to " + target
}
