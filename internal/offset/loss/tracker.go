package loss

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// Tracker keeps a partition's newest holes between neighbouring offset syncs, for a reader that cannot keep all syncs. The
// zero value has seen none.
type Tracker struct {
	Holes []Hole // is replaced and never modified, so that it can be shared
	small int    // how many holes it has seen that markers can explain
}

const (
	maxTracked = 16
	// maxSmall tells a few dropped records from transactions, which leave a small hole each.
	maxSmall = 8
)

// Add takes two neighbouring offset syncs.
func (t *Tracker) Add(previous, next syncstore.Sync) {
	if isOtherTargetLog := next.Downstream < previous.Downstream; isOtherTargetLog {
		*t = Tracker{}
		return
	}
	h := BetweenSyncs(previous, next)
	if h.Size() <= 0 {
		return
	}
	h.Time = next.Time
	if !h.ExceedsMarkers() {
		t.small++
	}
	switch {
	case h.ExceedsMarkers(), t.small <= maxSmall:
		t.Holes = slices.Concat(t.Holes[max(0, len(t.Holes)+1-maxTracked):], []Hole{h})
	case t.small == maxSmall+1:
		t.Holes = slices.DeleteFunc(slices.Clone(t.Holes), func(h Hole) bool { return !h.ExceedsMarkers() })
	}
}
