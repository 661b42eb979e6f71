package follow

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestAnEndedEpochIsIgnoredOnceTheGroupAdvancesUnderIt(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.ShufflePartitionLeaders()
		w.a.dial()
		w.write(0, 200)
		w.mirror(0, 300, 500)
		w.a.commitWith(0, "", "sarama", 400)
		f := w.follow(careful)
		f.expect(0, "sarama", StateInexact, 290)
		f.assertLogged("gets up to 100 duplicates")
		w.a.commitWith(0, "", "sarama", 450)
		f.expect(2, "sarama", StateExact, 440)
		f.after(2 * recheckEvery)
		f.expect(2, "sarama", StateExact, 440)
	})
}
