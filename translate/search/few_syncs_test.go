package search

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// TestAnySubsetOfSyncsSuffices: a partition that was replicated once and is complete on both clusters translates exactly, whichever offset
// syncs remain. Searching near offset syncs far from both ends must not use up the budget needed for the rest of the partition.
func TestAnySubsetOfSyncsSuffices(t *testing.T) {
	const records, lag = 3981, 101
	for name, rs := range map[string][]Record{"alike": slices.Repeat(uniqueRecords(0, 1), records), "unique": uniqueRecords(0, records)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src, dst := logFrom(0, rs...), logFrom(0, rs...)
			lefts := [][]int64{{1616, 1818, 2727, 2828}}
			for seed := range seedCount(t, 50) {
				g := newDraw(seed)
				var left []int64
				for at := int64(0); at < records; at += lag {
					if g.between(1, 10) == 1 {
						left = append(left, at)
					}
				}
				lefts = append(lefts, left)
			}
			for _, left := range lefts {
				var syncs []syncstore.Sync
				for _, at := range left {
					syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: at})
				}
				m := NewLocator(timed{src}, timed{dst}, syncs, Options{})
				for u := int64(171); u < records; u += 400 {
					if a, err := m.Translate(u); err != nil || a.Offset != u || a.Verdict < Exact {
						t.Fatalf("syncs at %v: %d is carried to %+v, %v", left, u, a, err)
					}
				}
			}
		})
	}
}
