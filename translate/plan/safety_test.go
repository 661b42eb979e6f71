package plan

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

func TestAnOffsetHasTheSameWordInItsRowAndInTotals(t *testing.T) {
	for _, c := range []struct {
		verdict       exactness.Verdict
		maxDuplicates int64
		want          Safety
	}{
		{exactness.Exact, 0, SafetyExact},
		{exactness.ExactMayRepeat, 40, SafetySafe},
		{exactness.ExactOnComparedFields, 0, SafetyExact},
		{exactness.ExactOnComparedFields, 40, SafetySafe},
		{exactness.Ambiguous, 40, SafetySafe},
	} {
		row := Row{Action: ActionCommit, TargetOffset: new(int64(100)), Verdict: c.verdict, MaxDuplicates: c.maxDuplicates}
		row.Level = proof.Proved
		totals := EvidenceCounts{Proved: 1}.Safeties(c.maxDuplicates > 0)
		if row.Safety() != c.want || totals[c.want] != 1 {
			t.Errorf("%s with up to %d duplicates: %s in its row and %s in totals, want %s", c.verdict, c.maxDuplicates, row.Safety(), totals, c.want)
		}
	}
}
