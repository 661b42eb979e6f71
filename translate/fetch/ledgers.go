package fetch

import (
	"cmp"
	"context"
	"slices"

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

// compareUnreadRanges spends the rest of the read budget on the partitions whose comparison did not fit their share.
// Every offset has its translation by now, and keeps it unless the comparison leads to another.
func (l *locator) compareUnreadRanges(ctx context.Context) {
	pairs := l.affordablePairs()
	if len(pairs) == 0 || ctx.Err() != nil {
		return
	}
	l.runSearches("reading older records in", "partitions", len(pairs), func(n int, memory *lease) {
		p, before := pairs[n], map[int]planner.TranslationResult{}
		for _, i := range p.indexes {
			if l.answers[i].UnreadBytes > 0 {
				p.todo, before[i] = append(p.todo, i), l.answers[i]
			}
		}
		if p.verified != nil {
			p.verified.ForgetResults()
		}
		l.compare(ctx, p, maxRecordsPerCache, &allowance{budget: l.budget, memory: memory, left: l.budget.left()})
		for i, earlier := range before {
			if found := l.answers[i].RecordMatch; found.Obstacle == nil && found.IsOverBudget {
				l.answers[i] = earlier
			}
		}
		p.todo = nil
	})
}

// affordablePairs returns the partitions with unread ranges that the budget can finish, cheapest first. If the progress
// is kept, it adds the next one.
func (l *locator) affordablePairs() []*partitionPair {
	pairs := slices.DeleteFunc(slices.Clone(l.pairs), func(p *partitionPair) bool { return p.unreadBytes == 0 || len(p.todo) > 0 })
	slices.SortStableFunc(pairs, func(a, b *partitionPair) int { return cmp.Compare(a.unreadBytes, b.unreadBytes) })
	left := l.budget.left()
	if l.opts.ComparisonBytes != nil {
		left = min(left, l.opts.ComparisonBytes.Load())
	}
	for n, p := range pairs {
		cost := p.unreadBytes + p.unreadBytes/8 + minShareBytes // the size is an estimate, and the search is repeated
		switch {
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
