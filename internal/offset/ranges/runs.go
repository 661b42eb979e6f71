package ranges

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// lookAhead limits isOvertaken's work: it compares a SyncRun only with this many following ones, and with the newest.
const lookAhead = maxRuns

// run is a sequence of offset syncs in which both offsets increase. It is implemented by syncList and SyncRun.
type run interface {
	first() syncstore.Sync
	last() syncstore.Sync
	// firstAbove returns an upper bound for the downstream offset of the first sync above a source offset; ok is false if there is none.
	firstAbove(up int64) (down int64, ok bool)
	// bound returns the range of target offsets for source offset u, which must not be below the first sync.
	bound(u int64, ends LogEnds) TargetOffsetBounds
}

// follows reports whether both offsets of b are higher than those of a, so that both belong to the same SyncRun.
func follows(a, b syncstore.Sync) bool { return b.Upstream > a.Upstream && b.Downstream > a.Downstream }

func sameOffsets(a, b syncstore.Sync) bool {
	return a.Upstream == b.Upstream && a.Downstream == b.Downstream
}

// isReachedBy reports whether an offset sync lies at or beyond a log end offset, and so cannot belong to the current
// topics.
func (l LogEnds) isReachedBy(last syncstore.Sync) bool {
	return l.Source >= 0 && last.Upstream >= l.Source || l.Target >= 0 && last.Downstream >= l.Target
}

// upperBound returns the target's log end offset as an upper bound, or MaxInt64 if it is unknown.
func (l LogEnds) upperBound(low int64) int64 {
	if l.Target < 0 {
		return math.MaxInt64
	}
	return max(l.Target, low)
}

// firstCurrentRun returns the index of the first SyncRun that describes the topics as they are now. A drop in the downstream offset, or a
// sync beyond a log end offset, shows that a topic was recreated or that another flow writes to it. All earlier offset syncs are then
// stale, even if they look plausible.
func firstCurrentRun[E run](runs []E, ends LogEnds) int {
	for i, e := range slices.Backward(runs) {
		if ends.isReachedBy(e.last()) || i+1 < len(runs) && e.last().Downstream >= runs[i+1].first().Downstream {
			return i + 1
		}
	}
	return 0
}

// isOvertaken reports whether one of runs[i+1] to runs[to] replicated further into the source than runs[i] can have. It allows for records
// that runs[i] replicated after its last offset sync (see maxRecordsAfterLastSync).
func isOvertaken[E run](runs []E, i, to int) bool {
	top := runs[i].last().Upstream
	tail := maxRecordsAfterLastSync(runs[i].last(), runs[i+1].first())
	for x := i + 1; x <= to; x++ {
		if (x <= i+lookAhead || x == to) && hasReplicatedPast(runs[x], top, tail) {
			return true
		}
		top = max(top, runs[x].last().Upstream)
	}
	return false
}

// maxRecordsAfterLastSync returns an upper bound for the records that a SyncRun replicated after its last offset sync. They must fit on the
// target between that sync and next, the first sync of the following SyncRun.
func maxRecordsAfterLastSync(last, next syncstore.Sync) int64 {
	return max(0, next.Downstream-last.Downstream-1)
}

// hasReplicatedPast reports whether the run e replicated at least tail records beyond the source offset top. It
// requires the downstream offset to have advanced by 2*tail, because up to half of the target's offsets may be
// transaction markers or other producers' records.
func hasReplicatedPast[E run](e E, top, tail int64) bool {
	last := e.last()
	down, ok := e.firstAbove(top)
	return ok && last.Downstream-down >= 2*tail && last.Upstream-top >= tail
}

// locate returns the range of target offsets for sourceOffset, from the newest non-stale SyncRun that starts at or below it. If that run
// may not have caught up with an older one yet, Low comes from the older run: resuming in the newer one could skip records.
func locate[E run](runs []E, sourceOffset int64, ends LogEnds) (TargetOffsetBounds, bool) {
	from := firstCurrentRun(runs, ends)
	for i, e := range slices.Backward(runs) {
		if i < from {
			break
		}
		if e.first().Upstream > sourceOffset {
			continue
		}
		b := e.bound(sourceOffset, ends)
		b.RunIndex, b.newest = i, i
		for o := i - 1; o >= from; o-- {
			if isOvertaken(runs, o, i) {
				continue
			}
			older := TargetOffsetBounds{Low: runs[o].first().Downstream}
			if runs[o].first().Upstream <= sourceOffset {
				older = runs[o].bound(sourceOffset, ends)
			}
			b = TargetOffsetBounds{
				Low:               older.Low,
				High:              b.High,
				RunIndex:          o,
				newest:            i,
				IsOpenEnded:       b.IsOpenEnded,
				IsReplicatedAgain: true,
				SyncBelow:         older.SyncBelow,
				SyncAbove:         older.SyncAbove,
			}
		}
		return b, true
	}
	return TargetOffsetBounds{}, false
}

// EvictedRuns summarises a partition's oldest SyncRuns, which were dropped to save memory. Locate returns false until a remaining SyncRun
// has passed the highest source offset that the dropped runs can have reached.
type EvictedRuns struct {
	Count                   int
	MaxUpstream             int64 // highest upstream offset in the dropped offset syncs
	MaxRecordsAfterLastSync int64 // upper bound on the records that a dropped SyncRun replicated after its last offset sync
}

func (e *EvictedRuns) add(last, next syncstore.Sync) {
	e.Count++
	e.MaxUpstream, e.MaxRecordsAfterLastSync = max(e.MaxUpstream, last.Upstream), max(e.MaxRecordsAfterLastSync, maxRecordsAfterLastSync(last, next))
}

// locateWithEvicted returns the target offset range for sourceOffset, or false if an evicted SyncRun may be ahead of all kept ones.
func locateWithEvicted[E run](runs []E, l EvictedRuns, sourceOffset int64, ends LogEnds) (TargetOffsetBounds, bool) {
	at, ok := locate(runs, sourceOffset, ends)
	if !ok || l.Count == 0 || firstCurrentRun(runs, ends) > 0 { // if a topic was recreated, the evicted offset syncs no longer matter
		return at, ok
	}
	for _, e := range runs[:at.newest+1] {
		if hasReplicatedPast(e, l.MaxUpstream, l.MaxRecordsAfterLastSync) {
			return at, true
		}
	}
	return TargetOffsetBounds{}, false
}

// syncList is a sequence of individually stored offset syncs in which both offsets increase.
type syncList []syncstore.Sync

func (l syncList) first() syncstore.Sync { return l[0] }
func (l syncList) last() syncstore.Sync  { return l[len(l)-1] }

func (l syncList) firstAbove(up int64) (int64, bool) {
	i, found := l.search(up)
	if found {
		i++
	}
	if i == len(l) {
		return 0, false
	}
	return l[i].Downstream, true
}

func (l syncList) search(up int64) (int, bool) {
	return slices.BinarySearchFunc(l, up, func(s syncstore.Sync, up int64) int { return cmp.Compare(s.Upstream, up) })
}

func (l syncList) bound(sourceOffset int64, ends LogEnds) TargetOffsetBounds {
	i, at := l.search(sourceOffset)
	if at {
		return TargetOffsetBounds{Low: l[i].Downstream, High: l[i].Downstream, SyncBelow: &l[i], SyncAbove: &l[i]}
	}
	b := TargetOffsetBounds{Low: l[i-1].Downstream + 1, SyncBelow: &l[i-1]}
	if i < len(l) {
		b.High, b.SyncAbove = l[i].Downstream, &l[i]
		b.interpolated, b.hasEqualDelta = b.SyncBelow.Downstream+sourceOffset-b.SyncBelow.Upstream, l[i].Downstream-b.SyncBelow.Downstream == l[i].Upstream-b.SyncBelow.Upstream
	} else {
		b.High, b.IsOpenEnded = ends.upperBound(b.Low), true
	}
	return b
}

// splitAtRewinds divides offset syncs at each rewind, and drops consecutive duplicates.
func splitAtRewinds(syncs []syncstore.Sync) []syncList {
	var out []syncList
	from := 0
	for i := 1; i <= len(syncs); i++ {
		if i < len(syncs) && (follows(syncs[i-1], syncs[i]) || sameOffsets(syncs[i-1], syncs[i])) {
			continue
		}
		out = append(out, slices.CompactFunc(slices.Clone(syncList(syncs[from:i])), sameOffsets))
		from = i
	}
	return out
}

// OffsetLocator finds the bounds of a source offset's translation from the offset syncs of one partition.
type OffsetLocator interface {
	Locate(u int64, ends LogEnds) (TargetOffsetBounds, bool)
	// CurrentSyncs returns the known offset syncs that describe the topics as they are now, in topic order.
	CurrentSyncs(ends LogEnds) []syncstore.Sync
}

func currentSyncs(runs []syncList, ends LogEnds) []syncstore.Sync {
	return slices.Concat(runs[firstCurrentRun(runs, ends):]...)
}

func (l *listLocator) CurrentSyncs(ends LogEnds) []syncstore.Sync { return currentSyncs(l.runs, ends) }

type listLocator struct {
	runs    []syncList
	evicted EvictedRuns
}

func (l *listLocator) Locate(sourceOffset int64, ends LogEnds) (TargetOffsetBounds, bool) {
	return locateWithEvicted(l.runs, l.evicted, sourceOffset, ends)
}

// NewLocator returns a locator for a partition's offset syncs, given in topic order. A subset is enough if it has the first and last sync
// of each SyncRun. e summarises older offset syncs that were dropped.
func NewLocator(syncs []syncstore.Sync, e EvictedRuns) OffsetLocator {
	return &listLocator{splitAtRewinds(syncs), e}
}
