package loss

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Evidence is what is known about a source partition and its target partition.
type Evidence struct {
	// Source and Target are the logs' start and end offsets. An unknown end lies above all offsets.
	Source, Target proof.Range
	// Syncs are offset syncs of these two logs, in the order in which they were written. A subset will do.
	Syncs []syncstore.Sync
	// Tracked are holes between neighbouring offset syncs, which such a subset would blur.
	Tracked []Hole
	// Counted are holes in which records were counted earlier. They outlast the compaction of their offset syncs.
	Counted []Hole
	Excuse  Excuse
}

// Find returns the holes that end above the source's log start offset.
func Find(e Evidence) Holes {
	if e.Excuse == NoSyncs || e.Excuse == Compaction {
		return Holes{Excuse: e.Excuse}
	}
	counted := e.usableCounts()
	passes := splitAtRewinds(e.boundaries(counted))
	var all []Hole
	for i, own := range passes {
		for _, h := range own.holes {
			if h.Source.End <= e.Source.Start {
				continue
			}
			if at := slices.IndexFunc(counted, h.hasSameRanges); at >= 0 {
				h.Counted, h.Records = counted[at].Counted, counted[at].Records
			}
			h.inEarlierPass, h.inLaterPass = h.coveredBefore(passes[:i]), h.coveredAfter(passes[i+1:])
			if isFilled := h.inEarlierPass >= h.Size() || h.inLaterPass >= h.refillLength(e.Source.Start); !isFilled {
				all = append(all, h)
			}
		}
	}
	return newHoles(all, e.Excuse)
}

func (h Hole) hasSameRanges(other Hole) bool {
	return h.Source == other.Source && h.Target == other.Target
}

// surrounds reports whether the pair lies inside the hole, and is neither of its ends.
func (h Hole) surrounds(at proof.OffsetPair) bool {
	return comparePairs(h.start(), at) < 0 && comparePairs(at, h.end()) < 0
}

func (h Hole) overlaps(other Hole) bool {
	return comparePairs(h.start(), other.end()) < 0 && comparePairs(other.start(), h.end()) < 0
}

func comparePairs(a, b proof.OffsetPair) int {
	return cmp.Or(cmp.Compare(a.Target, b.Target), cmp.Compare(a.Source, b.Source))
}

// usableCounts returns counted holes that lie within the logs. Of two that overlap, it takes the one that shows more loss.
func (e Evidence) usableCounts() (usable []Hole) {
	shown := func(h Hole) int64 { return max(0, h.Records-h.Target.Len()) }
	sorted := slices.SortedStableFunc(slices.Values(e.Counted), func(a, b Hole) int {
		return cmp.Or(cmp.Compare(shown(b), shown(a)), cmp.Compare(b.Counted.Len(), a.Counted.Len()))
	})
	for _, h := range sorted {
		isInLogs := h.Source.End <= e.Source.End && h.Target.End <= e.Target.End
		if isInLogs && !slices.ContainsFunc(usable, h.overlaps) {
			usable = append(usable, h)
		}
	}
	return usable
}

// boundaries returns the pairs of offsets at which a hole can begin or end, in the order of the target log.
func (e Evidence) boundaries(counted []Hole) []proof.OffsetPair {
	pairs := make([]proof.OffsetPair, 0, len(e.Syncs))
	for _, s := range e.Syncs {
		pairs = append(pairs, pairOf(s))
	}
	if len(e.Syncs) > 0 {
		first, last := pairs[0], pairs[len(pairs)-1]
		for _, h := range e.Tracked {
			if isOfTheseLogs := first.Target <= h.Target.Start && h.Target.End <= last.Target; isOfTheseLogs {
				pairs = append(pairs, h.start(), h.end())
			}
		}
		// Replication began in the middle of the log, as it does after the target topic was recreated. If the first offset
		// syncs are gone, that still shows: the target has too few offsets below the oldest one.
		if head := Between(proof.OffsetPair{Source: e.Source.Start}, first); head.ExceedsMarkers() || first.Target == 0 && head.Size() > 0 {
			pairs = append(pairs, head.start())
		}
	}
	for _, h := range counted {
		pairs = append(slices.DeleteFunc(pairs, h.surrounds), h.start(), h.end())
	}
	slices.SortFunc(pairs, comparePairs)
	return slices.Compact(pairs)
}

func pairOf(s syncstore.Sync) proof.OffsetPair {
	return proof.OffsetPair{Source: s.Upstream, Target: s.Downstream}
}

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

// coveredBefore returns how many of the hole's offsets an earlier pass may have replicated, as when a reset was given up.
func (h Hole) coveredBefore(earlier []pass) (offsets int64) {
	lacksThemToo := func(other Hole) bool { return other.Source.Intersect(h.Source).Len() > 0 && other.Size() == h.Size() }
	for _, p := range earlier {
		if !slices.ContainsFunc(p.holes, lacksThemToo) {
			// The snapshot may lack the pass's first offset syncs, so only its end counts.
			offsets = max(offsets, min(p.source.End, h.Source.End)-h.Source.Start)
		}
	}
	return offsets
}

// coveredAfter returns how many of the hole's last offsets a later pass has replicated, or is going to.
func (h Hole) coveredAfter(later []pass) (offsets int64) {
	for _, p := range later {
		offsets = max(offsets, h.Source.End-p.source.Start)
	}
	return offsets
}

// refillLength returns how many of its last offsets must be replicated again to fill the hole. MirrorMaker 2 emits an offset
// sync whenever the source offset jumps, so between two neighbouring syncs the replicated records come first.
func (h Hole) refillLength(logStart int64) int64 {
	replicated := h.Target.Len()
	if areNeighbours := replicated <= syncstore.DefaultLagMax+1 || h.ExceedsMarkers(); !areNeighbours {
		replicated = 0
	}
	return h.Source.End - max(logStart, h.Source.Start+replicated)
}
