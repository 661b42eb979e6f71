package wire

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

const (
	minBackoff = 50 * time.Millisecond
	maxBackoff = time.Second
)

func (c *Client) pause(ctx context.Context, d time.Duration) error {
	defer c.waits.begin()()
	return sleep(ctx, d)
}

func sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-t.C:
		return nil
	}
}

// shouldRetry reports whether err is transient and its retry limit, measured from since, has not been reached.
func (c *Client) shouldRetry(ctx context.Context, err error, try int, since time.Time) bool {
	if ctx.Err() != nil || !isTransient(err) {
		return false
	}
	limit := c.retryWindow
	if ErrorCodeOf(err) == kafka.UnknownTopicOrPartition || errors.Is(err, ErrEmptyFetch) {
		limit = min(limit, c.unknownTopicWindow)
	}
	if errors.Is(err, errRemoteStorageSlow) {
		return time.Since(since) < c.timeout
	}
	if isCorrupt(err) {
		return try < maxCorruptRetries
	}
	// While __consumer_offsets is not known to exist, group requests go to every broker. NOT_COORDINATOR then most likely means that the
	// group does not exist, so retry only briefly.
	if ErrorCodeOf(err) == kafka.NotCoordinator && !c.topicKnownToExist(offsetsTopic) {
		limit = min(limit, c.unknownTopicWindow)
	}
	if ErrorCodeOf(err) == 0 {
		if failing := c.failingSince(); !failing.IsZero() && failing.Before(since) {
			since = failing // count from the oldest ongoing broker failure, so that a dead broker does not delay every request anew
		}
	}
	return time.Since(since) < limit
}

// retry calls f with exponential backoff until it succeeds, fails permanently, or the time allowed for retries has passed.
func (c *Client) retry(ctx context.Context, f func(try int) error) error {
	since, wait := time.Now(), minBackoff
	for try := 0; ; try++ {
		err := f(try)
		if err == nil {
			return nil
		}
		if !c.shouldRetry(ctx, err, try, since) {
			return err
		}
		if c.pause(ctx, wait) != nil {
			return err
		}
		wait = min(2*wait, maxBackoff)
	}
}

func (c *Client) retryIf(ctx context.Context, retriable func(error) bool, f func() error) error {
	wait := minBackoff
	for try := 0; ; try++ {
		err := f()
		if err == nil || !retriable(err) || try >= maxCorruptRetries || c.pause(ctx, wait) != nil {
			return err
		}
		wait *= 2
	}
}

// routeFunc assigns keys (partitions or groups) to broker ids, and returns an error for each key that has no broker. If try > 0, it must
// not use cached leaders or coordinators. A key may be assigned to several brokers; one success is enough.
type routeFunc[K comparable] func(ctx context.Context, keys []K, try int) (map[int32][]K, map[K]error)

// fanOut sends a request about many keys (partitions or groups) to the brokers responsible for them. It calls ask with up to chunk keys at
// a time, concurrently for different brokers. ask stores its own results and returns the failed keys. Keys with transient errors are routed
// again and retried; fanOut returns those that still fail.
func fanOut[K comparable](ctx context.Context, c *Client, keys []K, chunk int, place routeFunc[K], ask func(ctx context.Context, n node, keys []K) map[K]error) map[K]error {
	failed := map[K]error{}
	since, wait := time.Now(), minBackoff
	for try := 0; len(keys) > 0; try++ {
		heldBefore := c.heldBack.total()
		round := fanOutOnce(ctx, c, keys, chunk, try, place, ask)
		if try == 0 { // a request that has waited long for its turn still gets its retries
			since = since.Add(c.heldBack.total() - heldBefore)
		}
		if len(round) < len(keys) {
			since, wait = time.Now(), minBackoff
		}
		var again []K
		for _, k := range keys {
			err, bad := round[k]
			if !bad {
				delete(failed, k)
				continue
			}
			failed[k] = err
			if c.shouldRetry(ctx, err, try, since) {
				again = append(again, k)
			}
		}
		if keys = again; len(keys) == 0 {
			break
		}
		if c.pause(ctx, wait) != nil {
			break
		}
		wait = min(2*wait, maxBackoff)
	}
	for k, err := range failed {
		if wasStillQueueing := ctx.Err() != nil && errors.Is(err, errRemoteQueueFull); wasStillQueueing {
			failed[k] = context.Cause(ctx)
		}
	}
	return failed
}

// fanOutOnce makes one attempt at a request about many keys (partitions or groups), without retrying. place assigns the
// keys to brokers; try is the number of earlier attempts, and tells it whether cached leaders and coordinators may be
// used. ask is called with up to chunk keys at a time, concurrently for different brokers.
//
// It returns the error of each key that failed, including those for which no broker was found. A key that was sent to
// several brokers has failed only if none of them succeeded.
func fanOutOnce[K comparable](ctx context.Context, c *Client, keys []K, chunk, try int, place routeFunc[K], ask func(context.Context, node, []K) map[K]error) map[K]error {
	parts, round := place(ctx, keys, try)
	if round == nil {
		round = map[K]error{}
	}
	placed := len(round)
	for _, p := range parts {
		placed += len(p)
	}
	if placed < len(keys) { // a key that got neither a broker nor an error must not count as a success
		known := map[K]bool{}
		for _, p := range parts {
			for _, k := range p {
				known[k] = true
			}
		}
		for _, k := range keys {
			if _, bad := round[k]; !bad && !known[k] {
				round[k] = errors.New("no broker was found for it")
			}
		}
	}
	var good []K
	var mu sync.Mutex
	askBroker := func(id int32) {
		n, ok := c.nodeOf(id)
		for ks := range slices.Chunk(parts[id], chunk) {
			var bad map[K]error
			if ok {
				bad = ask(ctx, n, ks)
			} else {
				bad = failAll(ks, c.wrapError("routing", node{id: id}, errUnknownBroker))
			}
			mu.Lock()
			good = slices.Grow(good, len(ks))
			for _, k := range ks {
				err, failed := bad[k]
				if !failed {
					good = append(good, k)
				} else if supersedes(err, round[k]) {
					round[k] = err
				}
			}
			mu.Unlock()
		}
	}
	var wg task.Group
	for id := range parts {
		if len(parts) == 1 { // usual for offset commits; a goroutine would only add overhead
			askBroker(id)
		} else {
			wg.Go(func() { askBroker(id) })
		}
	}
	wg.Wait()
	for _, k := range good {
		delete(round, k)
	}
	return round
}

// supersedes reports whether err should replace old, another broker's error for the same partition or group. Any error replaces "the group
// does not exist", because the broker that failed may be the group's coordinator.
func supersedes(err, old error) bool {
	if old == nil || old == errGroupDoesNotExist {
		return true
	}
	return isTransient(old) && err != errGroupDoesNotExist
}

func failAll[K comparable](keys []K, err error) map[K]error {
	m := make(map[K]error, len(keys))
	for _, k := range keys {
		m[k] = err
	}
	return m
}
