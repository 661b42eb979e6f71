package wire

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

type fetchCall struct {
	kind     fetchKind
	from     int64
	broker   node
	buf      []byte
	fetching *task.Future[struct{}] // prefetch only

	partitionData
	waited  time.Duration // for the pacer
	refusal *refusal      // nil unless a quota withheld the records
	err     error
}

// refusal is a Fetch whose records a quota has withheld.
type refusal struct {
	askedBytes int32
	throttle   time.Duration
}

// doFetch sends a Fetch and stores the result in the fetchCall. It must not modify r, which may still be decoding the last response.
func (r *partitionRead) doFetch(ctx context.Context, a *fetchCall) {
	req := fetchRequest(r.tp.Topic, r.tp.Partition, a.from, int32(min(r.opts.MaxBytes, 1<<30)), r.opts.ReadCommitted)
	// After an error, there is no buffer for reuse, because the connection may still write into it.
	if a.buf, a.waited, a.err = r.c.fetchInternal(ctx, a.broker, a.kind, req, a.buf); a.err != nil {
		return
	}
	var isRefused bool
	if a.partitionData, isRefused, a.err = parseFetch(a.buf, req.Version, r.tp.Topic, r.tp.Partition); isRefused {
		a.refusal = &refusal{askedBytes: req.MaxBytes, throttle: throttleTimeOf(a.buf, req.Version)}
	}
}

// prefetch starts the next Fetch in the background. It takes the fetch offset from the previous response's batch headers, before their
// checksums are verified. If that offset turns out wrong, the prefetched response is discarded.
func (r *partitionRead) prefetch(ctx context.Context, before *fetchCall, buf []byte) {
	next := before.from
	for rest := before.records; ; {
		bt, behind, ok, _ := nextBatch(rest, math.MaxInt64)
		if !ok {
			break
		}
		next, rest = bt.last+1, behind
	}
	if next <= before.from || next >= r.to {
		return
	}
	const head = 1 << 10 // upper bound for the non-record bytes of a response
	a := &fetchCall{kind: internalFetch, from: next, broker: before.broker, buf: slices.Grow(buf[:0], len(before.records)+head)}
	r.pending = a
	a.fetching = task.Run(func() { r.doFetch(ctx, a) })
}

func (r *partitionRead) takePrefetched(leader node) *fetchCall {
	first, coming := r.first, r.pending
	r.first, r.pending = nil, nil
	if first != nil {
		return &fetchCall{from: r.stats.NextOffset, broker: leader, partitionData: *first}
	}
	if coming == nil || coming.from != r.stats.NextOffset || coming.broker != leader {
		return nil
	}
	coming.fetching.Wait()
	return coming
}
