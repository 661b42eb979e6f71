package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// targetOffsetLimit is the highest target offset that a source offset can correspond to.
type targetOffsetLimit struct {
	sourceOffset int64
	logEnd       int64
	atMost       *int64 // by the offset syncs; nil if the target's log end offset sets the limit
}

// exceededLimit reports whether targetOffset is provably too high for sourceOffset, and returns the limit that it
// exceeds. The limit is either the target's log end offset, or an offset sync whose record the group has not consumed
// and would skip.
func exceededLimit(row flow.GroupPartition, targetOffset, sourceOffset int64) (targetOffsetLimit, bool) {
	if end, ok := row.TargetLogEndOffset(); ok && targetOffset > end && outcome.IsReplicatedUpTo(row, sourceOffset) {
		return targetOffsetLimit{sourceOffset: sourceOffset, logEnd: end}, true
	}
	syncs, ok := row.SyncSummary().Value()
	if !ok {
		return targetOffsetLimit{}, false
	}
	spans := append([]snapshot.SyncStoreSlotSpan{{Sync: syncs.Newest}, {Sync: syncs.Oldest}}, syncs.TwoPointerSlots...)
	for _, span := range spans {
		if isSkipped(span.Sync, targetOffset, sourceOffset) {
			return targetOffsetLimit{sourceOffset: sourceOffset, atMost: new(span.Sync.Downstream)}, true
		}
	}
	return targetOffsetLimit{}, false
}

func (l targetOffsetLimit) String() string {
	if l.atMost == nil {
		return fmt.Sprintf("the target partition ends at %d", l.logEnd)
	}
	return fmt.Sprintf("the offset syncs map it to at most %d", *l.atMost)
}

// isCheckpointSuperseded reports whether a wrong checkpoint no longer matters: the group has since committed another
// source offset, and its target offset is not too high. Versions up to 3.4.0 commit only newly emitted checkpoints, so
// the old one will not be committed again.
func isCheckpointSuperseded(row flow.GroupPartition) bool {
	sourceOffset, ok := row.SourceOffset().Value()
	if !ok || sourceOffset == row.Checkpoint().OrZero().Upstream {
		return false
	}
	targetOffset, ok := row.TargetOffset().Value()
	if !ok {
		return row.TargetOffset().Absent()
	}
	_, isTooHigh := exceededLimit(row, targetOffset, sourceOffset)
	return !isTooHigh
}
