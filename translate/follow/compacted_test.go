package follow

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestCompactionExcusesOnlyAFewDuplicates(t *testing.T) {
	for name, tc := range map[string]struct {
		row  plan.Row
		want bool
	}{
		"at the limit":    {plan.Row{Verdict: exactness.Ambiguous, MaxDuplicates: 10}, true},
		"above it":        {plan.Row{Verdict: exactness.Ambiguous, MaxDuplicates: 11}, false},
		"held":            {plan.Row{Verdict: exactness.Ambiguous, Obstacle: &account.Obstacle{}}, false},
		"not compared":    {plan.Row{Verdict: exactness.LowerBound}, false},
		"records deleted": {plan.Row{Verdict: exactness.DeletedOnTarget}, false},
	} {
		if got := isNearlyExact(&tc.row, &planner.TranslationResult{}, 10); got != tc.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
