package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// PageQuery requests one page: the result of a single fetch from a partition at offset From. A page holds up to MaxBytes of compressed
// batches (default 64 KiB), but always at least one whole batch. With ReadCommitted, the page ends at the last stable offset and aborted
// records are flagged.
type PageQuery struct {
	Topic         string
	Partition     int32
	From          int64
	MaxBytes      int32
	ReadCommitted bool
}

// PageRecord is a fetched record, valid only until the callback returns. Control marks a transaction marker. Aborted marks a record of an
// aborted transaction (read_committed only). LogAppendTime means that the timestamp is the batch's LogAppendTime.
type PageRecord struct {
	kafka.Record
	Control, Aborted, LogAppendTime bool
	Transactional                   bool  // the batch is transactional; also set for markers
	Sequence                        int32 // the producer's number for the record; meaningless without a producer id
}

// PageResult summarizes one fetch from one partition. All records from the requested offset up to NextOffset were passed to the callback.
// LogStartOffset, LastStableOffset and HighWatermark are -1 if the broker did not report them. Bytes is the compressed size.
type PageResult struct {
	NextOffset                                      int64
	LogStartOffset, LastStableOffset, HighWatermark int64
	Records                                         int
	Bytes                                           int64
	// WholeBytes leaves out the truncated batch at the end. BatchBytes is the size of the largest batch, including that one.
	WholeBytes, BatchBytes int64
	Err                    error
}

const (
	defaultPage = 64 << 10
	// Byte limit of one Fetch request, to keep responses small enough for slow links and for memory.
	maxFetchBytes = 8 << 20
	// If a partition's first batch does not fit, the fetch is repeated with a larger size, up to the default of max.message.bytes.
	maxPageBytes = 1 << 20
)

func (c *Client) newPageRead(qs []PageQuery, fn func(i int, r *PageRecord) error) *pageRead {
	r := &pageRead{c: c, queries: qs, out: make([]PageResult, len(qs)), empty: make([]bool, len(qs)), callback: fn,
		onPageEnded: func(int) {}, onAttemptEnded: func() {}}
	for i, q := range qs {
		r.out[i] = PageResult{NextOffset: q.From, LogStartOffset: -1, LastStableOffset: -1, HighWatermark: -1}
	}
	return r
}

// run fetches all pages. Queries are combined into one request per broker where possible, and the callback is never called concurrently.
func (r *pageRead) run(ctx context.Context) []PageResult {
	keys := make([]int, len(r.queries))
	for i := range keys {
		keys[i] = i
	}
	r.fail(ctx, fanOut(ctx, r.c, keys, 4000, func(ctx context.Context, keys []int, try int) (map[int32][]int, map[int]error) {
		return routeByLeader(ctx, r.c, keys, r.tp, try)
	}, func(ctx context.Context, n node, part []int) map[int]error {
		failed := r.fetchFrom(ctx, n, part)
		r.onAttemptEnded()
		final := maps.Clone(failed) // these pages must not wait for the retries of others
		maps.DeleteFunc(final, func(_ int, err error) bool { return isTransient(err) })
		maps.DeleteFunc(failed, func(_ int, err error) bool { return !isTransient(err) })
		r.fail(ctx, final)
		return failed
	}))
	return r.out
}

// fail ends the given queries with their errors.
func (r *pageRead) fail(ctx context.Context, failed map[int]error) {
	var outside []int
	for i, err := range failed {
		if f, ok := errors.AsType[fatalError](err); ok {
			r.out[i].Err = f.error
		} else if r.out[i].Err = withResource(err, r.tp(i).String()); ErrorCodeOf(err) == kafka.OffsetOutOfRange {
			outside = append(outside, i)
		}
	}
	r.fillLogBounds(ctx, outside)
	for i := range failed {
		r.onPageEnded(i)
	}
}

// pageScratch is a reusable buffer for a Fetch response.
type pageScratch struct{ buf []byte }

// decoderSlots limits how many recordDecoders are in use at once. Each keeps a buffer for a whole decompressed batch,
// which can be many times the size of a response, and more decoders than CPU cores would only use more memory.
var (
	decoderSlots = make(chan struct{}, min(runtime.GOMAXPROCS(0), 4))
	decoderPool  = sync.Pool{New: func() any { return new(recordDecoder) }}
)

var pageScratchPool = sync.Pool{New: func() any { return new(pageScratch) }}

// pageRead is a read in progress of several pages. A page is the result of one fetch from one partition.
type pageRead struct {
	c        *Client
	queries  []PageQuery
	out      []PageResult
	empty    []bool // by query index: a fetch returned no batch although its offset is below the log end
	mu       sync.Mutex
	callback func(i int, r *PageRecord) error

	onPageEnded    func(i int) // called once for each query, as soon as out[i] is final
	onAttemptEnded func()
}

func (r *pageRead) tp(i int) kafka.TopicPartition {
	return kafka.TopicPartition{Topic: r.queries[i].Topic, Partition: r.queries[i].Partition}
}

func (r *pageRead) fillLogBounds(ctx context.Context, outside []int) {
	var asks []ListOffsetsQuery
	for _, i := range outside {
		q := r.queries[i]
		asks = append(asks, ListOffsetsQuery{q.Topic, q.Partition, EarliestTimestamp, false}, ListOffsetsQuery{q.Topic, q.Partition, LatestTimestamp, true}, ListOffsetsQuery{q.Topic, q.Partition, LatestTimestamp, false})
	}
	as := r.c.ListOffsets(ctx, asks)
	for n, i := range outside {
		r.out[i].LogStartOffset, r.out[i].LastStableOffset, r.out[i].HighWatermark = as[3*n].Offset, as[3*n+1].Offset, as[3*n+2].Offset
	}
}

// fetchFrom fetches r.queries[i] from leader n for each i in part. It returns the errors by query index.
func (r *pageRead) fetchFrom(ctx context.Context, n node, part []int) map[int]error {
	bad := map[int]error{}
	fail := func(wave []int, err func(i int) error) {
		for _, i := range wave {
			bad[i] = r.c.wrapError("Fetch", n, err(i))
		}
	}
	var refusedSince time.Time // zero unless a quota has withheld all records of the latest fetch
	for todo := r.splitQueries(part); len(todo) > 0; todo = todo[1:] {
		turn, err := r.awaitTurn(ctx, n, todo[0])
		if err != nil {
			fail(todo[0], func(int) error { return err })
			continue
		}
		if len(turn.later) > 0 {
			todo = append(todo, turn.later)
		}
		left, throttled, err := r.fetchAndDeliver(ctx, n, turn, bad)
		switch {
		case err != nil:
			fail(turn.now, func(int) error { return err })
		case len(left) < len(turn.now):
			// Raise MaxBytes for the partitions that got no batch. Brokers exceed that limit only for a response's first batch (KIP-74).
			for _, i := range left {
				r.queries[i].MaxBytes = max(r.queries[i].MaxBytes, min(4*r.queries[i].MaxBytes, maxPageBytes))
			}
			todo, refusedSince = append(todo, r.splitQueries(left)...), time.Time{}
		case !throttled:
			fail(left, r.emptyFetchErrors(ctx, n, left))
		case refusedSince.IsZero() || time.Since(refusedSince) < maxRefusalTime:
			todo, refusedSince = append(todo, left), cmp.Or(refusedSince, time.Now())
		default:
			fail(left, func(int) error { return errQuotaExceeded })
		}
	}
	r.c.markFullQueue(ctx, n, bad, r.access)
	return bad
}

// emptyFetchErrors returns a function that explains why one of the given queries got no batch.
func (r *pageRead) emptyFetchErrors(ctx context.Context, n node, empty []int) func(i int) error {
	r.c.describeTiers(ctx, n, empty, r.access)
	return func(i int) error {
		q := r.queries[i]
		if r.c.tiers.storageOf(q.Topic).mayBeTiered() {
			return fmt.Errorf("%w at offset %d", errRemoteStorageSlow, q.From)
		}
		return fmt.Errorf("%w at offset %d, although the log continues to %d", ErrEmptyFetch, q.From, r.end(i))
	}
}

func (r *pageRead) end(i int) int64 {
	if r.queries[i].ReadCommitted {
		return r.out[i].LastStableOffset
	}
	return r.out[i].HighWatermark
}

// splitQueries groups queries into requests with one isolation level, distinct partitions and at most maxFetchBytes.
func (r *pageRead) splitQueries(part []int) [][]int {
	type kind struct {
		committed bool
		turn      int
	}
	type open struct{ at, bytes int }
	turns := map[PageQuery]int{}
	index := map[kind]open{}
	var out [][]int
	for _, i := range part {
		q := r.queries[i]
		at := PageQuery{Topic: q.Topic, Partition: q.Partition, ReadCommitted: q.ReadCommitted}
		k := kind{q.ReadCommitted, turns[at]}
		turns[at]++
		w, ok := index[k]
		if !ok || w.bytes+int(q.MaxBytes) > maxFetchBytes {
			w = open{at: len(out)}
			out = append(out, nil)
		}
		out[w.at] = append(out[w.at], i)
		w.bytes += int(q.MaxBytes)
		index[k] = w
	}
	return out
}

// fetchAndDeliver sends one Fetch for the queries of a turn. left lists those that got no batch although their partition has
// more records. Partition errors go into bad; err applies to the whole request.
func (r *pageRead) fetchAndDeliver(ctx context.Context, n node, turn fetchTurn, bad map[int]error) (left []int, throttled bool, err error) {
	const api = "Fetch"
	at := make(map[kafka.TopicPartition]int, len(turn.now))
	for _, i := range turn.now {
		at[r.tp(i)] = i
	}
	p := pageScratchPool.Get().(*pageScratch)
	body, version, err := r.exchange(ctx, n, turn, p.buf)
	if err != nil {
		return nil, false, r.c.wrapError(api, n, err) // p is not returned to the pool: the connection may still write into its buffer
	}
	defer func() {
		p.buf = body[:0]
		if cap(body) <= 2*maxFetchBytes {
			pageScratchPool.Put(p)
		}
	}()
	var named []int
	var got []partitionData
	throttle, code, err := walkFetch(body, version, func(topic []byte, partition int32, f partitionData) error {
		tp := kafka.TopicPartition{Topic: string(topic), Partition: partition}
		i, ok := at[tp]
		if !ok {
			return errors.New("the response contains " + tp.String() + ", which was not requested")
		}
		delete(at, tp)
		named, got = append(named, i), append(got, f)
		return nil
	})
	if err != nil {
		return nil, false, r.c.wrapError(api, n, corruptBatchError{err})
	}
	if err := r.c.codeError(api, n, code, nil); err != nil {
		return nil, false, err
	}
	throttled = throttle > 0
	// Kafka lists a partition without records once the response is full; franz-go's fake broker, kfake, omits it.
	mayBeFull := slices.ContainsFunc(got, func(p partitionData) bool { return len(p.records) > 0 })
	for tp, i := range at {
		if throttled || mayBeFull {
			left = append(left, i)
		} else {
			bad[i] = r.c.wrapError(api, n, missingEntryError(tp.String()))
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	decoderSlots <- struct{}{}
	d := decoderPool.Get().(*recordDecoder)
	defer func() {
		decoderPool.Put(d)
		<-decoderSlots
	}()
	for k, i := range named {
		starved, err := r.deliver(n, i, got[k], d)
		if err != nil {
			bad[i] = err
		} else if starved {
			r.empty[i] = true
			left = append(left, i)
		} else {
			r.onPageEnded(i)
		}
	}
	slices.Sort(left)
	return left, throttled, nil
}

// deliver passes one partition's records to the callback. starved means that no batch arrived although records remain.
func (r *pageRead) deliver(n node, i int, p partitionData, d *recordDecoder) (starved bool, err error) {
	q, res := r.queries[i], &r.out[i]
	if err := r.c.codeError("Fetch", n, p.code, nil); err != nil {
		return false, err
	}
	res.LogStartOffset, res.LastStableOffset, res.HighWatermark = p.logStartOffset, p.lastStableOffset, p.highWatermark
	res.Bytes += int64(len(p.records))
	res.WholeBytes, res.BatchBytes = measureBatches(p.records)
	begun := false
	err = walkBatches(p, q.From, q.ReadCommitted, d, func(bt batch, isAborted bool) error {
		begun = true
		d.rec.Control = bt.attr&attrControl != 0
		d.rec.LogAppendTime = bt.attr&attrLogAppendTime != 0
		d.rec.Transactional = bt.attr&attrTransactional != 0
		d.rec.Aborted, d.rec.Partition = isAborted, q.Partition
		err := d.eachRecord(bt, func(int64, []byte) error {
			res.Records++
			if err := r.callback(i, &d.rec); err != nil {
				return fatalError{err}
			}
			return nil
		})
		if err == nil {
			res.NextOffset = bt.last + 1
		}
		return err
	})
	var s fatalError
	switch {
	case errors.As(err, &s):
		return false, err
	case err != nil && begun: // the callback already received records, and a retry would repeat them
		return false, fatalError{withResource(r.c.wrapError("Fetch", n, batchError(err)), r.tp(i).String())}
	case err != nil:
		return false, r.c.wrapError("Fetch", n, batchError(err))
	}
	return res.NextOffset <= q.From && q.From < r.end(i), nil
}

// ErrEmptyFetch means that a fetch returned no batch although its offset is below the log end offset (for read_committed, the last stable
// offset). Either all remaining records were compacted away, or the leader is new, so Client retries briefly.
var ErrEmptyFetch = errors.New("the broker returned no complete batch")

// walkBatches calls visit for each complete batch that ends at or after from, and flags batches of aborted transactions.
//
// The broker lists every aborted transaction that overlaps the response. As in the Java consumer, a producer's batches count as aborted
// from the transaction's first offset to its abort marker (KIP-98). This also holds for a first batch that starts before the fetch offset:
// no marker can lie inside a batch, so its transaction is still listed.
func walkBatches(p partitionData, from int64, committed bool, d *recordDecoder, visit func(bt batch, isAborted bool) error) error {
	open := map[int64]bool{} // producers whose current transaction is aborted
	ab := p.aborted
	slices.SortFunc(ab, func(a, b abortedTxn) int { return cmp.Compare(a.first, b.first) })
	last := int64(-1)
	for b := p.records; ; {
		bt, rest, ok, err := nextBatch(b, from)
		if err != nil || !ok {
			return err
		}
		b = rest
		// The checksum covers neither the base offset nor the length of a batch, so check that its offsets are plausible.
		isPastEnd, followsOn := p.endsBefore(bt.last), bt.base <= max(last+1, from)
		if isOutOfPlace := bt.base <= last || isPastEnd && !followsOn; isOutOfPlace {
			return fmt.Errorf("the batch at offset %d is not between %d and the log end offset %d: its offset is corrupt", bt.base, last, p.highWatermark)
		}
		if isPastEnd {
			return nil // this batch was appended after the broker read the high watermark for this response
		}
		last = bt.last
		if bt.last < from {
			continue
		}
		control := bt.attr&attrControl != 0
		if committed {
			for len(ab) > 0 && ab[0].first <= bt.last {
				open[ab[0].producer] = true
				ab = ab[1:]
			}
			if control && open[bt.producer] {
				abort, ok, err := d.isAbortMarker(bt)
				if err != nil {
					return err
				}
				if ok && abort {
					delete(open, bt.producer)
				}
			}
		}
		if err := visit(bt, !control && bt.attr&attrTransactional != 0 && open[bt.producer]); err != nil {
			return err
		}
	}
}
