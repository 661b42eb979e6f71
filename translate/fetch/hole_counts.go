package fetch

import (
	"cmp"
	"context"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// HoleQuery asks how many records the source has in the holes of one partition.
type HoleQuery struct {
	Source   planner.ClusterPartition
	Log      search.Bounds
	IsTiered tristate.Value
	Holes    loss.Holes
	From     int64 // holes that end at or below it concern nobody
	Depth    loss.Depth
}

// HoleCount is the answer to a HoleQuery.
type HoleCount struct {
	Holes loss.Holes // with what was counted in them
	// LastAborted is the highest offset at which a record of an aborted transaction was found, or nil.
	LastAborted *int64
	// Failure is set if a fetch has failed, IsOverBudget if the budget has ended the count, and HasRemoteRecords if the oldest
	// records were left unread in tiered storage (KIP-405).
	Failure                        *planner.ReadFailure
	IsOverBudget, HasRemoteRecords bool
}

// pagesPerCount is about how many fetches decide the holes of one partition.
const pagesPerCount = 2

// CountHoles counts as a translation does, for a caller that knows the holes already. It reads only the source, begins with the
// first query, and gives each an equal share of the budget.
func CountHoles(ctx context.Context, clusters []Cluster, queries []HoleQuery, o Options) ([]HoleCount, Stats) {
	l := newLocator(ctx, clusters, nil, o)
	reading, cancel := l.beginReading(ctx, len(queries))
	defer cancel()
	l.budget.searches.pagesPerSearch = pagesPerCount
	share := max(int64(l.opts.PageBytes), l.budget.left()/int64(max(1, len(queries))))
	counts := make([]HoleCount, len(queries))
	l.runSearches("counting missing records in", "partitions", len(queries), func(n int, memory *lease) {
		if o.Unasked != nil { // the budget limits the memory, and a batch that is not kept whole would be fetched again
			memory = nil
		}
		counts[n] = l.countHoles(reading, queries[n], &allowance{budget: l.budget, memory: memory, left: share})
	})
	l.noteUsage()
	return counts, l.stats
}

func (l *locator) countHoles(ctx context.Context, q HoleQuery, a *allowance) (c HoleCount) {
	if l.budget.exhausted() != "" {
		return HoleCount{Holes: q.Holes, IsOverBudget: true}
	}
	local := proof.Range{Start: q.Log.Start, End: q.Log.End}
	if l.avoidsRemoteTiers() {
		local.Start = l.localStart(ctx, q.Source, q.Log, q.IsTiered)
	}
	const keptRecords = 1 << 12 // neighbouring holes may share a fetch
	source := l.newReader(ctx, q.Source, keptRecords, q.Log, a)
	replicatesAborted := q.Holes.Excuse.CountsAborted()
	count := func(from, to int64) (count, next int64, ok bool) {
		records, next, err := source.Read(from, to)
		for _, r := range records {
			if r.HasFlags(search.Aborted) {
				c.LastAborted = new(max(r.Offset, *cmp.Or(c.LastAborted, &r.Offset)))
			}
			if !r.HasFlags(search.TransactionMarker) && (replicatesAborted || !r.HasFlags(search.Aborted)) {
				count++
			}
		}
		return count, next, err == nil
	}
	c.Holes = q.Holes.Settle(loss.Reading{Count: count, Log: local, Commit: q.From, Depth: q.Depth})
	c.Failure, c.IsOverBudget, c.HasRemoteRecords = failureOf(a.failure), a.refused, local.Start > q.Log.Start
	return c
}
