package fetch

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A stored page may have records that compaction has removed since. That only lowers a translation, which is safe. But it
// makes a higher offset, such as another process has set, seem to skip those records.

// ForgetFetchedBefore drops the older pages of both logs of a pair, and reports whether there were any.
func (s *RecordStore) ForgetFetchedBefore(pair *planner.PartitionPair, since time.Time) (hasForgotten bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, log := range []*storedLog{s.logs[pair.From], s.logs[pair.To]} {
		if log == nil {
			continue
		}
		for _, p := range slices.Backward(slices.Clone(log.pages)) {
			if use := log.uses[p]; use.Value.(*storedPage).fetchedAt.Before(since) {
				s.drop(use)
				hasForgotten = true
			}
		}
	}
	return hasForgotten
}

// forgetOlderPages drops the pages of a pair that earlier translations have fetched, and reports whether there were any.
func (l *locator) forgetOlderPages(pair *planner.PartitionPair) bool {
	return l.opts.Records != nil && l.opts.Records.ForgetFetchedBefore(pair, l.opts.Records.now().Add(-time.Since(l.begun)))
}

// rereadForSkips translates once more the offsets whose results show a skip, if they may rest on pages from before since.
func rereadForSkips(
	ctx context.Context, clusters []Cluster, ps []planner.TranslationRequest, answers []planner.TranslationResult, o Options, since time.Time,
) {
	var at []int
	var again []planner.TranslationRequest
	hadOldPages := map[planner.ClusterPartition]bool{}
	for i, x := range ps {
		if !slices.ContainsFunc(x.CompareOffsets, answers[i].SeemsToSkipAt) {
			continue
		}
		if o.Records.ForgetFetchedBefore(x.PartitionPair, since) || hadOldPages[x.To] {
			at, again, hadOldPages[x.To] = append(at, i), append(again, x), true
		}
	}
	if len(again) == 0 {
		return
	}
	fresh, _, _ := translateOnce(ctx, clusters, again, o) // a failed read refutes nothing, so the first results then stand
	for n := range fresh {
		if fresh[n].WasRead() {
			answers[at[n]] = fresh[n]
		}
	}
}
