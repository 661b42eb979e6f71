package offsetbounds

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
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
		recent: ranges.NewLocator(flow.SyncsSinceLastRewind(ps), ranges.EvictedRuns{}),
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
		return ranges.NewLocator(flow.StoredSyncs(ps, math.MinInt64, math.MaxInt64), ranges.EvictedRuns{})
	case r == nil: // a corrupt snapshot: it counts rewinds but has no LastRewind
		return ranges.NewLocator(nil, ranges.EvictedRuns{})
	case ps.Rewinds == 1:
		older := flow.StoredSyncs(ps, math.MinInt64, r.Before.Offset)
		return ranges.NewLocator(append(older, flow.SyncsSinceLastRewind(ps)...), ranges.EvictedRuns{})
	default:
		all := append([]syncstore.Sync{flow.AsStoreSync(r.Before)}, flow.SyncsSinceLastRewind(ps)...)
		return ranges.NewLocator(all, ranges.EvictedRuns{
			Count:       int(min(ps.Rewinds, math.MaxInt32)) - 1,
			MaxUpstream: math.MaxInt64, // it is unknown how far replication got before the earlier rewinds
		})
	}
}

var syncLocatorCache flow.Cache[ranges.OffsetLocator]

// BoundFromOffsetSyncs returns the range of target offsets that the offset syncs alone prove for sourceOffset.
func BoundFromOffsetSyncs(row flow.GroupPartition, sourceOffset int64) (ranges.TargetOffsetBounds, bool) {
	locator := syncLocatorCache.PerPartition(row, func(row flow.GroupPartition) ranges.OffsetLocator {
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
