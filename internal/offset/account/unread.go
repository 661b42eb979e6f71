package account

import (
	"iter"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Unread is a number of offsets in each log that a larger read budget would compare.
type Unread struct{ Source, Target int64 }

// UnreadIn returns what was not read of a target range.
func (a *Account) UnreadIn(r proof.Range) Unread { return a.unreadIn(r, 0) }

func (a *Account) unreadIn(r proof.Range, consumedBelow int64) (total Unread) {
	for g, part := range a.unreadParts(r, consumedBelow) {
		if total.Target += part.Len(); !g.hasLostOrigins {
			total.Source += part.Len()
		}
	}
	return total
}

// unreadParts yields the unread parts of a target range, up to the first gap that holds all groups back.
func (a *Account) unreadParts(r proof.Range, consumedBelow int64) iter.Seq2[gap, proof.Range] {
	return func(yield func(gap, proof.Range) bool) {
		for _, g := range a.gaps {
			if g.Start >= r.End {
				return
			}
			wanted := r
			if g.hasLostOrigins { // only the pair after the gap shows which of its writers is MirrorMaker 2
				wanted.End = g.End
			}
			for _, part := range g.unread {
				if part = part.Intersect(wanted); part.Len() > 0 && !yield(g, part) {
					return
				}
			}
			if g.holdsBack(consumedBelow) {
				return
			}
		}
	}
}

// holdsBack reports whether no group may pass g. consumedBelow is how far any of them has read on the target itself.
func (g gap) holdsBack(consumedBelow int64) bool { return g.isRefused && g.End > consumedBelow }

func (a *Account) holdsBackBelow(offset, consumedBelow int64) bool {
	return slices.ContainsFunc(a.gaps, func(g gap) bool { return g.End <= offset && g.holdsBack(consumedBelow) })
}
