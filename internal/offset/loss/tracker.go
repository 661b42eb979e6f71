package loss

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// Tracker keeps some of a partition's holes between neighbouring offset syncs, for a reader that cannot keep all syncs: the
// newest that markers cannot explain, and the most unusual of the others. The zero value has seen none.
type Tracker struct {
	Holes []Hole // is replaced and never modified, so that it can be shared
	small int    // how many holes it has seen that markers can explain
	usual usualHoles
}

const (
	maxLarge = 16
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
	t.usual.replicas += h.Target.Len()
	if h.Size() <= 0 {
		return
	}
	h.Time = next.Time
	if h.ExceedsMarkers() {
		t.addLarge(h)
		return
	}
	t.usual.add(h)
	if t.small++; t.small == maxSmall+1 {
		t.Holes = slices.DeleteFunc(slices.Clone(t.Holes), func(h Hole) bool { return !h.ExceedsMarkers() && !t.standsOut(h) })
	}
	if t.small <= maxSmall || t.standsOut(h) {
		t.addSmall(h)
	}
}

func (t *Tracker) addLarge(h Hole) {
	t.Holes = slices.Concat(t.Holes, []Hole{h})
	if lists.Count(t.Holes, Hole.ExceedsMarkers) > maxLarge {
		oldest := slices.IndexFunc(t.Holes, Hole.ExceedsMarkers)
		t.Holes = slices.Delete(t.Holes, oldest, oldest+1)
	}
}

// addSmall lets a hole take the place of the least unusual one, if there is no room for both.
func (t *Tracker) addSmall(h Hole) {
	small, least := 0, -1
	for i, kept := range t.Holes {
		if kept.ExceedsMarkers() {
			continue
		}
		if small++; least < 0 || t.excessOf(kept) < t.excessOf(t.Holes[least]) {
			least = i
		}
	}
	switch {
	case small < maxSmall:
		t.Holes = slices.Concat(t.Holes, []Hole{h})
	case t.excessOf(h) > t.excessOf(t.Holes[least]):
		t.Holes = slices.Concat(t.Holes[:least], t.Holes[least+1:], []Hole{h})
	}
}

func (t *Tracker) excessOf(h Hole) float64 {
	return t.usual.without(h).excessOf(h.Size(), h.Target.Len())
}

func (t *Tracker) standsOut(h Hole) bool { return t.excessOf(h) > chanceMarkers }
