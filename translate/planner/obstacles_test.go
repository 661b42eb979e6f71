package planner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// heldAt350 answers as if partition 1 had a target-only record at offset 350.
func heldAt350(p planner.TranslationRequest) planner.TranslationResult {
	if p.From.Partition != 1 {
		return plans.Truth(p)
	}
	found := exactAt(350, proved)
	found.Verdict, found.MaxDuplicates = search.Ambiguous, p.Offset-350
	found.Obstacle = &account.Obstacle{Kind: proof.Unaccounted, Proposed: p.Offset + 1, Duplicates: account.Count{Max: found.MaxDuplicates}}
	return planner.TranslationResult{Target: log500, RecordMatch: found}
}

func findingWithSlug(t *testing.T, p *plan.Plan, slug finding.Slug) finding.Finding {
	t.Helper()
	i := slices.IndexFunc(p.Findings, func(f finding.Finding) bool { return f.Slug == slug })
	if i < 0 {
		t.Fatalf("no %s in %+v", slug, p.Findings)
	}
	return p.Findings[i]
}

func TestHoldIsReportedWithoutTheSource(t *testing.T) {
	state := plan.StateFromPlan(build(t, snapshotWith(), planner.Selection{}, heldAt350))
	if r := rowOf(t, planFromState(t, snapshotWith(), state, plan.Options{}), "payments", 1); r.Obstacle == nil || r.Obstacle.Proposed != 401 {
		t.Errorf("%+v", r)
	}
	for i := range state.Positions {
		state.Positions[i].Harm = statefile.Harm{} // as before version 6
	}
	cause := findingWithSlug(t, planFromState(t, snapshotWith(), state, plan.Options{}), slugs.StartsEarlier).Cause
	if !strings.HasSuffix(cause, "holds payments before records of a.orders that only the target has, which causes up to 50 duplicates") {
		t.Error(cause)
	}
}

func TestSuggestedMaxDuplicatesCoversAllGroups(t *testing.T) {
	s := snapshotWith(group(0, "shipping", offsets(at("orders", 1, 470))))
	sel := planner.Selection{Groups: []string{"payments", "shipping"}, Options: plan.Options{MaxDuplicates: 10}}
	f := findingWithSlug(t, build(t, s, sel, heldAt350), slugs.SafeOffsetCostly)
	if f.Subject.Group != "payments" || !strings.HasPrefix(f.Fixes[0].Text, "--max-duplicates 120 ") {
		t.Errorf("%+v", f)
	}
}
