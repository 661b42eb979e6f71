package fetch

import (
	"cmp"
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
	// SingleRecordBytes has room for one batch of a Java producer with the default batch.size.
	SingleRecordBytes = 17 << 10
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

	stored *storedLog // what other searches have fetched; may be nil

	cached pageList
	count  int
	clock  uint64
	sizes  logSizes
}

func newCache(tp kafka.TopicPartition, pages pager, first, most int) *cache {
	return &cache{tp: tp, pages: pages, firstSize: first, maxRecords: most}
}

// read returns the records in [from, to) that fit in one page, and the offset to continue from. A fetch is charged to a.
func (c *cache) read(ctx context.Context, from, to int64, a *allowance) (rs []search.Record, next int64, err error) {
	p := c.cached.find(from)
	if p == nil {
		if p, err = c.load(ctx, from, to, a); err != nil {
			return nil, from, err
		}
	}
	c.clock++
	p.lastUsed = c.clock
	return p.slice(from, to), min(p.next, to), nil
}

// load adds the page at an offset to the cache. Only one that is not stored yet costs read budget.
func (c *cache) load(ctx context.Context, from, to int64, a *allowance) (_ *page, err error) {
	p, size := c.stored.find(from), c.fetchSize(from, to)
	if p != nil {
		size = p.size
	} else if a.budget.isStrict {
		size = int(min(int64(size), max(int64(c.firstSize), min(a.left, a.budget.left()))))
	}
	before, loaded := c.count, 0
	limit, settle := a.memory.reserve(size)
	defer func() { settle(loaded, c.count-before) }()
	if p == nil { // after the wait for memory, during which other searches spend the budget
		p, err = c.stored.findOrFetch(ctx, from, func() (*page, error) { return c.fetch(ctx, from, size, a) })
		if err != nil {
			return nil, err
		}
	}
	if c.sizes.offsets == 0 { // the page was stored after this search had begun
		c.sizes.observe(p)
	}
	loaded = len(p.recs)
	p.keepAround(from, limit)
	c.put(p, from)
	return p, nil
}

func (c *cache) fetch(ctx context.Context, from int64, size int, a *allowance) (*page, error) {
	if err := a.checkRemaining(); err != nil {
		return nil, err
	}
	p, err := c.pages.page(ctx, c.tp, from, size, from < c.stable)
	if err != nil {
		return nil, err
	}
	if p.next <= from || p.from > from {
		return nil, errors.New("a fetched page does not contain the requested offset")
	}
	a.charge(p.bytes)
	c.sizes.observe(p)
	return p, nil
}

// hasTransactions reports whether the page containing offset has transactional records. If the page was evicted, it assumes so.
func (c *cache) hasTransactions(offset int64) bool {
	p := c.cached.find(offset)
	return p == nil || p.hasTransactions
}

// fetchSize returns how many bytes to fetch at from: more during a sequential scan, fewer if the next known page is near.
func (c *cache) fetchSize(from, to int64) int {
	size := int64(c.firstSize)
	if c.sizes.offsets == 0 {
		if to == from+1 {
			return min(c.firstSize, SingleRecordBytes)
		}
		return c.firstSize
	}
	needed := c.sizes.bytesOf(to - from)
	if before := c.pageJustBelow(from); before != nil {
		scan := max(min(2*before.size, maxScanPageBytes), batchesPerPage*c.sizes.batch)
		size = max(size, min(int64(scan), needed+min(needed, max(firstPageBytes, needed/4))))
	} else if to == from+1 {
		size = min(size, SingleRecordBytes)
	} else {
		size = max(size, min(needed, maxScanPageBytes))
	}
	if known := min(c.cached.nextStart(from), c.stored.nextStart(from)); known != noLimit {
		size = min(size, c.sizes.bytesOf(known-from)+1)
	}
	return c.sizes.inWholeBatches(size)
}

// pageJustBelow returns the page that a sequential scan has read before an offset, or nil.
func (c *cache) pageJustBelow(offset int64) *page {
	i := c.cached.indexAbove(offset)
	if i == 0 {
		return nil
	}
	if p := c.cached[i-1]; offset-p.next <= (p.next-p.from)/2 {
		return p
	}
	return nil
}

func (c *cache) put(p *page, from int64) {
	c.cached.insert(p, from)
	c.count += len(p.recs)
	p.lastUsed = c.clock + 1
	for c.count > c.maxRecords && len(c.cached) > 1 {
		oldest := slices.MinFunc(c.cached, func(a, b *page) int { return cmp.Compare(a.lastUsed, b.lastUsed) })
		c.count -= len(oldest.recs)
		c.cached.remove(oldest)
	}
}
