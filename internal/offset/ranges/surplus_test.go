package ranges

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// Aborted transactions make wider gaps between offset syncs than the 300 records that another producer wrote after sync 1,000.
func TestSelectorKeepsASurplusAmongTransactions(t *testing.T) {
	selector := NewSyncSelector([]int64{2_000_000})
	var all []syncstore.Sync
	var s syncstore.Sync
	for n := range 3000 {
		all = append(all, s)
		selector.Add(s)
		switch s.Upstream, s.Downstream = s.Upstream+101, s.Downstream+100; {
		case n == 1000:
			s.Downstream += 300
		case n%3 == 0:
			s.Upstream += 2000 + int64(n)
		}
	}
	kept := selector.KeptSyncs()
	if i := slices.Index(kept, all[1000]); i < 0 || kept[i+1] != all[1001] {
		t.Errorf("%v and %v are not among %v", all[1000], all[1001], kept)
	}
}
