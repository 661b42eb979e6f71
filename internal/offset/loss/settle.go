package loss

import "slices"

// RecordCounter counts the committed source records in [from, next). It may stop before to, but not at from. ok is false
// if it cannot read on.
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

// Settle counts the source's records in the holes that end above a committed offset, and goes on where earlier counts have
// stopped. Once it has seen a marker, it reads only holes that markers cannot explain.
func (hs Holes) Settle(commit, logStart int64, count RecordCounter) Holes {
	if len(hs.All) == 0 || !hs.Excuse.ExpectsEveryRecord() {
		return hs
	}
	all, hasMarkers, considered := slices.Clone(hs.All), hs.hasMarkers, 0
	for i := len(all) - 1; i >= 0 && considered < maxCounted; i-- {
		h := &all[i]
		for h.Source.End > commit && h.isOpen(logStart) && (h.ExceedsMarkers() || !hasMarkers) {
			if !h.countMore(logStart, count) {
				return newHoles(all, hs.Excuse)
			}
			hasMarkers = hasMarkers || h.EmptyOffsets() > 0
		}
		if h.wasRead() {
			considered++
		}
	}
	return newHoles(all, hs.Excuse)
}

// isOpen reports whether reading on could change what is known about the hole.
func (h *Hole) isOpen(logStart int64) bool {
	isExplained := h.Unexplained() == 0
	hasEnough := h.Records-h.Target.Len() >= enoughMissing
	isTooLong := h.wasRead() && h.Target.Len() > maxReplicas
	return max(h.Counted.End, logStart) < h.Source.End && !isExplained && !hasEnough && !isTooLong
}

func (h *Hole) countMore(logStart int64, count RecordCounter) (ok bool) {
	from := max(h.Source.Start, h.Counted.End, logStart)
	records, next, ok := count(from, h.Source.End)
	if !ok {
		return false
	}
	if adjoins := h.wasRead() && h.Counted.End == from; !adjoins {
		h.Counted.Start, h.Records = from, 0
	}
	h.Counted.End, h.Records = next, h.Records+records
	return true
}

// Counted returns the holes that are worth keeping for Evidence.Counted. Of the older ones, only a loss is kept.
func (hs Holes) Counted() (kept []Hole) {
	for _, h := range slices.Backward(hs.All) {
		if h.wasRead() && len(kept) < maxCounted || h.IsConfirmed() && len(kept) < 2*maxCounted {
			h.inEarlierPass, h.inLaterPass = 0, 0
			kept = append(kept, h)
		}
	}
	slices.Reverse(kept)
	return kept
}
