package follow

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// The group has a commit only in partition 0. In partition 1, target offset 190 holds source offset 200.
func TestTargetOffsetWithoutCommit(t *testing.T) {
	for name, c := range map[string]struct {
		sourceStart, onTarget int64
		want                  State
	}{
		"stale":                           {0, 190, StateWouldSkipRecords},
		"one record is skipped":           {199, 190, StateWouldSkipRecords},
		"only deleted records are passed": {200, 190, StateAtLogStart},
		"at the log start":                {0, 0, StateAtLogStart},
		"empty on the source":             {300, 290, StateExact},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				w := newTestFlow(t, 2)
				cut := kadm.Offsets{}
				cut.AddOffset("orders", 1, c.sourceStart, -1)
				_, err := w.a.admin.DeleteRecords(t.Context(), cut)
				must(t, err)
				w.a.commit("billing", 150)
				w.b.commit("billing", 140, c.onTarget)
				w.follow(plan.Options{AllowRewind: true}).expect(2, "billing", c.want, 140, c.onTarget)
			})
		})
	}
}
