package align

import (
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Limits on what Ranges keeps for one partition. Forgetting a range costs only another search.
const (
	maxRanges       = 32
	maxRunsPerRange = 128
)

// maxUnsyncedOffsets is how far the target log may go on after the newest offset sync and the last range, without being read. MirrorMaker 2
// writes a sync about every offset.lag.max (100) records, so more than that may be the work of another replicator.
const maxUnsyncedOffsets = 128

// Ranges is an interval index of the source offsets of one partition whose exact translation is proved. Exact means
// that a consumer neither skips a record nor gets one twice. The zero value is empty.
//
// A range begins as one offset that Comparison.TranslateOffset proved exact, and grows as the following records are
// compared. If an offset skips nothing and the next record is equal in both logs, then the offset after that record
// skips nothing either. These offsets are also exact if the comparison ends at another exact offset or at the end of
// the target log, since no consumed record can then follow.
//
// Ranges cannot see what later happens to the logs. Call Clear after a truncation or recreation, and Observe for every
// new offset sync. If MirrorMaker 2 restarts and replicates records again, Ranges learns of it only from the next
// offset sync. Until then its translations skip nothing, but a consumer may get the repeated records twice.
type Ranges struct {
	ranges []verifiedRange // ascending and disjoint
	// clock counts uses of the ranges, so that the least recently used one can be dropped.
	clock uint64
}

// verifiedRange is a range of committed source offsets whose exact translations are known: from from.Source to
// to.Source, both inclusive.
type verifiedRange struct {
	// from and to are the first and the last source offset of the range, each with its translation.
	from, to proof.OffsetPair
	// runs maps the source records of the range to their target offsets, in ascending order.
	runs []run
	// The source records from to.Source up to unreplicatedTo were not replicated yet when the source log ended at
	// sourceEnd and the target log at to.Target. That count is valid only while the source ends there: a later
	// transaction marker may abort them.
	unreplicatedTo, sourceEnd int64
	hasSourceGaps             bool // the source has transaction markers, so that its offsets advance faster than the target's
	// recent has the fingerprints of the source records just below to.Source. An equal record could be one of them, replicated again.
	recent []uint64
	// lastUsed is the value of Ranges.clock when the range was added or last translated an offset.
	lastUsed uint64
}

// run is a number of consecutive source records at consecutive target offsets. Transaction markers and aborted records end a run.
type run struct {
	proof.OffsetPair
	length int64
}

// Clear forgets all verified ranges. Call it after either log was truncated or recreated.
func (v *Ranges) Clear() { v.ranges = nil }

// IsEmpty reports whether no source offset has a verified translation.
func (v *Ranges) IsEmpty() bool { return len(v.ranges) == 0 }

// indexAtOrBelow returns the index of the last range that begins at or below a source offset, or -1.
func (v *Ranges) indexAtOrBelow(offset int64) int {
	return sort.Search(len(v.ranges), func(i int) bool { return v.ranges[i].from.Source > offset }) - 1
}

// TranslateOffset translates a committed offset that lies in a range. p describes the partitions as they are now.
func (v *Ranges) TranslateOffset(p *PartitionPair, committed int64) (_ Result, isInRange bool) {
	if n := len(v.ranges); n > 0 && (v.ranges[n-1].to.Source > p.Source.End || v.ranges[n-1].to.Target > p.Target.End) {
		v.Clear() // a log was truncated
	}
	// Check the newest offset syncs again: a range that was added after they arrived has not been checked against them.
	for _, s := range slices.Backward(p.Syncs[max(0, len(p.Syncs)-fewRecords):]) {
		v.Observe(s)
	}
	i := v.indexAtOrBelow(committed)
	if i < 0 {
		return Result{}, false
	}
	r := &v.ranges[i]
	offset := r.targetOffset(committed)
	// If the target log goes on after the range, the record at the range's end was not compared, and only offset syncs can show a repeat.
	if r.to.Target < p.Target.End && (offset == r.to.Target || !v.syncsCoverTargetEnd(p)) {
		return Result{}, false
	}
	isUncounted := committed > r.unreplicatedTo || committed > r.to.Source && r.sourceEnd != p.Source.End
	if isUncounted || offset < p.Target.Start {
		return Result{}, false
	}
	v.clock++
	r.lastUsed = v.clock
	return Result{Offset: offset, High: offset, Confidence: Confidence{IsCompared: true}, FoundFirstUnconsumed: true,
		Unreplicated: max(0, committed-r.to.Source), TimestampToLookUp: -1}, true
}

// syncsCoverTargetEnd reports whether the target log ends at most maxUnsyncedOffsets after the newest offset sync or
// the last verified range, whichever is later. It is false without offset syncs. There must be at least one range.
func (v *Ranges) syncsCoverTargetEnd(p *PartitionPair) bool {
	return p.isOrdered() && p.Target.End-max(p.Syncs[len(p.Syncs)-1].Target, v.ranges[len(v.ranges)-1].to.Target) <= maxUnsyncedOffsets
}

// targetOffset returns the target offset of the first record of the range at or after a source offset, or else of the range's end.
func (r *verifiedRange) targetOffset(source int64) int64 {
	i := sort.Search(len(r.runs), func(i int) bool { return r.runs[i].Source+r.runs[i].length > source })
	if i == len(r.runs) {
		return r.to.Target
	}
	return r.runs[i].Target + max(0, source-r.runs[i].Source)
}

// Add begins a range at a committed offset, if c proved its translation r exact and has neither identical nor missing records.
func (v *Ranges) Add(c *Comparison, committed int64, r Result) {
	isPlain := r.Unreplicated == 0 && r.BeforeTargetStart == 0 && len(c.classes) == len(c.source)
	if !isPlain || !r.IsCertain() || !r.IsExact() || committed < c.Source.Start || len(c.MissingOnTarget(committed)) > 0 {
		return
	}
	at, i := proof.OffsetPair{Source: committed, Target: r.Offset}, v.indexAtOrBelow(committed)
	overlapsLower := i >= 0 && (v.ranges[i].to.Source >= at.Source || v.ranges[i].to.Target > at.Target)
	if overlapsLower || i+1 < len(v.ranges) && v.ranges[i+1].from.Target < at.Target {
		v.ranges, i = nil, -1 // the newer evidence counts
	}
	v.clock++
	added := verifiedRange{from: at, to: at, unreplicatedTo: committed, hasSourceGaps: !c.SourceHasNoOffsetGaps(), lastUsed: v.clock}
	added.remember(c.source[:firstFrom(c.source, committed)])
	if v.ranges = slices.Insert(v.ranges, i+1, added); len(v.ranges) > maxRanges {
		oldest := slices.MinFunc(v.ranges, func(a, b verifiedRange) int { return int(a.lastUsed) - int(b.lastUsed) }).lastUsed
		v.ranges = slices.DeleteFunc(v.ranges, func(r verifiedRange) bool { return r.lastUsed == oldest })
	}
}

// remember keeps the fingerprints of the last few of the given source records in r.recent.
func (r *verifiedRange) remember(source []proof.Record) {
	for _, x := range source[max(0, len(source)-fewRecords):] {
		if len(r.recent) == fewRecords {
			r.recent = slices.Delete(r.recent, 0, 1)
		}
		r.recent = append(r.recent, x.Fingerprint)
	}
}

// Gap finds the last range that begins at or below a committed offset, and returns the offsets that must be compared to
// extend it: from its end to the next range, or to the log ends.
func (v *Ranges) Gap(p *PartitionPair, committed int64) (from, to proof.OffsetPair, hasRange bool) {
	switch i := v.indexAtOrBelow(committed); {
	case i < 0:
		return from, to, false
	case i+1 < len(v.ranges):
		return v.ranges[i].to, v.ranges[i+1].from, true
	default:
		return v.ranges[i].to, proof.OffsetPair{Source: p.Source.End, Target: p.Target.End}, true
	}
}

// Observe checks the ranges against a new offset sync. If the sync contradicts one, it forgets all of them. Otherwise
// it forgets each range after which the source and target logs have grown by different amounts.
func (v *Ranges) Observe(s Sync) {
	for i := range v.ranges {
		if v.ranges[i].isRefutedBy(s) {
			v.Clear()
			return
		}
	}
	v.ranges = slices.DeleteFunc(v.ranges, func(r verifiedRange) bool { return r.hasDriftedFrom(s) })
}

// hasDriftedFrom reports whether the two partitions have grown by different amounts between the end of the range and a
// later offset sync, so that the records in between must be searched. If the target has grown more, a restart whose own
// sync was replaced may have repeated records (KAFKA-12558). If it has grown less, records may have been dropped.
func (r *verifiedRange) hasDriftedFrom(s Sync) bool {
	surplus := (s.Target - r.to.Target) - (s.Source - r.to.Source)
	return s.Target >= r.to.Target && (surplus > 0 || surplus < 0 && !r.hasSourceGaps)
}

// isRefutedBy reports whether an offset sync contradicts the range. If the range maps source offsets 100-199 to target
// offsets 500-599, the sync 150 -> 560 does (wrong place), and so do 150 -> 700 (replicated again after the range) and
// 150 -> 400 (replicated before it too).
func (r *verifiedRange) isRefutedBy(s Sync) bool {
	switch {
	case s.Target >= r.to.Target:
		return s.Source < r.to.Source
	case s.Target < r.from.Target:
		return s.Source >= r.from.Source
	}
	return s.Source < r.from.Source || r.targetOffset(s.Source) != s.Target || r.targetOffset(s.Source+1) == s.Target
}
