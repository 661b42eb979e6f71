package compare

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

const (
	whyIdentical      = "some records are identical in all compared fields, so they cannot be paired between source and target"
	whyNewerWaits     = "the target is compacted, and some records are superseded by newer ones that were not seen on the target; run again"
	whyNewerOrOlder   = "the target is compacted and has a different value for the keys of some records; it is unknown which is newer, so compare these keys before producing any of them again"
	whyMayBeDeleted   = "the target is compacted and has its own producers, which may have deleted the keys of some records; check that before producing any of them again"
	whyNoOverlap      = "the target has deleted its older records, so it is unknown whether these records were deleted or never replicated"
	whyNotInRangeRead = "some records were not found in the part of the target that was read; run without --sample and --since"
	whyAtTheEdge      = "the first records on the target may have been removed from the source; run with an earlier --since, or without it"
	whyAllDiffer      = "almost no records are equal on both sides, so lost records cannot be distinguished from changed ones; specify the fields that the replicator preserves (new timestamps: --match key,value; new keys: --match value), or the correct target topic with --topic-map"
	whyRepartitioned  = "the target topic is partitioned differently, so retention, compaction and replication lag cannot be distinguished from data loss"
)

// markUndecided records why the topic's result is inconclusive, and returns the status Undecided.
func (t *topic) markUndecided(why string) RecordStatus {
	t.addInconclusiveReason(why)
	return Undecided
}

func (c *comparison) classifyUnpaired() {
	c.sortUnpairedBy(sortKeyByOffset)
	anyPartition := func(is func(*partitionMatcher) bool) bool { return slices.ContainsFunc(c.matchers, is) }
	isPartial := anyPartition(func(w *partitionMatcher) bool { return w.readErr() != nil })
	lacksCopies := isPartial || anyPartition(func(w *partitionMatcher) bool { return !w.target.isIntact() || w.source.End > w.sourceEnd })
	lacksOriginals := isPartial || anyPartition(func(w *partitionMatcher) bool { return !w.source.isIntact() })
	allDiffer := c.isEveryRecordModified()
	name := func(rest *sorter, kindOf func(*partitionMatcher, *unpairedRecord) RecordStatus, mayBeElsewhere bool) {
		var r unpairedRecord // declared once, because it escapes to the heap
		for r = range rest.Drain() {
			kind := kindOf(c.matcherOf(&r), &r)
			if c.isRepartitioned && mayBeElsewhere && kind != "" && kind != NotYetReplicated {
				kind = c.markUndecided(whyRepartitioned)
			}
			if allDiffer && slices.Contains([]RecordStatus{Missing, TargetOnly, TargetOnlyOrDuplicate, NotYetReplicated}, kind) {
				kind = c.markUndecided(whyAllDiffer)
			}
			c.addResult(kind, r)
		}
	}
	name(c.unpaired.target, (*partitionMatcher).classifyTarget, lacksOriginals) // target records first: classifySource needs the count of target-only records
	name(c.unpaired.source, (*partitionMatcher).classifySource, lacksCopies)
}

// isEveryRecordModified reports whether the replicator appears to modify every record, so that a lost record cannot be told from a modified one.
func (c *comparison) isEveryRecordModified() bool {
	all := c.total()
	equal := all.Sum(Same, InOtherPartition, OutOfOrder)
	hasOriginals := c.unpaired.source.Len()+all[Modified] > 0
	return !c.isSample && hasOriginals && c.unpaired.target.Len() > 0 && (10*equal < all[Modified] || equal == 0 && c.Since == 0)
}

func (c *comparison) total() RecordCounts {
	all := RecordCounts{}
	for _, w := range c.matchers {
		all.add(w.counts)
	}
	return all
}

// isIntact reports whether neither retention nor compaction has removed records from the range being read.
func (s *stream) isIntact() bool { return !s.startsAtRetention() && s.lastCompactedOffset == none }

// hasManyIdentical reports whether over a tenth of the source records are identical to a recent one. Such records may have been matched
// with the wrong target record.
func (w *partitionMatcher) hasManyIdentical() bool { return w.source.identical > w.source.records/10 }

// mayBeMispaired reports whether a record may have been matched with the wrong one of several identical records. If retention or compaction
// has deleted some of them, such a match makes a correct replica appear to differ.
func (w *partitionMatcher) mayBeMispaired() bool {
	hasTwins := w.source.identical+w.target.identical > 0
	return hasTwins && (w.hasSuspectPair || w.hasCompactionGaps() && !w.comparesTimestamps())
}

func (w *partitionMatcher) comparesTimestamps() bool { return w.fields&search.FieldTimestamp != 0 }

// classifySource returns the status of a source record that is not on the target, or "" if the record is outside the range being checked.
func (w *partitionMatcher) classifySource(r *unpairedRecord) RecordStatus {
	paired := w.paired.source
	isBeforeAll, isAfterAll := r.Offset < paired.first, r.Offset > paired.last
	isNewerThanTarget := w.target.records > 0 && r.Time >= w.target.newest
	switch {
	case r.Offset >= w.sourceEnd, w.Since > 0 && r.Time < w.Since:
		return ""
	case w.readErr() != nil:
		return Undecided
	case w.isSample && w.mayBeCompacted(r):
		return CompactedOnTarget
	case paired.isEmpty() && w.target.startsAtRetention() && !isNewerThanTarget:
		isOlderThanTarget := w.comparesTimestamps() && w.target.records > 0 && r.Time <= w.target.oldest
		if hadRoom := r.Offset-w.source.Start < w.target.Start; w.isSample && isOlderThanTarget && hadRoom {
			return ExpiredOnTarget
		}
		return w.markUndecided(whyNoOverlap)
	case isAfterAll && w.target.skipsEnd(), w.isSample && paired.isEmpty() && w.target.skipsStart() && !isNewerThanTarget:
		return w.markUndecided(whyNotInRangeRead)
	case isAfterAll:
		return NotYetReplicated
	case isBeforeAll && w.target.startsAtRetention() && w.counts[ExpiredOnTarget] < w.target.Start:
		return ExpiredOnTarget
	case isBeforeAll && w.target.skipsStart() && (w.isSample || !w.comparesTimestamps()):
		return w.markUndecided(whyNotInRangeRead)
	case w.hasManyIdentical() && !w.readsBothFromOffsetZero(), r.hasIdentical && !w.target.isIntact():
		return w.markUndecided(whyIdentical)
	case w.isSample:
		return MissingFromSample
	// Another producer on the target may have deleted this key with a tombstone that has since expired.
	case w.mayBeCompacted(r) && w.counts.Sum(TargetOnly, TargetOnlyOrDuplicate, producedSinceMove) > 0:
		return w.markUndecided(whyMayBeDeleted)
	}
	return Missing
}

// readsBothFromOffsetZero reports whether the comparison reads both logs from offset 0. Only then can it count identical records reliably.
func (w *partitionMatcher) readsBothFromOffsetZero() bool {
	return w.source.from == 0 && w.target.from == 0
}

// classifyTarget returns the status of a target record that is not on the source, or "" if the record is outside the range being checked.
func (w *partitionMatcher) classifyTarget(r *unpairedRecord) RecordStatus {
	switch {
	case w.isInMargin(r):
		return ""
	case w.readErr() != nil:
		return Undecided
	// The number of expired records cannot exceed the number of source offsets before the first matched record.
	case w.mayHaveExpiredOnSource(r) && w.counts[ExpiredOnSource] < w.paired.source.first:
		return ExpiredOnSource
	case w.isSample && w.mayBeCompacted(r):
		return CompactedOnSource
	case w.hasManyIdentical() && !w.readsBothFromOffsetZero():
		return w.markUndecided(whyIdentical)
	case w.source.skipsStart() && r.Offset < w.paired.target.first && (w.source.Start > 0 || w.source.lastCompactedOffset != none):
		return w.markUndecided(whyAtTheEdge)
	case w.isSample, w.mayHaveExpiredOnSource(r), w.source.from > 0 && (!w.comparesTimestamps() || r.Time <= w.source.oldest):
		return TargetOnlyOrDuplicate
	}
	return TargetOnly
}

// isInMargin reports whether target record r is one of the extra records that are read before and after the range being
// compared, because the matching target offsets are only estimated.
func (w *partitionMatcher) isInMargin(r *unpairedRecord) bool {
	if w.Since > 0 && w.comparesTimestamps() && !w.isSample {
		return r.Time < w.Since
	}
	return w.source.skipsStart() && r.Offset < w.paired.target.first || w.source.skipsEnd() && r.Offset > w.paired.target.last
}

// mayHaveExpiredOnSource reports whether retention may have deleted the source record from which target record r was replicated.
func (w *partitionMatcher) mayHaveExpiredOnSource(r *unpairedRecord) bool {
	isTooNew := w.paired.target.isEmpty() && w.comparesTimestamps() && r.Time > w.source.oldest
	return w.source.startsAtRetention() && r.Offset < w.paired.target.first && !isTooNew
}

// mayLackSourceRecord reports whether the source record for a target record may have been deleted or not read.
func (w *partitionMatcher) mayLackSourceRecord(r *unpairedRecord) bool {
	return w.mayHaveExpiredOnSource(r) || w.mayBeCompacted(r) || w.hasManyIdentical() && !w.readsBothFromOffsetZero()
}

// isOutsideComparedRange reports whether r is a target record whose source record lies outside the offset range being compared. Such a record must not
// be matched with an identical source record inside the range.
func (w *partitionMatcher) isOutsideComparedRange(r *unpairedRecord) bool {
	switch {
	case !r.onTarget:
		return false
	case w.comparesTimestamps() && r.Time < w.source.oldest:
		return w.isInMargin(r) || w.mayHaveExpiredOnSource(r)
	}
	return w.isInMargin(r) && !w.paired.target.isEmpty()
}
