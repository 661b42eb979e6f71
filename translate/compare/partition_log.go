package compare

import (
	"cmp"
	"context"
	"fmt"
	"sort"
	"sync/atomic"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// partitionLog is one partition on one cluster. With a nil cluster it is an empty placeholder for a partition that only the other side has.
type partitionLog struct {
	cluster Cluster
	kafka.TopicPartition
	recordBytes *atomic.Int64 // compressed size of a record in the latest fetch from any partition of the topic, or 0
}

// sharedCluster wraps a Cluster so that all calls use the context that was passed to Run, because only calls with the
// same context can be batched into one request to a broker. It also limits the bytes of the fetches in flight.
type sharedCluster struct {
	Cluster
	ctx     context.Context
	fetches *capacity
}

func (c sharedCluster) Bounds(_ context.Context, p kafka.TopicPartition) (search.Bounds, error) {
	return c.Cluster.Bounds(c.ctx, p)
}

func (c sharedCluster) OffsetAt(_ context.Context, p kafka.TopicPartition, ms int64) (int64, error) {
	return c.Cluster.OffsetAt(c.ctx, p, ms)
}

func (c sharedCluster) Page(ctx context.Context, p kafka.TopicPartition, from int64, bytes int, committed bool, buf []search.Record) ([]search.Record, int64, int64, error) {
	defer c.fetches.acquire(int64(bytes))()
	if ctx.Err() != nil {
		return nil, from, 0, context.Cause(ctx)
	}
	return c.Cluster.Page(c.ctx, p, from, bytes, committed, buf)
}

func (l partitionLog) bounds(ctx context.Context) (search.Bounds, error) {
	if l.cluster == nil {
		return search.Bounds{}, nil
	}
	return l.cluster.Bounds(ctx, l.TopicPartition)
}

// offsetAt returns the first offset at or after a timestamp, or the last stable offset if no record is that recent.
func (l partitionLog) offsetAt(ctx context.Context, ms int64, b search.Bounds) (int64, error) {
	if b.Start >= b.LastStable {
		return b.Start, nil
	}
	at, err := l.cluster.OffsetAt(ctx, l.TopicPartition, max(ms, 0))
	if at < 0 {
		at = b.LastStable
	}
	return max(b.Start, min(at, b.LastStable)), err
}

// Fetch sizes in bytes.
const (
	minPageBytes       = 32 << 10
	maxPageBytes       = 1 << 20
	assumedRecordBytes = 200 // until a fetch from the topic has shown the real size
)

// fetchBytes returns the fetch size for a range of offsets. An eighth is added, because a fetch that falls short costs a round trip.
func (l partitionLog) fetchBytes(offsets int64) int {
	records := min(offsets, maxPageRecords/2) * 9 / 8
	return int(max(minPageBytes, min(records*cmp.Or(l.recordBytes.Load(), assumedRecordBytes), maxPageBytes)))
}

// page holds all records in [from, next), including transaction markers and aborted records.
type page struct {
	records       []search.Record
	from, next    int64
	bytes         int64 // of the records, compressed
	neededRecords int64 // if the buffer was too small for the fetch, a capacity that is enough; otherwise 0
	err           error
}

// page makes one fetch for [from, to). The page ends early if buf is full.
func (l partitionLog) page(ctx context.Context, from, to int64, bytes int, committed bool, buf []search.Record) page {
	records, next, recordBytes, err := l.cluster.Page(ctx, l.TopicPartition, from, bytes, committed, buf)
	if err == nil && next <= from {
		err = fmt.Errorf("%s now ends at offset %d, but previously reached %d: it was truncated or recreated; run again", l.TopicPartition, from, to)
	}
	if err != nil {
		return page{from: from, next: from, err: err}
	}
	if recordBytes > 0 {
		l.recordBytes.Store(recordBytes)
	}
	p := page{from: from, next: min(next, to)}
	if n := len(records); n == cap(buf) && records[n-1].Offset+1 < p.next {
		p.next, p.neededRecords = records[n-1].Offset+1, p.next-from
	}
	p.records = records[:sort.Search(len(records), func(i int) bool { return records[i].Offset >= to })]
	p.bytes = int64(len(p.records)) * recordBytes
	return p
}

// find returns the first committed data record in [from, to) for which fits returns true, or nil.
func (l partitionLog) find(ctx context.Context, from, to int64, fits func(*search.Record) bool) (*search.Record, error) {
	for capacity := int64(minPageRecords); from < to; capacity = min(8*capacity, pageRecords) {
		p := l.page(ctx, from, to, minPageBytes, true, make([]search.Record, 0, min(capacity, to-from)))
		if p.err != nil {
			return nil, p.err
		}
		for i := range p.records {
			if r := &p.records[i]; isReadCommittedRecord(r) && fits(r) {
				return r, nil
			}
		}
		from = p.next
	}
	return nil, nil
}

func anyRecord(*search.Record) bool { return true }

// isReadCommittedRecord reports whether a consumer with isolation.level=read_committed receives the record (KIP-98).
func isReadCommittedRecord(r *search.Record) bool {
	return r.Flags&(search.TransactionMarker|search.Aborted) == 0
}
