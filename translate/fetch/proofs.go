package fetch

import (
	"context"
	"errors"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// Comparing the log below an offset proves it, and takes far more reading than finding it. Consumers may be down meanwhile.
// So all offsets are found first, and the proofs wait for a quota only briefly.

const (
	// proofWaitParts makes a tenth of the read budget's time available for that waiting.
	proofWaitParts = 10
	// quotaBurstBytes fits into the window of a quota of 1 MB/s, so the quota does not matter for proofs up to this size.
	quotaBurstBytes = 8 << 20
)

var errProofWait = errors.New("the comparison has waited too long for a quota")

// putsOffProof reports whether a proof of this size has to wait until all offsets are found, and notes that in p.
func (l *locator) putsOffProof(p *partitionPair, bytes, share int64) bool {
	// While reading is fast, a short proof or a few samples cost less than repeating the search for them.
	wouldOnlySample := bytes > share && !l.opts.KeepsProgress
	if (bytes <= minShareBytes || wouldOnlySample) && !l.budget.wasHeldBack() {
		return false
	}
	p.putOffBytes = max(p.putOffBytes, bytes)
	return true
}

// provesLast is false for a caller with rounds, which rations its proofs itself, and where records are compared in order
// to find the offset: in a failback, and without offset syncs.
func (l *locator) provesLast(p *partitionPair) bool {
	hasRounds := l.opts.Budget.HeldBack > 0 || l.opts.LimitReadsOnceFound
	isFoundByProof := p.syncs.IsFailback || p.syncs.Topics.IsReturn || p.syncs.Replication.PreservedFields != 0 || p.nearbySyncs == nil
	return !l.isProving && !hasRounds && !isFoundByProof
}

// proofWait returns how long the proofs may wait for a quota. A budget with a size of its own is the request to read that much.
func (b ReadBudget) proofWait() (_ time.Duration, isLimited bool) {
	hasDefaultSize := b.BytesPerPartition > 0
	return b.Time / proofWaitParts, hasDefaultSize && b.Time > 0 && b.HeldBack == 0 && !b.IsProofRequired
}

// bytesWithinOwnQuotas returns how much of both clusters together the proofs can read, as far as mm2doctor's own quotas show
// that in advance. wanted is the size of all proofs.
func (l *locator) bytesWithinOwnQuotas(ctx context.Context, wanted int64) int64 {
	wait, isLimited := l.opts.Budget.proofWait()
	if !isLimited || wanted <= quotaBurstBytes {
		return wanted
	}
	for _, f := range l.fetchers {
		f.client.ReviewQuota(ctx)
		if allowed := f.client.OwnQuotaWithin(wait); allowed < wanted/2 { // each cluster has half of the bytes
			wanted = 2 * allowed
			l.budget.isQuotaShort.Store(true)
		}
	}
	return wanted
}

// withProofWait returns a context that ends when the proofs have waited for a quota as long as they may.
func (l *locator) withProofWait(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	wait, isLimited := l.opts.Budget.proofWait()
	if !isLimited {
		return ctx, func() { cancel(nil) }
	}
	waited := l.budget.measureThrottling()
	waitLeft := func() time.Duration { return wait - waited() }
	expire := func() {
		l.budget.isQuotaShort.Store(true)
		cancel(errProofWait)
	}
	task.Detach(func() { whenUsedUp(ctx, waitLeft, expire) }, func(*task.Panic) { expire() })
	return ctx, func() { cancel(nil) }
}
