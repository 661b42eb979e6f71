package follow

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestAbandonedGroupStaysHealthyWhileRetentionPassesIt(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 50)
		f := w.follow(careful)
		f.expect(0, "billing", StateExact, 40)
		must(t, w.a.DeleteRecords("orders", 0, 100))
		must(t, w.b.DeleteRecords("a.orders", 0, 120))
		f.expect(30, "billing", StateAtLogStart, 120)

		w.a.run(map[string]int64{"orders": -1})
		must(t, w.b.DeleteRecords("a.orders", 0, 130))
		f.expect(30, "billing", StateInexact, 130)
	})
}
