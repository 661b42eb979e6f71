package fetch

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func TestPanicsOfAllSearchesEndTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool recordPool
		var begun atomic.Int64
		bug := task.Catch(func() {
			pool.run(10, 2, func() {}, func(_ int, memory *lease) {
				begun.Add(1)
				memory.reserve(maxSharedRecords * denseRecordBytes)
				panic(task.PlantedPanic("in a search"))
			})
		})
		if bug == nil || begun.Load() != 10 {
			t.Errorf("%d searches began, and the run ended with %v", begun.Load(), bug)
		}
	})
}

// Each search would hold a tenth of the shared limit. All must finish, and only the deep ones may exceed it.
func TestSearchesStayWithinTheirMemory(t *testing.T) {
	const searches, pages, pageRecords = 500, 10, maxSharedRecords / 100
	var pool recordPool
	var held, peak, finished atomic.Int64
	pool.run(searches, maxSearches, func() {}, func(i int, memory *lease) {
		for page := range pages {
			if i%50 == 0 && page == 2 {
				memory.exemptFromSharedLimit()
			}
			_, settle := memory.reserve(pageRecords * denseRecordBytes)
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

// oneLargeBatch returns a whole batch, whatever size is asked for, as wire.FetchPage does.
type oneLargeBatch []search.Record

func (b oneLargeBatch) page(_ context.Context, _ kafka.TopicPartition, from int64, size int, _ bool) (*page, error) {
	time.Sleep(80 * time.Millisecond)
	return &page{from: from, next: from + int64(len(b)), size: size, bytes: 800 << 10, recs: b}, nil
}

func TestOversizedBatchesStayWithinThePool(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		batch := make(oneLargeBatch, 50_000) // 16 bytes a record
		for i := range batch {
			batch[i].Offset = int64(i)
		}
		var pool recordPool
		peak, budget := 0, ReadBudget{}.newTracker(0)
		pool.run(250, maxSearches, func() {}, func(_ int, memory *lease) {
			a := &allowance{budget: budget, memory: memory, left: 1 << 30}
			for range 2 { // source, then target
				if _, _, err := newCache(kafka.TopicPartition{}, batch, firstPageBytes, maxCachedRecords/16).read(t.Context(), 0, 10, a); err != nil {
					t.Error(err)
				}
				pool.mu.Lock()
				peak = max(peak, pool.held)
				pool.mu.Unlock()
			}
		})
		if limit := maxSharedRecords + maxCachedRecords; peak > limit {
			t.Errorf("%d records (%d MB) were held; the stated limits add up to %d", peak, peak*48>>20, limit)
		}
	})
}

func TestADistantClusterGetsMoreSearches(t *testing.T) {
	for roundTrip, want := range map[time.Duration]int{0: 96, 300 * time.Microsecond: 96, 5 * time.Millisecond: 336, 80 * time.Millisecond: 1024} {
		if got := searchesAt(roundTrip); got != want {
			t.Errorf("%s: %d searches, want %d", roundTrip, got, want)
		}
	}
}
