package search

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// The search's usual ranges have some hundred offsets, which is megabytes if records are large. A short search first
// compares only the records at the place that the offset syncs point to, and leaves the rest of the log to the ledger.
const (
	// shortSearchBytes is how much a short search reads on each side of the committed offset.
	shortSearchBytes = 24 << 10
	minShortWidth    = 3
	// largeRecordBytes is the compressed size of a record from which a short search pays.
	largeRecordBytes = 512
)

// shortWidth returns how many offsets a short search reads on each side of the committed offset, or 0 if records are small.
func (l *Locator) shortWidth() int64 {
	if l.options.RecordBytes == nil {
		return 0
	}
	if size := l.options.RecordBytes(); size >= largeRecordBytes {
		return max(minShortWidth, shortSearchBytes/size)
	}
	return 0
}

// allowsShortSearch reports whether a few records can locate a commit. That takes their timestamps, and offset syncs of
// a replicator that is not partway through a second pass.
func (l *Locator) allowsShortSearch(committed int64) bool {
	p := &l.partition
	if l.options.Reverse || len(p.Syncs) == 0 || !p.KeepsTimestamps || l.isRefuted || committed < p.Source.Start {
		return false
	}
	newest := p.Syncs[len(p.Syncs)-1]
	isRepeating := slices.ContainsFunc(p.Syncs, func(s align.Sync) bool { return s.Source > newest.Source })
	return !isRepeating && !l.isAdvancingSlowly(committed)
}

// shortRanges returns the ranges in which a commit should lie, counted from the offset syncs on both sides of it.
func (l *Locator) shortRanges(committed, width int64) (_ rangePair, isShort bool) {
	syncs := l.partition.Syncs
	above := len(syncs)
	for above > 0 && syncs[above-1].Source > committed {
		above--
	}
	countFrom := func(s align.Sync) int64 { return s.Target + committed - s.Source }
	below := syncs[max(0, above-1)]
	if above == len(syncs) { // only the records after the newest sync show how far replication has got
		end := l.wholeLogs().to
		tail := rangePair{offsetPair{below.Source, below.Target}, end}
		tail.to.source = below.Source + 2*tail.size().target + width // allows for a marker after each record
		return l.clip(tail, width), tail.size().target <= nearSync
	}
	low, high := min(countFrom(below), countFrom(syncs[above])), max(countFrom(below), countFrom(syncs[above]))
	if areSyncsFar := high-low > widths[0]; areSyncsFar {
		guess := l.interpolate(committed, below, syncs[above])
		low, high = guess-width, guess+width
	}
	r := rangePair{offsetPair{committed - width, low - width}, offsetPair{committed + width, high + width}}
	if isSyncNear := below.Source < r.from.source && r.from.source-below.Source <= 2*width; isSyncNear {
		r.from = offsetPair{below.Source, below.Target}
	}
	// Wherever the commit lies between low and high, each target record must have its origin in the source range.
	spread := high - low
	r.from.source, r.to.source = r.from.source-spread, r.to.source+spread
	return l.clip(r, width), true
}

// interpolate assumes that transaction markers are spread evenly. It starts from an earlier round's result if that is nearer.
func (l *Locator) interpolate(committed int64, below, above align.Sync) int64 {
	if v := l.options.Verified; v != nil {
		if earlier := v.proofs.best(committed); earlier.Commit > below.Source && earlier.Offset > below.Target {
			below = align.Sync{Source: earlier.Commit, Target: earlier.Offset}
		}
	}
	share := float64(committed-below.Source) / float64(above.Source-below.Source)
	return below.Target + int64(share*float64(above.Target-below.Target))
}

// searchShortly reports whether it has found the first unconsumed record. If not, it has left no candidate behind.
func (s *search) searchShortly() (isFound bool) {
	width := s.shortWidth()
	if width == 0 || !s.allowsShortSearch(s.committed) {
		return false
	}
	at, isShort := s.shortRanges(s.committed, width)
	if !isShort {
		return false
	}
	comparison, err := s.compare(at)
	if err != nil {
		if !errors.Is(err, errTooLarge) {
			s.fail(err)
		}
		return false
	}
	c := candidate{span: at, comparison: comparison, tail: comparison}
	c.Result = s.verify(c)
	isFound = c.IsExact() && c.IsCompared && c.Doubts&^proof.AssumeInOrder == 0 && c.BeforeTargetStart == 0
	if !isFound {
		c.Result, isFound = comparison.TranslateByNeighbours(s.committed)
	}
	if s.err != nil || !isFound || !comparison.HasMatchingRecords() {
		return false
	}
	s.hasSeenMatch, s.matched = true, at
	s.keep(c)
	return true
}
