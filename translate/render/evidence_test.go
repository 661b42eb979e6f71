package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestSummaryClaimsNoMoreThanWeakestRow(t *testing.T) {
	for _, c := range []struct {
		grade     proof.Grade
		cell, sum string
	}{
		{proof.Grade{Level: proof.Proved}, "0", "0 (3 offsets exact)."},
		{proof.Grade{Level: proof.Bounded}, "0", "0 (2 offsets exact, 1 safe)."},
		{proof.Grade{}, "unverified", "unverified (2 offsets exact, 1 unverified)."},
		{proof.Grade{Level: proof.Assumed, Assumptions: proof.AssumeInOrder, SampleSpacing: 4096}, "0 assumed",
			"0 (2 offsets exact, 1 assumed), unless the replicator reordered records, or is replicating a range again. " +
				"Record order was sampled, which detects a misplaced range of 4,096 offsets or more; raise --read-budget to check all of it."},
	} {
		p := base(t)
		p.Groups[1].Rows[0].Grade = c.grade
		group := groupImpact(&p.Groups[1])
		totals := newPrinter(p, Options{Verbose: true})
		totals.writeTotals(nil)
		_, sum, _ := strings.Cut(strings.Join(strings.Fields(totals.String()), " "), "Skipped: ")
		sum, _, _ = strings.Cut(sum, " Duplicates: ")
		if sum != c.sum || group.evidence.skippedCell(group.skipped) != c.cell {
			t.Errorf("%+v: %q, %q", c.grade, sum, group.evidence.skippedCell(group.skipped))
		}
	}
}

func TestSkippedNowIsPrintedOnlyWhereItIsKnown(t *testing.T) {
	p := base(t)
	p.Groups[1].Rows[0].CurrentImpact = &plan.OffsetImpact{Skipped: 1700}
	if got := planImpact(p).skippedNow.String(); got != "unknown" || strings.Contains(ImpactWithoutPlanLine(p), "1700") {
		t.Errorf("%s; %s", got, ImpactWithoutPlanLine(p))
	}
}
