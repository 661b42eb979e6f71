package fetch

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

const (
	// maxSearches is the most partitions that are searched at once. Their fetches are combined into shared requests.
	// The round trips to a distant cluster then depend on the steps of one search, and not on the number of partitions.
	maxSearches = 1024
	// nearSearches keep the cores busy if the clusters are near. More would only hold more responses in memory.
	nearSearches = 96
	// searchesPerMs is how many more it takes to hide a millisecond of round-trip time.
	searchesPerMs = 48
	// maxSharedRecords limits the records that all concurrent searches together have cached or are fetching. They take
	// about 36 MB, and twice that while they are being compared.
	maxSharedRecords = 768 << 10
	// maxDeepSearches is how many searches may exceed maxSharedRecords. These "deep" searches are limited only by the
	// size of their own caches, so that some search can always finish.
	maxDeepSearches = 8
	// denseRecordBytes is the size of a well compressed record, which is assumed until pages have been read.
	denseRecordBytes = 16
	minKeptRecords   = 2048
)

// searchesAt returns how many partitions to search at once, given the round-trip time to the farther cluster.
func searchesAt(roundTrip time.Duration) int {
	return min(nearSearches+searchesPerMs*int(roundTrip.Milliseconds()), maxSearches)
}

// recordPool limits the number of records that concurrent searches hold in memory. A search that would exceed the limit
// waits, and the oldest waiting search continues first. The zero value is ready to use.
type recordPool struct {
	mu      sync.Mutex
	held    int // records cached or awaited by all searches
	deep    int
	started int
	waiting []reservation // oldest search first

	requestedBytes, fetchedRecords int64
}

// lease is one search's part of a recordPool. A nil lease has no limit.
type lease struct {
	pool   *recordPool
	age    int
	held   int
	isDeep bool
}

type reservation struct {
	lease   *lease
	records int
	granted chan struct{}
}

// run calls search for 0 to n-1, starting them in that order, at most limit at once. It calls awaitTurn before each.
func (p *recordPool) run(n, limit int, awaitTurn func(), search func(i int, memory *lease)) {
	var searches task.ErrGroup
	searches.SetLimit(limit)
	for i := range n {
		awaitTurn()
		p.started++
		memory := &lease{pool: p, age: p.started}
		searches.Go(func() error {
			defer memory.release() // also after a panic, since other searches may wait for it
			search(i, memory)
			return nil
		})
	}
	_ = searches.Wait()
}

// reserve waits until there is room for the records of a fetch of this many bytes. A fetch returns a whole batch however large, so
// the caller may keep at most limit records of it. It then calls settle with the number of records fetched, and the number by which the
// search's caches grew.
func (l *lease) reserve(bytes int) (limit int, settle func(fetched, growth int)) {
	if l == nil {
		return math.MaxInt, func(int, int) {}
	}
	p := l.pool
	expected := p.expectedRecords(bytes)
	if limit = max(2*expected, minKeptRecords); l.await(expected) {
		limit = math.MaxInt
	}
	return limit, func(fetched, growth int) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.requestedBytes += int64(bytes)
		p.fetchedRecords += int64(fetched)
		l.add(growth - expected)
		p.grant()
	}
}

func (p *recordPool) expectedRecords(bytes int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.requestedBytes == 0 {
		return bytes / denseRecordBytes
	}
	return int(float64(bytes) * float64(p.fetchedRecords) / float64(p.requestedBytes))
}

// exemptFromSharedLimit waits until the search is exempt from the shared limit. Call it before taking a lock that other searches may wait for.
func (l *lease) exemptFromSharedLimit() {
	const tooMany = maxSharedRecords + 1
	if l != nil {
		l.await(tooMany)
		l.pool.mu.Lock()
		defer l.pool.mu.Unlock()
		l.add(-tooMany)
		l.pool.grant()
	}
}

// await blocks until the pool has room for this many more records. It reports whether the search was already exempt
// from the shared limit, and so did not have to wait.
func (l *lease) await(records int) (isDeep bool) {
	p := l.pool
	p.mu.Lock()
	if l.isDeep {
		l.add(records)
		p.mu.Unlock()
		return true
	}
	r := reservation{l, records, make(chan struct{})}
	i, _ := slices.BinarySearchFunc(p.waiting, l.age, func(x reservation, age int) int { return x.lease.age - age })
	p.waiting = slices.Insert(p.waiting, i, r)
	p.grant()
	p.mu.Unlock()
	<-r.granted
	return false
}

// add changes the number of records that the search holds. The pool's mutex must be held.
func (l *lease) add(records int) {
	l.held += records
	l.pool.held += records
}

func (l *lease) release() {
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.add(-l.held); l.isDeep {
		p.deep--
	}
	p.grant()
}

// grant lets waiting searches go on, as far as there is room. p.mu must be held.
func (p *recordPool) grant() {
	for len(p.waiting) > 0 {
		r := p.waiting[0]
		if p.held+r.records > maxSharedRecords && !r.lease.isDeep { // a search that samples a topic has several reservations
			if p.deep == maxDeepSearches {
				return
			}
			r.lease.isDeep = true
			p.deep++
		}
		r.lease.add(r.records)
		p.waiting = p.waiting[1:]
		close(r.granted)
	}
}
