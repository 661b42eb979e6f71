package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// BoundsFunc returns the range of target offsets that a source offset may translate to, or nil and the reason why that
// is unknown.
type BoundsFunc func(sourceOffset int64, ends ranges.LogEnds) (*SyncBounds, string)

func BoundsFuncFromSyncs(ps *snapshot.PartitionSyncs) BoundsFunc {
	l, why := offsetbounds.NewOffsetSyncLocator(ps)
	return func(sourceOffset int64, ends ranges.LogEnds) (*SyncBounds, string) {
		if l == nil {
			return nil, why
		}
		return boundsFromSnapshot(l, ps, sourceOffset, ends)
	}
}

func boundsFromSnapshot(l ranges.OffsetLocator, ps *snapshot.PartitionSyncs, sourceOffset int64, ends ranges.LogEnds) (*SyncBounds, string) {
	b, ok := l.Locate(sourceOffset, ends)
	switch {
	case ok:
		return &SyncBounds{
			Low:               b.Low,
			High:              b.High,
			IsOpenEnded:       b.IsOpenEnded,
			IsReplicatedAgain: b.IsReplicatedAgain,
			SyncBelow:         b.SyncBelow,
			SyncCount:         int(ps.Count),
		}, ""
	case ps.Rewinds > 1 && ps.SyncRuns == nil:
		return nil, fmt.Sprintf("the offset syncs went backwards %d times, and the snapshot describes only the last time: "+
			"an earlier replication run may have reached further than the latest", ps.Rewinds)
	case ps.Evicted != nil:
		return nil, fmt.Sprintf("the snapshot lacks the %d oldest offset ranges, and this offset may need one of them", ps.Evicted.Count)
	}
	return nil, "the current topics have no offset sync at or below the source offset"
}
