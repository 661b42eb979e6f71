package follow

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestNewLeaderEpochDoesNotVouchForUnselectedGroups(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.a.commit("other", 20, 20)
		f.after(2 * time.Second)
		followOnlyOther := func() {
			c := w.config(careful)
			c.Selection.Groups = []string{"other"}
			restarted, err := New(c)
			must(t, err)
			w.now = w.now.Add(time.Minute)
			must(t, restarted.SyncOnce(t.Context()).Err)
		}
		followOnlyOther()
		if got := w.stored("billing").Level; got != proof.Proved {
			t.Errorf("without an election the unselected group is %s", got)
		}

		w.b.ShufflePartitionLeaders()
		w.b.dial()
		followOnlyOther()
		if got := w.stored("billing").Assumptions; got != proof.AssumeTargetNotTruncated {
			t.Errorf("after an election the unselected group assumes %q", got.Descriptions())
		}
		if got := w.stored("other").Level; got != proof.Proved {
			t.Errorf("the selected group is %s", got)
		}
	})
}

func TestIdleGroupIsProvedAgainAfterAnElection(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.b.ShufflePartitionLeaders()
		w.b.dial()
		for range 4 {
			f.after(readEndsEvery + time.Second)
			isChecked := *w.readState().LogEnds[0].TargetEpoch == f.groups["billing"].translations[0].targetEpoch
			if level := w.stored("billing").Level; !isChecked && level != proof.Assumed {
				t.Errorf("the entry is %s before it was checked in the new leader epoch", level)
			}
		}
		if level := w.stored("billing").Level; level != proof.Proved {
			t.Errorf("in the end the entry is %s", level)
		}
	})
}
