package ranges

import (
	"math/rand/v2"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

func TestWindowIsBoundedAndHoldsOnlyAddedSyncs(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	var h BoundedSyncHistory
	var s syncstore.Sync
	added := map[[2]int64]bool{}
	for n := range 20_000 {
		step := 1 + rnd.Int64N(100)
		s.Upstream, s.Downstream = s.Upstream+step+rnd.Int64N(3)/2, s.Downstream+step
		beginsAgain := n%300 == 299
		if beginsAgain {
			s.Upstream -= 1000
		}
		added[[2]int64{s.Upstream, s.Downstream}] = true
		if told := h.Add(s, 64); beginsAgain && !told || h.Index.SizeInRanges() > maxIndexSize+runSize || len(h.recent) > 64 {
			t.Fatalf("sync %d: told %t, %d ranges, %d recent", n, told, h.Index.SizeInRanges(), len(h.recent))
		}
		if n%100 != 0 {
			continue
		}
		kept := h.SyncsAround([]int64{rnd.Int64N(s.Upstream), s.Upstream - 5}).KeptSyncs()
		for i, k := range kept {
			if !added[[2]int64{k.Upstream, k.Downstream}] || i > 0 && k.Downstream <= kept[i-1].Downstream {
				t.Fatalf("sync %d: %+v was not added there", n, k)
			}
		}
		if !sameOffsets(kept[len(kept)-1], s) {
			t.Fatalf("sync %d is not kept", n)
		}
	}
}
