package engine

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// nameInferredMoves adds to the summary what is at stake if a move that nobody has confirmed was a test.
func nameInferredMoves(r *finding.Report) {
	if !slices.ContainsFunc(r.Groups, mayOnlyBeTested) {
		return
	}
	var groups, shownAsSkips []string
	for _, row := range answer.Of(r).Rows {
		if row.Effect == answer.MaySkip {
			shownAsSkips = append(shownAsSkips, row.Groups...)
		}
	}
	skipped := finding.CountBetween(0, 0)
	for _, g := range r.Groups {
		isInOutcome := outcome.Rank(g.Outcome) >= outcome.Rank(finding.OutcomeUnknown)
		if g.SkippedIfTest != nil && !isInOutcome && !slices.Contains(shownAsSkips, g.Group) {
			groups = append(groups, g.Group)
			skipped.Add(g.SkippedIfTest)
		}
	}
	if skipped.IsZeroCount() {
		return
	}
	if !skipped.IsExact() {
		skipped.Min = 0 // the proved minimum is far too low, and would play the risk down
	}
	note := fmt.Sprintf("the move of %s is only inferred: if that was a test, a failover skips %s",
		flow.JoinTruncated(groups, 3), skipped.WithNoun("record"))
	addCaution(&r.Summary, note, "to settle that, declare its home under homes: in .mm2doctor.yaml")
}

// mayOnlyBeTested reports whether a group would skip records if its apparent move was a test.
func mayOnlyBeTested(g finding.GroupOutcome) bool {
	return g.SkippedIfTest != nil && !g.SkippedIfTest.IsZeroCount()
}

// describeApparentMoves does not count the moved groups among those that would resume, since one of them may not.
func describeApparentMoves(s *finding.Summary, resume, target string) string {
	if s.MovedGroups == s.ExpectedGroups {
		return everyGroupText(s) + " appear to have moved to " + target
	}
	others := "the others appear"
	if s.MovedGroups == 1 {
		others = "the other appears"
	}
	staying := finding.FormatCount(s.ExpectedGroups - s.MovedGroups)
	return fmt.Sprintf("%s of %s groups %s, and %s to have moved", staying, finding.FormatCount(s.ExpectedGroups), resume, others)
}
