package ranges

import (
	"runtime"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// TestSyncFilterEvictsOldRuns: after many restarts only the newest runs are kept, and no bound is returned where an evicted run may have
// got further.
func TestSyncFilterEvictsOldRuns(t *testing.T) {
	ss := NewSyncSelector([]int64{5, 950})
	ss.Add(syncstore.Sync{Upstream: 0, Downstream: 0})
	ss.Add(syncstore.Sync{Upstream: 900, Downstream: 900})
	down := int64(950)
	for range maxRuns {
		ss.Add(syncstore.Sync{Upstream: 0, Downstream: down})
		ss.Add(syncstore.Sync{Upstream: 10, Downstream: down + 10})
		down += 11
	}
	dropped, furthest := ss.EvictedRunCountAndReach()
	if dropped != 1 || furthest != 998 || len(ss.KeptSyncs()) != 2*maxRuns {
		t.Fatalf("%d epochs dropped, furthest %d, %d syncs kept", dropped, furthest, len(ss.KeptSyncs()))
	}
	ends := LogEnds{Source: 5000, Target: 5000}
	for _, u := range []int64{5, 950} {
		if got, ok := ss.Locate(u, ends); ok {
			t.Errorf("%d: %s, though the dropped epoch went further", u, formatBound(got, ok))
		}
	}
	ss.Add(syncstore.Sync{Upstream: 998, Downstream: down + 1000})
	if got, ok := ss.Locate(950, ends); ok {
		t.Errorf("%s, though the dropped epoch may have gone as far", formatBound(got, ok))
	}
	ss.Add(syncstore.Sync{Upstream: 1100, Downstream: down + 1102})
	if got := formatBound(ss.Locate(950, ends)); got != "[1654,2654]" {
		t.Errorf("gone further than the dropped epoch: %s", got)
	}
}

func TestSyncFilterKeepsFewSyncs(t *testing.T) {
	var positions []int64
	for i := range int64(100) {
		positions = append(positions, i*7919)
	}
	ss := NewSyncSelector(positions)
	for i := range int64(1_000_000) {
		ss.Add(syncstore.Sync{Upstream: i, Downstream: 2 * i}) // the shift changes with every offset sync
	}
	if n := len(ss.KeptSyncs()); n < 1000 || n > 100*(nearBelow+nearAbove)+100 {
		t.Errorf("%d syncs kept for 100 positions", n)
	}
}

// BenchmarkBrackets filters ten million offset syncs for a thousand source offsets.
func BenchmarkBrackets(b *testing.B) {
	const n, asked = 10_000_000, 1000
	var positions []int64
	for i := range int64(asked) {
		positions = append(positions, i*(n*101/asked)+17)
	}
	var kept int
	var before, after runtime.MemStats
	for b.Loop() {
		runtime.GC()
		runtime.ReadMemStats(&before)
		x := NewSyncSelector(positions)
		for i := range int64(n) {
			x.Add(syncstore.Sync{Upstream: i * 101, Downstream: i*101 + i/50, Offset: i})
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		kept = len(x.KeptSyncs())
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/sync")
	b.ReportMetric(float64(int64(after.HeapAlloc)-int64(before.HeapAlloc))/1024, "KiB")
	b.ReportMetric(float64(kept), "kept")
}
