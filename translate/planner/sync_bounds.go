package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// SyncBounds is the range [Low, High] in which the offset syncs place a translated offset. Offset syncs do not show
// everything, such as the records of other producers, so Low must still be checked for skipped records.
type SyncBounds struct {
	Low, High int64
	// CountedHigh is High as ranges.TargetOffsetBounds.HighByCount narrows it, or nil. It serves only to count
	// deleted records.
	CountedHigh *int64
	IsOpenEnded bool // no sync at or above the source offset: High is just the log end
	// IsReplicatedAgain is set if MirrorMaker 2 restarted from a lower source offset and may not have caught up. Low
	// then comes from offset syncs before the restart, and High from those after it.
	IsReplicatedAgain bool
	// IsNarrowedByCount is set if the bounds were narrowed by counting the target's records between the two offset syncs.
	IsNarrowedByCount bool
	SyncBelow         *syncstore.Sync
	SyncCount         int
	// SnapshotTime is when the offset syncs were read (ms) if they come from a saved snapshot, and 0 if they are live.
	SnapshotTime int64
}

// syncTime returns the timestamp (ms) of SyncBelow, or 0 if there is none. Offset syncs from a snapshot have no
// timestamps.
func (s *SyncBounds) syncTime() int64 {
	if s.SyncBelow == nil {
		return 0
	}
	return s.SyncBelow.Time
}

// Witness returns what SyncBelow says about the target log. s may be nil.
func (s *SyncBounds) Witness() account.Witness {
	if s == nil || s.SyncBelow == nil {
		return account.Witness{}
	}
	return account.Witness{End: s.SyncBelow.Downstream + 1, Time: max(s.SyncBelow.Time, s.SnapshotTime)}
}

// NewSyncBounds converts b, which was derived from the given number of offset syncs. end is the target's log end
// offset, and caps High.
func NewSyncBounds(b ranges.TargetOffsetBounds, syncs int, snapshotTime, end int64) *SyncBounds {
	s := &SyncBounds{
		Low:               b.Low,
		High:              max(b.Low, min(b.High, end)),
		IsOpenEnded:       b.IsOpenEnded,
		IsReplicatedAgain: b.IsReplicatedAgain,
		SyncBelow:         b.SyncBelow,
		SyncCount:         syncs,
		SnapshotTime:      snapshotTime,
	}
	if s.IsOpenEnded {
		s.High = end
	}
	return s
}

// EstimateImpacts returns upper bounds on duplicates and skipped records for each start offset in at, from offset
// differences alone. With the bounds [100, 120], a group that starts at 105 gets at most 15 duplicates, and skips at
// most 5 records.
func (s *SyncBounds) EstimateImpacts(log search.Bounds, at []int64) (impacts []plan.OffsetImpact) {
	for _, offset := range at {
		impacts = append(impacts, plan.OffsetImpact{
			Offset:     offset,
			Duplicates: max(0, log.Clamp(s.High)-log.Clamp(offset)),
			Skipped:    max(0, log.Clamp(offset)-log.Clamp(s.Low)),
		})
	}
	return impacts
}

// isAtLeastSyncBound reports whether the target offset at is no lower than the lower bound that the offset syncs give,
// or they give none.
func isAtLeastSyncBound(t *TranslationResult, at int64) bool {
	return t.SyncBounds == nil || t.SyncBounds.Low <= at
}
