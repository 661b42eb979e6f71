package account

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// locateEdges looks on the source for the first and the last records of the target range g that were read and equal no
// source record so far.
func (s *Survey) locateEdges(g gap) {
	for _, edge := range g.unmatchedEdges {
		s.locate(g, edge)
	}
}

// locate looks on the source for the records in r, a part of the unmatched target range g. It notes that the first of
// them was searched for, and whether the source certainly does not have it.
func (s *Survey) locate(g gap, r proof.Range) {
	var records []proof.Record
	for record := range s.target.Records(r) {
		if record.Kind == proof.Committed {
			records = append(records, record)
		}
	}
	if len(records) == 0 || s.searched[records[0].Offset] || s.err != nil {
		return
	}
	first := records[0]
	isConclusive := false
	if s.Source.Reader != nil {
		isConclusive = s.search(g, r, records)
	}
	if s.err != nil {
		return
	}
	s.searched[first.Offset] = true
	s.revision++
	if isConclusive {
		i, _ := slices.BinarySearch(s.targetOnlyOffsets, first.Offset)
		s.targetOnlyOffsets = slices.Insert(s.targetOnlyOffsets, i, first.Offset)
	}
}

// search reads the source ranges that the target records may come from, until it finds the first record. It reports
// whether the source certainly has none of them.
func (s *Survey) search(g gap, r proof.Range, records []proof.Record) (isAbsent bool) {
	first := records[0]
	isFoundIn := func(source proof.Range) bool {
		s.readBoth(expectedMatch{source, r})
		for candidate := range s.source.Records(source) {
			if candidate.Fingerprint == first.Fingerprint {
				return true
			}
		}
		return s.err != nil
	}
	at := func(origin int64) proof.Range {
		return proof.Range{Start: origin - probeWidth, End: origin + r.Len() + probeWidth}
	}
	byTime := inconclusive
	if s.KeepsTimestamps {
		if byTime = s.searchByTime(first, r.Len(), isFoundIn); byTime == foundOnSource {
			return false
		}
	}
	// Guess the record's source offset by counting forward from the start of the gap, and back from its end.
	afterLeft, beforeRight := g.origins.Start+first.Offset-g.Start, g.origins.End-(g.End-first.Offset)
	if !g.isHead && isFoundIn(at(afterLeft)) || isFoundIn(at(beforeRight)) || g.isHead && isFoundIn(at(first.Offset)) {
		return false
	}
	switch {
	case byTime == neverOnSource:
		return !s.hasAnyOf(records)
	case byTime == maybeCompacted && s.ShortRead > 0: // a long search through large records would only use up the read budget
		return false
	}
	// If the replicator restarted once within the gap, the record's source offset lies between these two guesses, so
	// search there first. But it may also have gone far back and then jumped ahead again: for example, it reached
	// source offset 900, replicated 100-199 again, and continued at 900. The records on both sides of the gap then come
	// from near 900, and so do both guesses, while the wanted record comes from 100-199. So search the whole source log
	// next.
	for _, wide := range []proof.Range{{Start: at(min(afterLeft, beforeRight)).Start, End: at(max(afterLeft, beforeRight)).End}, s.Source.Range} {
		if s.affords(wide, proof.Range{}) && isFoundIn(wide) {
			break
		}
	}
	return false
}

// timeSearchResult is what the source records with a target record's timestamp show about it.
type timeSearchResult uint8

const (
	inconclusive timeSearchResult = iota
	foundOnSource
	neverOnSource
	maybeCompacted // it is not there, but may have been
)

// searchByTime reads the source from the first offset with the wanted record's timestamp, until it finds the record or
// the timestamps are clearly later. The record is certainly absent only if neither compaction nor retention can have
// removed it. isFoundIn reads a source range and reports whether the record is in it. The result is also foundOnSource after a read
// error, which ends the search.
func (s *Survey) searchByTime(wanted proof.Record, length int64, isFoundIn func(proof.Range) bool) timeSearchResult {
	var from int64
	if from, s.err = s.Source.Reader.OffsetAt(wanted.Time); s.err != nil {
		return foundOnSource
	}
	if s.ShortRead > 0 && isFoundIn(widened(proof.Range{Start: from, End: from + length}, s.ShortRead)) {
		return foundOnSource
	}
	for _, width := range []int64{4 * probeWidth, leafWidth, 8 * leafWidth} {
		r := proof.Range{Start: from - probeWidth, End: from + length + width}.Intersect(s.Source.Range)
		if isFoundIn(r) {
			return foundOnSource
		}
		switch disorder := s.disorderIn(r); {
		case !s.reachesBeyondTime(r, wanted.Time+disorder):
		case s.IsCompacted || s.source.isCompacted():
			return maybeCompacted
		case s.mayHaveDeleted(wanted.Time - 2*disorder):
			return inconclusive
		default:
			return neverOnSource
		}
	}
	return inconclusive
}

// disorderIn returns how far the timestamps in a source range are out of order: the most, in ms, by which a record is
// older than one before it.
func (s *Survey) disorderIn(r proof.Range) (disorder int64) {
	var latest int64
	for record := range s.source.Records(r) {
		if record.Kind != proof.TransactionMarker {
			latest, disorder = max(latest, record.Time), max(disorder, latest-record.Time)
		}
	}
	return disorder
}

// reachesBeyondTime reports whether a source range ends at the log end, or all records in its second half are later
// than a time.
func (s *Survey) reachesBeyondTime(r proof.Range, time int64) bool {
	if r.End == s.Source.End {
		return true
	}
	for record := range s.source.Records(proof.Range{Start: r.Start + r.Len()/2, End: r.End}) {
		if record.Kind != proof.TransactionMarker && record.Time <= time {
			return false
		}
	}
	return true
}

// mayHaveDeleted reports whether retention may have removed source records with this timestamp. That is possible if the
// source has deleted records, and has none left that is older.
func (s *Survey) mayHaveDeleted(time int64) bool {
	var first, oldest int64
	if first, s.err = s.Source.Reader.OffsetAt(time); s.err != nil {
		return true
	}
	// Retention may have moved the log start since it was read, so ask for the oldest record last.
	if oldest, s.err = s.Source.Reader.OffsetAt(0); s.err != nil {
		return true
	}
	start := max(s.Source.Start, oldest)
	return start > 0 && first <= start+probeWidth // a few older offsets may be just markers
}

// hasAnyOf reports whether any source record that was read equals one of the given records.
func (s *Survey) hasAnyOf(records []proof.Record) bool {
	wanted := lists.SetOf(records, func(r proof.Record) uint64 { return r.Fingerprint })
	for r := range s.source.Records(s.Source.Range) {
		if wanted[r.Fingerprint] {
			return true
		}
	}
	return false
}

// unmatchedEdges returns up to two short parts of the target range g: those with the first and the last records that
// were read and equal no source record.
func (s *Survey) unmatchedEdges(g gap, checker *proof.Checker) (edges []proof.Range) {
	for _, part := range s.target.ReadFrom(g.Start) {
		if part.From >= g.End {
			break
		}
		records := s.unmatched(g.Intersect(proof.Range{Start: part.From, End: part.To}), checker, -1)
		if n := len(records); n > 0 {
			end := records[n-1].Offset + 1
			edges = append(edges, proof.Range{Start: records[0].Offset, End: min(end, records[0].Offset+leafWidth)})
			if n > probeWidth {
				edges = append(edges, proof.Range{Start: records[n-probeWidth/2].Offset, End: end})
			}
		}
	}
	if n := len(edges); n > 2 {
		return []proof.Range{edges[0], edges[n-1]}
	}
	return edges
}
