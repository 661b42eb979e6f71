package fetch

import (
	"runtime"
	"sync/atomic"
	"testing"
)

// Each search would hold a tenth of the shared limit. All must finish, and only the deep ones may exceed it.
func TestSearchesStayWithinTheirMemory(t *testing.T) {
	const searches, pages, pageRecords = 500, 10, maxSharedRecords / 100
	var pool recordPool
	var held, peak, finished atomic.Int64
	pool.runSearches(searches, maxSearches, func(i int, memory *lease) {
		for page := range pages {
			if i%50 == 0 && page == 2 {
				memory.makeDeep()
			}
			settle := memory.reserve(pageRecords * denseRecordBytes)
			for now, before := held.Add(pageRecords), peak.Load(); now > before && !peak.CompareAndSwap(before, now); {
				before = peak.Load()
			}
			runtime.Gosched()
			settle(pageRecords, pageRecords)
		}
		held.Add(-pages * pageRecords)
		finished.Add(1)
	})
	if limit := int64(maxSharedRecords + maxDeepSearches*pages*pageRecords); peak.Load() > limit || finished.Load() != searches {
		t.Errorf("%d searches finished with up to %d records; the limit is %d", finished.Load(), peak.Load(), limit)
	}
	if pool.held != 0 || pool.deep != 0 {
		t.Errorf("%d records and %d deep searches are left", pool.held, pool.deep)
	}
}
