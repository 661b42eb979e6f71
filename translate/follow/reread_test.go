package follow

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// newKeyedFlow has a compacted topic. From offset 300 on, it has rounds of the same 50 keys.
func newKeyedFlow(t *testing.T, rounds int64) *testFlow {
	w := newTestFlow(t, 1)
	settings := []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("compact")}, {Name: "retention.ms", Value: new("-1")}}
	for _, c := range []*testCluster{w.a, w.b} {
		_, err := c.admin.AlterTopicConfigs(t.Context(), settings, c.topic)
		must(t, err)
	}
	keyed := func(topic string, from int64) []*kgo.Record {
		rs := records(topic, 0, from, from+50)
		for i, r := range rs {
			r.Key = fmt.Append(nil, i)
		}
		if from == 300 {
			rs[0].Key = []byte("never replaced") // the embedded broker would otherwise move the log start
		}
		return rs
	}
	for range rounds {
		from := w.ends[0]
		replicas := keyed(w.b.topic, from)
		w.a.produce(keyed(w.a.topic, from)...)
		w.b.produce(replicas...)
		w.sync(0, from, replicas[0].Offset)
		w.ends[0] += 50
	}
	return w
}

func TestOffsetAboveCompactedRecordsIsNoSkip(t *testing.T) {
	for name, rounds := range map[string]int64{"counted": 10, "too far to count": maxMarkerGap/50 + 10} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w := newKeyedFlow(t, rounds)
				w.a.commit("billing", 360)
				f := w.follow(careful)
				f.expect(0, "billing", StateExact, 350)
				w.a.Compact()
				w.b.Compact()
				firstSurvivor := w.ends[0] - 110 // the last round is in the active segment, and replaces nothing yet
				w.b.commit("billing", firstSurvivor)
				r := f.after(2 * time.Second)
				if !stateOf(r, "billing").IsHealthy() || strings.Contains(string(w.state), "usedOnTarget") {
					t.Errorf("%+v\n%s", r.Groups, w.state)
				}
				if got := w.stored("billing").Target; got != firstSurvivor {
					t.Errorf("the state file has offset %d, want %d", got, firstSurvivor)
				}
				w.b.commit("billing", firstSurvivor+1)
				f.expect(2, "billing", StateWouldSkipRecords, firstSurvivor+1)
			})
		})
	}
}

func TestRecordsAreReadAgainOnlyForANewSkip(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newKeyedFlow(t, 4)
		w.a.commit("billing", 310)
		w.a.commit("idle", 320)
		f := w.follow(careful)
		f.expect(0, "billing", StateExact, 300)
		onSource, onTarget := w.a.countFetches(new(atomic.Int64)), w.b.countFetches(new(atomic.Int64))
		fetches := func() int64 { return onSource.Swap(0) + onTarget.Swap(0) }
		for commit := int64(315); commit < 450; commit += 5 {
			w.checkpoint("billing", commit-5, commit-15)
			w.a.commit("billing", commit)
			f.expect(4, "billing", StateExact, commit-10)
		}
		if n := fetches(); n != 0 {
			t.Errorf("%d fetches in quiet rounds", n)
		}

		w.b.commit("billing", 470)
		if f.expect(4, "billing", StateWouldSkipRecords, 470); fetches() == 0 {
			t.Error("the skip is claimed from stored fingerprints")
		}
		for range 20 {
			f.expect(10, "billing", StateWouldSkipRecords, 470)
		}
		if n := fetches(); n != 0 {
			t.Errorf("%d fetches for a skip that is known", n)
		}
	})
}

// While MirrorMaker 2 is stopped, follow reads records that compaction then removes. They are never replicated.
func TestRecordsCompactedBeforeReplicationAreNotMissing(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newKeyedFlow(t, 1)
		keyed := func(topic string, from int64) []*kgo.Record {
			rs := records(topic, 0, from, from+50)
			for i, r := range rs {
				r.Key = fmt.Append(nil, "later", i)
			}
			return rs
		}
		for _, from := range []int64{350, 400, 450} {
			w.a.produce(keyed(w.a.topic, from)...)
		}
		w.a.commit("billing", 310)
		w.a.commit("ahead", 360)
		f := w.follow(careful)
		f.expect(0, "billing", StateExact, 300)

		w.a.Compact()
		for _, from := range []int64{400, 450} {
			replicas := keyed(w.b.topic, from)
			w.b.produce(replicas...)
			w.sync(0, from, replicas[0].Offset)
		}
		w.a.commit("billing", 320)
		f.expect(4, "billing", StateExact, 310)
		if harm := w.stored("billing").Harm; harm.Missing != 0 {
			t.Errorf("%+v", harm)
		}
	})
}

// newFlowWithOldValues has 50 records on the target, from offset 340, that newer values of their keys have replaced. The
// source has only the newer ones, as after a failback. billing has consumed none of them.
func newFlowWithOldValues(t *testing.T) *testFlow {
	w := newKeyedFlow(t, 1)
	keyed := func(topic string, from int64) []*kgo.Record {
		rs := records(topic, 0, from, from+50)
		for i, r := range rs {
			r.Key = fmt.Append(nil, "later", i)
		}
		return rs
	}
	w.b.produce(keyed(w.b.topic, 1000)...)
	w.a.produce(keyed(w.a.topic, 350)...)
	w.b.produce(keyed(w.b.topic, 350)...)
	w.sync(0, 350, 390)
	w.ends[0] = 400
	w.write(0, 50)
	w.mirror(0, 400, 450)
	w.a.commit("billing", 310)
	return w
}

var fewDuplicates = plan.Options{MaxDuplicates: 10}

func TestGroupIsNotHeldBeforeCompactedRecords(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newFlowWithOldValues(t)
		w.a.commit("early", 420)
		f := w.follow(fewDuplicates)
		f.expect(0, "early", StateRefused, 340)
		w.b.Compact()
		w.a.commit("billing", 430)
		f.expect(4, "billing", StateExact, 470)
	})
}

func TestHoldEndsAfterCompaction(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newFlowWithOldValues(t)
		w.a.commit("billing", 430)
		f := w.follow(fewDuplicates)
		f.expect(0, "billing", StateRefused, 340)
		fetches := w.b.countFetches(new(atomic.Int64))
		w.b.Compact()
		for range 29 {
			f.expect(10, "billing", StateRefused, 340)
		}
		if n := fetches.Load(); n != 0 {
			t.Errorf("%d fetches for a hold that is known", n)
		}
		f.expect(20, "billing", StateExact, 470)
	})
}
