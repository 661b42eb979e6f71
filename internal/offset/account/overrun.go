package account

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// overrun describes how far the replicator may have got beyond a gap's origins before it restarted.
//
// It replicates ABCD and crashes, the source compacts C away, and it repeats B and D. Once the target has compacted the
// first B and D, it holds A.C.BD. C has no origin between A and B, and no second replica, just like a record of another
// producer. What tells them apart is that the second pass has left out a source offset that fits its timestamp.
type overrun struct {
	end       int64      // a source offset
	omissions []omission // ascending
}

// omission is a number of emptied offsets in a source range that take up no target offset in the second pass.
type omission struct {
	origins proof.Range
	records int64
}

// mayHideRestart reports whether compaction may have removed the records that would show a restart in g. Without
// timestamps, too many records of other producers would pass as its remains.
func (s *Survey) mayHideRestart(g gap) bool {
	return s.sourceIsCompacted && s.KeepsTimestamps && !s.IsFailback && !g.isTail && g.Len() > 0 && g.surplus() > 0
}

// secondPass returns the target offsets that repeat the records of g, if the replicator restarted at its end.
func (g gap) secondPass() proof.Range {
	rewound := max(0, g.origins.Start-g.origins.End)
	return proof.Range{Start: g.withEdges.End, End: g.withEdges.End + rewound + g.withEdges.Len() + 1}
}

// possibleOverrun counts what the replicator has left out in the gaps that follow g, as far as g can reach.
func (s *Survey) possibleOverrun(g gap, following []gap) (o overrun) {
	if !s.mayHideRestart(g) || !s.target.IsRead(g.Range) {
		return overrun{}
	}
	beyond := proof.Range{Start: max(g.origins.Start, g.origins.End), End: s.furthestReachOf(g)}
	for _, next := range following {
		if next.withEdges.Start >= g.secondPass().End {
			break
		}
		origins := next.origins.Intersect(beyond)
		if n := min(s.source.emptiedCount(origins), s.shortfallOf(next)); n > 0 {
			o.end, o.omissions = origins.End, append(o.omissions, omission{origins, n})
			beyond.Start = origins.End
		}
	}
	return o
}

// furthestReachOf returns the source offset that the replicator cannot have passed within g. Each record that the source
// still has was replicated, so it is in g or has left an emptied offset there.
func (s *Survey) furthestReachOf(g gap) int64 {
	emptied, isInGap := s.target.emptiedCount(g.withEdges), map[uint64]bool{}
	for r := range s.target.Records(g.Range) {
		isInGap[r.Fingerprint] = true
	}
	for r := range s.source.Records(proof.Range{Start: g.origins.Start, End: s.Source.End}) {
		if r.Kind != proof.Committed || isInGap[r.Fingerprint] {
			continue
		}
		if emptied--; emptied < 0 {
			return r.Offset
		}
	}
	return s.Source.End
}

// shortfallOf returns how many of the origins of g are seen to have no room in it. Transaction markers, aborted records
// and repeats do not count.
func (s *Survey) shortfallOf(g gap) int64 {
	origins := s.source.emptiedCount(g.origins) + s.source.distinctCount(g.origins)
	room := s.target.emptiedCount(g.withEdges) + s.target.distinctCount(g.withEdges) + s.target.unreadCount(g.withEdges)
	return origins - room
}

// isExplainedByOverrun reports whether g has more records without a counterpart than its origins explain, and the
// source offsets that were left out after it make up for them.
func (s *Survey) isExplainedByOverrun(g gap, checker *proof.Checker) bool {
	if len(g.overrun.omissions) == 0 {
		return false
	}
	unrepeated := slices.DeleteFunc(s.unmatched(g.Range, checker, -1), func(r proof.Record) bool {
		equals := checker.InTarget.Occurrences(r)
		return equals.Start < r.Offset || equals.End > g.End
	})
	deleted := g.origins.Intersect(proof.Range{End: s.Source.Start})
	excess := int64(len(unrepeated)) - s.source.emptiedCount(g.origins) - deleted.Len()
	return 0 < excess && excess <= s.countFitting(unrepeated, g)
}

// countFitting returns how many of the records can each be one that was omitted after g, judging by their timestamps.
func (s *Survey) countFitting(records []proof.Record, g gap) (fitting int64) {
	slices.SortFunc(records, func(a, b proof.Record) int { return cmp.Compare(a.Time, b.Time) })
	tolerance := 2 * s.disorderIn(widened(proof.Range{Start: g.origins.Start, End: g.overrun.end}, leafWidth))
	for _, o := range g.overrun.omissions {
		before, after := s.source.timesAround(o.origins)
		for ; len(records) > 0 && o.records > 0 && records[0].Time-tolerance <= after; records = records[1:] {
			if records[0].Time+tolerance >= before {
				fitting, o.records = fitting+1, o.records-1
			}
		}
	}
	return fitting
}

// readSecondPasses reads the refused gaps that may hide a restart, and what follows them in both logs. Only that shows
// whether their records were repeated or left out.
func (s *Survey) readSecondPasses([]gap, proof.Range) {
	for _, g := range s.account.gaps {
		if !g.isRefused || g.hasTargetOnly || !s.mayHideRestart(g) || !s.canCompare() {
			continue
		}
		target := proof.Range{Start: g.withEdges.Start, End: g.secondPass().End + probeWidth}
		source := proof.Range{Start: min(g.origins.Start, g.origins.End), End: s.furthestSourceOffset(g.origins.End, target.End-g.End)}
		// The shortfall of a gap is known only up to the pair that ends it.
		if last, isFound := s.account.gapAt(g.secondPass().End - 1); isFound && last.Len() <= leafWidth && last.origins.Len() <= leafWidth {
			target.End, source.End = max(target.End, last.End+1), max(source.End, last.origins.End+1)
		}
		if isSmall := target.Len() <= smallLog; isSmall || s.affords(source, target) {
			s.readBoth(expectedMatch{source, target})
		}
	}
}

// timesAround returns the timestamps of the nearest committed records on both sides of r. A side without one is unlimited.
func (l *readLog) timesAround(r proof.Range) (before, after int64) {
	before = math.MinInt64
	if parts := l.ReadFrom(r.Start); len(parts) > 0 {
		for _, record := range slices.Backward(parts[0].Between(proof.Range{End: r.Start})) {
			if record.Kind == proof.Committed {
				before = record.Time
				break
			}
		}
	}
	for record := range l.Records(proof.Range{Start: r.End, End: l.End}) {
		if record.Kind == proof.Committed {
			return before, record.Time
		}
	}
	return before, math.MaxInt64
}

// emptiedCount returns how many offsets of r were read and have no record.
func (l *readLog) emptiedCount(r proof.Range) (n int64) {
	for hole := range l.holesIn(r) {
		n += hole.Len()
	}
	return n
}

// distinctCount returns how many different committed records were read in r.
func (l *readLog) distinctCount(r proof.Range) int64 {
	fingerprints := map[uint64]bool{}
	for record := range l.Records(r) {
		if record.Kind == proof.Committed {
			fingerprints[record.Fingerprint] = true
		}
	}
	return int64(len(fingerprints))
}
