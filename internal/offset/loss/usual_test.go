package loss

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// amongTransactions returns 1,000 transactions of 100 records, by their first and last offset sync and the tracked holes. The
// transaction at an index also lacks a number of records.
func amongTransactions(lacking map[int]int64) Evidence {
	var tracker Tracker
	var last syncstore.Sync
	for i := range 1000 {
		next := syncstore.Sync{Upstream: last.Upstream + 101 + lacking[i], Downstream: last.Downstream + 100}
		tracker.Add(last, next)
		last = next
	}
	e := evidenceOf(Markers, 0, 0, last.Upstream, last.Downstream)
	e.Tracked = tracker.Holes
	return e
}

func TestTrackerKeepsTheMostUnusualSmallHoles(t *testing.T) {
	lacking := map[int]int64{2: 60}
	if tracked := amongTransactions(nil).Tracked; len(tracked) != 0 {
		t.Errorf("among equal holes: %v", tracked)
	}
	for i := 100; i < 200; i++ {
		lacking[i] = 6
	}
	if tracked := amongTransactions(lacking).Tracked; len(tracked) != maxSmall || tracked[0].Size() != 61 {
		t.Errorf("among others that stand out: %v", tracked)
	}
}

func TestHoleThatStandsOutIsReadFirst(t *testing.T) {
	e := amongTransactions(map[int]int64{500: 60})
	e.ToleratesErrors = true
	if got := Find(e).Suspicion(0, 0); got.Doubt != MayBeDropped || !got.IsUrgent {
		t.Errorf("got %+v", got)
	}
	var read []proof.Range
	withOneMarker := func(from, to int64) (int64, int64, bool) {
		read = append(read, proof.Range{Start: from, End: to})
		return to - from - 1, to, true
	}
	holes := Find(e).Settle(Reading{Count: withOneMarker, Log: e.Source, Depth: OnlyUrgent})
	if got := holes.MissingFrom(0).Min; got != 60 || len(read) != 1 || read[0] != (proof.Range{Start: 50_500, End: 50_661}) {
		t.Errorf("%d records are missing, after reading %v", got, read)
	}
}

func TestAbortedTransactionMakesThoseLikeItOrdinary(t *testing.T) {
	e := amongTransactions(map[int]int64{100: 60, 200: 50, 300: 70})
	e.Excuse, e.ToleratesErrors = Aborts, true
	reads := 0
	withReplicasOnly := func(_, to int64) (int64, int64, bool) {
		reads++
		return 100, to, true
	}
	holes := Find(e).Settle(Reading{Count: withReplicasOnly, Log: e.Source, Depth: OnlyUrgent})
	if got := holes.Suspicion(0, 0); reads != 1 || got.Doubt != AmongMarkers {
		t.Errorf("%+v after %d reads", got, reads)
	}
}

func TestSampleWithTooFewMarkersMakesALongHoleUrgent(t *testing.T) {
	for _, c := range []struct {
		excuse   Excuse
		markers  int64 // in the first quarter of a hole of 80 offsets
		isUrgent bool
	}{{Markers, 0, true}, {Markers, 5, true}, {Markers, 18, false}, {Aborts, 0, true}, {Aborts, 5, false}, {Compaction, 0, false}} {
		e := evidenceOf(c.excuse, 0, 0, 2000, 1920)
		sampled := Between(proof.OffsetPair{}, proof.OffsetPair{Source: 2000, Target: 1920})
		sampled.Counted, sampled.Records = proof.Range{End: 500}, 500-c.markers
		e.Counted = []Hole{sampled}
		if got := Find(e).Suspicion(0, 0); got.IsUrgent != c.isUrgent {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// A sample of this length would meet few markers by chance, so their absence alone says little.
func TestSmallHoleIsReadUntilItShowsAMarker(t *testing.T) {
	for markers, wantUrgent := range map[int64]bool{0: true, 1: false} {
		e := evidenceOf(Markers, 0, 0, 8005, 7992)
		sampled := Between(proof.OffsetPair{}, proof.OffsetPair{Source: 8005, Target: 7992})
		sampled.Counted, sampled.Records = proof.Range{End: 600}, 600-markers
		e.Counted = []Hole{sampled}
		if got := Find(e).Suspicion(0, 0); got.IsUrgent != wantUrgent {
			t.Errorf("with %d markers: %+v", markers, got)
		}
	}
}
