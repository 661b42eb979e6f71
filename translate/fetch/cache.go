package fetch

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

const (
	// firstPageBytes is the default size of the first fetch from a partition. In benchmarks, 16 KB was slower with any
	// network latency, and 256 KB only transferred more bytes.
	firstPageBytes = 64 << 10
	// singleRecordBytes has room for one batch of a Java producer with the default batch.size.
	singleRecordBytes = 17 << 10
	// maxScanPageBytes is the size up to which fetches double during a sequential scan.
	maxScanPageBytes = 1 << 20
	// batchesPerPage sizes a sequential fetch, as a multiple of the largest record batch seen. The last batch of a fetch response is
	// usually truncated and discarded, so a fetch should hold several.
	batchesPerPage = 4
	maxPageBytes   = 8 << 20
	// maxCachedRecords limits the memory of the searches that are exempt from maxSharedRecords (see maxDeepSearches).
	// Together their caches hold about 100 MB.
	maxCachedRecords = 2 << 20
	// maxRecordsPerCache is the share of one cache. Each search has one for the source and one for the target.
	maxRecordsPerCache = maxCachedRecords / (2 * maxDeepSearches)
)

// pager fetches pages. The returned page covers offset from and may start below it, because a fetch returns whole batches.
type pager interface {
	page(ctx context.Context, tp kafka.TopicPartition, from int64, size int, committed bool) (*page, error)
}

// cache holds the fetch responses (pages) of one partition on one cluster, shared by all offsets that are translated in it. It is not
// safe for concurrent use.
type cache struct {
	tp         kafka.TopicPartition
	pages      pager
	firstSize  int // bytes of the first fetch
	maxRecords int // pages are evicted above this many records
	stable     int64

	cached   []*page // sorted by offset, non-overlapping
	hint     int
	count    int
	clock    uint64
	bytes    int64 // total bytes fetched; bytes/span estimates the bytes per offset
	span     int64
	maxBatch int
}

func newCache(tp kafka.TopicPartition, pages pager, first, most int) *cache {
	return &cache{tp: tp, pages: pages, firstSize: first, maxRecords: most}
}

// read returns the records in [from, to) that fit in one page, and the offset to continue from. A fetch is charged to a.
func (c *cache) read(ctx context.Context, from, to int64, a *allowance) (rs []search.Record, next int64, err error) {
	p := c.find(from)
	if p == nil {
		if p, err = c.fetch(ctx, from, to, a); err != nil {
			return nil, from, err
		}
	}
	c.clock++
	p.lastUsed = c.clock
	return p.slice(from, to), min(p.next, to), nil
}

func (c *cache) fetch(ctx context.Context, from, to int64, a *allowance) (*page, error) {
	size, before, fetched := c.fetchSize(from, to), c.count, 0
	limit, settle := a.memory.reserve(size)
	defer func() { settle(fetched, c.count-before) }()
	if err := a.checkRemaining(); err != nil { // check after the wait for memory, during which other searches spend the budget
		return nil, err
	}
	p, err := c.pages.page(ctx, c.tp, from, size, from < c.stable)
	if err != nil {
		return nil, err
	}
	if p.next <= from || p.from > from {
		return nil, errors.New("a fetched page does not contain the requested offset")
	}
	a.left, a.spent, a.fetches, fetched = a.left-p.bytes, a.spent+p.bytes, a.fetches-1, len(p.recs)
	c.bytes, c.span, c.maxBatch = c.bytes+p.bytes, c.span+p.next-p.from, max(c.maxBatch, p.batch)
	p.keepAround(from, limit)
	c.put(p, from)
	return p, nil
}

// hasTransactions reports whether the page containing offset has transactional records. If the page was evicted, it assumes so.
func (c *cache) hasTransactions(offset int64) bool {
	p := c.find(offset)
	return p == nil || p.hasTransactions
}

// estimateBytes estimates the size of a number of offsets from the pages read so far. It returns 0 before the first fetch.
func (c *cache) estimateBytes(offsets int64) int64 {
	return int64(float64(offsets) * float64(c.bytes) / float64(max(1, c.span)))
}

func (c *cache) find(offset int64) *page {
	if c.hint < len(c.cached) {
		if p := c.cached[c.hint]; p.from <= offset && offset < p.next {
			return p
		}
	}
	i := c.indexAbove(offset) - 1
	if i < 0 || offset >= c.cached[i].next {
		return nil
	}
	c.hint = i
	return c.cached[i]
}

func (c *cache) indexAbove(offset int64) int {
	i, _ := slices.BinarySearchFunc(c.cached, offset, func(p *page, o int64) int {
		if p.from <= o {
			return -1
		}
		return 1
	})
	return i
}

// fetchSize returns how many bytes to fetch at from: more during a sequential scan, fewer if the next cached page is near.
func (c *cache) fetchSize(from, to int64) int {
	n := c.firstSize
	i := c.indexAbove(from)
	if i > 0 && from-c.cached[i-1].next <= (c.cached[i-1].next-c.cached[i-1].from)/2 {
		n = max(n, min(2*c.cached[i-1].size, max(maxScanPageBytes, c.firstSize)))
		n = max(n, min(batchesPerPage*c.maxBatch, maxPageBytes))
		before := c.cached[i-1]
		needed := float64(to-from) * float64(before.bytes) / float64(max(1, before.next-before.from))
		n = min(n, max(c.firstSize, int(min(2*needed, maxPageBytes))+c.maxBatch))
	}
	if to == from+1 {
		n = min(n, max(singleRecordBytes, c.maxBatch))
	}
	if i < len(c.cached) && c.span > 0 {
		gap := float64(c.cached[i].from-from) * float64(c.bytes) / float64(c.span)
		n = min(n, int(min(gap*1.25, 1<<30))+c.maxBatch+4096)
	}
	return n
}

func (c *cache) put(p *page, from int64) {
	i := c.indexAbove(from)
	low, high := p.from, p.next
	if i > 0 {
		low = max(low, c.cached[i-1].next)
	}
	if i < len(c.cached) {
		high = min(high, c.cached[i].from)
	}
	p.trim(low, high)
	c.cached = slices.Insert(c.cached, i, p)
	c.count += len(p.recs)
	for c.count > c.maxRecords && len(c.cached) > 1 {
		old := -1
		for i, x := range c.cached {
			if x != p && (old < 0 || x.lastUsed < c.cached[old].lastUsed) {
				old = i
			}
		}
		c.count -= len(c.cached[old].recs)
		c.cached = slices.Delete(c.cached, old, old+1)
	}
	c.hint = 0
}
