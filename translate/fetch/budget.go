package fetch

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// ReadBudget limits how much is read from user topics, across both clusters. Zero means unlimited. Offset syncs and log end offsets do not
// count, because translation is impossible without them. In-flight fetches can exceed Bytes by up to one page per active partition.
type ReadBudget struct {
	Bytes int64 // compressed size, as received from the brokers
	// BytesPerPartition raises Bytes for a job with many partitions, each of which needs at least a few record batches.
	BytesPerPartition int64
	Time              time.Duration

	spent int64 // bytes already used by an earlier call, such as FindTargetTopics
}

type budgetTracker struct {
	limits   ReadBudget
	begun    time.Time
	spent    atomic.Int64
	spare    atomic.Int64 // bytes of their shares that finished searches have not used
	timedOut atomic.Bool
	searches *admission
}

// newTracker starts the clock of the read budget, for a job with this many source partitions.
func (b ReadBudget) newTracker(partitions int) *budgetTracker {
	b.Bytes = max(b.Bytes, b.BytesPerPartition*int64(partitions))
	x := &budgetTracker{limits: b, begun: time.Now()}
	x.spent.Store(b.spent)
	x.searches = newAdmission(x.left)
	return x
}

// withTimeLimit returns a context that is canceled when the budget's time runs out, which aborts hanging requests.
func (b *budgetTracker) withTimeLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if b.limits.Time <= 0 {
		return ctx, func() { cancel(nil) }
	}
	t := time.AfterFunc(b.limits.Time-time.Since(b.begun), func() {
		b.timedOut.Store(true)
		cancel(errBudgetTimeout)
	})
	return ctx, func() { t.Stop(); cancel(nil) }
}

var errBudgetTimeout = errors.New("the time limit of the read budget was reached")

// exhausted describes the limit that has been reached, or returns "" if there is budget left.
func (b *budgetTracker) exhausted() string {
	switch {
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
