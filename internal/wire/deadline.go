package wire

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// DeadlineError is the context cause when --deadline expires. Clusters are read one after another, so a slow cluster can use up the time
// and make the reads of a healthy one fail. The message therefore names the slowest cluster.
type DeadlineError struct {
	Limit   time.Duration
	Clients []*Client // the clients that shared the deadline

	once    sync.Once
	slowest *Client // nil if no cluster took more than a third of Limit
	waited  time.Duration
}

func (d *DeadlineError) findSlowest() {
	d.once.Do(func() {
		for _, c := range d.Clients {
			if waited := c.waits.total(); waited > max(d.waited, d.Limit/3) {
				d.slowest, d.waited = c, waited
			}
		}
	})
}

func (d *DeadlineError) Error() string {
	text := fmt.Sprintf("the --deadline of %s has passed", d.Limit)
	if d.findSlowest(); d.slowest != nil {
		text += fmt.Sprintf(", and cluster %s took %s of it", d.slowest.alias, min(d.waited, d.Limit).Round(10*time.Millisecond))
	}
	return text
}

func (d *DeadlineError) Unwrap() error { return context.DeadlineExceeded }

func AsDeadlineError(err error) *DeadlineError {
	var d *DeadlineError
	errors.As(err, &d)
	return d
}

// starvedByOtherCluster reports whether --deadline expired mainly because another cluster was slow.
func (c *Client) starvedByOtherCluster(ctx context.Context) bool {
	d := AsDeadlineError(context.Cause(ctx))
	if d == nil {
		return false
	}
	d.findSlowest()
	return d.slowest != nil && c.waits.total() < d.waited/2
}

// ownDeadlineError makes a DeadlineError name only this client's cluster. It returns other errors unchanged.
func (c *Client) ownDeadlineError(cause error) error {
	if d := AsDeadlineError(cause); d != nil {
		return &DeadlineError{Limit: d.Limit, Clients: []*Client{c}}
	}
	return cause
}

// LongestWaitWithoutProgress returns the longest time that a request had gone without progress when its context was cancelled. It covers
// the requests since the previous call, so that a long-running process does not blame a broker for an old stall.
func (c *Client) LongestWaitWithoutProgress() time.Duration {
	c.waits.mu.Lock()
	defer c.waits.mu.Unlock()
	longest := c.waits.stalled
	c.waits.stalled = 0
	return longest
}

// waitClock measures the wall-clock time spent waiting for a cluster. Overlapping waits count once.
type waitClock struct {
	mu          sync.Mutex
	activeWaits int
	since       time.Time // start of the current period with at least one wait in progress
	finished    time.Duration
	stalled     time.Duration
}

func (w *waitClock) begin() (end func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.activeWaits++; w.activeWaits == 1 {
		w.since = time.Now()
	}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.activeWaits--; w.activeWaits == 0 {
			w.finished += time.Since(w.since)
		}
	}
}

func (w *waitClock) total() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.activeWaits > 0 {
		return w.finished + time.Since(w.since)
	}
	return w.finished
}

func (w *waitClock) recordStall(silence time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stalled = max(w.stalled, silence)
}
