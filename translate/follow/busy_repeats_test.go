package follow

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// The election keeps the group at its offset sync, below the records that the search has just found to be repeated.
func TestGroupHeldAtAnOffsetSyncCountsRepeatedRecords(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTrafficFlow(t, 1)
		w.play(3)
		w.conditions.isPaused = true
		w.restartMirrorMaker(300)
		w.elect(w.a)
		w.play(3)
		e := w.stored("billing")
		w.judgeDuplicates("the saved offset", e.Offset, e.Target, e.MaxDuplicates+e.Unreplicated)
	})
}
