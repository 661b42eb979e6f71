package follow

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// A failover uses a plain lower bound only for its own commit, and so has nothing for a newer checkpoint.
func TestShortBudgetLeavesTheEntryOfAGroupAtRest(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTrafficFlow(t, 1)
		w.play(3)
		before := w.stored("billing")
		w.conditions.isPaused, w.conditions.budget.Bytes = true, 1
		w.play(2)
		if e := w.stored("billing"); e.Verdict == exactness.LowerBound || e.MaxDuplicates > before.MaxDuplicates {
			t.Errorf("%s with %d duplicates has become %s with %d", before.Verdict, before.MaxDuplicates, e.Verdict, e.MaxDuplicates)
		}
	})
}
