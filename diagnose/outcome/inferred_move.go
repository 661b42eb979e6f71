package outcome

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// addRiskOfTest takes the prediction for a group that has moved. A test beside a stopped application leaves the same traces
// as a move, so only the operator knows whether a failover skips records.
func (p *Prediction) addRiskOfTest(row flow.GroupPartition) {
	if p.SkippedIfTest = skippedIfTest(row); p.SkippedIfTest == nil {
		return
	}
	p.Skipped = &finding.CountRange{Max: p.SkippedIfTest.Max}
	p.setUndetermined("committed.target", explainPossibleMove(row, row.TargetOffset().OrZero()))
}

// ApparentMoves returns the selected groups that only appear to have moved to the flow's target, sorted. skipped counts what a
// failover skips if they were all tests.
func ApparentMoves(f *flow.Flow) (groups []string, skipped *finding.CountRange) {
	skipped = finding.CountBetween(0, 0)
	add := func(group string, ofPartition *finding.CountRange) {
		if ofPartition != nil {
			groups = append(groups, group)
			skipped.Add(ofPartition)
		}
	}
	for _, row := range f.GroupPartitions {
		add(row.Group, Predict(row).SkippedIfTest)
	}
	for _, id := range standing.RosterOf(f).Departed {
		isJudgedBy := func(other *flow.Flow) bool { return len(other.PartitionsOfGroup(id)) > 0 }
		if !slices.ContainsFunc(f.Model.Flows, isJudgedBy) {
			add(id, skippedIfDepartureWasTest(f, id))
		}
	}
	for _, id := range standing.Of(f).Departure.GroupsInQuestion() {
		if !f.Ignores(slugs.GroupHomeUnknown, id, "") && !slices.Contains(groups, id) {
			add(id, finding.CountAtLeast(0))
		}
	}
	return sorted.Set(groups), skipped
}

// skippedIfDepartureWasTest is the total of skippedIfTest for a group that the flow does not check.
func skippedIfDepartureWasTest(f *flow.Flow, group string) *finding.CountRange {
	var total finding.GroupOutcome
	for _, row := range f.SourceRowsOf(group) {
		addSkippedIfTest(&total, skippedIfTest(row))
	}
	return total.SkippedIfTest
}

// skippedIfTest takes a partition of a group that has moved. If that is only inferred, it counts the records that the
// group has consumed on the target and not on the source. Otherwise it returns nil.
func skippedIfTest(row flow.GroupPartition) *finding.CountRange {
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	if sourceOffset < 0 || targetOffset < 0 || standing.GroupOf(row.Flow, row.Group).Move != standing.MoveInQuestion {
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
