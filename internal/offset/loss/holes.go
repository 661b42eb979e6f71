package loss

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Holes are the holes of one partition. The zero value has none.
type Holes struct {
	All    []Hole // in the order of the target log
	Excuse Excuse
	// LeftBehind has the parts of the holes that failovers explain.
	LeftBehind LeftBehind

	// suspects leaves out what is taken for transaction markers, which is nearly every hole of a transactional partition.
	suspects []Hole
	// hasMarkers is set if a count has found offsets without records. Transactions elsewhere in the cluster do not set it.
	hasMarkers bool
	// longestHarmlessRun is the most offsets without records that a count has found between two offset syncs.
	longestHarmlessRun float64
	usual              usualHoles
	toleratesErrors    bool
	reached            int64 // the source offset that replication is last known to have reached
}

// with returns the same partition with these holes.
func (hs Holes) with(all []Hole) Holes {
	hs.All, hs.suspects = all, nil
	hs.hasMarkers = slices.ContainsFunc(all, func(h Hole) bool { return h.EmptyOffsets() > 0 })
	hs.usual.lacking, hs.longestHarmlessRun = 0, 0
	for _, h := range all {
		hs.usual.add(h)
		hs.longestHarmlessRun = max(hs.longestHarmlessRun, h.perSync(float64(h.EmptyOffsets())))
	}
	// A count that the history gives says nothing about markers elsewhere in the partition.
	wasSampled := func(h Hole) bool { return h.wasRead() && hs.LeftBehind.OffsetsIn(h) < h.Size() }
	isPlain := !hs.hasMarkers && (hs.Excuse == NoExcuse || slices.ContainsFunc(all, wasSampled))
	for _, h := range all {
		mayBeRejected := hs.toleratesErrors && h.Target.End > 0
		isUnusual := hs.Excuse != Compaction && (isPlain || mayBeRejected || h.ExceedsMarkers())
		if isUnusual || h.IsConfirmed() {
			hs.suspects = append(hs.suspects, h)
		}
	}
	return hs
}

// AreSmallOnesHarmless reports whether holes that markers can explain are normal in the partition.
func (hs Holes) AreSmallOnesHarmless() bool {
	return hs.hasMarkers || !hs.Excuse.ExpectsEveryRecord()
}

// MissingFrom counts the records at or after a source offset that have no replica. It leaves out the holes that markers can
// explain, unless the partition is known to have none, or the connector tolerates errors.
func (hs Holes) MissingFrom(offset int64) (sum Count) {
	for _, h := range hs.suspects {
		sum = sum.Plus(h.MissingFrom(offset, hs.Excuse))
	}
	return sum
}

// HasCountedLoss reports whether the source was seen to have more records in a hole than the target has offsets.
func (hs Holes) HasCountedLoss() bool {
	return slices.ContainsFunc(hs.All, func(h Hole) bool { return h.shownLoss() > hs.LeftBehind.OffsetsIn(h) })
}

// HasUnplacedLoss reports whether a source offset lies inside a hole that lacks records, or may. Only its exact translation
// shows on which side of it they are.
func (hs Holes) HasUnplacedLoss(offset int64) bool {
	return slices.ContainsFunc(hs.suspects, func(h Hole) bool {
		missing := h.MissingFrom(offset, hs.Excuse)
		return h.Source.Start < offset && missing.Min < missing.Max && h.MissingFrom(h.Source.Start, hs.Excuse).Min > 0
	})
}

// MissingFromExact is MissingFrom for a source offset whose exact translation is known. That shows on which side of the
// offset the missing records of a hole around it lie.
func (hs Holes) MissingFromExact(at proof.OffsetPair) (sum Count) {
	for _, h := range hs.suspects {
		missing := h.MissingFrom(at.Source, hs.Excuse)
		if h.surrounds(at) && h.Source.Contains(at.Source) {
			ahead := Between(at, h.end()).Size()
			mayBeEmpty := h.Size() - h.MissingFrom(h.Source.Start, hs.Excuse).Min
			missing.Max = max(missing.Min, min(missing.Max, ahead))
			missing.Min = max(missing.Min, min(missing.Max, ahead-mayBeEmpty))
		}
		sum = sum.Plus(missing)
	}
	return sum
}

// Span takes a source offset and a target offset above it. It returns the size of the holes between them, markers
// included, and how many records are certain to be missing there.
func (hs Holes) Span(source, target int64) (offsets, records int64) {
	for _, h := range hs.All {
		if h.Source.End > source && h.Target.Start < target {
			offsets, records = offsets+h.Size(), records+h.MissingFrom(source, hs.Excuse).Min
		}
	}
	return offsets, records
}

// LastSuspect returns the source offset at which the newest hole ends that is not taken for markers, or 0.
func (hs Holes) LastSuspect() int64 {
	if len(hs.suspects) == 0 {
		return 0
	}
	return hs.suspects[len(hs.suspects)-1].Source.End
}
