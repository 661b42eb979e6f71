package fetch

import (
	"slices"
	"sync"
)

const (
	// maxSearches is the most searches that run at once. Their fetches share requests, so that a distant cluster costs round trips for
	// the depth of a search and not for the number of partitions.
	maxSearches = 1024
	// maxSharedRecords limits the records that these searches hold or await together: about 20 MB, and twice that in comparisons.
	maxSharedRecords = 400 << 10
	// maxDeepSearches is how many searches may read on beyond that limit, each within its own cache size. So one can always finish.
	maxDeepSearches = 8
	// denseRecordBytes is the size of a well compressed record, which is assumed until pages have been read.
	denseRecordBytes = 16
)

// recordPool bounds the memory of concurrent searches. A search that would exceed the bound waits, and the oldest goes on first. The zero
// value is ready to use.
type recordPool struct {
	mu      sync.Mutex
	held    int // records cached or awaited by all searches
	deep    int
	started int
	waiting []*lease // oldest first

	requestedBytes, fetchedRecords int64
}

// lease is one search's part of a recordPool. Only that search's goroutine may use it. A nil lease has no limit.
type lease struct {
	pool     *recordPool
	age      int
	held     int
	expected int // records reserved for the current fetch
	isDeep   bool
	granted  chan struct{}
}

// runSearches calls search for 0 to n-1, starting them in that order, at most limit at once.
func (p *recordPool) runSearches(n, limit int, search func(i int, memory *lease)) {
	type job struct {
		i      int
		memory *lease
	}
	jobs := make(chan job)
	var workers sync.WaitGroup
	for range min(n, limit) {
		workers.Go(func() {
			for j := range jobs {
				search(j.i, j.memory)
				j.memory.release()
			}
		})
	}
	for i := range n {
		p.started++
		jobs <- job{i, &lease{pool: p, age: p.started}}
	}
	close(jobs)
	workers.Wait()
}

// reserve waits until there is room for the records of a fetch of this many bytes.
func (l *lease) reserve(bytes int) {
	if l == nil {
		return
	}
	l.pool.mu.Lock()
	expected := bytes / denseRecordBytes
	if p := l.pool; p.requestedBytes > 0 {
		expected = int(float64(bytes) * float64(p.fetchedRecords) / float64(p.requestedBytes))
	}
	l.awaitAndUnlock(expected)
}

// makeDeep waits until the search is exempt from the shared limit. Call it before taking a lock that other searches may wait for.
func (l *lease) makeDeep() {
	if l != nil {
		l.pool.mu.Lock()
		l.awaitAndUnlock(maxSharedRecords + 1)
		l.settle(0, 0, 0)
	}
}

func (l *lease) awaitAndUnlock(expected int) {
	p := l.pool
	if l.expected = expected; l.isDeep {
		p.held += expected
		p.mu.Unlock()
		return
	}
	if l.granted == nil {
		l.granted = make(chan struct{}, 1)
	}
	i, _ := slices.BinarySearchFunc(p.waiting, l.age, func(x *lease, age int) int { return x.age - age })
	p.waiting = slices.Insert(p.waiting, i, l)
	p.grant()
	p.mu.Unlock()
	<-l.granted
}

// settle replaces the reservation for a fetch by the number of records by which the search's caches grew.
func (l *lease) settle(requestedBytes, fetchedRecords, growth int) {
	if l == nil {
		return
	}
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requestedBytes += int64(requestedBytes)
	p.fetchedRecords += int64(fetchedRecords)
	p.held += growth - l.expected
	l.held, l.expected = l.held+growth, 0
	p.grant()
}

func (l *lease) release() {
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held -= l.held; l.isDeep {
		p.deep--
	}
	p.grant()
}

// grant lets waiting searches go on, as far as there is room. p.mu must be held.
func (p *recordPool) grant() {
	for len(p.waiting) > 0 {
		l := p.waiting[0]
		if p.held+l.expected > maxSharedRecords {
			if p.deep == maxDeepSearches {
				return
			}
			l.isDeep = true
			p.deep++
		}
		p.held += l.expected
		p.waiting = p.waiting[1:]
		l.granted <- struct{}{}
	}
}
