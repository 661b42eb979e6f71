package offsetbounds

import "github.com/mm2doctor/mm2doctor/internal/flow"

// MayBeCopiedFromSource reports whether the group's offset on the target is beyond the log there, and is one that the group
// can have had on the source. A running group has moved on by the time that anybody compares the two.
func MayBeCopiedFromSource(row flow.GroupPartition) bool {
	offset := row.TargetOffset().ValueOr(-1)
	end, isEndKnown := row.TargetLogEndOffset()
	fitsSource := row.SourcePartition().OrZero().Start.OrZero() <= offset && offset <= row.SourceOffset().ValueOr(-1)
	isAboveCheckpoint := !row.Checkpoint().Unknown() && offset > row.Checkpoint().OrZero().Downstream
	syncs := row.SyncSummary().OrZero()
	mayHaveBeenLonger := syncs == nil || syncs.DownstreamRewinds > 0 || syncs.Newest.Downstream >= end || row.Checkpoint().OrZero().Downstream > end
	return isEndKnown && offset > end && !mayHaveBeenLonger && fitsSource && isAboveCheckpoint
}
