package follow

import (
	"fmt"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// The source is truncated at 300, below the group's commit of 3500, and grows past that again with other records. The
// group has consumed the target's records below 3490.
func TestTruncationAdvancesNoGroupThatWasBusy(t *testing.T) {
	type step func(w *testFlow, f *testFollower) *testFollower
	nothing := func(_ *testFlow, f *testFollower) *testFollower { return f }
	round := func(_ *testFlow, f *testFollower) *testFollower { f.after(time.Minute); return f }
	restart := func(w *testFlow, _ *testFollower) *testFollower { return w.follow(careful) }
	starved := func(_ *testFlow, f *testFollower) *testFollower {
		f.config.FetchOptions.Budget.Bytes = 1
		f.config.FetchOptions.Records = nil // as if other partitions had filled it
		f.after(11 * time.Second)
		f.config.FetchOptions.Budget.Bytes = 0
		return f
	}
	cases := map[string]struct{ before, between step }{
		"a round before regrowth": {nothing, round},
		"no round in between":     {nothing, nothing},
		"a restart":               {nothing, restart},
		"no budget at rest":       {starved, nothing},
		"no budget in between":    {nothing, starved},
	}
	for name, c := range cases {
		for _, epoch := range []int32{-1, 0} {
			t.Run(fmt.Sprint(name, ", epoch ", epoch), func(t *testing.T) {
				t.Parallel()
				fakekafka.Bubble(t, func(t *testing.T) {
					w, truncate := truncatable(t)
					for range 10 {
						w.write(0, 300)
						w.mirror(0, w.ends[0]-300, w.ends[0])
					}
					f := w.follow(careful)
					for _, commit := range []int64{50, 1500, 3500} {
						w.a.commitWith(epoch, "", "billing", commit)
						f.after(4 * time.Second)
					}
					f = c.before(w, f)
					truncate()
					f = c.between(w, f)
					earlier := w.stored("billing")
					w.regrow(1, 3500)
					for range 4 {
						state := stateOf(f.after(5*time.Minute), "billing")
						if at, e := w.b.offsets("billing")[0], w.stored("billing"); max(at, e.Target) > 3490 {
							t.Fatalf("%s at %d; saved %d (%s, %s), and earlier %d (%s)",
								state, at, e.Target, e.Verdict, e.Level, earlier.Target, earlier.Verdict)
						}
					}
				})
			})
		}
	}
}
