package outcome

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// addRiskOfTest takes the prediction for a group that has moved. A test beside a stopped application leaves the same traces
// as a move, so once its consumers on the target have stopped, only the operator knows whether a failover skips records.
func (p *Prediction) addRiskOfTest(row flow.GroupPartition) {
	p.SkippedIfTest = skippedIfTest(row)
	if p.SkippedIfTest == nil || p.SkippedIfTest.IsZeroCount() || isStillConsumedOnTarget(row) {
		return
	}
	p.Skipped = &finding.CountRange{Max: p.SkippedIfTest.Max}
	p.setUndetermined("committed.target", explainPossibleMove(row, row.TargetOffset().OrZero()))
}

// MayHaveBeenTest reports whether a move is only inferred, a test would cause a skip, and the operator should settle which it was.
// That is so once its consumers have stopped. While they run, it takes a group that was named, because a migration has many
// such groups, and a flow that still syncs it, which is a risk after a real move too (KAFKA-19794).
func MayHaveBeenTest(row flow.GroupPartition) bool {
	f, p := row.Flow, Predict(row)
	if !p.Moved || p.SkippedIfTest.IsUnknown() || p.SkippedIfTest.IsZeroCount() {
		return false
	}
	hasStopped := p.Outcome == finding.OutcomeUnknown && !row.ActiveOnTarget()
	isNamed := !f.Model.IsForMove && slices.Contains(f.Model.Snap.Scope.Groups, flow.QuotePattern(row.Group))
	return hasStopped || isNamed && !residence.IsBeingLeft(f) && f.IsGroupOffsetSyncOn() != tristate.No
}

// isStillConsumedOnTarget allows for consumers that use assign(), and so never are members.
func isStillConsumedOnTarget(row flow.GroupPartition) bool {
	f, commit := row.Flow, row.TargetCommit().OrZero()
	if row.ActiveOnTarget() || row.HasRunOnTarget() {
		return row.ActiveOnTarget()
	}
	before, hasPrevious := row.InPreviousSnapshot()
	hasAdvanced := hasPrevious && before.TargetOffset().ValueOr(commit.Offset) != commit.Offset
	return hasAdvanced || f.Model.SnapshotStartMs-commit.Time <= offsetbounds.MaxTransientStateMs
}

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
