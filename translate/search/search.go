package search

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// candidate is a possible translation of the committed offset, obtained by comparing one offset range of each partition.
type candidate struct {
	align.Result
	// span has the source and target ranges that were compared.
	span       rangePair
	comparison *align.Comparison // nil if there is no candidate
	// tail is the comparison at the end of the target log, which shows how far replication has got. If none was made,
	// it is the same as comparison.
	tail *align.Comparison
}

// depth is how many of the widths a search tries even if it has found the first unconsumed record. Reading on can only
// rule out duplicates, or find a later pass of the replicator.
type depth int

const (
	// shortSearch reads less than the first width.
	shortSearch depth = 0
	// firstMatch leaves the rest of the log to the ledger, which reads it once for all groups.
	firstMatch depth = 1
	toLogEnds        = depth(len(widths))
)

// search holds the state of the search for one committed offset.
type search struct {
	*Locator
	// committed is the committed offset to translate, capped at the end of the log that the group leaves.
	committed int64
	depth     depth
	// width is how many offsets the current round reads on each side of a guessed offset.
	width int64
	// The best translations so far, without assumptions (safe) and with them (assumed).
	safe, assumed candidate
	// matched has the first ranges in which a target record equalled a source record.
	matched rangePair
	// err is the first error. It ends the search.
	err error
}

// run compares ever wider offset ranges, up to the whole partition, until reading more could not improve the translation.
func (s *search) run() (candidate, error) {
	if s.depth == shortSearch {
		if s.searchShortly() {
			return s.best(), nil
		}
		s.depth = s.firstDepth()
	}
	s.width = widths[0]
	from, to := s.last.from.source, s.last.to.source
	if s.options.Reverse {
		from, to = s.last.from.target, s.last.to.target
	}
	if s.comparisons[s.last] != nil && (from <= s.committed && s.committed <= to || s.last == s.wholeLogs()) {
		s.try(s.last)
	}
	for n := 0; n < len(widths) && !s.isFinished() && !s.isDeepEnough(n); n++ {
		s.width = widths[n]
		switch best := s.best(); {
		case (!best.FoundFirstUnconsumed || n == 0) && s.options.Reverse:
			s.fail(s.tryReverseGuesses(s.committed, s.width, s.try))
		case !best.FoundFirstUnconsumed, n == 0:
			s.fail(s.tryGuesses(s.committed, s.width, s.try))
		case n == len(widths)-1, s.options.LimitReadsOnceFound && s.isTooWideForARound() && !s.mayFindLaterPass():
		default:
			from, to := best.span.from, best.span.to
			s.try(s.clip(rangePair{offsetPair{from.source - s.width, from.target - s.width}, offsetPair{to.source + s.width, to.target + s.width}}, s.width))
		}
	}
	s.countFromFirstRecord()
	whole := s.wholeLogs()
	for _, wide := range []func() rangePair{s.rangesToLogEnds, func() rangePair { return whole }} {
		if !s.isFinished() && !s.isDeepEnough(len(widths)) {
			s.try(wide())
		}
	}
	if errors.Is(s.err, ErrOverBudget) && s.best().comparison != nil {
		s.err, s.isOverBudget = nil, true
	}
	if s.err == nil && s.best().comparison == nil {
		s.err = ErrOverBudget
	}
	return s.best(), s.err
}

// isTooWideForARound reports whether the present width costs too much for a tighter bound on duplicates. The result for a
// commit that stands still is used for long, and so may cost more.
func (s *search) isTooWideForARound() bool {
	return s.width > widths[1] || s.isCostly(2*s.width) && s.advanceTo(s.committed) > 0
}

// mayFindLaterPass reports whether duplicates follow the best translation, and no offset sync points to where they end.
func (s *search) mayFindLaterPass() bool { return s.best().HasDuplicates && len(s.syncs) == 0 }

// isDeepEnough reports whether the search has read what its depth allows, after trying a number of widths.
func (s *search) isDeepEnough(tried int) bool {
	isFound := s.best().FoundFirstUnconsumed
	if s.depth < toLogEnds {
		return depth(tried) >= s.depth && (isFound || s.hasPassedDeletedCommit())
	}
	return isFound && s.options.LimitReadsOnceFound && tried == len(widths)
}

// hasPassedDeletedCommit reports whether the source has deleted the committed offset, and later records were matched.
func (s *search) hasPassedDeletedCommit() bool {
	return s.committed < s.partition.Source.Start && s.hasSeenMatch
}

// countFromFirstRecord places a deleted commit by comparing the target from its very first record up to a match. The
// ledger would do that, but without offset syncs the offset is unverified so far, and the ledger is not asked.
func (s *search) countFromFirstRecord() {
	isLeftUnverified := s.depth < toLogEnds && s.hasPassedDeletedCommit() && len(s.syncs) == 0 && !s.best().FoundFirstUnconsumed
	if isLeftUnverified && s.partition.Target.Start == 0 {
		s.try(rangePair{s.wholeLogs().from, s.matched.to})
	}
}

// rangesToLogEnds returns offset ranges that reach from about the committed offset to the ends of both logs.
func (s *search) rangesToLogEnds() rangePair {
	rest, best := s.wholeLogs(), s.best()
	if best.FoundFirstUnconsumed {
		rest.from = best.span.from
	} else if !s.options.Reverse {
		lag := rest.to.source - s.committed
		rest.from = offsetPair{s.committed - s.width, rest.to.target - lag - lag/4 - 2*s.width}
	}
	return s.clip(rest, 0)
}

// fail stores err, unless an earlier error is stored. A nil err changes nothing.
func (s *search) fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

// try compares the given offset ranges. It returns true, to stop guessing, if it found the first unconsumed record or failed.
func (s *search) try(at rangePair) bool {
	if s.err != nil {
		return true
	}
	c := candidate{span: at}
	var err error
	if n := len(s.syncs); n > 0 && !s.options.Reverse && !(at.to == s.wholeLogs().to && at.from.target <= s.syncs[n-1].Downstream) {
		c.tail, err = s.compare(s.Locator.tail(min(s.width, widths[2])))
	}
	if err == nil || errors.Is(err, errTooLarge) {
		c.comparison, err = s.compare(at)
	}
	if errors.Is(err, errTooLarge) {
		return false
	}
	if s.fail(err); err != nil {
		return true
	}
	if c.tail == nil {
		c.tail = c.comparison
	}
	c.Result = s.verify(c)
	if !s.hasSeenMatch && c.comparison.HasMatchingRecords() {
		s.hasSeenMatch, s.matched = true, at
	}
	s.keep(c)
	return c.FoundFirstUnconsumed
}

// verify translates the committed offset from c's records. If package align asks for a ListOffsets result, it fetches that and retries.
func (s *search) verify(c candidate) align.Result {
	for {
		evidence, verify := align.EvidenceOutsideRange{Tail: c.tail, OffsetsByTimestamp: s.targetOffsetByTimestamp}, c.comparison.TranslateOffset
		if s.options.Reverse {
			verify = c.comparison.TranslateOffsetBack
		}
		r := verify(s.committed, evidence)
		if r.TimestampToLookUp < 0 || s.err != nil {
			return r
		}
		_, err := s.targetOffsetAtTime(r.TimestampToLookUp)
		s.fail(err)
	}
}

// keep stores c if it is better than the best candidate so far. Candidates with and without assumptions are kept apart.
func (s *search) keep(c candidate) {
	if old := s.assumed; old.comparison != nil && c.span.contains(old.span) {
		s.assumed = candidate{} // c's ranges contain those of the earlier candidate, so c supersedes it
	}
	best := &s.safe
	if c.Doubts != 0 {
		best = &s.assumed
	}
	if best.comparison == nil || c.Offset > best.Offset || c.Offset == best.Offset && (c.FoundFirstUnconsumed || !best.FoundFirstUnconsumed) && c.MaxDuplicates <= best.MaxDuplicates {
		*best = c
	}
}

// best returns the best translation so far. One that needs assumptions wins only if its offset is higher, or there is
// no other.
func (s *search) best() candidate {
	if s.assumed.comparison != nil && (s.safe.comparison == nil || s.assumed.Offset > s.safe.Offset) {
		return s.assumed
	}
	return s.safe
}

// isFinished reports whether the search should stop: it has failed, has compared the whole logs, or has a result that
// more records cannot improve.
func (s *search) isFinished() bool {
	best := s.best()
	if s.err != nil || best.span == s.wholeLogs() && best.comparison != nil {
		return true
	}
	isDeletedOnSource := !s.options.Reverse && s.committed < s.partition.Source.Start
	isAsCloseAsItGets := best.IsExact() || best.FoundFirstUnconsumed && best.HasDuplicates && best.span.to == s.wholeLogs().to || isDeletedOnSource && best.IsCertain() && best.High < best.span.to.target && s.width > widths[0]
	return best.Doubts == 0 && isAsCloseAsItGets
}
