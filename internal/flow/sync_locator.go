package flow

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// NewOffsetSyncLocator returns a locator for a partition's offset syncs in a snapshot. A locator finds the lowest and
// highest target offset that a source offset can translate to. If the partition has no offset syncs, or they are
// inconsistent, it returns nil and the reason.
//
// If ps.SyncRuns is nil, the snapshot has only some of the offset syncs, so the bounds are wider but still correct.
// After several rewinds of replication, such a subset yields bounds only if the last rewind shows a recreated target
// topic.
func NewOffsetSyncLocator(ps *snapshot.PartitionSyncs) (_ ranges.OffsetLocator, whyNot string) {
	if ps == nil || ps.Count == 0 {
		return nil, "the offset-syncs topic has no record for this partition"
	}
	if ps.SyncRuns == nil {
		return locatorFromStoredSyncs(ps), ""
	}
	runs := make([][]ranges.Range, len(ps.SyncRuns))
	for i, run := range ps.SyncRuns {
		for _, r := range run {
			runs[i] = append(runs[i], ranges.Range(r))
		}
	}
	var dropped ranges.EvictedRuns
	if ps.Evicted != nil {
		dropped = ranges.EvictedRuns{
			Count:                   ps.Evicted.Count,
			MaxUpstream:             ps.Evicted.MaxUpstream,
			MaxRecordsAfterLastSync: ps.Evicted.MaxRecordsAfterLastSync,
		}
	}
	index, err := ranges.IndexFromRanges(runs, dropped)
	if err != nil {
		return nil, fmt.Sprintf("the offset syncs in the snapshot are inconsistent (%v); capture it again", err)
	}
	return &combinedLocator{
		index:  index,
		recent: ranges.NewLocator(syncsSinceLastRewind(ps), ranges.EvictedRuns{}),
	}, ""
}

// combinedLocator bounds the translation of a source offset with both forms in which a snapshot stores offset syncs.
// The index covers the partition's history, but merges neighbouring syncs, so its bounds can be wide. A few syncs are
// also stored individually, and give narrower bounds for the source offsets near them.
type combinedLocator struct {
	index  *ranges.SyncIndex
	recent ranges.OffsetLocator // uses the individually stored offset syncs since the last rewind
}

// Locate returns the bounds from the individually stored offset syncs if they lie within those from the index, and
// otherwise the bounds from the index.
func (l *combinedLocator) Locate(offset int64, ends ranges.LogEnds) (ranges.TargetOffsetBounds, bool) {
	wide, ok := l.index.Locate(offset, ends)
	if !ok {
		return wide, false
	}
	isSinceLastRewind := !wide.IsReplicatedAgain && wide.RunIndex == len(l.index.Runs())-1
	if !isSinceLastRewind {
		return wide, true // l.recent has no offset syncs from before the last rewind
	}
	narrow, ok := l.recent.Locate(offset, ends)
	isWithinWide := wide.Low <= narrow.Low && narrow.High <= wide.High
	if !ok || narrow.IsReplicatedAgain || !isWithinWide {
		return wide, true
	}
	narrow.RunIndex = wide.RunIndex
	return narrow, true
}

// CurrentSyncs merges the offset syncs from the index with the individually stored ones, in the order of their
// downstream offsets.
func (l *combinedLocator) CurrentSyncs(ends ranges.LogEnds) []syncstore.Sync {
	all := l.index.CurrentSyncs(ends)
	if len(all) == 0 {
		return nil
	}
	all = append(all, l.recent.CurrentSyncs(ends)...)
	slices.SortStableFunc(all, func(a, b syncstore.Sync) int { return cmp.Compare(a.Downstream, b.Downstream) })
	return slices.CompactFunc(all, func(a, b syncstore.Sync) bool { return a.Downstream == b.Downstream })
}

// locatorFromStoredSyncs returns a locator for a snapshot that has only the individually stored offset syncs.
func locatorFromStoredSyncs(ps *snapshot.PartitionSyncs) ranges.OffsetLocator {
	switch r := ps.LastRewind; {
	case ps.Rewinds == 0:
		return ranges.NewLocator(storedSyncs(ps, math.MinInt64, math.MaxInt64), ranges.EvictedRuns{})
	case r == nil: // a corrupt snapshot: it counts rewinds but has no LastRewind
		return ranges.NewLocator(nil, ranges.EvictedRuns{})
	case ps.Rewinds == 1:
		older := storedSyncs(ps, math.MinInt64, r.Before.Offset)
		return ranges.NewLocator(append(older, syncsSinceLastRewind(ps)...), ranges.EvictedRuns{})
	default:
		all := append([]syncstore.Sync{asStoreSync(r.Before)}, syncsSinceLastRewind(ps)...)
		return ranges.NewLocator(all, ranges.EvictedRuns{
			Count:       int(min(ps.Rewinds, math.MaxInt32)) - 1,
			MaxUpstream: math.MaxInt64, // it is unknown how far replication got before the earlier rewinds
		})
	}
}

func syncsSinceLastRewind(ps *snapshot.PartitionSyncs) []syncstore.Sync {
	if ps.LastRewind == nil {
		return storedSyncs(ps, math.MinInt64, math.MaxInt64)
	}
	return storedSyncs(ps, ps.LastRewind.After.Offset, math.MaxInt64)
}

// storedSyncs returns the offset syncs that ps stores individually. It includes only those whose own offset in the
// offset-syncs topic is in the range [from, to].
func storedSyncs(ps *snapshot.PartitionSyncs, from, to int64) []syncstore.Sync {
	// Collect the syncs in a buffer that stays on the stack, and return a copy. The copy is much shorter than the
	// buffer, because the lists in slotLists hold mostly the same syncs.
	out := make([]syncstore.Sync, 0, 128)
	add := func(s snapshot.Sync) {
		if from <= s.Offset && s.Offset <= to && !slices.Contains(out, asStoreSync(s)) {
			out = append(out, asStoreSync(s))
		}
	}
	add(ps.Oldest)
	add(ps.Newest)
	for _, r := range []*snapshot.OffsetSyncRewind{ps.LastRewind, ps.LastDuplicateEvent} {
		if r != nil {
			add(r.Before)
			add(r.After)
		}
	}
	slotLists := [][]snapshot.SyncStoreSlotSpan{
		ps.GreedySlots, ps.TwoPointerSlots, ps.GreedySlotsSinceStart, ps.TwoPointerSlotsSinceStart,
	}
	for _, slots := range slotLists {
		for _, slot := range slots {
			add(slot.Sync)
		}
	}
	slices.SortFunc(out, func(a, b syncstore.Sync) int {
		return cmp.Or(
			cmp.Compare(a.Offset, b.Offset),
			cmp.Compare(a.Upstream, b.Upstream),
			cmp.Compare(a.Downstream, b.Downstream),
		)
	})
	return append([]syncstore.Sync(nil), out...)
}

func asStoreSync(s snapshot.Sync) syncstore.Sync {
	return syncstore.Sync{Upstream: s.Upstream, Downstream: s.Downstream, Offset: s.Offset, Time: s.Time}
}

var syncLocatorCache Cache[ranges.OffsetLocator]

// BoundFromOffsetSyncs returns the range of target offsets that the offset syncs alone prove for sourceOffset.
func (row GroupPartition) BoundFromOffsetSyncs(sourceOffset int64) (ranges.TargetOffsetBounds, bool) {
	locator := syncLocatorCache.PerPartition(row, func(row GroupPartition) ranges.OffsetLocator {
		l, _ := NewOffsetSyncLocator(row.SyncSummary().ValueOr(nil))
		return l
	})
	if locator == nil {
		return ranges.TargetOffsetBounds{}, false
	}
	return locator.Locate(sourceOffset, ranges.LogEnds{
		Source: row.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(-1),
		Target: row.TargetPartition().ValueOr(snapshot.Partition{}).End.ValueOr(-1),
	})
}

// replicationPass is a period in which a partition was replicated without a rewind: source and target offsets only
// increased.
type replicationPass struct {
	syncs []syncstore.Sync // ascending
	start int64            // lower bound for the first target offset written in this period; -1 if unknown
}

var onlyPassCache Cache[replicationPass]

// passCovering returns the newest replicationPass that covers sourceOffset. Older offset syncs describe records that
// have since been replicated again, or a topic that has since been recreated.
func (row GroupPartition) passCovering(sourceOffset int64) replicationPass {
	if ps := row.SyncSummary().ValueOr(nil); ps != nil && ps.Rewinds > 0 {
		return row.findPass(sourceOffset)
	}
	return onlyPassCache.PerPartition(row, func(row GroupPartition) replicationPass {
		return replicationPass{syncs: row.findPass(0).syncs, start: 0}
	})
}

func (row GroupPartition) findPass(sourceOffset int64) replicationPass {
	ps := row.SyncSummary().ValueOr(nil)
	if ps == nil || ps.Rewinds > 0 && ps.LastRewind == nil {
		return replicationPass{start: -1}
	}
	var p replicationPass
	switch r := ps.LastRewind; {
	case ps.Rewinds == 0:
		p.syncs = storedSyncs(ps, math.MinInt64, math.MaxInt64)
	case !isSourceReread(r):
		p.syncs = syncsSinceLastRewind(ps)
	case sourceOffset >= r.After.Upstream:
		p = replicationPass{syncs: syncsSinceLastRewind(ps), start: -1}
	case ps.Rewinds == 1:
		p.syncs = storedSyncs(ps, math.MinInt64, r.Before.Offset)
	default:
		p = replicationPass{syncs: []syncstore.Sync{asStoreSync(r.Before)}, start: -1}
	}
	if end, ok := row.TargetLogEndOffset(); ok {
		p.syncs = slices.DeleteFunc(p.syncs, func(s syncstore.Sync) bool { return s.Downstream >= end })
	}
	return p
}

// isSourceReread reports whether the source connector replicated records again into the same target log: downstream
// offsets kept rising.
func isSourceReread(r *snapshot.OffsetSyncRewind) bool {
	return r.After.Downstream > r.Before.Downstream
}

// ReplicatedBeyondSince returns the time (Unix ms) of the oldest known offset sync at or above a target offset, or 0.
func (row GroupPartition) ReplicatedBeyondSince(targetOffset int64) int64 {
	if summary := row.SyncSummary().OrZero(); summary != nil {
		for _, sync := range syncsSinceLastRewind(summary) {
			if sync.Downstream >= targetOffset {
				return sync.Time
			}
		}
	}
	return 0
}
