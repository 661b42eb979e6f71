package compare

import (
	"sync"
	"unsafe"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// Throughput from a distant cluster is the data in flight divided by the round-trip time. So the limits are on memory, not on the number of
// partitions: hundreds of small partitions are read at once, or about twenty large ones.
const (
	maxFetchBytes     = 32 << 20 // of all fetches in flight
	maxMatcherBytes   = 44 << 20 // the buffers of all partitions being read
	maxLargePageBytes = 16 << 20 // additional buffers, for fetches with more than pageRecords records
	maxUnpairedRows   = 1 << 17  // beyond this total, all topics sort on disk
	maxKeptRecords    = 1 << 19  // 24 MB of fingerprints, of all compacted source partitions

	// maxStartedBytes and maxStarted limit the topics in progress, by estimated memory and by number. More topics are
	// started than can be read at once, so that their offset lookups overlap the reading of others. Starting all topics
	// would give retention time to delete the offsets that were looked up.
	maxStartedBytes = 3 * maxMatcherBytes
	maxStarted      = 256

	maxLookups           = 2048 // partitions whose offsets are looked up at once
	maxSampledPartitions = 64
)

// The number of records that a page buffer holds at first, and at most.
const (
	minPageRecords = 256
	pageRecords    = 6144
	maxPageRecords = 32768
)

const (
	streamRecordBytes = int64(unsafe.Sizeof(record{}))
	pageRecordBytes   = int64(unsafe.Sizeof(search.Record{})) + streamRecordBytes // a page is copied into the stream
	workspaceBytes    = int64(unsafe.Sizeof(workspace{}))
)

// limits bounds the concurrent work of one comparison. To rule out deadlock, a goroutine that needs several of these
// limits acquires them in the order of the fields.
type limits struct {
	topics, lookups, samples, joins, matchers, largePages, fetches *capacity
}

func newLimits(rowsInMemory int) limits {
	return limits{
		topics: newCapacity(maxStartedBytes), lookups: newCapacity(maxLookups), samples: newCapacity(maxSampledPartitions),
		joins: newCapacity(2 * int64(rowsInMemory)), matchers: newCapacity(maxMatcherBytes), largePages: newCapacity(maxLargePageBytes),
		fetches: newCapacity(maxFetchBytes),
	}
}

func firstPageRecords(offsets int64) int64 { return max(minPageRecords, min(offsets, pageRecords)) }

// matcherBytes returns the memory needed to read this many offsets on both clusters.
func matcherBytes(offsets int64) int64 {
	if offsets <= 0 {
		return 0
	}
	lookAhead := max(0, min(offsets-pageRecords, defaultWindow))
	return 2 * (firstPageRecords(offsets)*pageRecordBytes + lookAhead*streamRecordBytes + workspaceBytes)
}

func (t *topic) estimatedMemoryBytes() (n int64) {
	n = lists.Sum(t.share, func(p *partition) int64 { return matcherBytes(p.offsets()) })
	return max(maxStartedBytes/maxStarted, min(n, maxMatcherBytes))
}

// eachMatcher calls read for every partition's matcher, as many at once as memory allows. The offsets function
// estimates how many offsets each call reads.
func (c *comparison) eachMatcher(offsets func(*partitionMatcher) int64, read func(*partitionMatcher)) {
	inParallel(c.limits.matchers, c.matchers, func(w *partitionMatcher) int64 { return matcherBytes(offsets(w)) }, func(w *partitionMatcher) {
		first := firstPageRecords(offsets(w))
		a := &pageAllowance{largePages: c.limits.largePages, first: first, records: first, release: func() {}}
		w.source.allowance, w.target.allowance = a, a
		read(w)
		a.release()
	})
}

func (w *partitionMatcher) unreadOffsets() int64 {
	return max(w.source.unreadOffsets(), w.target.unreadOffsets())
}
func (w *partitionMatcher) tailOffsets() int64   { return w.source.unreadOffsets() }
func (w *partitionMatcher) sourceOffsets() int64 { return w.source.end() - w.source.from }

// workspace is the reusable memory of a stream: its fetched records, and a table of recent fingerprints. A stream takes
// one when its first fetch has arrived.
type workspace struct {
	store  []record
	recent [recentIDs]struct{ id, content uint64 } // by fingerprint, to detect identical records
}

// workspacePool and pageBufferPool let a partition reuse the record buffers of partitions that are finished. A pooled
// buffer is discarded if it holds more than twice the records that the new partition may fetch at once. The memory
// limit charges each partition only for its own estimated need (see the function matcherBytes), so a small partition
// with a large partition's buffer would use memory that the limit does not count.
var workspacePool, pageBufferPool sync.Pool

func (a *pageAllowance) takeWorkspace() *workspace {
	w, _ := workspacePool.Get().(*workspace)
	if w == nil || int64(cap(w.store)) > 2*a.records {
		return new(workspace)
	}
	clear(w.recent[:])
	return w
}

func (a *pageAllowance) takeBuffer() *[]search.Record {
	b, _ := pageBufferPool.Get().(*[]search.Record)
	if b == nil || int64(cap(*b)) > 2*a.records {
		return new([]search.Record)
	}
	return b
}

// pageAllowance limits the number of records in one page (the result of one fetch), for the source and the target
// stream of one partition. The fetch size in bytes does not limit that number, because a broker returns at least one
// whole batch, however well it is compressed.
type pageAllowance struct {
	largePages     *capacity
	first, records int64
	release        func()
}

// buffer returns an empty buffer for the next page of a range of offsets, reusing old if it is large enough.
func (a *pageAllowance) buffer(old []search.Record, offsets int64) []search.Record {
	if n := min(offsets, a.records); int64(cap(old)) < n {
		return make([]search.Record, 0, n)
	}
	return old[:0]
}

// growFor waits for more memory if p did not fit in its buffer. Otherwise the same batch would be fetched and decompressed many times.
func (a *pageAllowance) growFor(p page) {
	if wanted := min(p.neededRecords*5/4, maxPageRecords); wanted > a.records {
		a.release()
		a.records, a.release = wanted, a.largePages.acquire(2*(wanted-a.first)*pageRecordBytes)
	}
}
