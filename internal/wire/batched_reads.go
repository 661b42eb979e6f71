package wire

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

const batchedOffsetQueries = 2 * maxPartitionsPerListOffsets

type pageCall struct {
	query    PageQuery
	callback func(*PageRecord) error
	reply[PageResult]
}

// FetchPage fetches once from a partition; the records of that fetch are a page. Concurrent calls with the same ctx value share Fetch
// requests, and each returns as soon as its own page is read. fn receives the records in order, in another goroutine, and must not wait for
// another fetch. An error from fn ends the page and becomes its Err unchanged.
//
// Whole batches are delivered, including records before From, transaction markers and aborted records. A page is empty only if From is the
// high watermark (for read_committed, the last stable offset); the call does not wait for new records. An offset outside the log yields
// OFFSET_OUT_OF_RANGE, with the log's bounds filled in if available. A page that fails midway has delivered only the records before
// NextOffset and records of the failing batch.
//
// It is for users' records, and waits as the cluster's Pacer demands, which may also shorten the page. If ctx ends meanwhile, Err wraps
// its cause.
func (c *Client) FetchPage(ctx context.Context, q PageQuery, fn func(*PageRecord) error) PageResult {
	if q.MaxBytes < 1 {
		q.MaxBytes = defaultPage
	}
	call := pageCall{q, fn, newReply[PageResult]()}
	key := queueKey{ctx, c.cachedLeader(kafka.TopicPartition{Topic: q.Topic, Partition: q.Partition})}
	c.pageCalls.add(key, call, c.lingerTime(), int(q.MaxBytes), maxFetchBytes, func(calls []pageCall, release func()) {
		queries := make([]PageQuery, len(calls))
		for i := range calls {
			queries[i] = calls[i].query
		}
		r := c.newPageRead(queries, func(i int, record *PageRecord) error { return calls[i].callback(record) })
		r.onPageEnded = func(i int) { calls[i].result <- r.out[i] }
		r.onAttemptEnded = release
		r.run(ctx)
	})
	return call.await()
}

// lingerTime returns how long a call waits for other calls that can share its request, like a producer's linger.ms. It
// is a fraction of the latest request's duration, so that the wait is negligible on a fast network.
func (c *Client) lingerTime() time.Duration {
	const longest = 20 * time.Millisecond // the latest request may have been a slow one
	return min(time.Duration(c.latestDuration.Load())/16, longest)
}

// cachedLeader returns the partition's leader in the latest metadata, or -1.
func (c *Client) cachedLeader(tp kafka.TopicPartition) int32 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if leader, isKnown := c.leaders[tp.Topic][tp.Partition]; isKnown {
		return leader
	}
	return -1
}

type offsetsCall struct {
	queries []ListOffsetsQuery
	reply[[]ListedOffset]
}

// ListOffsetsBatched is ListOffsets for queries about one partition or topic. Concurrent calls with the same ctx value share requests.
// They queue by the first partition's leader, so that a slow broker does not hold up lookups on the others.
func (c *Client) ListOffsetsBatched(ctx context.Context, queries ...ListOffsetsQuery) []ListedOffset {
	if len(queries) == 0 {
		return nil
	}
	call := offsetsCall{queries, newReply[[]ListedOffset]()}
	key := queueKey{ctx, c.cachedLeader(kafka.TopicPartition{Topic: queries[0].Topic, Partition: queries[0].Partition})}
	c.offsetsCalls.add(key, call, c.lingerTime(), len(queries), batchedOffsetQueries, func(calls []offsetsCall, _ func()) {
		all := lists.FlatMap(calls, func(x offsetsCall) []ListOffsetsQuery { return x.queries })
		results := c.ListOffsets(ctx, all)
		for _, x := range calls {
			n := len(x.queries)
			x.result <- results[:n:n]
			results = results[n:]
		}
	})
	return call.await()
}
