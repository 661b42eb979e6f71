package account

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// judgesWriters reports whether MirrorMaker 2 should be the only writer of the target log. Other replicators may keep
// the producers' batches as they are.
func (s *Survey) judgesWriters() bool { return len(s.Syncs) > 0 && !s.IsFailback && !s.IsReturn }

// scansOf says who wrote the parts of a target range that are in memory.
func (s *Survey) scansOf(r proof.Range) ledger.Scans {
	scans := ledger.ScansOf(&s.target.Log, r)
	if !s.judgesWriters() {
		for i := range scans {
			scans[i].Writer = proof.Anonymous
		}
	}
	return scans
}

// findOtherWriters notes in g the first record that is known not to come from the source, whether its batches give
// reason for doubt, and whether a restart explains records that look like another producer's.
func (s *Survey) findOtherWriters(g *gap, checker *proof.Checker) {
	note := func(offset int64, isToldByWriter bool) {
		if g.Contains(offset) && (!g.hasTargetOnly || offset <= g.firstTargetOnly) {
			g.hasTargetOnly, g.firstTargetOnly, g.isToldByWriter = true, offset, isToldByWriter
		}
	}
	for _, offsets := range [][]int64{s.targetOnlyOffsets, s.Ledger.TargetOnly} {
		if i, _ := slices.BinarySearch(offsets, g.Start); i < len(offsets) {
			note(offsets[i], false)
		}
	}
	g.hasOverrun = s.isExplainedByOverrun(*g, checker)
	g.firstRefused, g.wasRefused = s.firstStandingDoubt(*g, checker)
	if g.Len() == 0 || !s.judgesWriters() {
		return
	}
	scans := slices.DeleteFunc(s.scans.Within(g.withNeighbours()), func(scan ledger.Scan) bool { return scan.IsEmpty })
	if len(scans) < 2 {
		return
	}
	// The pairs on both sides of the gap show how MirrorMaker 2 writes.
	first, last := scans[0], scans[len(scans)-1]
	hasBefore, hasAfter := first.Start < g.withEdges.Start, last.End > g.withEdges.End
	if other, isFound := firstOfOtherWriter(scans); isFound && hasAfter && g.Contains(other) && !s.hasCounterpart(other, checker) {
		note(other, true)
		return
	}
	g.hasOtherKindOfWriter = (hasBefore || hasAfter) && slices.ContainsFunc(scans, func(scan ledger.Scan) bool {
		kind := scan.Writer.Kind()
		isFamiliar := hasBefore && kind == first.Writer.Kind() || hasAfter && kind == last.Writer.Kind()
		return !isFamiliar
	})
}

// withNeighbours returns the gap's range with the paired record on each side.
func (g gap) withNeighbours() proof.Range {
	return proof.Range{Start: g.withEdges.Start - 1, End: g.withEdges.End + 1}
}

func (s *Survey) hasCounterpart(target int64, checker *proof.Checker) bool {
	r, _ := s.target.At(target)
	return r != nil && checker.InSource.Occurrences(*r).Len() > 0
}

// firstOfOtherWriter returns the first offset of a writer that interrupts MirrorMaker 2, which wrote the last scan. A
// restart gives MirrorMaker 2 a new producer id, and a changed setting another kind of batch, but an id never comes
// back. A setting that was rolled back cannot be told from another producer.
func firstOfOtherWriter(scans ledger.Scans) (offset int64, isFound bool) {
	replicator := scans[len(scans)-1].Writer
	firstOf, lastOf := map[proof.Writer]int64{}, map[proof.Writer]int{}
	for i, scan := range scans {
		if _, isKnown := firstOf[scan.Writer]; !isKnown {
			firstOf[scan.Writer] = scan.Start
		}
		lastOf[scan.Writer] = i
	}
	for i := 1; i < len(scans); i++ {
		before, next := scans[i-1].Writer, scans[i].Writer
		isInterrupted := before != next && lastOf[before] > i
		switch {
		case before.Kind() != replicator.Kind():
		case next.Kind() != replicator.Kind(), isInterrupted && next != replicator:
			return firstOf[next], true
		case isInterrupted:
			return firstOf[before], true
		}
	}
	return 0, false
}

// followSequence looks for other writers in the ranges that are too large to read, if MirrorMaker 2 is idempotent.
// Between two of its records, the offset advances as the sequence number does, unless somebody else wrote in between.
// Bisection then finds the first such record, without the source.
func (s *Survey) followSequence(gaps []gap, _ proof.Range) {
	isIdempotent := func(scan ledger.Scan) bool { return scan.Writer.Kind() == proof.Idempotent }
	if !s.judgesWriters() || s.IgnoresTargetOnly || !slices.ContainsFunc(s.scans, isIdempotent) {
		return
	}
	for _, g := range gaps {
		if g.isRefused || !permits(s.Affords, 0, smallLog) {
			return
		}
		if len(g.unread) == 0 || g.Len() <= leafWidth {
			continue
		}
		r := g.withNeighbours().Intersect(s.Target.Range)
		low, high := s.recordNear(r.Start), s.recordNear(r.End-1)
		// A restart breaks the sequence too, so go on after each break.
		for n := 0; n < samples && low != nil && high != nil && !areInSequence(low, high); n++ {
			low = s.firstOutOfSequence(low, high)
		}
	}
}

func (s *Survey) firstOutOfSequence(low, high *proof.Record) *proof.Record {
	for high.Offset-low.Offset > 2*probeWidth {
		switch middle := s.recordNear((low.Offset + high.Offset) / 2); {
		case middle == nil:
			return nil
		case areInSequence(low, middle):
			low = middle
		default:
			high = middle
		}
	}
	s.readTarget(proof.Range{Start: low.Offset, End: high.Offset})
	return high
}

// recordNear reads the first committed target record at or shortly after an offset. It returns nil if there is none.
func (s *Survey) recordNear(offset int64) *proof.Record {
	near := proof.Range{Start: offset, End: offset + probeWidth}
	s.readTarget(near)
	for r := range s.target.Records(near) {
		if r.Kind == proof.Committed {
			return &r
		}
	}
	return nil
}

func areInSequence(a, b *proof.Record) bool {
	isNumbered := a.Writer.Kind() == proof.Idempotent
	return a.Writer == b.Writer && (!isNumbered || uint16(b.Offset-a.Offset) == b.Sequence-a.Sequence)
}

// replicator returns how MirrorMaker 2 writes at present, or nil if that is unknown or other writers do not matter.
func (s *Survey) replicator() *proof.Writer {
	if !s.judgesWriters() || s.IgnoresTargetOnly {
		return nil
	}
	if r, _ := s.target.At(s.Syncs[len(s.Syncs)-1].Target); r != nil {
		return new(r.Writer)
	}
	return nil
}

// ExpectsNoProducerID reports whether any producer id in the target partition is a sign of another writer. If
// MirrorMaker 2 has ids itself, an unknown one is usually its own from before a restart.
func (a *Account) ExpectsNoProducerID() bool {
	return a.replicator != nil && *a.replicator == proof.Anonymous
}
