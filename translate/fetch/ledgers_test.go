package fetch

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestEpochStartsAreFound(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		l := newLocator(t.Context(), w.clusters(), []planner.TranslationRequest{w.position("g", 0, 550)}, Options{})
		l.readLogOffsets(t.Context(), l.pairs)
		l.readEpochStarts(t.Context(), l.pairs)
		// The log start counts too, because the logs begin with different records.
		if p := l.pairs[0]; !slices.Equal(p.epochStarts, []int64{0, 300}) || p.lacksEpochs {
			t.Errorf("got %v (incomplete: %v), want 0 and 300", p.epochStarts, p.lacksEpochs)
		}
	})
}

// follow remembers the result of a first attempt, which must not stand in for the comparison.
func TestRoundComparesWhatItsFirstAttemptAssumed(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 20_000, every: 19_990})
		request := w.position("g", 0, 20_000)
		request.Syncs.Topics.IsFiltered = true
		l := newLocator(t.Context(), w.clusters(), []planner.TranslationRequest{request}, Options{PageBytes: firstPageBytes})
		l.readSyncs(t.Context())
		l.readLogOffsets(t.Context(), l.pairs)
		l.boundByOffsetSyncs()
		ctx, cancel := l.beginReading(t.Context(), 1)
		defer cancel()
		p, version := l.pairs[0], statefile.LogVersion{TopicID: "id"}
		p.verified, p.todo = new(SyncIndex).verifiedRanges(p, logVersions{version, version}), []int{0}
		l.opts.ComparisonBytes = new(atomic.Int64)
		l.compare(ctx, p, maxRecordsPerCache, &allowance{budget: l.budget, left: l.budget.left()})
		if l.answers[0].UnreadBytes == 0 {
			t.Fatal("the first attempt has read everything")
		}
		l.opts.ComparisonBytes = nil
		l.compareUnreadRanges(ctx)
		if a := l.answers[0]; a.UnreadBytes != 0 || a.RecordMatch.Safe.Grade().Assumptions&proof.AssumeOnlyReplicas != 0 {
			t.Errorf("%d bytes are unread: %+v", a.UnreadBytes, a.RecordMatch.Safe.Grade())
		}
	})
}

func TestCheapestPartitionsAreComparedFirst(t *testing.T) {
	for keepsProgress, want := range map[bool][]int64{false: {10, 30}, true: {10, 30, 70}} {
		l := &locator{opts: Options{KeepsProgress: keepsProgress}, budget: ReadBudget{Bytes: 100 << 20}.newTracker(1)}
		for _, megabytes := range []int64{70, 0, 500, 30, 10} {
			l.pairs = append(l.pairs, &partitionPair{unreadBytes: megabytes << 20})
		}
		var got []int64
		for _, p := range l.affordablePairs(noLimit) {
			got = append(got, p.unreadBytes>>20)
		}
		if !slices.Equal(got, want) {
			t.Errorf("progress kept %v: got %v MB, want %v", keepsProgress, got, want)
		}
	}
}

func TestProducerIDMakesUnreadRangesSuspect(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 10, every: 5})
		other := producer(t, w.b.Cluster, kgo.TransactionalID("other"))
		if err := errors.Join(other.BeginTransaction(), other.ProduceSync(t.Context(), &kgo.Record{Topic: "a.orders"}).FirstErr()); err != nil {
			t.Fatal(err)
		}
		for unread, want := range map[int64]proof.Assumptions{0: 0, 5: proof.AssumeUnknownProducerIsLater} {
			l := newLocator(t.Context(), w.clusters(), []planner.TranslationRequest{w.position("g", 0, 10)}, Options{})
			found := &search.Translation{Unread: account.Unread{Target: unread}, ExpectsNoProducerID: true}
			found.Safe, l.answers[0].RecordMatch = account.Assume(proof.Range{End: 13}, 13, proof.AssumeOnlyReplicas), found
			if l.markUnknownProducers(t.Context()); found.Safe.Grade().Assumptions&proof.Suspect != want {
				t.Errorf("%d unread offsets: %+v", unread, found.Safe.Grade())
			}
		}
	})
}
