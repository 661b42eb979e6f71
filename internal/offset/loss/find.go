package loss

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Evidence is what is known about a source partition and its target partition.
type Evidence struct {
	// Source and Target are the logs' start and end offsets. An unknown end lies above all offsets.
	Source, Target proof.Range
	IsSourceLost   bool // so its log start offset is unknown
	// Syncs are offset syncs of these two logs, in the order in which they were written. A subset will do.
	Syncs []syncstore.Sync
	// Tracked are holes between neighbouring offset syncs, which such a subset would blur.
	Tracked []Hole
	// Counted are holes in which records were counted earlier. They outlast the compaction of their offset syncs.
	Counted []Hole
	// LeftBehind has what failovers have left on the source, if replication was made to go on above it.
	LeftBehind LeftBehind
	Excuse     Excuse
	// ToleratesErrors is set for errors.tolerance=all. A hole of any size may then be a rejected record.
	ToleratesErrors bool
	// SharesFirstRecord is set if both logs begin at offset 0 with the same record. Replication began there, also if compaction
	// has removed the offset sync that said so.
	SharesFirstRecord bool
	// OlderRecords is how many records at offset 0 of the target are older than the source's record at offset 0. They are no replicas.
	OlderRecords int64
}

// WithReached appends the offsets that replication has reached since the last offset sync, if they end a hole.
func WithReached(syncs []syncstore.Sync, reached syncstore.Sync) []syncstore.Sync {
	if len(syncs) == 0 || BetweenSyncs(syncs[len(syncs)-1], reached).Size() <= 0 {
		return syncs
	}
	return append(slices.Clip(syncs), reached)
}

// Find returns the holes that end above the source's log start offset.
func Find(e Evidence) Holes {
	if e.Excuse == Unrelated {
		return Holes{Excuse: e.Excuse}
	}
	pairs := e.syncPairs()
	var replicas int64
	if len(pairs) > 0 {
		replicas = slices.MaxFunc(pairs, comparePairs).Target - slices.MinFunc(pairs, comparePairs).Target
	}
	counted := e.usableCounts(pairs)
	passes := splitAtRewinds(withEndsOf(counted, pairs))
	var all []Hole
	for i, own := range passes {
		for _, h := range own.holes {
			if h.Source.End <= e.Source.Start {
				continue
			}
			if at := slices.IndexFunc(counted, h.overlaps); at >= 0 {
				h.takeCount(counted[at])
			}
			h.inEarlierPass, h.inLaterPass = h.coveredBefore(passes[:i]), h.coveredAfter(own, passes[i+1:])
			if isFilled := h.inEarlierPass >= h.Size() || h.inLaterPass >= h.refillLength(e.Source.Start); !isFilled {
				all = append(all, h)
			}
		}
	}
	holes := Holes{LeftBehind: e.LeftBehind.within(all), Excuse: e.Excuse, usual: usualHoles{replicas: replicas}}
	if len(e.Syncs) > 0 {
		holes.reached = e.Syncs[len(e.Syncs)-1].Upstream
	}
	holes.toleratesErrors = e.ToleratesErrors && e.Excuse.ExpectsEveryRecord()
	return holes.with(all)
}

// isDivisible reports whether each counted offset holds a record, so that the count holds for any part of the hole.
func (h Hole) isDivisible() bool { return h.EmptyOffsets() == 0 }

// takeCount takes the count of the same hole, or its share of a divisible one around it.
func (h *Hole) takeCount(counted Hole) {
	if part := counted.Counted.Intersect(h.Source); part.Len() > 0 {
		h.Counted, h.Records = part, part.Len()-counted.EmptyOffsets()
	}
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

// shownLoss returns how many more records were counted than the target has offsets.
func (h Hole) shownLoss() int64 { return max(0, h.Records-h.Target.Len()) }

// NotSuperseded returns those of the counted holes that add to the finer ones: they lie elsewhere, or show more loss.
func NotSuperseded(counted, finer []Hole) []Hole {
	return slices.DeleteFunc(slices.Clone(counted), func(h Hole) bool {
		var shown int64
		for _, other := range finer {
			if h.overlaps(other) {
				shown += other.shownLoss()
			}
		}
		return slices.ContainsFunc(finer, h.overlaps) && shown >= h.shownLoss()
	})
}

// usableCounts returns counted holes that lie within the logs. Of two that overlap, it takes the one that shows more loss.
func (e Evidence) usableCounts(pairs []proof.OffsetPair) (usable []Hole) {
	sorted := slices.SortedStableFunc(slices.Values(e.Counted), func(a, b Hole) int {
		return cmp.Or(cmp.Compare(b.shownLoss(), a.shownLoss()), cmp.Compare(b.Counted.Len(), a.Counted.Len()))
	})
	for _, h := range append(e.LeftBehind.knownHoles(), sorted...) { // the history locates them best
		isInLogs := h.Source.End <= e.Source.End && h.Target.End <= e.Target.End
		isInconclusive := !h.isDivisible() && !h.IsConfirmed() && h.Unexplained() > 0
		hidesFinerHoles := isInconclusive && slices.ContainsFunc(pairs, h.surrounds)
		if h.isValid() && isInLogs && !hidesFinerHoles && !slices.ContainsFunc(usable, h.overlaps) {
			usable = append(usable, h)
		}
	}
	return usable
}

// syncPairs returns the pairs of corresponding offsets that follow from the offset syncs.
func (e Evidence) syncPairs() []proof.OffsetPair {
	if len(e.Syncs) == 0 {
		return nil
	}
	pairs := lists.Map(e.Syncs, pairOf)
	first, last := pairs[0], pairs[len(pairs)-1]
	for _, h := range e.Tracked {
		isOfTheseLogs := first.Target <= h.Target.Start && h.Target.End <= last.Target && h.Source.End <= e.Source.End
		if isOfTheseLogs && h.isValid() {
			pairs = append(pairs, h.start(), h.end())
		}
	}
	// Replication began in the middle of the log, as it does after the target topic was recreated. If the first offset
	// syncs are gone, that still shows: the target has too few offsets below the oldest one.
	head := Between(proof.OffsetPair{Source: e.Source.Start, Target: min(e.OlderRecords, first.Target)}, first)
	isBounded := e.SharesFirstRecord || e.OlderRecords > 0
	isTelling := first.Target == 0 || isBounded || !e.IsSourceLost && (e.Excuse == NoExcuse || head.ExceedsMarkers())
	if head.Size() > 0 && isTelling {
		pairs = append(pairs, head.start())
	}
	return pairs
}

// withEndsOf returns all pairs at which a hole can begin or end, in the order of the target log.
func withEndsOf(counted []Hole, pairs []proof.OffsetPair) []proof.OffsetPair {
	for _, h := range counted {
		if !h.isDivisible() {
			pairs = slices.DeleteFunc(pairs, h.surrounds)
		}
		pairs = append(pairs, h.start(), h.end())
	}
	slices.SortFunc(pairs, comparePairs)
	return slices.Compact(pairs)
}

func pairOf(s syncstore.Sync) proof.OffsetPair {
	return proof.OffsetPair{Source: s.Upstream, Target: s.Downstream}
}
