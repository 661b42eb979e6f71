package follow

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// grow replicates 300 more records, with offset syncs at the hundreds, and commits 30 below the log end.
func (w *testFlow) grow() {
	w.write(0, 300)
	w.mirror(0, w.ends[0]-300, w.ends[0])
	w.a.commitWith(0, "", "billing", w.ends[0]-30)
}

// beginBusy leaves the group at offset 870, and at 791 on the target.
func beginBusy(t *testing.T) (*testFlow, *testFollower) {
	w := newTestFlow(t, 1)
	w.a.commit("billing", 270)
	f := w.follow(careful)
	f.expect(0, "billing", StateExact, 260)
	w.grow()
	f.expect(4, "billing", StateExact, 560)
	w.grow()
	f.expect(4, "billing", StateBusy, 791)
	return w, f
}

func TestBusyGroupCostsNoReadAndIsExactAtRest(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		onSource, onTarget := w.a.countFetches(new(atomic.Int64)), w.b.countFetches(new(atomic.Int64))
		for n := range int64(4) {
			w.grow()
			r := f.expect(4, "billing", StateBusy, 1091+300*n)
			if g := r.Groups[0]; r.HealthyCount() != 1 || g.HasChanged || g.OffsetDistance != 69 || !g.LastInSync.Equal(w.now) {
				t.Errorf("%+v", g)
			}
		}
		f.expect(4, "billing", StateBusy, 1991)
		if e := w.stored("billing"); e.Verdict != exactness.AtOffsetSync || e.Level != proof.Bounded || e.CountedTarget() != 2060 {
			t.Errorf("saved %+v", e)
		}
		if n := onSource.Load() + onTarget.Load(); n != 0 {
			t.Errorf("%d fetches", n)
		}
		f.expect(6, "billing", StateExact, 2060)
		if e := w.stored("billing"); !e.IsExact() || e.Level != proof.Proved {
			t.Errorf("saved %+v", e)
		}
	})
}

func TestBusyGroupIsHeldBeforeAnotherProducersRecord(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		w.b.produce(records(w.b.topic, 0, 9000, 9001)...)
		w.grow()
		f.expect(4, "billing", StateInexact, 890)
		w.grow()
		f.expect(4, "billing", StateInexact, 890)
	})
}

func TestBusyGroupIsComparedOnceTheLogsDoNotBalance(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		w.write(0, 100) // never replicated
		w.grow()
		f.expect(4, "billing", StateExact, 1160)
		w.grow()
		f.expect(4, "billing", StateExact, 1460)
	})
}

func TestBusyGroupFallsBehindWithoutReplication(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		for _, state := range []State{StateWaitingForReplication, StateWaitingForReplication, StateReplicationLagging} {
			w.write(0, 300)
			w.a.commit("billing", w.ends[0]-30)
			f.expect(20, "billing", state, 791)
		}
		if lag := w.readState().Lags()[kafka.TopicPartition{Topic: "orders"}]; lag.Offsets != 900 {
			t.Errorf("the state file has a lag of %d", lag.Offsets)
		}
	})
}

func TestBusyGroupBecomesExactAfterACleanElection(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		w.a.commit("billing", 870)
		w.a.ShufflePartitionLeaders()
		f.expect(10, "billing", StateExact, 860)
	})
}

func TestSlowerCommitIsExactAtOnce(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		w.a.commit("billing", 880)
		f.expect(4, "billing", StateExact, 870)
	})
}

// The commit has no leader epoch, and the source has grown past it again with other records, which begin at 490 on the target.
func TestTruncationAdvancesNoBusyGroupPastNewRecords(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, truncate := truncatable(t)
		w.a.commit("billing", 50)
		f := w.follow(careful)
		f.expect(0, "billing", StateExact, 40)
		w.a.commit("billing", 260)
		f.expect(4, "billing", StateExact, 250)
		w.a.commit("billing", 470)
		f.expect(4, "billing", StateBusy, 391)
		truncate()
		w.regrow(1, 300)
		for range 3 {
			if f.after(time.Minute); w.b.offsets("billing")[0] != 391 {
				t.Fatalf("at %v", w.b.offsets("billing"))
			}
		}
	})
}

func TestBusyGroupWithAStaleEpochCostsNoRead(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		w.a.ShufflePartitionLeaders()
		w.a.dial()
		for range 4 {
			w.grow()
			f.after(4 * time.Second)
		}
		w.grow()
		f.expect(4, "billing", StateBusy, 2291)
	})
}

func TestBusyGroupIsBusyInEachPartitionThatAdvancesFar(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		for p := range int32(2) {
			w.write(p, 300)
			w.mirror(p, 300, 600)
		}
		w.a.commit("billing", 570, 200)
		f.expect(4, "billing", StateExact, 560, 190)
		w.a.commit("billing", 580, 570)
		f.expect(4, "billing", StateBusy, 570, 491)
	})
}

func TestOneLargeAdvanceAfterARestIsExact(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginBusy(t)
		f.expect(10, "billing", StateExact, 860)
		w.grow()
		f.expect(50, "billing", StateExact, 1160)
	})
}
