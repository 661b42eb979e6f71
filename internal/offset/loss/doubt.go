package loss

import (
	"cmp"
	"slices"
)

// Doubt says how badly a hole that was not read is explained.
type Doubt int

const (
	NoDoubt Doubt = iota
	// AmongMarkers means that the partition has small holes throughout, as transactions leave them.
	AmongMarkers
	// LargeHole means that only compaction or an aborted transaction can explain a hole.
	LargeHole
	// MayBeDropped means that the holes are too rare to show transactions, or that one is far larger than the others.
	MayBeDropped
	// NothingFits means that neither transactions nor compaction fit a hole.
	NothingFits
)

// Suspicion says how much a hole deserves to be read. A reader with a budget begins with the highest.
type Suspicion struct {
	Doubt Doubt
	// Excess is how many more offsets the hole lacks than is usual in its partition, for each offset sync that it spans.
	Excess float64
	// IsUrgent is set if the hole is worth more than a sample: nothing fits it, a sample speaks against markers, or it stands
	// out where the connector drops records.
	IsUrgent bool
}

func (s Suspicion) Compare(other Suspicion) int {
	if s.IsUrgent != other.IsUrgent {
		if s.IsUrgent {
			return 1
		}
		return -1
	}
	return cmp.Or(cmp.Compare(s.Doubt, other.Doubt), cmp.Compare(s.Excess, other.Excess))
}

// Suspicion returns the highest among the holes that end above an offset, that the source still has, and that offsets alone
// do not decide.
func (hs Holes) Suspicion(logStart, from int64) Suspicion {
	_, highest := hs.mostSuspicious(logStart, func(h *Hole) bool { return max(h.Counted.End, logStart, from) < h.Source.End })
	return highest
}

// mostSuspicious returns the index of a readable hole, or -1 if none leaves a doubt. Of equals, it takes the newest.
func (hs Holes) mostSuspicious(logStart int64, isReadable func(*Hole) bool) (index int, highest Suspicion) {
	index = -1
	for i := range slices.Backward(hs.All) {
		if !isReadable(&hs.All[i]) {
			continue
		}
		if s := hs.suspicionOf(hs.All[i], logStart); s.Compare(highest) > 0 {
			index, highest = i, s
		}
	}
	return index, highest
}

func (hs Holes) suspicionOf(h Hole, logStart int64) Suspicion {
	if !hs.Excuse.leavesDoubt() {
		return Suspicion{}
	}
	open := hs.openOffsets(h)
	if isCountUnfinished := h.IsConfirmed() && h.Unexplained() > h.shownLoss(); open == 0 && isCountUnfinished {
		return Suspicion{Doubt: MayBeDropped, IsUrgent: true}
	}
	if open == 0 {
		return Suspicion{}
	}
	excess := hs.usual.without(h).excessOf(open, h.Target.Len())
	s := Suspicion{Doubt: AmongMarkers, Excess: h.perSync(excess)}
	isRare := !hs.hasMarkers && len(hs.All) <= maxSmall
	standsOut := excess > chanceMarkers && s.Excess > 2*hs.longestHarmlessRun
	switch {
	case !hs.fitsHarmlessCause(h, open, logStart):
		s.Doubt, s.IsUrgent = NothingFits, true
	case hs.Excuse != Compaction && h.lacksExpectedMarkers(hs.Excuse):
		s.Doubt, s.IsUrgent = MayBeDropped, true
	case hs.Excuse != Compaction && isRare && h.wasRead(): // nothing shows a transaction, and the first marker would end the count
		s.Doubt, s.IsUrgent = MayBeDropped, true
	case hs.Excuse != Compaction && (isRare || standsOut):
		s.Doubt, s.IsUrgent = MayBeDropped, standsOut && hs.toleratesErrors
	case h.ExceedsMarkers():
		s.Doubt = LargeHole
	}
	return s
}

// lacksExpectedMarkers reports whether a count has found far fewer than it would have met if markers explained the hole. Aborted
// records come in runs, so where they leave holes too, only a count without any empty offset says that.
func (h Hole) lacksExpectedMarkers(excuse Excuse) bool {
	expected := float64(h.Size()) * float64(h.Counted.Len()) / float64(h.Source.Len())
	hasFarFewer := h.EmptyOffsets() == 0 || excuse == Markers && 2*float64(h.EmptyOffsets()) < expected
	return expected > leadingMarkers && hasFarFewer
}

// leavesDoubt reports whether a hole may or may not be a loss, so that only its records can tell.
func (e Excuse) leavesDoubt() bool { return e != NoExcuse && e.ExpectsEveryRecord() }

// CountsAborted reports whether an aborted record is known to need a replica.
func (e Excuse) CountsAborted() bool { return e == Markers }

// openOffsets returns how many offsets of a hole are lost records, unless they held markers, aborted records or compacted
// ones. It is 0 for a hole that is certain to lack records.
func (hs Holes) openOffsets(h Hole) int64 {
	left := hs.LeftBehind.OffsetsIn(h)
	if h.MissingFrom(h.Source.Start, hs.Excuse).Min > left {
		return 0
	}
	return max(0, h.MissingFrom(h.Source.Start, NoExcuse).Min-left)
}

// fitsHarmlessCause reports whether transactions or compaction in this very partition can have left the open offsets of a
// hole. That the cluster has transactions says nothing about one partition.
func (hs Holes) fitsHarmlessCause(h Hole, open, logStart int64) bool {
	hasTransactions := hs.hasMarkers || slices.ContainsFunc(hs.All, func(other Hole) bool {
		return other.start() != h.start() && other.hasRecordForEachMarker(other.Size())
	})
	// A connector that retention has overtaken goes on at the log start offset. Nothing else makes a hole end there, but chance.
	if endsAtLogStart := logStart <= h.Source.End && h.Source.End <= logStart+leadingMarkers; endsAtLogStart {
		mayBeLastMarkers := open == 1 || open <= leadingMarkers && h.Source.End == hs.reached
		isUsualHere := h.hasRecordForEachMarker(open) || hs.hasRunLike(h, open)
		return mayBeLastMarkers || (hasTransactions || hs.Excuse == Compaction) && isUsualHere
	}
	return hs.Excuse == Compaction || hasTransactions || h.hasRecordForEachMarker(open)
}

// hasRunLike reports whether another hole may be a harmless run of offsets that is at least half as long. A log that
// retention has emptied may end in an aborted transaction, or in the markers of many producers.
func (hs Holes) hasRunLike(h Hole, open int64) bool {
	return slices.ContainsFunc(hs.All, func(other Hole) bool {
		isRun := other.Size() > other.Target.Len()+leadingMarkers
		harmless := other.EmptyOffsets() + hs.openOffsets(other)
		return other.start() != h.start() && isRun && 2*harmless >= open
	})
}

// hasRecordForEachMarker reports whether the unread part of the hole has enough replicas for this many transactions. A
// longer run of markers takes as many producers that commit at once.
func (h Hole) hasRecordForEachMarker(markers int64) bool {
	return markers <= h.Target.Len()-h.Records+leadingMarkers
}
