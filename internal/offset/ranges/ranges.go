// Package ranges finds a lower and an upper bound for the translation of a source offset. It uses all offset syncs of the partition,
// whereas MirrorMaker 2 keeps only 64. The syncs are split at each rewind into SyncRuns ("runs"). Within a run, syncs with the same offset
// delta (downstream minus upstream) are merged into a Range. The package does no I/O.
//
// Resuming at the lower bound skips no record, even with transaction markers, compaction or other producers on the target. But offset syncs
// have two blind spots. They miss a restart of replication if all syncs were lost until replication had caught up. And they do not show
// exactly how far replication got before a restart. In both cases, heavy writes by other producers on the target can make this package
// overestimate replication progress. Only comparing source and target records detects that.
package ranges

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

// Range merges consecutive offset syncs with the same offset delta: source offsets Up and Up+Span were replicated to Down and Down+Span.
// Gap is the largest distance between two of those syncs, and so limits the error of interpolation. Interpolation can be wrong despite
// equal deltas, because a record compacted away on the source and a duplicate on the target cancel out.
type Range struct {
	Up, Down, Span int64
	Gap            int64
}

// SyncRun is a sequence of offset syncs in which both the upstream and the downstream offset increase. A new one starts when the source is
// replicated again from an earlier offset, or a topic is recreated.
type SyncRun struct {
	First, Last syncstore.Sync
	ranges      []Range
}

func (sr *SyncRun) Ranges() []Range { return sr.ranges }

// SyncIndex stores the offset syncs of one source partition compactly. The zero value is empty. It is not safe for concurrent use.
type SyncIndex struct {
	runs    []SyncRun
	size    int
	evicted EvictedRuns
}

func (si *SyncIndex) Runs() []SyncRun { return si.runs }

// Add adds the next offset sync, in topic order.
func (si *SyncIndex) Add(s syncstore.Sync) {
	if n := len(si.runs); n > 0 {
		sr := &si.runs[n-1]
		had := len(sr.ranges)
		if sr.add(s) {
			si.size += len(sr.ranges) - had
			return
		}
	}
	si.size += runSize
	si.runs = append(si.runs, SyncRun{First: s, Last: s, ranges: []Range{{Up: s.Upstream, Down: s.Downstream}}})
}

// add appends an offset sync, ignoring a duplicate of the last one. It returns false if s belongs to a new SyncRun.
func (sr *SyncRun) add(s syncstore.Sync) bool {
	if sameOffsets(sr.Last, s) {
		return true
	}
	if !follows(sr.Last, s) {
		return false
	}
	r := &sr.ranges[len(sr.ranges)-1]
	if s.Downstream-s.Upstream == r.Down-r.Up {
		r.Gap = max(r.Gap, s.Upstream-sr.Last.Upstream)
		r.Span = s.Upstream - r.Up
	} else {
		sr.ranges = append(sr.ranges, Range{Up: s.Upstream, Down: s.Downstream})
	}
	sr.Last = s
	return true
}

// TargetOffsetBounds is the interval [Low, High] that contains a translated offset. Low skips no replicated record, so it is safe to commit.
type TargetOffsetBounds struct {
	Low, High int64
	// RunIndex is the index of the SyncRun that Low comes from.
	RunIndex int
	// IsOpenEnded is set if there is no sync at or above the source offset, so that High is just the target's log end.
	IsOpenEnded bool
	// IsReplicatedAgain is set if replication restarted from an earlier source offset and may not have caught up yet. Low then comes from
	// the offset syncs before the restart, and High from those after it.
	IsReplicatedAgain bool
	// The nearest offset syncs on each side of the source offset; nil if there is none, or if it was merged into a Range.
	SyncBelow, SyncAbove *syncstore.Sync

	newest        int   // index of the SyncRun that High comes from
	interpolated  int64 // target offset by interpolation; valid if hasEqualDelta
	hasEqualDelta bool
}

// IsExact reports whether the offset syncs alone determine the target offset.
func (b TargetOffsetBounds) IsExact() bool { return b.Low == b.High }

// Interpolated returns the target offset by linear interpolation, if the syncs on both sides have the same offset delta. It is exact only
// if the target has no transaction markers, duplicates or target-only records between them, which could cancel out gaps in the source.
func (b TargetOffsetBounds) Interpolated() (int64, bool) {
	return b.interpolated, b.hasEqualDelta && !b.IsReplicatedAgain
}

// Counted is Interpolated, also for an offset at a sync or above the newest. The target must not have grown more than the source
// since that one. The result lies beyond the target's log end if the offset is not replicated yet.
func (b TargetOffsetBounds) Counted(sourceOffset int64, ends LogEnds) (_ int64, isBalanced bool) {
	below := b.SyncBelow
	switch {
	case b.IsReplicatedAgain:
		return 0, false
	case b.IsOpenEnded && below != nil:
		return below.Downstream + sourceOffset - below.Upstream, ends.Target-below.Downstream <= ends.Source-below.Upstream
	case b.IsExact():
		return b.Low, true
	}
	return b.Interpolated()
}

// HighByCount narrows High by counting on from the offset sync below, since a source offset has at most one replica. That needs
// a sync above which shows no duplicates or target-only records.
func (b TargetOffsetBounds) HighByCount(sourceOffset int64) int64 {
	if interpolated, ok := b.Interpolated(); ok {
		return interpolated
	}
	if b.IsReplicatedAgain || b.SyncBelow == nil || b.SyncAbove == nil || loss.BetweenSyncs(*b.SyncBelow, *b.SyncAbove).Size() < 0 {
		return b.High
	}
	return min(b.High, b.SyncBelow.Downstream+sourceOffset-b.SyncBelow.Upstream)
}

// LogEnds are the log end offsets of the source and target partitions, read after the offset syncs; negative if unknown.
//
// An offset sync at or beyond either end belongs to a deleted topic or another flow, so its SyncRun and all older ones are ignored. Without
// Source, a recreated source topic looks like a restart of replication, and Low comes from the old topic's syncs. Without Target, High is
// MaxInt64 for offsets above the newest sync, and only falling downstream offsets reveal a recreated target topic.
type LogEnds struct{ Source, Target int64 }

// Locate returns the range of target offsets for a committed source offset. It returns false if no usable sync is at or below it.
func (si *SyncIndex) Locate(sourceOffset int64, ends LogEnds) (TargetOffsetBounds, bool) {
	runs := make([]*SyncRun, len(si.runs))
	for i := range si.runs {
		runs[i] = &si.runs[i]
	}
	return locateWithEvicted(runs, si.evicted, sourceOffset, ends)
}

// CurrentSyncs returns the offset syncs at both ends of each Range. It omits those that predate the recreation of a
// topic (see LogEnds).
func (si *SyncIndex) CurrentSyncs(ends LogEnds) []syncstore.Sync {
	runs := make([]syncList, len(si.runs))
	for i := range si.runs {
		for _, r := range si.runs[i].ranges {
			runs[i] = append(runs[i], *si.runs[i].sync(r.Up, r.Down))
			if r.Span > 0 {
				runs[i] = append(runs[i], *si.runs[i].sync(r.Up+r.Span, r.Down+r.Span))
			}
		}
	}
	return currentSyncs(runs, ends)
}

func (sr *SyncRun) first() syncstore.Sync { return sr.First }
func (sr *SyncRun) last() syncstore.Sync  { return sr.Last }

func (sr *SyncRun) search(sourceOffset int64) (int, bool) {
	return slices.BinarySearchFunc(sr.ranges, sourceOffset, func(r Range, sourceOffset int64) int {
		switch {
		case r.Up > sourceOffset:
			return 1
		case r.Up+r.Span < sourceOffset:
			return -1
		}
		return 0
	})
}

func (sr *SyncRun) firstAbove(up int64) (int64, bool) {
	i, at := sr.search(up)
	if at {
		if r := sr.ranges[i]; up < r.Up+r.Span {
			return r.Down + min(r.Span, up-r.Up+r.Gap), true
		}
		i++
	}
	if i == len(sr.ranges) {
		return 0, false
	}
	return sr.ranges[i].Down, true
}

func (sr *SyncRun) bound(sourceOffset int64, ends LogEnds) TargetOffsetBounds {
	i, at := sr.search(sourceOffset)
	if at {
		r := sr.ranges[i]
		d := r.Down + sourceOffset - r.Up
		if sourceOffset == r.Up || sourceOffset == r.Up+r.Span {
			s := sr.sync(sourceOffset, d)
			return TargetOffsetBounds{Low: d, High: d, SyncBelow: s, SyncAbove: s}
		}
		// The offset syncs on either side of sourceOffset are less than r.Gap away, so the interpolated offset d is off by less than r.Gap.
		b := TargetOffsetBounds{Low: max(r.Down+1, d-r.Gap+1), High: min(r.Down+r.Span, d+r.Gap-1), interpolated: d, hasEqualDelta: true}
		if r.Gap == r.Span {
			b.SyncBelow, b.SyncAbove = sr.sync(r.Up, r.Down), sr.sync(r.Up+r.Span, r.Down+r.Span)
		}
		return b
	}
	below := sr.ranges[i-1]
	b := TargetOffsetBounds{Low: below.Down + below.Span + 1, SyncBelow: sr.sync(below.Up+below.Span, below.Down+below.Span)}
	if i < len(sr.ranges) {
		b.High, b.SyncAbove = sr.ranges[i].Down, sr.sync(sr.ranges[i].Up, sr.ranges[i].Down)
	} else {
		b.High, b.IsOpenEnded = ends.upperBound(b.Low), true
	}
	return b
}

// sync reconstructs an offset sync from its two offsets. Sync.Offset is -1 (unknown) unless the sync is sr.First or sr.Last.
func (sr *SyncRun) sync(up, down int64) *syncstore.Sync {
	s := syncstore.Sync{Upstream: up, Downstream: down, Offset: -1}
	if sameOffsets(s, sr.First) {
		s = sr.First
	} else if sameOffsets(s, sr.Last) {
		s = sr.Last
	}
	return &s
}
