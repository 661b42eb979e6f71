package follow_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// No offset sync shows the rewind, but the later ones show that the target has grown more than the source.
func TestStoredTranslationCountsLaterRepeats(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := follow.NewBusyTraffic(t)
		w.Pause()
		w.Consume()
		w.RepeatWithoutSyncs(600)
		w.Consume()
		w.JudgePlan("without budget", planFailover(t, w, operations.Options{Budget: fetch.ReadBudget{Bytes: 1}}))
	})
}
