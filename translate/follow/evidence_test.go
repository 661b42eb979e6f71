package follow

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// halfAssumed commits offsets 150 and 200 for the group billing. The leader epoch of the first commit cannot be checked.
func halfAssumed(t *testing.T) *testFlow {
	w := newTestFlow(t, 2)
	w.a.commit("billing", 150, 200)
	w.a.commitWith(0, "", "billing", 150)
	w.a.ShufflePartitionLeaders()
	w.a.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetForLeaderEpoch}, Err: kerr.TopicAuthorizationFailed, Count: -1})
	return w
}

func TestEachPartitionHasItsEvidenceLevel(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := halfAssumed(t)
		f := w.follow(careful)
		f.log.Verbose = true
		r := f.expect(0, "billing", StateExact, 140, 190)
		f.assertLogged("set billing: a.orders-0 none -> 140 (assumed), a.orders-1 none -> 190\n")
		f.assertLogged("offsets in a.orders are assumed to skip nothing, which holds if the source log was not truncated below the committed offset\n")
		f.assertLogged("2 offsets written; 1 offset assumed (safe if the logged assumption holds)\n")
		(&EventLog{Writer: &f.output, JSON: true, Verbose: true}).WriteReport(r)
		f.assertLogged(`"evidenceLevel":"assumed","assumptions":"not-truncated"}`)
		f.assertLogged(`"evidenceLevel":"proved"}`)
		f.assertLogged(`"evidenceLevels":{"assumed":1,"proved":1}`)

		w.a.commitWith(0, "", "billing", 140) // the second partition's result is cached
		f.after(2 * time.Second)
		want := []proof.Grade{{Level: proof.Assumed, Assumptions: proof.AssumeSourceNotTruncated}, {Level: proof.Proved}}
		if got := w.readState().Positions; !slices.EqualFunc(got, want, func(p statefile.Entry, g proof.Grade) bool { return p.Grade == g }) {
			t.Errorf("%s", w.state)
		}
	})
}

func TestRequireProofLeavesOnlyTheAssumedPartitionUnwritten(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		f := halfAssumed(t).follow(plan.Options{RequireProof: true})
		f.expect(0, "billing", StateRefused, 190)
		f.assertLogged("DEGRADED billing (refused): a.orders-0 is not written because of --require-proof: offset 140 is assumed")
	})
}

func TestSummaryIsDegradedWhileAnOffsetIsSuspect(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		cached := &f.groups["billing"].translations[0]
		cached.safe = cached.safe.Assuming(proof.AssumeEarlierReplicator)
		w.a.commit("billing", 150, 210)
		for range 2 { // the second round translates nothing
			if r := f.expect(60, "billing", StateExact, 140, 200); r.health() != degraded {
				t.Errorf("%s\n%s", r.health(), f.output.String())
			}
		}
		f.assertLogged("may skip records of other producers")
		f.assertLogged("1 offset suspect")
	})
}

func TestSaysWhenMirrorMakerHasMovedAHeldGroup(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.b.produce(records(w.b.topic, 0, 9000, 9005)...)
		w.write(0, 100)
		w.mirror(0, 300, 400)
		w.a.commit("billing", 350)
		f.expect(2, "billing", StateInexact, 290, 190)
		w.checkpoint("billing", 350, 345)
		w.b.commit("billing", 345)
		f.expect(2, "billing", StateWouldSkipRecords, 345, 190)
		f.assertLogged("follow cannot hold it at 290, because MirrorMaker 2 moves it to its checkpoint 345. " +
			"a.orders-0 has records that the source does not have")
	})
}

func TestRefilledTargetIsSuspectWithoutAStateFile(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 150)
		_, err := w.b.admin.DeleteTopic(t.Context(), w.b.topic)
		must(t, err)
		must(t, w.b.CreateTopic(w.b.topic, 1, nil))
		w.b.dial()
		w.b.produce(records(w.b.topic, 0, 9000, 9400)...)
		f := w.follow(careful)
		f.log.WriteReport(f.after(0))
		f.assertLogged("as after a topic was recreated")
		f.assertLogged("1 offset suspect")
	})
}
