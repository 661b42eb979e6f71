package fetch

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// maxNarrowOffsets is the most target offsets that narrow reads between two offset syncs. Syncs are normally much closer: MirrorMaker 2
// emits one at least every offset.lag.max records (default 100).
const maxNarrowOffsets = 1 << 16

func (l *locator) narrowPairs(ctx context.Context, ps []*partitionPair) {
	l.runSearches("counting target records in", "partitions", len(ps), func(i int, memory *lease) { l.narrowPair(ctx, ps[i], memory) })
}

// narrowPair tightens the bounds of one partition's translated offsets when the source cannot be read, by counting records on the target.
func (l *locator) narrowPair(ctx context.Context, p *partitionPair, memory *lease) {
	if p.dst.err != nil || p.locator() == nil {
		return
	}
	defer l.failOnPanic(p, &p.todo, p.indexes)
	a := &allowance{budget: l.budget, memory: memory}
	dst := l.newReader(ctx, p.to, maxRecordsPerCache, p.dst.Bounds, a)
	for _, i := range p.indexes {
		a.left = l.budget.left()
		l.narrow(p, &l.answers[i], l.positions[i].Offset, dst)
	}
	a.left = l.budget.left()
	l.accountByTarget(p, dst)
	for _, i := range p.indexes {
		noteFailure(&l.answers[i], a.failure)
	}
}

// narrow tightens the bounds of a translated offset by counting the target records between the two surrounding offset syncs. That requires
// every target record to have a source record, which rules out failbacks and targets with other producers. A failed read leaves the bounds
// unchanged.
func (l *locator) narrow(p *partitionPair, a *planner.TranslationResult, sourceOffset int64, dst *partitionReader) {
	if a.SyncBounds == nil || a.SyncBounds.IsNarrowedByCount || p.syncs.HasSameTopicName || p.syncs.IsFailback {
		return
	}
	ends := ranges.LogEnds{Source: -1, Target: p.dst.End}
	if p.src.err == nil {
		ends.Source = p.src.End
	}
	b, ok := p.locator().Locate(sourceOffset, ends)
	if !ok || b.IsExact() || b.High-b.Low > maxNarrowOffsets || b.Low < dst.bounds.Start {
		return
	}
	t := &targetRecords{from: b.Low - 1, to: b.High + 1}
	if t.read(dst) != nil {
		return
	}
	if b, ok, err := b.NarrowByCount(sourceOffset, t); ok && err == nil && b.Low <= b.High {
		r := *a.SyncBounds
		r.Low, r.High, r.IsNarrowedByCount = b.Low, b.High, true
		a.SyncBounds = &r
	}
}

// targetRecords holds the offsets of the records in a range of the target log, so that they can be counted.
type targetRecords struct {
	from, to        int64
	offsets         []int64 // offsets of non-aborted data records
	hasTransactions bool
}

func (t *targetRecords) read(dst *partitionReader) error {
	for from := t.from; from < t.to; {
		rs, next, err := dst.Read(from, t.to)
		if err != nil {
			return err
		}
		if len(rs) > 0 {
			t.hasTransactions = t.hasTransactions || dst.cache.hasTransactions(rs[0].Offset)
		}
		for _, x := range rs {
			if x.Flags&(search.TransactionMarker|search.Aborted) == 0 {
				t.offsets = append(t.offsets, x.Offset)
			}
		}
		from = next
	}
	return nil
}

func (t *targetRecords) Count(from, to int64) (int64, error) {
	i, _ := slices.BinarySearch(t.offsets, from)
	j, _ := slices.BinarySearch(t.offsets, to)
	return int64(max(0, j-i)), nil
}

// Plain reports whether [from, to) has records and none of the fetched records, even outside that range, is transactional.
func (t *targetRecords) Plain(from, to int64) (bool, error) {
	n, err := t.Count(from, to)
	return n > 0 && !t.hasTransactions, err
}
