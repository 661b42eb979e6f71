package outcome

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// SyncsNoOffsets describes a return flow, after its name.
const SyncsNoOffsets = "replicates only records and syncs no offsets"

// syncsNoOffsets is false for a flow that only may be a return flow, whose groups have an unknown outcome instead.
func syncsNoOffsets(f *flow.Flow) bool {
	return standing.Of(f).Judged != standing.ByOffsets && !standing.Of(f).Purpose.NeedsOffsets()
}

// isJudgedByRecords reports whether the prediction is about an offset, although the flow syncs none.
func isJudgedByRecords(row flow.GroupPartition) bool {
	predicted := Predict(row).Outcome
	isAboutOffset := predicted != finding.OutcomeRecordsMissing && predicted != finding.OutcomeExcluded
	return syncsNoOffsets(row.Flow) && row.Part >= 0 && isAboutOffset
}

// returnFlowOutcome judges a group partition of a return flow. The group has an outcome only if its records may not
// arrive, since where it would resume is not up to the flow.
func returnFlowOutcome(row flow.GroupPartition) (finding.FailoverOutcome, *finding.ResumePoint) {
	waiting := activity.Progress(row).Waiting
	point := &finding.ResumePoint{Loss: finding.Loss{Unreplicated: waiting}}
	point.Missing, point.Why = unconsumedRecordsBeforeStart(row)
	switch {
	case point.Missing != nil:
		return finding.OutcomeRecordsMissing, point
	case point.Why != "":
	case waiting == nil:
		point.Why = fmt.Sprintf("the replication lag of %s-%d is unknown", row.Topic, row.Part)
	case IsReplicationStalled(row):
		point.Stalled = true
		point.Why = fmt.Sprintf("replication lag of %s in %s-%d, with no visible progress",
			waiting.WithNoun("record"), row.Topic, row.Part)
	default:
		point.Why = row.Flow.Name() + " " + SyncsNoOffsets
		return finding.OutcomeExcluded, point
	}
	return finding.OutcomeUnknown, point
}

// withoutFailoversToLostSource drops the outcomes along each flow that leads into an unreachable source. The question
// is then where groups resume when they leave that cluster, and nobody fails over to it.
func withoutFailoversToLostSource(model *flow.Model, out []finding.GroupOutcome) []finding.GroupOutcome {
	for _, f := range model.Flows {
		if standing.PairOf(f).Outage == standing.OppositeSourceLost {
			out = slices.DeleteFunc(out, func(g finding.GroupOutcome) bool { return g.Flow == f.Name() })
		}
	}
	return out
}

// withDepartedGroups adds an outcome for each group that has finished its move, and that no flow checks.
func withDepartedGroups(model *flow.Model, out []finding.GroupOutcome) []finding.GroupOutcome {
	// With two flows, each usually excludes the groups of the other.
	isChecked := lists.SetOf(out, func(g finding.GroupOutcome) string { return g.Group })
	for _, f := range model.Flows {
		retirement := standing.Of(f).Departure.Retirement
		for _, id := range standing.RosterOf(f).Departed {
			if isOnlyDeclared := retirement != nil && slices.Contains(retirement.GroupsWithoutOffsets, id); isChecked[id] || isOnlyDeclared {
				continue
			}
			moved := finding.GroupOutcome{
				Flow:       f.Name(),
				Group:      id,
				Outcome:    finding.OutcomeResumes,
				Moved:      true,
				Duplicates: finding.CountBetween(0, 0),
				Loss:       finding.Loss{Skipped: skippedByDepartedGroup(f, id), Unreplicated: finding.CountBetween(0, 0), Missing: finding.CountBetween(0, 0)},
			}
			if retirement != nil && !retirement.Unreplicated.IsZeroCount() {
				moved.Unreplicated = &finding.CountRange{} // unknown: the flow's count may be of other topics
			}
			if moved.SkippedIfTest = skippedIfDepartureWasTest(f, id); moved.SkippedIfTest != nil {
				moved.Outcome, moved.Skipped = finding.OutcomeUnknown, &finding.CountRange{Max: moved.SkippedIfTest.Max}
			}
			moved.Text = moveText(&moved, f.Target)
			out = append(out, moved)
		}
	}
	return out
}

// unconsumedRecordsBeforeStart counts the records that the group has yet to consume, that the flow started after, and
// that the target lacks. If there is only a reason and no count, the target may lack some.
func unconsumedRecordsBeforeStart(row flow.GroupPartition) (missing *finding.CountRange, why string) {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || standing.GroupOf(row.Flow, row.Group).Home == standing.OnTarget {
		return nil, ""
	}
	passed := offsetbounds.RecordsPassedOver(row, offsetbounds.Of(row, sourceOffset))
	return passed.Missing, passed.Why
}
