package compare

import (
	"sync"
	"unsafe"

	"github.com/mm2doctor/mm2doctor/translate/match"
)

// Throughput from a distant cluster is the data in flight divided by the round-trip time. So the limits are on memory, not on the number of
// partitions: hundreds of small partitions are read at once, or about twenty large ones.
const (
	maxFetchBytes     = 32 << 20 // of all fetches in flight
	maxWalkBytes      = 44 << 20 // the buffers of all partitions being read
	maxLargePageBytes = 16 << 20 // additional buffers, for fetches with more than pageRecords records
	maxUnpairedRows   = 1 << 17  // beyond this total, all topics sort on disk

	// More topics are started than can be read, so that their offset lookups overlap the reading of others. Starting all of them would give
	// retention time to delete the offsets that were looked up.
	maxStartedBytes = 3 * maxWalkBytes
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
	pageRecordBytes   = int64(unsafe.Sizeof(match.Record{})) + streamRecordBytes // a page is copied into the stream
	workspaceBytes    = int64(unsafe.Sizeof(workspace{}))
)

// limits bounds the work in progress of a run. To rule out deadlock, a goroutine acquires them only in the order of the fields.
type limits struct {
	topics, lookups, samples, joins, walks, largePages, fetches *capacity
}

func newLimits(rowsInMemory int) limits {
	return limits{
		topics: newCapacity(maxStartedBytes), lookups: newCapacity(maxLookups), samples: newCapacity(maxSampledPartitions),
		joins: newCapacity(2 * int64(rowsInMemory)), walks: newCapacity(maxWalkBytes), largePages: newCapacity(maxLargePageBytes),
		fetches: newCapacity(maxFetchBytes),
	}
}

func firstPageRecords(offsets int64) int64 { return max(minPageRecords, min(offsets, pageRecords)) }

// walkBytes returns the memory needed to read this many offsets on both clusters.
func walkBytes(offsets int64) int64 {
	if offsets <= 0 {
		return 0
	}
	lookAhead := max(0, min(offsets-pageRecords, defaultWindow))
	return 2 * (firstPageRecords(offsets)*pageRecordBytes + lookAhead*streamRecordBytes + workspaceBytes)
}

func (t *topic) startedBytes() (n int64) {
	for _, p := range t.share {
		n += walkBytes(p.offsets())
	}
	return max(maxStartedBytes/maxStarted, min(n, maxWalkBytes))
}

// eachWalk calls read for every walk, as many at once as memory allows. offsets estimates how many offsets a call reads.
func (c *comparison) eachWalk(offsets func(*partitionWalk) int64, read func(*partitionWalk)) {
	inParallel(c.limits.walks, c.walks, func(w *partitionWalk) int64 { return walkBytes(offsets(w)) }, func(w *partitionWalk) {
		first := firstPageRecords(offsets(w))
		a := &pageAllowance{largePages: c.limits.largePages, first: first, records: first, release: func() {}}
		w.source.allowance, w.target.allowance = a, a
		read(w)
		a.release()
	})
}

func (w *partitionWalk) unreadOffsets() int64 {
	return max(w.source.unreadOffsets(), w.target.unreadOffsets())
}
func (w *partitionWalk) tailOffsets() int64   { return w.source.unreadOffsets() }
func (w *partitionWalk) sourceOffsets() int64 { return w.source.end() - w.source.from }

// workspace is what a stream needs once its first page has arrived.
type workspace struct {
	store  []record
	recent [recentIDs]struct{ id, content uint64 } // by fingerprint, to detect identical records
}

// Memory from these pools is not reused if it is much larger than needed, because walkBytes would not account for it.
var workspacePool, pageBufferPool sync.Pool

func (a *pageAllowance) takeWorkspace() *workspace {
	w, _ := workspacePool.Get().(*workspace)
	if w == nil || int64(cap(w.store)) > 2*a.records {
		return new(workspace)
	}
	clear(w.recent[:])
	return w
}

func (a *pageAllowance) takeBuffer() *[]match.Record {
	b, _ := pageBufferPool.Get().(*[]match.Record)
	if b == nil || int64(cap(*b)) > 2*a.records {
		return new([]match.Record)
	}
	return b
}

// pageAllowance is the number of records that the source and the target page of one walk may each hold. The size of a fetch does not bound
// that: a broker returns at least one whole batch, however well it is compressed.
type pageAllowance struct {
	largePages     *capacity
	first, records int64
	release        func()
}

// buffer returns an empty buffer for the next page of a range of offsets, reusing old if it is large enough.
func (a *pageAllowance) buffer(old []match.Record, offsets int64) []match.Record {
	if n := min(offsets, a.records); int64(cap(old)) < n {
		return make([]match.Record, 0, n)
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
