package collect

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// A failover needs the survivor's metadata, groups and offsets, and the checkpoints. No other read may stop it.

// explanationTime is what the reads that merely explain share while a cluster is assumed lost, since consumers are down.
const explanationTime = 4 * time.Second

var errNoTimeToExplain = fmt.Errorf("a failover waits only %s for such reads: %w", explanationTime, context.DeadlineExceeded)

// optional runs a read that can lower or refuse an offset, and so keeps its time. If the read panics, its facts stay unknown,
// and the result says why. It is nil otherwise.
func (c *collector) optional(what string, read func()) *snapshot.UnknownReason {
	bug := task.Catch(read)
	if bug == nil {
		return nil
	}
	reason := &snapshot.UnknownReason{Code: snapshot.ReasonFailed, API: what, Why: bug.Error() + "; please report this message"}
	c.recordFailedRead(reason)
	return reason
}

// explanatory runs an optional read on which no offset depends.
func (c *collector) explanatory(ctx context.Context, what string, read func(context.Context)) {
	if c.isForFailover() {
		var end func()
		ctx, end = c.explaining.begin(ctx)
		defer end()
	}
	c.optional(what, func() { read(ctx) })
}

func (c *collector) isForFailover() bool {
	return slices.ContainsFunc(c.Clusters, Cluster.IsAssumedLost)
}

// sharedTime measures how much of explanationTime is spent. Reads that overlap count once.
type sharedTime struct {
	mu      sync.Mutex
	spent   time.Duration // before since
	running int
	since   time.Time
}

// begin returns a context that ends when the time is used up.
func (s *sharedTime) begin(ctx context.Context) (_ context.Context, end func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running++; s.running == 1 {
		s.since = time.Now()
	}
	ctx, cancel := context.WithDeadlineCause(ctx, s.since.Add(explanationTime-s.spent), errNoTimeToExplain)
	return ctx, func() {
		cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.running--; s.running == 0 {
			s.spent += time.Since(s.since)
		}
	}
}
