package collect

import (
	"cmp"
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
	reason := reasonOfBug(what, bug)
	c.recordFailedRead(reason)
	return reason
}

func reasonOfBug(what string, bug *task.Panic) *snapshot.UnknownReason {
	return &snapshot.UnknownReason{Code: snapshot.ReasonFailed, API: what, Why: bug.Error() + "; please report this message"}
}

// explanatory runs an optional read on which no offset depends.
func (c *collector) explanatory(ctx context.Context, what string, read func(context.Context)) {
	if c.isForFailover() {
		c.optional(what, func() { c.SlowReads.limit(ctx, &c.explaining, what, read) })
	} else {
		c.optional(what, func() { read(ctx) })
	}
}

// SlowReads remembers the explanatory reads that have run out of time. A failover takes several snapshots, and would otherwise
// wait for the same read in each. A nil value remembers nothing.
type SlowReads struct{ names sync.Map }

// Explain runs an explanatory read of a failover that is no part of a snapshot. It returns the read's panic, or nil.
func (s *SlowReads) Explain(ctx context.Context, what string, read func(context.Context)) *snapshot.UnknownReason {
	if bug := task.Catch(func() { s.limit(ctx, new(sharedTime), what, read) }); bug != nil {
		return reasonOfBug(what, bug)
	}
	return nil
}

// limit also calls a read that gets no time, so that its facts say why they are unknown.
func (s *SlowReads) limit(ctx context.Context, shared *sharedTime, what string, read func(context.Context)) {
	s = cmp.Or(s, new(SlowReads))
	ctx, end := shared.begin(ctx)
	defer end()
	if _, isSlow := s.names.Load(what); isSlow {
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		cancel(errNoTimeToExplain)
	}
	hadTime := ctx.Err() == nil
	if read(ctx); hadTime && context.Cause(ctx) == errNoTimeToExplain {
		s.names.Store(what, true)
	}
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
