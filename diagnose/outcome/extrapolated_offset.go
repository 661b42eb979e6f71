package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// IsBeyondLogEnd reports whether the group's offset on the target is known to be above the log end offset there.
func IsBeyondLogEnd(row flow.GroupPartition) (offset, end int64, yes bool) {
	offset, hasOffset := row.TargetOffset().Value()
	end, hasEnd := row.TargetLogEndOffset()
	return offset, end, hasOffset && hasEnd && offset > end
}

// TargetOffsetAwaitsReplicationReason returns why the target offset cannot be judged yet: it is beyond the log end
// offset, but replication may still catch up with it. Otherwise it returns nil.
func TargetOffsetAwaitsReplicationReason(row flow.GroupPartition) *snapshot.UnknownReason {
	offset, end, isBeyond := IsBeyondLogEnd(row)
	if !isBeyond || IsReplicatedUpTo(row, row.SourceOffset().ValueOr(flow.UnboundedOffset)) {
		return nil
	}
	return &snapshot.UnknownReason{
		Code:    snapshot.ReasonStillChanging,
		Cluster: row.Flow.Target,
		Why: fmt.Sprintf("the offset on %s (%d) is beyond the log end offset of the target topic (%d), which is "+
			"still growing. Versions up to 3.4.0 extrapolate offsets before their records arrive. Check again when "+
			"the group or the producers are idle, or upgrade", row.Flow.Target, offset, end),
	}
}

// IsReplicatedUpTo reports whether all source records below the offset had been replicated when mm2doctor read the
// target's log end. This matters only up to 3.4.0, where a correctly extrapolated offset is beyond the log end until
// replication catches up. For newer versions it returns true.
func IsReplicatedUpTo(row flow.GroupPartition, sourceOffset int64) bool {
	if !row.Flow.MayExtrapolate() {
		return true
	}
	if last, ok := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Value(); ok && sourceOffset <= last.Offset+1 {
		return true
	}
	before, ok := row.InPreviousSnapshot()
	if !ok {
		return true // assume that replication has caught up; an error is rechecked with a second snapshot
	}
	return logEnd(before.SourcePartition()) == logEnd(row.SourcePartition()) &&
		logEnd(before.TargetPartition()) == logEnd(row.TargetPartition())
}

// logEnd returns a partition's log end offset, or -1 if it is unknown.
func logEnd(partition snapshot.Fact[snapshot.Partition]) int64 {
	return partition.OrZero().End.ValueOr(-1)
}
