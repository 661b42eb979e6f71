package search

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// changed returns a partition of 400 keyless records, replicated from target offset 100 with values changed as by a transformation. apart
// shifts the target timestamps.
func changed(apart int64) *testPair {
	w := &testPair{}
	for i := range int64(400) {
		w.src.rs = append(w.src.rs, Record{Offset: i, Time: 1000 * i, Value: uint64(i), Flags: NullKey})
		w.dst.rs = append(w.dst.rs, Record{Offset: 100 + i, Time: 1000*i + apart, Value: uint64(100_000 + i), Flags: NullKey})
		if i%50 == 0 {
			w.syncs = append(w.syncs, syncstore.Sync{Upstream: i, Downstream: 100 + i})
		}
	}
	w.src.page, w.src.bounds = 100, Bounds{LastStable: 400, End: 400}
	w.dst.page, w.dst.bounds = 100, Bounds{Start: 100, LastStable: 500, End: 500}
	return w
}

// TestChangedValues: records with transformed values but equal timestamps do not contradict the offset syncs, so their bounds apply. With
// different timestamps the records count as different.
func TestChangedValues(t *testing.T) {
	for _, c := range []struct {
		apart   int64
		refuted bool
	}{{0, false}, {7_000_000, true}} {
		w := changed(c.apart)
		a, err := NewLocator(&w.src, &w.dst, w.syncs, Options{}).Translate(230)
		if err != nil {
			t.Fatal(err)
		}
		if a.AreSyncsRefuted != c.refuted || a.Offset > 330 || a.Verdict >= Exact && a.Offset != 330 {
			t.Errorf("apart by %d ms: %+v", c.apart, a)
		}
	}
}
