package outcome

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SyncOfChain returns the offset sync behind the checkpoint. A snapshot keeps only some offset syncs, so the one that is
// nearest to the source commit may have to stand in for it.
func SyncOfChain(row flow.GroupPartition) snapshot.Fact[syncstore.Sync] {
	summary, isKnown := row.SyncSummary().Value()
	if !isKnown {
		return snapshot.ConvertMissingFact[syncstore.Sync](row.SyncSummary())
	}
	if sync, isFound := SyncBehindCheckpoint(row); isFound {
		return snapshot.KnownFact(sync)
	}
	below, above := syncsAround(row, row.SourceOffset().OrZero())
	return snapshot.KnownFact(*cmp.Or(below, above, new(flow.AsStoreSync(summary.Newest))))
}

// SyncBehindCheckpoint relies on the rule since 3.4.1 (KAFKA-12468): a checkpoint has the target offset of an offset sync,
// plus one if the group is past that record. If that sync lies between two that the snapshot keeps, the result has no time.
func SyncBehindCheckpoint(row flow.GroupPartition) (_ syncstore.Sync, isFound bool) {
	checkpoint, exists := row.Checkpoint().Value()
	if !exists {
		return syncstore.Sync{}, false
	}
	for _, s := range slices.Backward(row.PassCovering(checkpoint.Upstream).Syncs) {
		if distance := checkpoint.Upstream - s.Upstream; distance >= 0 && checkpoint.Downstream == s.Downstream+min(distance, 1) {
			return s, true
		}
	}
	shift, _ := shiftAt(row, checkpoint.Upstream)
	implied := syncstore.Sync{Upstream: checkpoint.Downstream - 1 + shift, Downstream: checkpoint.Downstream - 1}
	below, above := syncsAround(row, implied.Upstream)
	isEnclosed := below != nil && above != nil && shiftOf(*below) == shift && shiftOf(*above) == shift
	return implied, isEnclosed && implied.Upstream+1 < checkpoint.Upstream && !row.Flow.MayExtrapolate()
}

// syncsAround returns the nearest offset syncs at or below a source offset, and above it. Either may be nil.
func syncsAround(row flow.GroupPartition, sourceOffset int64) (below, above *syncstore.Sync) {
	syncs := row.PassCovering(sourceOffset).Syncs
	for i := range syncs {
		if syncs[i].Upstream > sourceOffset {
			return below, &syncs[i]
		}
		below = &syncs[i]
	}
	return below, nil
}

// shiftOf returns how much lower the record's offset is on the target.
func shiftOf(s syncstore.Sync) int64 { return s.Upstream - s.Downstream }

// shiftAt returns the shift of the nearest offset sync below a source offset, or 0. isSteady is set if it holds at that
// offset too. Transaction markers, compaction and repeated records change it along the log.
func shiftAt(row flow.GroupPartition, sourceOffset int64) (shift int64, isSteady bool) {
	below, above := syncsAround(row, sourceOffset)
	if below == nil {
		return 0, false
	}
	shift = shiftOf(*below)
	switch {
	case sourceOffset <= below.Upstream+1:
		return shift, true
	case above != nil:
		return shift, shiftOf(*above) == shift
	}
	targetEnd, isEndKnown := row.TargetLogEndOffset()
	doEndsAgree := isEndKnown && offsetbounds.SourceEndOrUnbounded(row)-targetEnd == shift
	return shift, doEndsAgree || offsetbounds.AreBothLogsDense(row)
}
