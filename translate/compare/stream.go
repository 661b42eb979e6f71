package compare

import (
	"context"
	"iter"
	"math"
	"slices"
	"sync/atomic"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// stream reads a partition's data records in order and collects statistics about the log.
type stream struct {
	partitionLog
	search.Bounds
	fields search.RecordFields
	from   int64 // first offset to read
	limit  int64 // offset at which reading stops, or noLimit
	next   int64 // first offset of the next page to add
	err    error

	*workspace                      // nil until the first page is added, and after releaseBuffers
	buffer       *[]search.Record   // receives the next page
	ahead        []record           // fetched but not yet compared; backed by store
	pendingFetch *task.Future[page] // nil unless a fetch into buffer has been started
	allowance    *pageAllowance
	readOffsets  *atomic.Int64 // for the progress line; may be nil
	onPage       func(page)    // is called for each page that was added; may be nil

	records             int64
	identical           int64 // records that equal a recent one in the compared fields
	confusable          int64 // records that equal a recent one only because --match ignores their key or value
	lastCompactedOffset int64 // highest offset at which compaction has removed a record
	hasMarkers          bool
	aborted             int64
	oldest              int64 // lowest record timestamp read
	newest              int64 // highest record timestamp read
	timeRanges          []timeRange
}

// timeRange is an offset range with its oldest and newest timestamp, so that a search by timestamp can skip ranges that
// cannot match.
type timeRange struct {
	from   int64
	to     int64
	oldest int64
	newest int64
	bytes  int64
}

const (
	noLimit   = math.MaxInt64
	recentIDs = 4096

	// A time range is fetched again as a whole, so it begins with about one fetch. Each is a little larger than the one
	// before, which keeps the list short: a partition of 100 GB has 3,500.
	firstTimeRangeBytes  = maxPageBytes / 2
	timeRangeGrowthBytes = 16 << 10
)

func newStream(l partitionLog, b search.Bounds, parts search.RecordFields, from, limit int64) *stream {
	from = max(from, b.Start)
	return &stream{
		partitionLog:        l,
		Bounds:              b,
		fields:              parts,
		from:                from,
		next:                from,
		limit:               limit,
		lastCompactedOffset: none,
		oldest:              math.MaxInt64,
		newest:              math.MinInt64,
	}
}

func (s *stream) end() int64 { return min(s.limit, s.LastStable) }

func (s *stream) unreadOffsets() int64 { return s.end() - s.next }

func (s *stream) isExhausted() bool { return s.err != nil || s.next >= s.end() }

// skipsStart and skipsEnd report whether the log has records before or after the range to read.
func (s *stream) skipsStart() bool { return s.from > s.Start }
func (s *stream) skipsEnd() bool   { return s.limit < s.End }

// startsAtRetention reports whether the stream starts at a log start offset above 0, so that older records were
// deleted.
func (s *stream) startsAtRetention() bool { return s.Start > 0 && !s.skipsStart() }

// peek returns up to n records without consuming them. They are valid until the next call.
func (s *stream) peek(ctx context.Context, n int) []record {
	for len(s.ahead) < n && !s.isExhausted() {
		s.prefetch(ctx)
		p := s.pendingFetch.Wait()
		s.pendingFetch = nil
		s.add(p)
		s.allowance.growFor(p)
		s.prefetch(ctx)
	}
	return s.ahead[:min(n, len(s.ahead))]
}

// prefetch starts to fetch the next page, so that the fetches from both clusters overlap each other and the comparison.
func (s *stream) prefetch(ctx context.Context) {
	if s.pendingFetch != nil || s.isExhausted() {
		return
	}
	if s.buffer == nil {
		s.buffer = s.allowance.takeBuffer()
	}
	*s.buffer = s.allowance.buffer(*s.buffer, s.unreadOffsets())
	from, to, buffer := s.next, s.end(), *s.buffer
	s.pendingFetch = task.Start(func() page { return s.page(ctx, from, to, s.fetchBytes(to-from), true, buffer) })
}

// awaitPage waits until the fetch that prefetch started has finished. The page stays there, for peek to add.
func (s *stream) awaitPage() {
	if s.pendingFetch != nil {
		s.pendingFetch.Wait()
	}
}

// pages reads [from, to) without moving the stream. A page is valid until the next iteration, and a page with an error
// is the last.
func (s *stream) pages(ctx context.Context, from, to int64, committed bool) iter.Seq[page] {
	return func(yield func(page) bool) {
		for p := (page{next: from}); p.next < to && p.err == nil; s.allowance.growFor(p) {
			remaining := to - p.next
			p = s.page(ctx, p.next, to, s.fetchBytes(remaining), committed, s.allowance.buffer(p.records, remaining))
			if !yield(p) {
				return
			}
		}
	}
}

func (s *stream) take(n int) []record {
	taken := s.ahead[:n]
	s.ahead = s.ahead[n:]
	return taken
}

// releaseBuffers frees the stream's buffers. Reading can continue from the first unconsumed record.
func (s *stream) releaseBuffers() {
	if len(s.ahead) > 0 {
		s.next, s.records = s.ahead[0].Offset, s.records-int64(len(s.ahead))
	}
	if s.workspace != nil {
		workspacePool.Put(s.workspace)
	}
	if isFetching := s.pendingFetch != nil; s.buffer != nil && !isFetching {
		pageBufferPool.Put(s.buffer)
	}
	s.ahead, s.workspace, s.buffer, s.pendingFetch = nil, nil, nil, nil
}

// add appends the committed data records of a fetched page to s.ahead, and updates the statistics. An offset without a
// record counts as removed by compaction.
func (s *stream) add(p page) {
	if s.err = p.err; s.err != nil {
		return
	}
	if s.readOffsets != nil {
		s.readOffsets.Add(p.next - p.from)
	}
	if s.workspace == nil {
		s.workspace = s.allowance.takeWorkspace()
	}
	s.store = slices.Grow(append(s.store[:0], s.ahead...), len(p.records))
	times, expected := s.timeRangeFor(p), p.from
	for i := range p.records {
		r := &p.records[i]
		s.noteCompactionGap(expected, r.Offset)
		expected = r.Offset + 1
		if r.HasFlags(search.TransactionMarker) {
			s.hasMarkers = true
			continue
		}
		times.oldest, times.newest = min(times.oldest, r.Time), max(times.newest, r.Time)
		if r.HasFlags(search.Aborted) {
			s.aborted++
			continue
		}
		s.store = s.store[:len(s.store)+1]
		s.fillRecord(r, &s.store[len(s.store)-1])
	}
	s.noteCompactionGap(expected, p.next)
	s.ahead, s.next = s.store, p.next
	s.oldest, s.newest = min(s.oldest, times.oldest), max(s.newest, times.newest)
	if s.onPage != nil {
		s.onPage(p)
	}
}

// noteCompactionGap records that the log has no records in [from, to). An empty range is ignored.
func (s *stream) noteCompactionGap(from, to int64) {
	if to > from {
		s.lastCompactedOffset = max(s.lastCompactedOffset, to-1)
	}
}

// timeRangeFor returns the entry of s.timeRanges that collects the timestamps of page p, extended to the end of p.
func (s *stream) timeRangeFor(p page) *timeRange {
	if s.startsNewTimeRange(p) {
		s.timeRanges = append(s.timeRanges, timeRange{from: p.from, oldest: math.MaxInt64, newest: math.MinInt64})
	}
	last := &s.timeRanges[len(s.timeRanges)-1]
	last.to, last.bytes = max(last.to, p.next), last.bytes+p.bytes
	return last
}

// startsNewTimeRange reports whether p is the first page, or directly follows a time range that is full.
func (s *stream) startsNewTimeRange(p page) bool {
	if len(s.timeRanges) == 0 {
		return true
	}
	last := s.timeRanges[len(s.timeRanges)-1]
	return p.from == last.to && last.bytes >= firstTimeRangeBytes+int64(len(s.timeRanges))*timeRangeGrowthBytes
}

// fillRecord stores r with its fingerprint in out, and counts it as identical if a recent record has the same
// fingerprint. It writes through a pointer, because copying a returned record would cost more than fingerprinting it.
func (s *stream) fillRecord(r *search.Record, out *record) {
	s.records++
	id, content := fingerprintOf(r, s.fields), mixHashes(r.Key, r.Value)
	seen := &s.recent[id%recentIDs]
	isTwin := seen.id == id
	if isTwin {
		s.identical++
		s.confusable += int64(boolToByte(seen.content != content))
	}
	seen.id, seen.content = id, content
	out.Record = *r
	out.id, out.seq, out.hasIdentical = id, uint32(s.records), isTwin
}
