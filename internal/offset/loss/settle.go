package loss

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// RecordCounter counts the source records in [from, next) that should have a replica. It may stop before to, but not at
// from. ok is false if it cannot read on.
type RecordCounter func(from, to int64) (records, next int64, ok bool)

const (
	// maxCounted limits the holes of a partition that are counted and kept. The newest lie ahead of the most groups.
	maxCounted = 64
	// enoughMissing ends the count in a very large hole: a more exact number would change no decision.
	enoughMissing = 100_000
	// maxReplicas is the longest range that is read in order to find a few missing records in it. Of a longer one, the first
	// fetch still shows whether it has markers.
	maxReplicas = 1 << 20
)

// Depth says which holes are worth reading.
type Depth int

const (
	// Suspects are the holes that stand out or that markers cannot explain, and small ones until the first marker is found.
	Suspects Depth = iota
	// OnlyUrgent is for the part of a budget that a healthy partition must not use.
	OnlyUrgent
	// Thorough also looks for a few missing records among markers. In every round of a service, that would read all traffic.
	Thorough
)

// Reading says which holes Settle reads.
type Reading struct {
	Count  RecordCounter
	Log    proof.Range // of the source
	Commit int64       // the lowest of any group
	Depth  Depth
}

// Settle counts the source's records in the holes that end above the commit, and goes on where earlier counts have stopped.
// It begins with the most unusual, and takes the rest from the newest on.
func (hs Holes) Settle(r Reading) Holes {
	hs, ok := r.countUnusual(hs.with(slices.Clone(hs.All)))
	if !ok || r.Depth == OnlyUrgent {
		return hs
	}
	if r.countSuspects(hs.All, hs.AreSmallOnesHarmless() && r.Depth != Thorough) && r.Depth == Thorough {
		r.countFrom(hs.All, r.Log.End-hs.recentOffsets())
	}
	return hs.with(hs.All)
}

// countUnusual chooses again after each fetch, since markers in one hole make those like it ordinary.
func (r Reading) countUnusual(hs Holes) (_ Holes, ok bool) {
	for {
		i, suspicion := hs.mostSuspicious(r.Log.Start, r.isOpen)
		if suspicion.Doubt < MayBeDropped || r.Depth == OnlyUrgent && !suspicion.IsUrgent {
			return hs, true
		}
		if !r.countMore(&hs.All[i]) {
			return hs, false
		}
		hs = hs.with(hs.All)
	}
}

// recentOffsets is how much of the end of a transactional log a thorough count reads, if a group has yet to consume it.
func (hs Holes) recentOffsets() int64 {
	if hs.toleratesErrors {
		return 100_000
	}
	return 10_000
}

func (r Reading) countSuspects(all []Hole, hasMetMarkers bool) (ok bool) {
	considered := 0
	for i := len(all) - 1; i >= 0 && considered < maxCounted; i-- {
		h := &all[i]
		for r.isOpen(h) && (h.ExceedsMarkers() || !hasMetMarkers && h.EmptyOffsets() == 0) {
			if !r.countMore(h) {
				return false
			}
		}
		if h.wasRead() {
			considered++
		}
		hasMetMarkers = hasMetMarkers || h.EmptyOffsets() > 0
	}
	return true
}

// countFrom reads in the order of the log, so that neighbouring holes share a fetch.
func (r Reading) countFrom(all []Hole, offset int64) {
	for i := range all {
		for h := &all[i]; h.Source.Start >= offset && r.isOpen(h); {
			if !r.countMore(h) {
				return
			}
		}
	}
}

// isOpen reports whether reading on could change what is known about the hole.
func (r Reading) isOpen(h *Hole) bool {
	isExplained := h.Unexplained() == 0
	hasEnough := h.MissingFrom(r.Commit, Aborts).Min >= enoughMissing
	isTooLong := h.wasRead() && h.Target.Len() > maxReplicas
	return max(h.Counted.End, r.Log.Start, r.Commit) < h.Source.End && !isExplained && !hasEnough && !isTooLong
}

func (r Reading) countMore(h *Hole) (ok bool) {
	from := max(h.Source.Start, h.Counted.End, r.Log.Start)
	records, next, ok := r.Count(from, h.Source.End)
	if !ok {
		return false
	}
	if adjoins := h.wasRead() && h.Counted.End == from; !adjoins {
		h.Counted.Start, h.Records = from, 0
	}
	h.Counted.End, h.Records = next, h.Records+records
	return true
}

// AllCounted returns every hole that was read, for Evidence.Counted of a run that ends soon.
func (hs Holes) AllCounted() (counted []Hole) {
	for _, h := range hs.All {
		if h.wasRead() {
			h.inEarlierPass, h.inLaterPass = 0, 0
			counted = append(counted, h)
		}
	}
	return counted
}

// Counted returns the holes that are worth keeping for Evidence.Counted. One with markers stands for all such small ones,
// unless the connector tolerates errors. Of the older holes, only a loss is kept.
func (hs Holes) Counted() (kept []Hole) {
	all, hasExample := hs.All, false
	if hs.toleratesErrors {
		all = joinExplained(all)
	}
	for _, h := range slices.Backward(all) {
		isOnlyMarkers := !hs.toleratesErrors && h.EmptyOffsets() > 0 && !h.ExceedsMarkers() && !h.IsConfirmed()
		hasRoom := len(kept) < maxCounted || h.IsConfirmed() && len(kept) < 2*maxCounted
		if !h.wasRead() || !hasRoom || isOnlyMarkers && hasExample {
			continue
		}
		h.inEarlierPass, h.inLaterPass = 0, 0
		kept, hasExample = append(kept, h), hasExample || isOnlyMarkers
	}
	slices.Reverse(kept)
	return kept
}

// joinExplained replaces each series of holes that lack no record by one, so that the answer for all of them can be kept.
func joinExplained(all []Hole) (joined []Hole) {
	for _, h := range all {
		if len(joined) > 0 {
			last := &joined[len(joined)-1]
			areNeighbours := h.Source.Start-last.Source.End == h.Target.Start-last.Target.End
			if areNeighbours && last.Unexplained() == 0 && h.Unexplained() == 0 {
				*last = Between(last.start(), h.end())
				last.Counted, last.Records = last.Source, last.Target.Len()
				continue
			}
		}
		joined = append(joined, h)
	}
	return joined
}
