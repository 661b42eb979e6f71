package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/progress"
)

type ReadOptions struct {
	ReadCommitted bool // read_committed: skip aborted records and stop at the last stable offset
	MaxBytes      int  // per fetch, unless a quota lowers it; default 4 MiB
}

type ReadStats struct {
	NextOffset     int64 // offset after the last completely read batch; resume here
	LogStartOffset int64 // last seen log start offset; -1 if unknown
	Records        int64
	Fetches        int
	Retries        int
	DeletedOffsets int64 // number of offsets that retention deleted before they could be read
}

const (
	defaultFetch = 4 << 20
	minFetch     = 1
)

// fatalError wraps an error that must not be retried, such as one from the callback.
type fatalError struct{ error }

func (f fatalError) Unwrap() error { return f.error }

// ReadPartition calls fn for each data record with from <= offset < to, in order. The record is valid only until fn returns. An error from
// fn ends the read and is returned unchanged. It is for internal topics: it gives way to a quota, but not to the rate limit.
//
// Compaction gaps, control records and (for read_committed) aborted records are skipped. If to is beyond the high watermark (for
// read_committed, the last stable offset), the read times out. Offsets below the log start offset, including those that retention deletes
// during the read, are skipped and counted in the stats. Even after an error, fn has received every record before the returned NextOffset
// exactly once, unless the error arose partway through a batch.
func (c *Client) ReadPartition(ctx context.Context, topic string, partition int32, from, to int64, o ReadOptions, fn func(*kafka.Record) error) (ReadStats, error) {
	return c.newRead(topic, partition, from, to, o, fn).run(ctx)
}

func (c *Client) newRead(topic string, partition int32, from, to int64, o ReadOptions, fn func(*kafka.Record) error) *partitionRead {
	r := &partitionRead{
		c: c, tp: kafka.TopicPartition{Topic: topic, Partition: partition}, to: to, opts: o, fn: fn,
		stats: ReadStats{NextOffset: max(from, 0), LogStartOffset: -1}, leader: -1, lastDelivered: -1,
	}
	r.dec.rec.Partition = partition
	if r.opts.MaxBytes < minFetch {
		r.opts.MaxBytes = defaultFetch
	}
	return r
}

func (r *partitionRead) run(ctx context.Context) (ReadStats, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c, to := r.c, r.to
	from, begun, moved := r.stats.NextOffset, time.Now(), time.Now()
	for r.stats.NextOffset < to {
		before, askedAt, wasFetchedByCaller := r.stats.NextOffset, time.Now(), r.first != nil
		r.waited, r.refusal = 0, nil
		err := c.retry(ctx, func(try int) error {
			if try > 0 {
				r.stats.Retries++
			}
			err := r.fetchAndDeliver(ctx, try > 0)
			// The time for retries begins again if the read advanced before the error, or if waiting for a quota has used it up.
			if err != nil && (r.stats.NextOffset > before || r.waited > time.Second) {
				var f fatalError
				if errors.As(err, &f) || !isTransient(err) {
					return err
				}
				return nil
			}
			return err
		})
		if f, ok := errors.AsType[fatalError](err); ok {
			return r.stats, f.error
		}
		if err != nil {
			return r.stats, err
		}
		moved = moved.Add(r.waited)
		if r.stats.NextOffset > before {
			moved, r.refusedSince = time.Now(), time.Time{}
			r.reportProgress(from, moved.Sub(begun))
		} else if r.refusal != nil {
			if r.isRefusedForGood() {
				return r.stats, r.fetchError(errQuotaExceeded)
			}
			moved = time.Now()
		} else if time.Since(moved) > c.timeout {
			return r.stats, r.fetchError(fmt.Errorf("%w: no records received at offset %d while reading up to %d", errNoProgress, r.stats.NextOffset, to))
		} else if !wasFetchedByCaller {
			r.pauseAfterEmptyFetch(ctx, askedAt)
		}
		if ctx.Err() != nil {
			return r.stats, r.fetchError(context.Cause(ctx))
		}
	}
	return r.stats, nil
}

// pauseAfterEmptyFetch keeps a broker that answers at once without records from being asked in a tight loop. The time
// for which a broker has held the request, as it normally does, counts towards the pause.
func (r *partitionRead) pauseAfterEmptyFetch(ctx context.Context, askedAt time.Time) {
	if rest := minBackoff - time.Since(askedAt); rest > 0 {
		_ = r.c.pause(ctx, rest) // the caller checks the context
	}
}

// isRefusedForGood reports whether waiting for the quota would outlast the timeout, which is extended by the time that earlier
// reads may take to leave the quota's window. The time does not count while the fetches can still shrink.
func (r *partitionRead) isRefusedForGood() bool {
	wait := r.refusal.throttle
	if r.refusal.askedBytes <= minPacedFetchBytes {
		r.refusedSince = cmp.Or(r.refusedSince, time.Now())
		wait += time.Since(r.refusedSince)
	}
	return wait > r.c.timeout+2*quotaWindow
}

// reportProgress reports how much of the partition has been read. It does nothing during the first second, so that the
// many short reads do not replace the caller's own progress message.
func (r *partitionRead) reportProgress(from int64, elapsed time.Duration) {
	if report := r.c.cfg.Progress; report != nil && elapsed > time.Second {
		report(fmt.Sprintf("reading %v on %s: %s", r.tp, r.c.alias, progress.Describe(r.stats.NextOffset-from, r.to-from, elapsed)))
	}
}

// corruptBatchError marks a record batch that cannot be decoded, corrupted either in transit or in the broker's log.
type corruptBatchError struct{ error }

// partitionRead is the state of a read of one partition's offset range, which may take many Fetch requests.
type partitionRead struct {
	c              *Client
	tp             kafka.TopicPartition
	to             int64
	opts           ReadOptions
	fn             func(*kafka.Record) error
	stats          ReadStats
	dec            recordDecoder
	buf            []byte
	leader         int32
	broker         node
	first          *partitionData // the first response, if the caller has already fetched it
	failOnDeletion bool           // fail, rather than skip, if retention deletes unread records after the first record was delivered
	prefetches     bool           // fetch the next response while decoding the current one
	pending        *fetchCall
	waited         time.Duration // for the pacer, in the latest fetch and its retries
	refusal        *refusal      // of the latest fetch
	refusedSince   time.Time     // when a fetch of the smallest size was first refused, if no record has come since
	lastDelivered  int64         // offset of the last record delivered, so that a refetched batch causes no duplicates
}

func (r *partitionRead) fetchError(err error) error {
	return withResource(r.c.wrapError("Fetch", r.broker, err), r.tp.String())
}

// fetchAndDeliver fetches and decodes one response. fresh forces a new leader lookup.
func (r *partitionRead) fetchAndDeliver(ctx context.Context, fresh bool) error {
	if r.leader < 0 || fresh {
		led, bad := r.c.leadersOf(ctx, []kafka.TopicPartition{r.tp}, fresh)
		if err, ok := bad[r.tp]; ok {
			return err
		}
		r.leader = led[0]
	}
	n, ok := r.c.nodeOf(r.leader)
	if r.broker = n; !ok {
		return r.fetchError(errUnknownBroker)
	}
	response := r.fetch(ctx, n)
	r.waited += response.waited
	if response.err != nil {
		return r.fetchError(response.err)
	}
	r.stats.Fetches++
	if r.refusal = response.refusal; r.refusal != nil {
		return nil
	}
	p := response.partitionData
	if kafka.ErrorCode(p.code) == kafka.OffsetOutOfRange {
		return r.handleOutOfRange(ctx)
	}
	if err := withResource(r.c.codeError("Fetch", n, p.code, nil), r.tp.String()); err != nil {
		return err
	}
	r.stats.LogStartOffset = max(r.stats.LogStartOffset, p.logStartOffset)
	before := r.stats.NextOffset
	if err := r.deliverBatches(p); err != nil {
		if _, ok := errors.AsType[fatalError](err); ok {
			return err
		}
		return r.fetchError(batchError(err))
	}
	if len(p.records) > 0 && r.stats.NextOffset == before && !p.endsBefore(before) {
		return r.fetchError(fmt.Errorf("the response at offset %d has %d bytes but no complete batch: no progress", before, len(p.records)))
	}
	return nil
}

func (r *partitionRead) fetch(ctx context.Context, n node) *fetchCall {
	a := r.takePrefetched(n)
	if a == nil {
		a = &fetchCall{kind: internalFetch, from: r.stats.NextOffset, broker: n, buf: r.buf}
		if r.stats.Fetches == 0 {
			a.kind = firstInternalFetch
		}
		r.doFetch(ctx, a)
	}
	spare := r.buf
	if r.buf = a.buf; a.fetching == nil {
		spare = nil // this buffer still holds the response to be decoded, so the prefetch needs another
	}
	if a.err == nil && r.prefetches {
		r.prefetch(ctx, a, spare)
	}
	return a
}

// handleOutOfRange handles OFFSET_OUT_OF_RANGE: if retention deleted the next offset, the read resumes at the log start offset.
func (r *partitionRead) handleOutOfRange(ctx context.Context) error {
	a := r.c.ListOffsets(ctx, []ListOffsetsQuery{{Topic: r.tp.Topic, Partition: r.tp.Partition, Timestamp: EarliestTimestamp}})[0]
	if a.Err != nil {
		return a.Err
	}
	r.stats.LogStartOffset = max(r.stats.LogStartOffset, a.Offset)
	if a.Offset <= r.stats.NextOffset {
		return withResource(r.c.codeError("Fetch", r.broker, int16(kafka.OffsetOutOfRange), nil), r.tp.String())
	}
	next := min(a.Offset, r.to)
	if r.failOnDeletion && r.stats.Records > 0 {
		return fatalError{fmt.Errorf("offsets %d to %d of %s were deleted during the read, by retention or manually; a new read starts at the new log start offset", r.stats.NextOffset, next-1, r.tp)}
	}
	r.stats.DeletedOffsets += next - r.stats.NextOffset
	r.stats.NextOffset = next
	return nil
}

var errPastEnd = errors.New("past the end of the requested range")

func (r *partitionRead) deliverBatches(p partitionData) error {
	err := walkBatches(p, r.stats.NextOffset, r.opts.ReadCommitted, &r.dec, func(bt batch, isAborted bool) error {
		if bt.base >= r.to {
			r.stats.NextOffset = max(r.stats.NextOffset, r.to) // the rest of the range was compacted away
			return errPastEnd
		}
		if !isAborted && bt.attr&attrControl == 0 {
			if err := r.deliverBatch(bt); err != nil {
				return err
			}
		}
		r.stats.NextOffset = bt.last + 1
		return nil
	})
	if err == errPastEnd {
		return nil
	}
	return err
}

func (r *partitionRead) deliverBatch(bt batch) error {
	return r.dec.eachRecord(bt, func(off int64, _ []byte) error {
		if off < r.stats.NextOffset || off >= r.to || off <= r.lastDelivered {
			return nil
		}
		r.lastDelivered = off
		r.stats.Records++
		if err := r.fn(&r.dec.rec.Record); err != nil {
			return fatalError{err}
		}
		return nil
	})
}
