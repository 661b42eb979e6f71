package wire

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// maxBatchesInFlight limits the concurrent requests of one batcher to one broker. Each needs a connection of its own.
const maxBatchesInFlight = 8

// batcher combines concurrent calls into few requests, so that goroutines that each work on one partition share their round trips. The
// zero value is ready to use.
type batcher[T batchedCall] struct {
	mu     sync.Mutex
	queues map[queueKey]*callQueue[T]
}

// queueKey identifies calls that may share a request. They need the same context, or one caller's cancellation would fail the others.
type queueKey struct {
	ctx    context.Context
	broker int32
}

type callQueue[T batchedCall] struct {
	batches     []*callBatch[T] // not sent yet; only the last one accepts calls
	inFlight    int
	isLingering bool
	linger      time.Duration
}

type callBatch[T batchedCall] struct {
	calls []T
	size  int
	send  batchSender[T]
}

func (b *callBatch[T]) fail(p *task.Panic) {
	for _, call := range b.calls {
		call.fail(p)
	}
}

// batchSender performs a batch of calls and wakes their callers. It calls release when its first attempt has ended, so that retries for
// some partitions do not hold up requests for others.
type batchSender[T any] func(calls []T, release func())

type batchedCall interface{ fail(*task.Panic) }

// reply carries the result of a call from the goroutine that sends its batch.
type reply[R any] struct {
	result chan R
	failed chan *task.Panic
}

func newReply[R any]() reply[R] { return reply[R]{make(chan R, 1), make(chan *task.Panic, 1)} }

func (r reply[R]) fail(p *task.Panic) { r.failed <- p }

// await returns the result, or repeats the sender's panic in the caller's goroutine.
func (r reply[R]) await() R {
	select {
	case result := <-r.result:
		return result
	case p := <-r.failed:
		panic(p)
	}
}

// add queues a call. Calls whose sizes add up to at most limit are passed to send together; the first waits up to linger for
// the others.
func (b *batcher[T]) add(key queueKey, call T, linger time.Duration, size, limit int, send batchSender[T]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	q := b.queues[key]
	if q == nil {
		if b.queues == nil {
			b.queues = map[queueKey]*callQueue[T]{}
		}
		q = &callQueue[T]{linger: linger}
		b.queues[key] = q
	}
	if n := len(q.batches); n == 0 || q.batches[n-1].size+size > limit {
		q.batches = append(q.batches, &callBatch[T]{send: send})
	}
	last := q.batches[len(q.batches)-1]
	last.calls, last.size = append(last.calls, call), last.size+size
	if len(q.batches) == 1 && len(last.calls) == 1 && !q.isLingering {
		b.linger(key, q)
	}
	b.dispatch(key, q)
}

func (b *batcher[T]) linger(key queueKey, q *callQueue[T]) {
	q.isLingering = true
	time.AfterFunc(q.linger, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		q.isLingering = false
		b.dispatch(key, q)
	})
}

// dispatch sends the batches that are full or whose linger time has passed, until maxBatchesInFlight requests are in
// flight. b.mu must be held.
func (b *batcher[T]) dispatch(key queueKey, q *callQueue[T]) {
	for q.inFlight < maxBatchesInFlight && (len(q.batches) > 1 || len(q.batches) == 1 && !q.isLingering) {
		next := q.batches[0]
		q.batches[0], q.batches = nil, q.batches[1:]
		q.inFlight++
		if len(q.batches) == 1 && !q.isLingering && q.inFlight < maxBatchesInFlight {
			b.linger(key, q)
		}
		release := sync.OnceFunc(func() {
			b.mu.Lock()
			defer b.mu.Unlock()
			q.inFlight--
			b.dispatch(key, q)
		})
		task.Detach(func() {
			defer release()
			next.send(next.calls, release)
		}, next.fail)
	}
	if q.inFlight == 0 && len(q.batches) == 0 && !q.isLingering {
		delete(b.queues, key)
	}
}
