package account

import (
	"cmp"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Sizes of reads, in offsets.
const (
	// probeWidth is the size of a short read: enough to find which source offsets a part of the target log comes from.
	probeWidth = 32
	// leafWidth is the size at which bisection stops, and the whole range is read.
	leafWidth = 1 << 11
	// smallLog is how many offsets are compared even after records were found that only the target has, in order to
	// count them.
	smallLog = 1 << 13
	// samples is the number of short reads that are spread over the ranges that are too large to compare.
	samples = 4
)

// explore makes one round of reads for the gaps within needed, the target range that must be explained. A gap is a
// target range whose records are not yet matched one to one with source records. A stream that an earlier round began
// goes on at the target offset streamedTo, and explore returns where it has got to.
func (s *Survey) explore(needed proof.Range, streamedTo int64) int64 {
	stream := func([]gap, proof.Range) {
		var hasCompared bool
		if streamedTo, hasCompared, s.err = s.stream(needed, streamedTo); hasCompared {
			s.revision++
		}
	}
	// A stream ends at the first gap that cannot be passed, and stores that in the ledger. So readSecondPasses comes before it,
	// and rules out that such a gap is only a restart of the replicator.
	s.takeFirstStep(s.gapsIn(needed), needed, s.compareAtEpochStarts, s.compareIfSmall, s.narrowSuspicious, s.findPairAtLogStart,
		s.compareIfAffordable, s.readSecondPasses, stream, s.followSequence, s.sample, s.identify)
	return streamedTo
}

// gapsIn returns the gaps that must still be explained in order to pass a target range.
func (s *Survey) gapsIn(needed proof.Range) []gap {
	return slices.DeleteFunc(slices.Clone(s.account.gaps), func(g gap) bool {
		isNeeded := g.Intersect(needed).Len() > 0 || g.Len() == 0 && needed.Start <= g.Start && g.Start < needed.End
		// A later gap matters too if replication went back there to below a committed offset. The source may have been
		// truncated, which would make the earlier offset syncs wrong.
		castsDoubt := g.isRewind() && g.Start >= needed.End && g.origins.End < s.highestCommit
		return !isNeeded && !castsDoubt || g.isSettled
	})
}

// takeFirstStep tries the steps in order, and stops after the first that has read anything, or has failed.
func (s *Survey) takeFirstStep(gaps []gap, needed proof.Range, steps ...func([]gap, proof.Range)) (hasRead bool) {
	before := s.revision
	for _, step := range steps {
		if step(gaps, needed); s.revision != before || s.err != nil {
			break
		}
	}
	return s.revision != before
}

// compareAtEpochStarts reads the first record of each leader epoch in the gaps that balance. If it agrees with the
// record at its place in the other log, the checker counts across it.
func (s *Survey) compareAtEpochStarts(gaps []gap, _ proof.Range) {
	var pairs []proof.OffsetPair
	for _, g := range gaps {
		shift := g.End - g.origins.End
		if s.account.hasHoles || g.isTail || g.surplus() != 0 && !(g.isHead && shift == 0) {
			continue
		}
		for _, target := range s.epochStartsIn(g.Range, shift) {
			if _, isRead := s.target.At(target); !isRead || !s.source.IsRead(proof.Range{Start: target - shift, End: target - shift + 1}) {
				pairs = append(pairs, proof.OffsetPair{Source: target - shift, Target: target})
			}
		}
	}
	for _, p := range pairs {
		if !permits(s.Affords, probeWidth, probeWidth) {
			return
		}
		if s.readPair(p); s.differsAt(p) {
			g, _ := s.account.gapAt(p.Target)
			s.probe(g, proof.Range{Start: p.Target, End: p.Target + 1})
			return
		}
	}
}

// epochStartsIn returns the offsets of a target range at which a leader epoch of either log begins. shift is a target
// offset minus the source offset of the same record.
func (s *Survey) epochStartsIn(r proof.Range, shift int64) []int64 {
	starts := slices.Clone(s.Target.EpochStarts)
	for _, source := range s.Source.EpochStarts {
		starts = append(starts, source+shift)
	}
	return slices.DeleteFunc(starts, func(target int64) bool { return !r.Contains(target) })
}

// differsAt reports whether the records at both offsets were read, and are not equal.
func (s *Survey) differsAt(p proof.OffsetPair) bool {
	source, _ := s.source.At(p.Source)
	target, _ := s.target.At(p.Target)
	return source != nil && target != nil && source.Fingerprint != target.Fingerprint
}

// compareIfSmall reads the gaps (target ranges not yet matched with source records) and the source ranges that they
// should come from, if that takes at most smallLog offsets of each log.
func (s *Survey) compareIfSmall(gaps []gap, needed proof.Range) {
	s.compare(gaps, needed, min(smallLog, s.WidestRead), s.Affords)
	// A record is certainly target-only only if no source record equals it. To count such records, read the whole
	// source log, if it is small enough.
	isRefused := func(g gap) bool { return g.isRefused }
	if slices.ContainsFunc(gaps, isRefused) && s.source.unreadCount(s.Source.Range) <= smallLog && s.affords(s.Source.Range, proof.Range{}) {
		s.readSource(s.Source.Range)
	}
}

// compareIfAffordable reads the gaps (target ranges not yet matched with source records) and the source ranges that
// they should come from, if that takes at most s.WidestRead offsets of each log. It leaves the work to a
// stream where that proves as much, and reads nothing if a gap may hold records of other producers.
func (s *Survey) compareIfAffordable(gaps []gap, needed proof.Range) {
	if s.account.needsWholeLogs && !slices.ContainsFunc(gaps, func(g gap) bool { return g.isRefused }) {
		s.compare(gaps, needed, s.WidestRead, s.MayCompare)
	}
}

// compare reads the given gaps of the target log and the source ranges that they should come from, if that takes at
// most limit offsets of each log.
func (s *Survey) compare(gaps []gap, needed proof.Range, limit int64, budget func(source, target int64) bool) {
	if s.Source.Reader == nil {
		return
	}
	var reads []expectedMatch
	var onSource, onTarget int64
	for _, g := range gaps {
		read, isUseful := s.comparisonOf(g, needed)
		if wasStreamed := g.Len() > leafWidth && s.wasScanned(g.Range); isUseful && !wasStreamed {
			reads = append(reads, read)
			onSource, onTarget = onSource+s.source.unreadCount(read.source), onTarget+s.target.unreadCount(read.target)
		}
	}
	if onSource+onTarget == 0 || max(onSource, onTarget) > limit || !permits(budget, onSource, onTarget) {
		return
	}
	for _, read := range reads {
		s.readBoth(read)
	}
}

// comparisonOf returns the ranges of both logs to read in order to match the records of the target range g with source
// records. They include the matched record on each side of g, which may be known only from an offset sync so far.
// isUseful is false if the replicator went back to a lower source offset within g, or if the source no longer has the
// records.
func (s *Survey) comparisonOf(g gap, needed proof.Range) (_ expectedMatch, isUseful bool) {
	target, source := proof.Range{Start: g.withEdges.Start - 1, End: g.withEdges.End + 1}, proof.Range{Start: g.origins.Start - 1, End: g.origins.End + 1}
	if g.isRewind() || source.End <= s.Source.Start+1 && !g.isHead || g.isHead && g.origins.End <= s.Source.Start {
		return expectedMatch{}, false
	}
	if beyond := target.End - needed.End; beyond > leafWidth {
		target.End = needed.End + probeWidth
		source.End = min(source.End, s.furthestSourceOffset(source.Start, target.Len()))
	} else if g.isTail {
		source.End = min(source.End, s.furthestSourceOffset(source.Start, target.Len()))
	}
	if g.isHead { // the target may have deleted more than the source, or replication began in the middle of the log
		source.Start = max(source.Start, g.origins.End-4*g.Len()-probeWidth)
	}
	return expectedMatch{source, target}, true
}

// furthestSourceOffset estimates how far into the source log a number of target offsets can reach, starting at the
// source offset from. It leaves room for transaction markers and aborted records.
func (s *Survey) furthestSourceOffset(from, targetOffsets int64) int64 {
	return max(from, s.Source.Start) + 2*targetOffsets + probeWidth
}

// readBoth reads a source range and a target range, and notes that they are expected to hold the same records.
func (s *Survey) readBoth(read expectedMatch) {
	s.guesses = append(s.guesses, read)
	s.readTarget(read.target)
	s.readSource(read.source)
}

// readPair reads the one record at each offset of p, so that the two can be compared.
func (s *Survey) readPair(p proof.OffsetPair) {
	s.readBoth(expectedMatch{proof.Range{Start: p.Source, End: p.Source + 1}, proof.Range{Start: p.Target, End: p.Target + 1}})
}

// narrowSuspicious reads more of the gaps (target ranges not yet matched with source records) that cannot be the result
// of replicating each record once and in order. Usually such a gap holds the duplicates from a restart of the
// replicator. It stops after the first gap that has no accepted explanation, and so may hold records of other
// producers.
func (s *Survey) narrowSuspicious(gaps []gap, _ proof.Range) {
	const mostPerRound = 32
	narrowed := 0
	for _, g := range gaps {
		if s.isSuspicious(g) && s.narrow(g) {
			narrowed++
		}
		if g.isRefused || narrowed == mostPerRound || s.err != nil {
			return
		}
	}
}

// isSuspicious reports whether g cannot be the result of replicating each record once and in order.
func (s *Survey) isSuspicious(g gap) bool {
	return g.isRefused || g.isRewind() || s.hasUnexplainedSurplus(g) && !s.IgnoresTargetOnly || s.hasDoubtfulRecords(g)
}

// hasDoubtfulRecords reports whether the unmatched target range g could only be explained as copies of source records
// in unknown order, although the replicator is not known to have jumped ahead in the source log there. Such a range may
// hold records of other producers. It is false with --ignore-target-only.
func (s *Survey) hasDoubtfulRecords(g gap) bool {
	return g.reason == proof.AnyOrder && !g.isJump && !s.IgnoresTargetOnly
}

// narrow reads more records, in order to match more of the target range g with source records, or to find out where its
// records come from. It reports whether it has read anything new.
func (s *Survey) narrow(g gap) bool {
	before := s.revision
	if g.isRewind() {
		// If the source was truncated, offset syncs look the same as after a restart. Only the records differ.
		s.readPair(proof.OffsetPair{Source: g.origins.Start - 1, Target: g.withEdges.Start - 1})
		if i := sort.Search(len(s.Syncs), func(i int) bool { return s.Syncs[i].Target >= g.End }); i > 0 && i < len(s.Syncs) && s.Syncs[i].Source <= s.Syncs[i-1].Source {
			s.readPair(s.Syncs[i-1])
		}
	}
	s.locateEdges(g)
	unread := s.target.unread(g.Range)
	switch {
	case s.revision != before:
	case g.isHead && s.Source.Start > 0 && g.origins.End <= s.Source.Start:
		// The source has deleted the records that this gap comes from. Only the end of the gap can show whether the
		// replicator had also replicated records that the source still has, before it restarted.
		s.probe(g, proof.Range{Start: g.End - probeWidth, End: g.End})
		// If no record at all is paired, only the target can show that its surplus consists of duplicates.
		if g.isTail && s.hasUnexplainedSurplus(g) && s.affords(proof.Range{}, g.Range) {
			s.readTarget(g.Range)
		}
	case !s.hasRepeatedOrigins(g) && !g.isHead && (s.Source.Reader == nil || g.origins.End <= s.Source.Start):
		if whole := g.surroundings(); !g.isRewind() && s.affords(proof.Range{}, whole) {
			s.readTarget(whole)
		} else if !g.isRewind() && s.hasUnexplainedSurplus(g) {
			s.probeForRepeat(g)
		}
	case len(unread) > 0:
		first, last := unread[0], unread[len(unread)-1]
		// Only an unread part at the start or the end of the gap is read, since only that can make the gap smaller.
		if first.Start == g.Start {
			s.bisect(g, first)
		}
		if last.End == g.End && (last != first || first.Start != g.Start) && !g.isRefused {
			s.bisect(g, last)
		}
	}
	return s.revision != before
}

// probeForRepeat reads two short parts of the target that hold the same records if the surplus of g comes from one
// restart of the replicator. If source offsets 100-119 take up target offsets 100-619, a restart has repeated 500 records,
// so those just below 600 are also just below 100.
func (s *Survey) probeForRepeat(g gap) {
	for _, at := range []int64{g.Start, g.Start + g.surplus()} {
		s.readTarget(around(at, probeWidth))
	}
}

// bisect reads a few records in the middle of r, an unread part of the unmatched target range g, and looks for them on
// the source. A match splits g in the next round. If r has at most leafWidth offsets, it reads all of r.
func (s *Survey) bisect(g gap, r proof.Range) {
	if r.Len() > leafWidth {
		r = around(r.Start+r.Len()/2, probeWidth/2)
	}
	s.probe(g, r)
}

// probe reads the part r of the unmatched target range g, and looks for its records on the source.
func (s *Survey) probe(g gap, r proof.Range) {
	r = r.Intersect(g.Range)
	s.readTarget(r)
	s.locate(g, r)
}

// around returns the range from offset-width up to, but not including, offset+width.
func around(offset, width int64) proof.Range {
	return proof.Range{Start: offset - width, End: offset + width}
}

// findPairAtLogStart looks for a record that is near the start of both logs, to learn how their offsets correspond
// there. Compaction of the offset-syncs topic has usually removed the offset syncs for that part.
func (s *Survey) findPairAtLogStart(gaps []gap, _ proof.Range) {
	if len(gaps) == 0 || !gaps[0].isHead || s.Source.Reader == nil || gaps[0].origins.End <= s.Source.Start {
		return
	}
	g := gaps[0]
	if !s.hasProbedTargetStart {
		s.hasProbedTargetStart = true
		s.probe(g, proof.Range{Start: g.Start, End: g.Start + probeWidth})
		return
	}
	if s.hasProbedSourceStart {
		return
	}
	// The source has deleted more than the target, or the target had records before replication began.
	s.hasProbedSourceStart = true
	head := proof.Range{Start: s.Source.Start, End: s.Source.Start + probeWidth}
	expected := g.End - (g.origins.End - head.Start)
	s.readSource(head)
	for r := range s.source.Records(head) {
		if s.KeepsTimestamps && r.Kind == proof.Committed && s.err == nil {
			expected, s.err = s.Target.Reader.OffsetAt(r.Time)
			break
		}
	}
	if g.Contains(expected) {
		s.readBoth(expectedMatch{head, around(expected, 2*probeWidth)})
	}
}

// sample reads a few records from the unmatched target ranges that are too large to compare, and looks for them on the
// source, to detect records of other producers. That needs preserved timestamps: nothing else can locate a record in so
// large a range.
func (s *Survey) sample(gaps []gap, needed proof.Range) {
	if s.isSampled || !s.KeepsTimestamps || s.Source.Reader == nil {
		return
	}
	s.isSampled = true
	needed = needed.Intersect(s.Target.Range)
	for n := range int64(samples) {
		r := around(needed.Start+needed.Len()*(2*n+1)/(2*samples), probeWidth/2)
		i := slices.IndexFunc(gaps, func(g gap) bool {
			return g.Intersect(r).Len() > 0 && g.origins.End > s.Source.Start && len(g.unread) > 0
		})
		if i >= 0 && permits(s.MayCompare, leafWidth, leafWidth) {
			s.probe(gaps[i], r)
		}
	}
}

// identify reads more of the log that the records were produced to, in order to show that a record that was matched by
// content has no identical twin there, with which it could have been confused. That log is the source or, in a
// failback, the target. If timestamps are preserved, it reads the surroundings, where records with the same timestamp
// would be. Otherwise it must read the whole log.
func (s *Survey) identify(_ []gap, needed proof.Range) {
	before := s.revision
	log, read := &s.source, s.readSource
	if s.IsFailback {
		log, read = &s.target, s.readTarget
	}
	for _, e := range s.account.ledger.Entries() {
		if s.sourceIsCompacted && e.IsCertainOnceConsumed() && !s.account.needsWholeLogs {
			continue // no read shows what compaction has removed
		}
		if e.Reason != proof.Paired || e.UnreadBelow <= max(s.lowestCommit, s.Source.Start) || e.Target.Intersect(needed).Len() == 0 {
			continue
		}
		at := e.Source
		if s.IsFailback {
			at = e.Target
		}
		// A pair from a stream or an earlier survey is no longer in memory.
		if !s.account.needsWholeLogs && e.Target.Len() <= smallLog && s.affords(e.Source, e.Target) {
			s.readSource(e.Source)
			s.readTarget(e.Target)
		}
		if _, isRead := log.At(at.Start); !isRead {
			continue
		}
		wider := s.surroundingsToRead(log, at)
		if n := log.unreadCount(wider); n <= s.WidestRead && permits(s.MayCompare, n, n) {
			read(wider)
		}
		if s.revision != before {
			return
		}
	}
}

// surroundingsToRead returns the nearest unread records that could equal those in r.
func (s *Survey) surroundingsToRead(log *readLog, r proof.Range) proof.Range {
	for margin := cmp.Or(4*s.ShortRead, 8*probeWidth); s.KeepsTimestamps && margin <= 2*smallLog; margin *= 4 {
		if wider := widened(r, margin); log.unreadCount(wider) > 0 {
			return wider
		}
	}
	return log.Range
}
