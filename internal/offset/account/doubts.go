package account

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// A doubt is a target record that the ledger has as target-only or unexplained. It stays until the record is gone or
// its counterpart is found, so none is stored if retention or compaction can have removed that counterpart.

// keepDoubts stores the records that speak against a gap.
func (s *Survey) keepDoubts(g gap) {
	known := s.Ledger
	if g.hasTargetOnly && !g.isSettled && !g.isTransformed {
		known.TargetOnly = ledger.WithOffset(known.TargetOnly, g.firstTargetOnly)
	}
	if !g.isRefused || len(g.unmatchedEdges) == 0 || s.mayLackOrigins(g) || s.err != nil {
		return
	}
	unmatched := proof.Range{Start: g.unmatchedEdges[0].Start, End: g.unmatchedEdges[len(g.unmatchedEdges)-1].End}
	if !s.target.IsRead(proof.Range{Start: g.Start, End: unmatched.Start}) {
		unmatched.Start = g.Start
	}
	known.Unexplained = known.Unexplained.With(unmatched)
}

// mayLackOrigins reports whether the unmatched records of a refused gap may be replicas of records that the source has removed.
func (s *Survey) mayLackOrigins(g gap) bool {
	// An earlier doubt refuses the whole gap, and says nothing about the other records in it.
	mayHoldReplicas := g.wasRefused || g.isRewind()
	if g.hasLostOrigins || mayHoldReplicas && s.source.hasRemovedAnyOf(s.possibleOrigins(g)) {
		return true
	}
	// A restart repeats the records just before the gap. One that the source still has would have been found in it.
	repeated := proof.Range{Start: g.origins.Start - g.Len(), End: g.origins.Start}
	for range s.source.Records(repeated) {
		return false
	}
	return s.source.hasRemovedAnyOf(repeated)
}

// forgetSettledDoubts drops the doubts whose offsets are empty by now, or hold replicas.
func (s *Survey) forgetSettledDoubts(entries []proof.Entry) {
	known := s.Ledger
	var settled []proof.Range
	for _, e := range entries {
		if e.Assumptions == 0 {
			settled = append(settled, e.Target)
		}
	}
	known.Unexplained = known.Unexplained.Without(settled...)
	known.TargetOnly = slices.DeleteFunc(slices.Clone(known.TargetOnly), func(offset int64) bool {
		return slices.ContainsFunc(settled, func(r proof.Range) bool { return r.Contains(offset) })
	})
}

// firstStandingDoubt returns where an earlier survey has found no explanation for a part of g, unless all records of
// that part are seen to be gone or to have a counterpart.
func (s *Survey) firstStandingDoubt(g gap, checker *proof.Checker) (offset int64, isFound bool) {
	for _, doubt := range s.unexplained.Within(g.Range) {
		if !s.target.IsRead(doubt) || len(s.unmatched(doubt, checker, 1)) > 0 {
			return doubt.Start, true
		}
	}
	return 0, false
}

// uncountableOffsets returns the target offsets that only a comparison can pair. As at the start of a leader epoch,
// the logs may balance at a doubt although they differ.
func uncountableOffsets(p Partitions) []int64 {
	offsets := slices.Concat(p.Target.EpochStarts, p.Ledger.Doubts().Edges())
	slices.Sort(offsets)
	return offsets
}
