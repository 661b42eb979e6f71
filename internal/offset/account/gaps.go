package account

import (
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// gap is a range of the target log whose records are not paired, that is, not matched one to one with source records.
// They may be unread, duplicates from a restart of the replicator, or records of other producers. A gap lies between
// two paired ranges, or at an end of the log.
//
// If source offsets 0-99 are paired with target offsets 0-99, and source 200-299 with target 250-349, the gap is target
// 100-249, and its origins are source 100-199.
type gap struct {
	proof.Range
	// origins is the range of source offsets that the gap is expected to come from: it starts after the last matched
	// source record before the gap, and ends at the first matched one after the gap. If no matched record precedes the
	// gap, it starts at 0. If none follows, it ends at the source's log end offset. If the replicator went back to a
	// lower source offset, End is below Start.
	origins proof.Range
	// isHead is set if no target record before the gap is matched with a source record.
	isHead bool
	// isTail is set if no target record after the gap is matched with a source record.
	isTail bool
	// isJump is set if the replicator had gone back to a lower source offset, and then left out source records here:
	// the gap has no room for them, or was read and lacks them.
	isJump bool
	// hasLostOrigins is set if retention has deleted the origins. At the head, a few offsets may remain, such as markers.
	hasLostOrigins bool
	// withEdges is Range plus the offsets at both ends that hold nothing for a consumer: transaction markers, aborted
	// records and offsets that compaction has emptied.
	withEdges proof.Range
	// hasOverrun is set if some records of the gap are taken to come from beyond its origins, up to the end of overrun.
	hasOverrun bool
	overrun    overrun

	// isAtFailover is set if the gap lies between the records that were replicated before a failover, and those that
	// came back. hasNoOrigins is then set if the source is seen to have no record for it.
	isAtFailover, hasNoOrigins bool

	// hasTargetOnly is set if the record at firstTargetOnly is known not to come from the source.
	hasTargetOnly   bool
	firstTargetOnly int64
	// isToldByWriter is set if that follows from the header of its batch.
	isToldByWriter bool
	// wasRefused is set if an earlier survey found no explanation from firstRefused on, and none has turned up since.
	wasRefused   bool
	firstRefused int64
	// hasOtherKindOfWriter is set if the gap begins or ends with batches that MirrorMaker 2 does not write at present.
	hasOtherKindOfWriter bool

	// isSettled is set if the ledger explains the gap.
	isSettled bool
	// unread has the parts of the gap that a stream could still tell more about.
	unread []proof.Range
	// unreadSurplus is its surplus, if it lies between two pairs and only its unread records could explain that.
	unreadSurplus int64
	// isRefused is set if internal/offset/proof accepted no explanation for the whole gap, so it may hold records that only
	// the target has.
	isRefused bool
	// reason is the explanation of the gap that internal/offset/proof has accepted, such as proof.InOrder.
	reason proof.Reason
	// isTransformed is set if the gap was accepted as source records that a transform has changed.
	isTransformed bool
	targetOnly    int64 // how many of its records are known to be on the target only
	// unmatchedEdges are short target ranges with the first and the last records of the gap that equal no source record
	// read so far. The search on the source begins with these records.
	unmatchedEdges []proof.Range
	// hasLateReplica is set if a record of the gap may be another copy of an old source record, from below the source
	// offsets that were read.
	hasLateReplica bool
}

// isRewind reports whether the replicator went back to a lower source offset within the gap, as it does after a
// restart.
func (g gap) isRewind() bool { return g.origins.End < g.origins.Start }

// surplus returns how many more offsets the gap has on the target than the source range that it is expected to come
// from. For target offsets 100-249 and source offsets 100-199 it is 50. It is negative if the target range is shorter.
func (g gap) surplus() int64 { return g.Len() - (g.origins.End - g.origins.Start) }

// findGaps returns the target ranges before, between and after those in paired, which are matched one to one with
// source records. Some of the returned ranges are empty.
func (s *Survey) findGaps(paired *proof.Ledger) []gap {
	var gaps []gap
	var progress replicationProgress
	next := gap{Range: proof.Range{Start: s.Target.Start}, isHead: true}
	add := func(end proof.OffsetPair) {
		next.End, next.origins.End = end.Target, end.Source
		next.isJump = !next.isHead && !next.isTail && progress.isJump(next)
		next.hasLostOrigins = s.Source.Start > 0 && (end.Source <= s.Source.Start || next.isHead && end.Source <= s.Source.Start+probeWidth)
		if next.End >= next.Start {
			next.withEdges, next.Range = next.Range, s.withoutEmptyEdges(next.Range)
			wasReplicatedBefore := next.origins.Start < progress.reach
			next.isJump = next.isJump || wasReplicatedBefore && s.lacksReplicas(next)
			gaps = append(gaps, next)
		}
	}
	for _, e := range paired.Entries() {
		add(proof.OffsetPair{Source: e.Source.Start, Target: e.Target.Start})
		progress.advanceTo(e)
		next = gap{
			Range:   proof.Range{Start: max(s.Target.Start, e.Target.End)},
			origins: proof.Range{Start: e.Source.Start + e.Target.Len()},
		}
	}
	next.isTail = true
	add(proof.OffsetPair{Source: s.Source.End, Target: s.Target.End})
	for i, g := range gaps {
		gaps[i].overrun = s.possibleOverrun(g, gaps[i+1:])
	}
	return gaps
}

// replicationProgress measures how the two logs advanced while records were replicated for the first time.
type replicationProgress struct {
	reach int64 // the source offset after the highest one that was replicated
	// last is the source and target offset just after the previous range of matched records.
	last   proof.OffsetPair
	source int64 // source offsets that were replicated for the first time
	target int64 // target offsets that their replicas take up
}

// advanceTo moves past e, the next range of matched records in the target log. The advance of both logs is added to the
// totals only if the replicator was not repeating source offsets there.
func (p *replicationProgress) advanceTo(e proof.Entry) {
	end := proof.OffsetPair{Source: e.Source.Start + e.Target.Len(), Target: e.Target.End}
	if p.reach == 0 {
		p.last = proof.OffsetPair{Source: e.Source.Start, Target: e.Target.Start}
	}
	if p.last.Source >= p.reach && e.Source.Start >= p.last.Source {
		p.source, p.target = p.source+end.Source-p.last.Source, p.target+end.Target-p.last.Target
	}
	p.last, p.reach = end, max(p.reach, end.Source)
}

// isJump reports whether the unmatched target range g is too short to hold its source records, although these were
// replicated before. The replicator must then have jumped ahead. Transactions and compaction also make a target range
// shorter than its source range, so the gap is measured against the ratio of the first replication.
func (p *replicationProgress) isJump(g gap) bool {
	wasReplicatedBefore := g.origins.Start < p.reach
	isShorterThanSource := g.surplus() < 0
	if !wasReplicatedBefore || !isShorterThanSource {
		return false
	}
	if p.target >= p.source { // the first replication needed a target offset for every source offset
		return true
	}
	expectedLength := float64(g.origins.Len()) * float64(p.target) / float64(p.source)
	return float64(g.Len()) < expectedLength/2
}

// lacksReplicas reports whether the target range g was read, and does not hold each source record that it should, in
// order. A record that compaction has removed is not missed, since its earlier replicas are gone too.
func (s *Survey) lacksReplicas(g gap) bool {
	if g.Len() == 0 || s.targetIsCompacted || !s.target.IsRead(g.Range) {
		return false
	}
	replicas := s.target.ReadFrom(g.Start)[0].Between(g.Range)
	for r := range s.source.Records(s.plausibleOrigins(g)) {
		if r.Kind == proof.TransactionMarker || r.Kind == proof.Aborted && s.SkipsAborted {
			continue
		}
		i := slices.IndexFunc(replicas, func(x proof.Record) bool { return x.Kind == proof.Committed && x.Fingerprint == r.Fingerprint })
		if i < 0 {
			return true
		}
		replicas = replicas[i+1:]
	}
	return false
}

// withoutEmptyEdges removes from both ends of r the offsets that were read and hold nothing that a consumer gets.
func (s *Survey) withoutEmptyEdges(r proof.Range) proof.Range {
	isEmpty := func(offset int64) bool {
		record, wasRead := s.target.At(offset)
		return wasRead && (record == nil || record.Kind != proof.Committed)
	}
	for r.Len() > 0 && isEmpty(r.Start) {
		r.Start++
	}
	for r.Len() > 0 && isEmpty(r.End-1) {
		r.End--
	}
	return r
}

// hasUnexplainedSurplus reports whether the target range g has more offsets than the source range that it should come
// from, and transaction markers cannot be the reason. With exactly-once support (KIP-618) the target has at most one
// marker for each record.
func (s *Survey) hasUnexplainedSurplus(g gap) bool {
	switch {
	case g.surplus() <= 0, s.isSurplusCompactedAway(g):
		return false
	case g.isRewind() || g.surplus() > g.origins.Len():
		return true
	}
	return !s.targetHasMarkers
}

// isSurplusCompactedAway reports whether g looks as a restart does after compaction. The second replicas have the keys
// of the first, so those are all removed, and leave one hole as long as the surplus. Short holes are everywhere in a
// compacted log, so the remaining records must also be too few to be the surplus.
func (s *Survey) isSurplusCompactedAway(g gap) bool {
	if !s.targetIsCompacted || g.isRewind() || !s.target.IsRead(g.Range) {
		return false
	}
	records, longestHole := g.Len(), int64(0)
	for hole := range s.target.holesIn(g.Range) {
		records, longestHole = records-hole.Len(), max(longestHole, hole.Len())
	}
	return records < g.surplus() && g.surplus() <= longestHole
}

// plausibleOrigins returns the source offsets that the unmatched target range g holds if the replicator did not restart
// before its end.
func (s *Survey) plausibleOrigins(g gap) proof.Range {
	if g.isTail && !g.isHead { // the replicator may lag
		return s.nextOrigins(g, g.Len())
	}
	return g.withOverrun(g.origins)
}

// withOverrun extends a source range to the records that the replicator had reached in g before it restarted.
func (g gap) withOverrun(origins proof.Range) proof.Range {
	if g.hasOverrun {
		origins.End = max(origins.End, g.overrun.end)
	}
	return origins
}

// nextOrigins returns the source range that holds the given number of records, counted from the first source offset
// that the target range g is expected to come from. It never reaches beyond g.origins. Each offset that was not read
// counts as one record.
func (s *Survey) nextOrigins(g gap, records int64) proof.Range {
	end := g.origins.Start
	if parts := s.source.ReadFrom(end); len(parts) > 0 && parts[0].From <= end {
		for _, r := range parts[0].Between(g.origins) {
			if end = r.Offset + 1; r.Kind == proof.Committed {
				if records--; records == 0 {
					break
				}
			}
		}
	}
	return proof.Range{Start: g.origins.Start, End: min(end+records, g.origins.End)}
}

// possibleOrigins returns the source offsets that the unmatched target range g can hold if the replicator restarted in
// it, any number of times. If g has 30 offsets and is expected to come from source offsets 100-119, the result is
// 70-119.
func (s *Survey) possibleOrigins(g gap) proof.Range {
	r := proof.Range{Start: max(0, min(g.origins.Start, g.origins.End)-g.Len()), End: g.origins.End}
	if g.isRewind() {
		r.End = min(g.origins.Start+g.Len(), s.Source.End)
	}
	if g.isRewind() && s.targetIsCompacted { // the emptied offsets after the gap held repeated records too
		r.Start = max(0, r.Start-(g.withEdges.End-g.End))
	}
	return g.withOverrun(r)
}

// unmatched returns up to limit target records in r that equal none of the source records read so far. A negative limit
// means all.
func (s *Survey) unmatched(r proof.Range, checker *proof.Checker, limit int) (records []proof.Record) {
	for record := range s.target.Records(r) {
		if record.Kind == proof.Committed && checker.InSource.Occurrences(record).Len() == 0 {
			if records = append(records, record); len(records) == limit {
				break
			}
		}
	}
	return records
}

// isRestartRuledOut reports whether the target range g has records that match no source record, and enough was read to
// be sure that they are not duplicates from a restart of the replicator.
func (s *Survey) isRestartRuledOut(g gap, checker *proof.Checker) bool {
	first := s.unmatched(g.Range, checker, 1)
	if len(first) == 0 {
		return false
	}
	if s.source.IsRead(s.possibleOrigins(g)) {
		return true
	}
	if !s.searched[first[0].Offset] || !s.target.IsRead(proof.Range{Start: g.Start, End: g.Start + 1}) {
		return false
	}
	if s.hasRepeatedOrigins(g) {
		return g.isTail || s.target.IsRead(proof.Range{Start: g.End - 1, End: g.End})
	}
	// The source no longer has the records, or cannot be read. But if they are duplicates, the target has their other
	// replicas just before the gap or after it.
	surroundings := g.surroundings()
	isAllRead := surroundings.Start >= s.Target.Start && s.target.IsRead(surroundings.Intersect(s.Target.Range))
	return isAllRead && !s.targetIsCompacted
}

// hasRepeatedOrigins reports whether the source can be read, and still has the records just before those that the
// target range g is expected to come from. If the replicator restarted within g, those are the last records that it
// replicated again, so the restart can be recognized by comparing them.
func (s *Survey) hasRepeatedOrigins(g gap) bool {
	return s.Source.Reader != nil && (s.Source.Start == 0 || min(g.origins.Start, g.origins.End) > s.Source.Start)
}

// surroundings returns the gap's target range, widened on both sides by the number of offsets that it has in excess of
// its source range. If the excess consists of duplicates, the other copy of each lies in the returned range.
func (g gap) surroundings() proof.Range {
	surplus := max(0, g.surplus())
	return proof.Range{Start: max(0, g.Start-surplus), End: g.End + surplus}
}

// isTransformed reports whether the unmatched target range g looks like the output of a transform: it has as many
// records as its source range, with the same timestamps if those are preserved. A transform with a predicate (KIP-585)
// changes only some records, which leaves such gaps between records that match.
func (s *Survey) isTransformed(g gap) bool {
	// Without timestamps only the number of records can be compared, and that takes a paired record on each side.
	cannotCompare := !s.KeepsTimestamps && (g.isTail || g.isHead)
	// A tail that the source lost and wrote again has as many records too.
	if !s.KeepsTimestamps && len(s.epochStartsIn(proof.Range{Start: g.Start, End: g.Start + 1}, g.Start-g.origins.Start)) > 0 {
		return false
	}
	if g.isRewind() || !s.target.IsRead(g.Range) || cannotCompare {
		return false
	}
	origins := g.origins
	if g.isTail {
		origins.End = min(origins.End, origins.Start+2*g.Len())
	}
	onTarget := s.timestamps(&s.target, g.Range)
	onSource := s.timestamps(&s.source, origins)
	if g.isTail {
		return len(onSource) >= len(onTarget) && slices.Equal(onSource[:len(onTarget)], onTarget)
	}
	return s.source.IsRead(origins) && slices.Equal(onSource, onTarget)
}

// timestamps returns the timestamps of the committed records in r. They are all 0 if the replicator does not preserve
// them.
func (s *Survey) timestamps(log *readLog, r proof.Range) (times []int64) {
	for record := range log.Records(r) {
		if record.Kind == proof.Committed && s.KeepsTimestamps {
			times = append(times, record.Time)
		} else if record.Kind == proof.Committed {
			times = append(times, 0)
		}
	}
	return times
}

// describe fills in the fields of the unmatched target range g that depend on how internal/offset/proof has judged it. ledger
// lists the explanations that were accepted.
func (s *Survey) describe(g *gap, ledger *proof.Ledger, checker *proof.Checker) {
	entries := ledger.Entries()
	i := sort.Search(len(entries), func(i int) bool { return entries[i].Target.End > g.Start })
	g.isRefused = g.Len() > 0 && (i == len(entries) || entries[i].Target.Intersect(g.Range) != g.Range)
	if g.Len() > 0 && !g.isRefused {
		g.reason, g.isTransformed = entries[i].Reason, entries[i].Assumptions == proof.AssumeTransformed
	}
	if g.isSettled = g.reason == proof.Compared || g.reason == proof.Empty; g.isSettled {
		return
	}
	g.unread = s.unreadPartsOf(*g)
	if isBetweenPairs := !g.isHead && !g.isTail && !g.isRewind(); isBetweenPairs && s.hasUnexplainedSurplus(*g) && !s.target.IsRead(g.Range) {
		g.unreadSurplus = g.surplus()
	}
	hasAllOrigins := s.Source.Start == 0 && s.source.IsRead(s.Source.Range) && !s.sourceIsCompacted
	if g.isRefused && hasAllOrigins || g.reason == proof.Excused {
		g.targetOnly = int64(len(s.unmatched(g.Range, checker, -1)))
	} else if g.isRefused && g.hasTargetOnly {
		g.targetOnly = 1
	}
	if g.reason != proof.InOrder {
		g.unmatchedEdges = s.unmatchedEdges(*g, checker)
	}
	g.hasLateReplica = s.hasLateReplica(*g, checker)
}

// hasLateReplica reports whether the target range g has a record that equals no source record read so far, but may be
// another copy of a source record below the offsets that were read. That is the case if the replicator restarted from
// further back than the search has looked.
func (s *Survey) hasLateReplica(g gap, checker *proof.Checker) bool {
	parts := s.source.ReadFrom(g.origins.Start - 1)
	if g.isHead || len(parts) == 0 || len(parts[0].Records) == 0 {
		return false
	}
	compared, unmatched := parts[0], s.unmatched(g.Range, checker, -1)
	switch {
	case len(unmatched) == 0, compared.From == 0, compared.From >= g.origins.Start:
		return false
	case !s.KeepsTimestamps:
		return g.reason != proof.InOrder
	}
	latest := compared.Records[0].Time + 2*s.disorderIn(proof.Range{Start: compared.From, End: compared.To})
	return slices.ContainsFunc(unmatched, func(r proof.Record) bool { return r.Time <= latest })
}
