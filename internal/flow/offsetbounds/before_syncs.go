package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Kafka compacts the offset-syncs topic, so a group that is stopped or slow ends up below the oldest offset sync. Its checkpoint
// still bounds where its records lie on the target. With the checkpoint 650 -> 607 and the oldest sync 1402 -> 902, 752 source
// offsets have become at most 295. Such a bound can show a loss, but never that there is none.

// rangeBeforeSyncs returns the source offsets between a group's next record and the oldest offset sync, with the most target
// offsets that their replicas can have. exists is false if the group is not below that sync.
func rangeBeforeSyncs(row flow.GroupPartition, from int64) (_ loss.Hole, exists bool) {
	syncs := row.SyncSummary().OrZero()
	if syncs == nil || from >= syncs.Oldest.Upstream || row.Flow.Model.IsFromPaste() || row.Flow.MayHaveSyncsOfOldTopic(row.Topic) {
		return loss.Hole{}, false
	}
	start, oldest := proof.OffsetPair{Source: from}, proof.OffsetPair{Source: syncs.Oldest.Upstream, Target: syncs.Oldest.Downstream}
	c, trust := checkpointFor(row, from)
	// A checkpoint above the oldest sync, or above an offset that somebody has set, may be of an earlier target topic.
	isOfThisLog := c.Downstream <= min(oldest.Target, row.TargetOffset().ValueOr(oldest.Target))
	if trust == checkpoint.LowerBound && isOfThisLog {
		start.Target = c.Downstream
	}
	// An offset that translate or follow has set is such a bound too, and a group that was never translated has no other.
	if offset := row.TargetOffset().OrZero(); offset <= oldest.Target && IsTargetOffsetProved(row) {
		start.Target = max(start.Target, offset)
	}
	return loss.Between(start, oldest), true
}

// losesOffsetsHarmlessly reports whether the partition is compacted, or is seen to have transactions.
func losesOffsetsHarmlessly(row flow.GroupPartition) bool {
	holes := HolesOf(row)
	isAmongMarkers := func(h loss.Hole) bool { return h.Target.Start > 0 && !h.ExceedsMarkers() && !h.IsConfirmed() }
	return row.IsSourceCompacted() != tristate.No || holes.AreSmallOnesHarmless() || slices.ContainsFunc(holes.All, isAmongMarkers)
}

// UnexplainedBeforeSyncs returns how many offsets the group's checkpoint shows to lack a replica, if only a large aborted
// transaction could explain that, in a partition without a sign of any. It is 0 once the group's offset is translated.
func UnexplainedBeforeSyncs(row flow.GroupPartition) (offsets int64) {
	commit := row.SourceOffset().ValueOr(-1)
	before, isShown := shownByCheckpoint(row, commit)
	if !isShown || !sourceStillHasOffset(row, commit) || !before.ExceedsMarkers() || losesOffsetsHarmlessly(row) {
		return 0
	}
	if compared := RecordComparison(row); compared != nil && compared.Exact {
		return 0
	}
	return before.Size()
}

// shownByCheckpoint is rangeBeforeSyncs, if the checkpoint or a proved offset bounds it and replication has not gone back into it.
func shownByCheckpoint(row flow.GroupPartition, from int64) (_ loss.Hole, isShown bool) {
	before, exists := rangeBeforeSyncs(row, from)
	if !exists || before.Target.Start == 0 {
		return loss.Hole{}, false
	}
	return before, !row.SyncSummary().OrZero().MayHaveRewoundBelow(before.Source.End)
}

// droppedBeforeSyncs counts the records that the group's checkpoint shows to be missing. Without a checkpoint, HolesOf has them.
func droppedBeforeSyncs(row flow.GroupPartition, from int64) loss.Count {
	before, isShown := shownByCheckpoint(row, from)
	if !isShown {
		return loss.Count{}
	}
	if least := before.MissingFrom(from, row.HoleExcuse()).Min; least > 0 {
		return loss.Count{Min: least, Max: before.Source.Len()}
	}
	return loss.Count{}
}
