package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// BoundsFunc returns the range of target offsets that a source offset may translate to, or nil and the reason why that
// is unknown.
type BoundsFunc func(sourceOffset int64, ends ranges.LogEnds) (*SyncBounds, string)

// BoundsFuncFromSyncs returns a BoundsFunc for one partition's offset syncs, which may be nil. The offset syncs are
// indexed once, so the function can be reused for every group that consumes the partition.
func BoundsFuncFromSyncs(syncs *snapshot.PartitionSyncs) BoundsFunc {
	locator, whyUnusable := offsetbounds.NewOffsetSyncLocator(syncs)
	return func(sourceOffset int64, ends ranges.LogEnds) (*SyncBounds, string) {
		if locator == nil {
			return nil, whyUnusable
		}
		found, isBounded := locator.Locate(sourceOffset, ends)
		if !isBounded {
			return nil, whyUnbounded(syncs)
		}
		return &SyncBounds{
			Low:               found.Low,
			High:              found.High,
			IsOpenEnded:       found.IsOpenEnded,
			IsReplicatedAgain: found.IsReplicatedAgain,
			SyncBelow:         found.SyncBelow,
			SyncCount:         int(syncs.Count),
		}, ""
	}
}
