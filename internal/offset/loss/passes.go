package loss

import (
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// pass is a period in which replication did not rewind.
type pass struct {
	source proof.Range // includes what it may have replicated after its last offset sync
	holes  []Hole
}

func splitAtRewinds(pairs []proof.OffsetPair) (passes []pass) {
	for i, pair := range pairs {
		if i > 0 {
			current, step := &passes[len(passes)-1], Between(pairs[i-1], pair)
			if isRewind := step.Source.Len() == 0; !isRewind {
				if current.source.End = pair.Source; step.Size() > 0 {
					current.holes = append(current.holes, step)
				}
				continue
			}
			current.source.End += step.Target.Len()
		}
		passes = append(passes, pass{source: proof.Range{Start: pair.Source, End: pair.Source}})
	}
	return passes
}

// overlapping returns the pass's holes that share source offsets with a hole of another pass.
func (p pass) overlapping(h Hole) []Hole {
	from := sort.Search(len(p.holes), func(i int) bool { return p.holes[i].Source.End > h.Source.Start })
	to := sort.Search(len(p.holes), func(i int) bool { return p.holes[i].Source.Start >= h.Source.End })
	return p.holes[from:max(from, to)]
}

// lacksToo reports whether the pass seems to have left out the same offsets as a hole of a later one. Their offset syncs
// differ, and under exactly-once replication so do the markers on the target, so the sizes need not be equal.
func (p pass) lacksToo(h Hole) bool {
	var lacking int64
	for _, own := range p.overlapping(h) {
		liesWithin := own.Source.Start >= h.Source.Start-syncSpacing && own.Source.End <= h.Source.End
		if liesWithin || own.Size() == h.Size() {
			lacking += own.Size()
		}
	}
	tolerance := 1 + h.Size()/10
	return lacking > 0 && lacking >= h.Size()-tolerance
}

// coveredBefore returns how many of the hole's offsets an earlier pass may have replicated, as when a reset was given up.
func (h Hole) coveredBefore(earlier []pass) (offsets int64) {
	for _, p := range earlier {
		if !p.lacksToo(h) {
			// The snapshot may lack the pass's first offset syncs, so only its end counts.
			offsets = max(offsets, min(p.source.End, h.Source.End)-h.Source.Start)
		}
	}
	return offsets
}

// coveredAfter returns how many of the hole's last offsets a later pass has replicated, is going to, or lacks in a hole
// that takes this one's place. A later hole that relies on the hole's own pass takes no such place.
func (h Hole) coveredAfter(own pass, later []pass) (offsets int64) {
	jumpsOver := func(other Hole) bool {
		mayReplicateIt := other.Size() < h.Size() || !other.isLocated()
		return !mayReplicateIt && !own.lacksToo(other)
	}
	for _, p := range later {
		if !slices.ContainsFunc(p.overlapping(h), jumpsOver) {
			offsets = max(offsets, h.Source.End-p.source.Start)
		}
	}
	return offsets
}

// syncSpacing is the usual number of records between two neighbouring offset syncs.
const syncSpacing = syncstore.DefaultLagMax + 1

// isLocated reports whether the hole seems to lie between neighbouring offset syncs. MirrorMaker 2 emits one whenever the
// source offset jumps, so the offsets without a replica are then its last.
func (h Hole) isLocated() bool { return h.Target.Len() <= syncSpacing || h.ExceedsMarkers() }

// refillLength returns how many of its last offsets must be replicated again to fill the hole.
func (h Hole) refillLength(logStart int64) int64 {
	length := h.Source.Len()
	if h.isLocated() {
		length = h.Size()
	}
	return min(length, h.Source.End-logStart)
}
