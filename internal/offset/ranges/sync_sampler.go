package ranges

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

// How many offset syncs a SyncSelector keeps.
const (
	nearBelow    = 8  // syncs at or below each source offset, per SyncRun
	nearAbove    = 2  // syncs above each source offset, per SyncRun
	maxGaps      = 32 // number of syncGaps to keep, widest first, each with its two syncs
	maxSurpluses = 8  // number of syncGaps to keep in which the target advanced more than the source, largest first
	maxRuns      = 64 // number of SyncRuns to keep, newest first
)

// SyncSelector reads one partition's offset syncs and keeps only those needed to translate given source offsets: the nearest syncs around
// each offset, and enough others to show every rewind. For those offsets, Locate gives the same bounds as it would with all syncs.
//
// Memory use is bounded: at most 64 SyncRuns, each with 10 syncs per source offset and about 90 more. It is not safe for concurrent use.
type SyncSelector struct {
	sourceOffsets []int64
	points        []int64 // source offsets to keep syncs around: the requested ones, and where earlier SyncRuns ended
	runs          []sampledRun
	evicted       EvictedRuns
	gaps          []syncGap
	surpluses     []syncGap // see trackSurplus
	maxDroppedGap int64     // width of the widest syncGap that did not fit into gaps
	count         int64
	holes         loss.Tracker
	split         []syncList // the kept syncs split by SyncRun; cached by keptRuns until a sync is added

	recent [nearBelow]syncstore.Sync // ring buffer of the newest syncs
	seen   int                       // number of syncs since the last rewind
	kept   int                       // value of seen when the ring buffer was last saved to sampledRun.kept
	passed int                       // number of source offsets in points that are below the newest sync's upstream offset
	above  int                       // how many of the next syncs to keep, because they lie just above an offset in points
}

// sampledRun holds the offset syncs kept from one SyncRun, in ascending order.
type sampledRun struct {
	first, last syncstore.Sync
	kept        []syncstore.Sync
	spread      syncstore.Slots
}

// syncGap is the distance between two consecutive offset syncs. An unnoticed restart between them can have duplicated at most that many
// records. SyncSelector therefore keeps the widest gaps, and an upper bound for the rest.
type syncGap struct {
	run   int // index of the SyncRun, counting evicted ones too
	a, b  syncstore.Sync
	width int64 // number of offsets between a and b, upstream or downstream, whichever is larger
}

func gapBetween(a, b syncstore.Sync) int64 {
	return max(b.Downstream-a.Downstream, b.Upstream-a.Upstream) - 1
}

// MaxSyncGap returns an upper bound for the widest syncGap between from and to, including gaps between syncs that the selector discarded.
// from and to must be adjacent in the result of KeptSyncs.
func (ss *SyncSelector) MaxSyncGap(from, to syncstore.Sync) int64 {
	if !follows(from, to) {
		return gapBetween(from, to)
	}
	widest := ss.maxDroppedGap
	for _, j := range ss.gaps {
		if sameOffsets(j.b, to) {
			widest = max(widest, j.width)
		}
	}
	return min(widest, gapBetween(from, to))
}

// NewSyncSelector returns an empty selector for the given source offsets, which may be in any order.
func NewSyncSelector(sourceOffsets []int64) *SyncSelector {
	return &SyncSelector{sourceOffsets: slices.Compact(slices.Sorted(slices.Values(sourceOffsets)))}
}

// Add adds the next offset sync, in topic order. If s repeats the previous sync's offsets, Add only increments SeenCount.
func (ss *SyncSelector) Add(s syncstore.Sync) {
	if n := len(ss.runs); n > 0 {
		ss.holes.Add(ss.runs[n-1].last, s)
	}
	ss.add(s, math.MaxInt64)
}

// TrackedHoles returns the newest holes between neighbouring syncs, whether or not those syncs were kept.
func (ss *SyncSelector) TrackedHoles() []loss.Hole { return ss.holes.Holes }

// add adds the next offset sync. If the caller left out syncs between the previous one and s, widest must be an upper
// bound for the distance, in offsets, between any two consecutive syncs in that stretch.
func (ss *SyncSelector) add(s syncstore.Sync, widest int64) {
	ss.count++
	ss.split = nil
	n := len(ss.runs)
	if n == 0 || !follows(ss.runs[n-1].last, s) {
		if n > 0 && sameOffsets(ss.runs[n-1].last, s) {
			return
		}
		ss.beginRun(s)
	} else {
		ss.trackGap(ss.runs[n-1].last, s, widest)
	}
	ss.keepIfNear(s)
}

func (ss *SyncSelector) SeenCount() int64 { return ss.count }

// EvictedRunCountAndReach returns how many old SyncRuns were dropped, and an estimate of the highest source offset that they replicated. Until
// replication passes that offset, the kept syncs give unreliable bounds. Locate checks this; callers of KeptSyncs must do so themselves.
func (ss *SyncSelector) EvictedRunCountAndReach() (runs int, furthest int64) {
	return ss.evicted.Count, ss.evicted.MaxUpstream + 2*ss.evicted.MaxRecordsAfterLastSync
}

func (ss *SyncSelector) beginRun(s syncstore.Sync) {
	ss.endRun()
	if len(ss.runs) == maxRuns {
		ss.evictOldest(s)
	}
	ss.points = append(ss.points[:0], ss.sourceOffsets...)
	top := int64(-1)
	if ss.evicted.Count > 0 {
		ss.points = append(ss.points, ss.evicted.MaxUpstream)
	}
	for _, e := range slices.Backward(ss.runs) {
		if e.last.Upstream > top { // keep syncs near where this SyncRun ended, to tell later whether replication has caught up with it
			top = e.last.Upstream
			ss.points = append(ss.points, top)
		}
	}
	slices.Sort(ss.points)
	ss.seen, ss.kept, ss.passed, ss.above = 0, 0, 0, 0
	ss.runs = append(ss.runs, sampledRun{first: s, last: s, spread: syncstore.NewSlots(syncstore.TwoPointerEviction)})
}

func (ss *SyncSelector) evictOldest(next syncstore.Sync) {
	if len(ss.runs) > 1 {
		next = ss.runs[1].first
	}
	isOfOldest := func(j syncGap) bool { return j.run == ss.evicted.Count }
	ss.gaps, ss.surpluses = slices.DeleteFunc(ss.gaps, isOfOldest), slices.DeleteFunc(ss.surpluses, isOfOldest)
	ss.evicted.add(ss.runs[0].last, next)
	ss.runs = slices.Delete(ss.runs, 0, 1)
}

func (ss *SyncSelector) trackGap(last, s syncstore.Sync, widest int64) {
	j := syncGap{ss.evicted.Count + len(ss.runs) - 1, last, s, min(widest, gapBetween(last, s))}
	ss.trackSurplus(j)
	if j.width <= ss.maxDroppedGap {
		return
	}
	if ss.gaps = append(ss.gaps, j); len(ss.gaps) > maxGaps {
		ss.maxDroppedGap = slices.MinFunc(ss.gaps, func(x, y syncGap) int { return cmp.Compare(x.width, y.width) }).width
		ss.gaps = slices.DeleteFunc(ss.gaps, func(x syncGap) bool { return x.width <= ss.maxDroppedGap })
	}
}

// trackSurplus keeps the largest gaps in which the target advanced more than the source. Such a gap holds duplicates or
// another producer's records. If its two syncs were dropped, transaction markers and aborted records elsewhere on the
// source could cancel out the surplus and hide it.
func (ss *SyncSelector) trackSurplus(j syncGap) {
	if j.surplus() <= 0 {
		return
	}
	at := sort.Search(len(ss.surpluses), func(i int) bool { return ss.surpluses[i].surplus() < j.surplus() })
	if at < maxSurpluses {
		ss.surpluses = slices.Insert(ss.surpluses[:min(len(ss.surpluses), maxSurpluses-1)], at, j)
	}
}

// surplus returns by how many offsets the target advanced more than the source.
func (j syncGap) surplus() int64 {
	return (j.b.Downstream - j.a.Downstream) - (j.b.Upstream - j.a.Upstream)
}

// keepIfNear adds s to the current SyncRun, but retains only the few syncs on either side of each source offset in ss.points.
func (ss *SyncSelector) keepIfNear(s syncstore.Sync) {
	e := &ss.runs[len(ss.runs)-1]
	if ss.passed < len(ss.points) && ss.points[ss.passed] < s.Upstream {
		e.kept = ss.appendRecent(e.kept)
		ss.kept = ss.seen
		n, _ := slices.BinarySearch(ss.points[ss.passed:], s.Upstream)
		ss.passed += n
		ss.above = nearAbove
	}
	ss.recent[ss.seen%nearBelow] = s
	ss.seen++
	if ss.above > 0 {
		ss.above--
		e.kept = ss.appendRecent(e.kept)
		ss.kept = ss.seen
	}
	e.last = s
	e.spread.AddSyncs(s)
}

// appendRecent appends the syncs in the ring buffer that have not been saved yet.
func (ss *SyncSelector) appendRecent(to []syncstore.Sync) []syncstore.Sync {
	for i := max(ss.kept, ss.seen-nearBelow); i < ss.seen; i++ {
		to = append(to, ss.recent[i%nearBelow])
	}
	return to
}

// endRun ends the current SyncRun. It keeps the final syncs if an offset in ss.points lies beyond them, as they are nearest to it.
func (ss *SyncSelector) endRun() {
	if n := len(ss.runs); n > 0 && ss.passed < len(ss.points) {
		ss.runs[n-1].kept = ss.appendRecent(ss.runs[n-1].kept)
		ss.kept = ss.seen
	}
}

// KeptSyncs returns the kept syncs in topic order.
func (ss *SyncSelector) KeptSyncs() []syncstore.Sync {
	var out []syncstore.Sync
	for i := range ss.runs {
		e := &ss.runs[i]
		all := append([]syncstore.Sync{e.first}, e.kept...)
		if i == len(ss.runs)-1 && ss.passed < len(ss.points) {
			all = ss.appendRecent(all)
		}
		for _, j := range slices.Concat(ss.gaps, ss.surpluses) {
			if j.run == ss.evicted.Count+i {
				all = append(all, j.a, j.b)
			}
		}
		for _, r := range e.spread.Spans() {
			all = append(all, r.Sync)
		}
		all = append(all, e.last)
		slices.SortFunc(all, func(x, y syncstore.Sync) int { return cmp.Compare(x.Upstream, y.Upstream) })
		out = append(out, slices.CompactFunc(all, sameOffsets)...)
	}
	return out
}

// Locate returns the range of target offsets for one of the requested source offsets. It returns false if no offset sync applies, or if an
// evicted SyncRun may have replicated further than the remaining ones.
func (ss *SyncSelector) Locate(sourceOffset int64, ends LogEnds) (TargetOffsetBounds, bool) {
	return locateWithEvicted(ss.keptRuns(), ss.evicted, sourceOffset, ends)
}

func (ss *SyncSelector) CurrentSyncs(ends LogEnds) []syncstore.Sync {
	return currentSyncs(ss.keptRuns(), ends)
}

// HasStaleSyncs reports whether Locate ignores some syncs as stale: downstream offsets later decreased, or the syncs lie beyond a log end.
func (ss *SyncSelector) HasStaleSyncs(ends LogEnds) bool {
	return firstCurrentRun(ss.keptRuns(), ends) > 0
}

func (ss *SyncSelector) keptRuns() []syncList {
	if ss.split == nil {
		ss.split = splitAtRewinds(ss.KeptSyncs())
	}
	return ss.split
}
