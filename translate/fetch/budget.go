package fetch

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// ReadBudget limits how much is read from user topics, across both clusters. Zero means unlimited. Offset syncs and log end offsets do not
// count, because translation is impossible without them. In-flight fetches can exceed Bytes by up to one page per active partition.
type ReadBudget struct {
	Bytes int64 // compressed size, as received from the brokers
	// BytesPerPartition raises Bytes for a job with many partitions, each of which needs at least a few record batches.
	BytesPerPartition int64
	Time              time.Duration
	// HeldBack is how long fetches may wait for the rate limit or a quota, for a caller that goes on in its next round.
	HeldBack time.Duration
	// IsProofRequired is set if an assumed offset would be refused. Proofs may then wait for a quota during all of Time.
	IsProofRequired bool

	spent int64 // bytes already used by an earlier call, such as FindTargetTopics
}

type budgetTracker struct {
	limits   ReadBudget
	begun    time.Time
	spent    atomic.Int64
	spare    atomic.Int64 // bytes of their shares that finished searches have not used
	timedOut atomic.Bool
	searches *admission
	isStrict bool // a fetch asks for no more than is left
	// isQuotaShort is set if proofs were left out or ended because a quota makes them too slow.
	isQuotaShort atomic.Bool

	// heldBackBefore has, for each cluster's client, how long its fetches had waited before this budget.
	heldBackBefore map[*wire.Client]time.Duration
}

// newTracker starts the clock of the read budget, for a job with this many source partitions.
func (b ReadBudget) newTracker(partitions int) *budgetTracker {
	b.Bytes = max(b.Bytes, b.BytesPerPartition*int64(partitions))
	x := &budgetTracker{limits: b, begun: time.Now(), heldBackBefore: map[*wire.Client]time.Duration{}}
	x.spent.Store(b.spent)
	x.searches = newAdmission(x.readable)
	return x
}

// watchWaitsOf makes a client's waits from now on count towards ReadBudget.HeldBack.
func (b *budgetTracker) watchWaitsOf(c *wire.Client) { b.heldBackBefore[c] = c.HeldBack() }

// wasHeldBack reports whether a fetch has had to wait for the rate limit or a quota.
func (b *budgetTracker) wasHeldBack() bool {
	for c, before := range b.heldBackBefore {
		if c.HeldBack()-before >= notableWait {
			return true
		}
	}
	return false
}

// notableWait is far more than it takes to get a fetch's turn if nothing holds it back.
const notableWait = 500 * time.Millisecond

// measureThrottling returns a function that says how long fetches have waited for a quota since this call, on the cluster
// where that was longest.
func (b *budgetTracker) measureThrottling() func() time.Duration {
	before := map[*wire.Client]time.Duration{}
	for c := range b.heldBackBefore {
		before[c] = c.Throttled()
	}
	return func() (longest time.Duration) {
		for c := range before {
			longest = max(longest, c.Throttled()-before[c])
		}
		return longest
	}
}

func (b *budgetTracker) use() planner.BudgetUse {
	return planner.BudgetUse{
		SpentBytes:  b.spent.Load(),
		MaxBytes:    b.limits.Bytes,
		IsTimeShort: b.timedOut.Load() || b.isQuotaShort.Load(),
	}
}

// readable is left, or less if the rate limit would use up the time first.
func (b *budgetTracker) readable() int64 {
	bytes, within := b.left(), b.timeLeft(1)
	for c := range b.heldBackBefore {
		bytes = min(bytes, c.BytesWithin(within))
	}
	return bytes
}

// waitLeft returns how much longer fetches may be held back.
func (b *budgetTracker) waitLeft() time.Duration {
	if b.limits.HeldBack <= 0 {
		return noLimit
	}
	left := b.limits.HeldBack
	for c, before := range b.heldBackBefore {
		left = min(left, b.limits.HeldBack-(c.HeldBack()-before))
	}
	return left
}

// timeLeft returns the least time after which 1/parts of the budget's time, or of its waiting, may have passed.
func (b *budgetTracker) timeLeft(parts time.Duration) time.Duration {
	left := b.waitLeft() - (b.limits.HeldBack - b.limits.HeldBack/parts)
	if b.limits.Time > 0 {
		left = min(left, b.limits.Time/parts-time.Since(b.begun))
	}
	return left
}

// withTimeLimit returns a context that is canceled when the budget's time runs out, which aborts hanging requests.
func (b *budgetTracker) withTimeLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	expire := func() {
		b.timedOut.Store(true)
		cancel(errBudgetTimeout)
	}
	task.Detach(func() { b.afterPartOfTime(ctx, 1, expire) }, func(*task.Panic) { expire() })
	return ctx, func() { cancel(nil) }
}

// withHalfTime returns a context that is canceled when half of the budget's time has passed.
func (b *budgetTracker) withHalfTime(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	expire := func() { cancel(errHalfTime) }
	task.Detach(func() { b.afterPartOfTime(ctx, 2, expire) }, func(*task.Panic) { expire() })
	return ctx, func() { cancel(nil) }
}

// afterPartOfTime calls do when 1/parts of the time has passed, unless ctx ends first.
func (b *budgetTracker) afterPartOfTime(ctx context.Context, parts time.Duration, do func()) {
	whenUsedUp(ctx, func() time.Duration { return b.timeLeft(parts) }, do)
}

// whenUsedUp calls do when no time is left, unless ctx ends first. The time must not run faster than the clock.
func whenUsedUp(ctx context.Context, timeLeft func() time.Duration, do func()) {
	const shortestSleep = 5 * time.Millisecond
	for left := timeLeft(); left > 0; left = timeLeft() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(max(left, shortestSleep)):
		}
	}
	do()
}

var errHalfTime = errors.New("half of the read budget's time has passed")

var errBudgetTimeout = errors.New("the time limit of the read budget was reached")

// exhausted describes the limit that has been reached, or returns "" if there is budget left.
func (b *budgetTracker) exhausted() string {
	switch {
	case b.timedOut.Load() && b.waitLeft() <= 0:
		return "--read-rate or a quota allows no more reading in this round"
	case b.timedOut.Load():
		return fmt.Sprintf("the read budget of %v is exhausted", b.limits.Time)
	case b.limits.Bytes > 0 && b.spent.Load() >= b.limits.Bytes:
		return fmt.Sprintf("the read budget of %s is exhausted", FormatBytes(b.limits.Bytes))
	}
	return ""
}

func (b *budgetTracker) left() int64 {
	if b.limits.Bytes <= 0 {
		return 1 << 62
	}
	return max(0, b.limits.Bytes-b.spent.Load())
}

// carryOver returns a ReadBudget with the same limits, in which the bytes read so far count as spent.
func (b *budgetTracker) carryOver() ReadBudget {
	rest := b.limits
	rest.spent = b.spent.Load()
	return rest
}

func FormatBytes(n int64) string {
	switch {
	case n >= 1<<30 && n%(1<<28) == 0:
		return fmt.Sprintf("%.4gGB", float64(n)/(1<<30))
	case n >= 1<<20:
		return fmt.Sprintf("%.4gMB", float64(n)/(1<<20))
	case n >= 1<<10:
		return fmt.Sprintf("%.4gKB", float64(n)/(1<<10))
	}
	return fmt.Sprintf("%dB", n)
}
