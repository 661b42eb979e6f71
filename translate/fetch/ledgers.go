package fetch

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// takeComparisonBytes reports whether Options.ComparisonBytes allows a read, and subtracts it if so.
func (l *locator) takeComparisonBytes(bytes int64) bool {
	left := l.opts.ComparisonBytes
	if left == nil || left.Add(-bytes) >= 0 {
		return true
	}
	left.Add(bytes)
	return false
}

// compareUnreadRanges spends the rest of the read budget on the proofs that were put off, or did not fit their partition's
// share. Every offset has its translation by now, and keeps it unless the comparison leads to another.
func (l *locator) compareUnreadRanges(ctx context.Context) {
	unread := lists.Sum(l.pairs, (*partitionPair).proofBytes)
	if unread == 0 || ctx.Err() != nil {
		return
	}
	l.isProving = true
	affordable := l.affordablePairs(l.bytesWithinOwnQuotas(ctx, unread))
	isAffordable := lists.SetOf(affordable, func(p *partitionPair) *partitionPair { return p })
	toSample := lists.Filter(l.pairs, func(p *partitionPair) bool { return p.putOffBytes > 0 && len(p.todo) == 0 && !isAffordable[p] })

	ctx, cancel := l.withProofWait(ctx)
	defer cancel()
	l.proveAll(ctx, affordable, func(*partitionPair) int64 { return l.budget.left() })
	share := l.budget.left() / int64(max(1, len(toSample)))
	l.proveAll(ctx, toSample, func(p *partitionPair) int64 { return min(share, p.unreadBytes/2) }) // too little to begin the proof
}

// proveAll gives each pair the number of bytes that shareOf returns.
func (l *locator) proveAll(ctx context.Context, pairs []*partitionPair, shareOf func(*partitionPair) int64) {
	for turn := 0; turn < maxAttempts && len(pairs) > 0 && ctx.Err() == nil; turn++ {
		l.runSearches("reading older records in", "partitions", len(pairs), func(n int, memory *lease) {
			if p := pairs[n]; ctx.Err() == nil {
				l.prove(ctx, p, &allowance{budget: l.budget, memory: memory, left: shareOf(p)})
			}
		})
		// A proof begins at the log start, which retention may have moved.
		if pairs = lists.Filter(pairs, func(p *partitionPair) bool { return p.needsRefresh }); len(pairs) > 0 {
			pairs = l.refreshForProof(ctx, pairs)
		}
	}
}

func (l *locator) prove(ctx context.Context, p *partitionPair, share *allowance) {
	before := map[int]planner.TranslationResult{}
	for _, i := range p.indexes {
		if l.answers[i].UnreadBytes > 0 || slices.Contains(p.putOff, i) {
			p.todo, before[i] = append(p.todo, i), l.answers[i]
		}
	}
	if p.verified != nil {
		p.verified.ForgetResults()
	}
	p.putOffBytes = 0
	l.compare(ctx, p, maxRecordsPerCache, share)
	for i, earlier := range before {
		if found := l.answers[i].RecordMatch; found.Obstacle == nil && found.IsOverBudget {
			l.answers[i] = earlier
		}
	}
	p.todo = nil
}

// refreshForProof reads the pairs' log offsets again, and returns those for which that has worked. The others keep theirs.
func (l *locator) refreshForProof(ctx context.Context, pairs []*partitionPair) (refreshed []*partitionPair) {
	copies := lists.Map(pairs, func(p *partitionPair) *partitionPair { return new(*p) })
	l.readLogOffsets(ctx, copies)
	for n, p := range pairs {
		if fresh := copies[n]; fresh.src.err == nil && fresh.dst.err == nil {
			p.src, p.dst, p.needsRefresh = fresh.src, fresh.dst, false
			refreshed = append(refreshed, p)
		}
	}
	return refreshed
}

// proofBytes returns what it takes to compare the unread ranges, with a margin: their size is an estimate, and the search is
// repeated. It is 0 if there are none.
func (p *partitionPair) proofBytes() int64 {
	if p.unreadBytes == 0 {
		return 0
	}
	return p.unreadBytes + p.unreadBytes/8 + minShareBytes
}

// affordablePairs returns the partitions with unread ranges that the budget can finish within a number of bytes,
// cheapest first. If the progress is kept, it adds the next one.
func (l *locator) affordablePairs(most int64) []*partitionPair {
	pairs := slices.DeleteFunc(slices.Clone(l.pairs), func(p *partitionPair) bool { return p.unreadBytes == 0 || len(p.todo) > 0 })
	slices.SortStableFunc(pairs, func(a, b *partitionPair) int { return cmp.Compare(a.unreadBytes, b.unreadBytes) })
	left := min(most, l.budget.left())
	if l.opts.ComparisonBytes != nil {
		left = min(left, l.opts.ComparisonBytes.Load())
	}
	for n, p := range pairs {
		switch cost := p.proofBytes(); {
		case cost <= left:
			left -= cost
		case l.opts.KeepsProgress && left > minShareBytes:
			return pairs[:n+1]
		default:
			return pairs[:n]
		}
	}
	return pairs
}
