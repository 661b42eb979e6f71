package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func isLeftBehindOnTarget(row flow.GroupPartition) bool {
	return !row.HasRunOnTarget() && offsetbounds.HasConsumedPastTargetOffset(row)
}

// HasReturnedToSource reports whether the group has come to the source from the target: the history says so, or it has
// an offset on the source in a topic that is replicated from the target. Such an offset shows nothing if the opposite
// flow's group offset sync may have committed it. In a return flow, that holds for every group.
func HasReturnedToSource(f *flow.Flow, group string) bool {
	if f.Moves.HasReturned(group) || f.ReverseFlow().IsRecordedOnTarget(group) {
		return true
	}
	isInReturnedTopic := func(o snapshot.CommittedOffset) bool { return f.IsReplicatedFromTarget(o.Topic) }
	offsets := flow.LookupGroup(f.Src, group).OrZero().Offsets.OrZero()
	if isReturnFlow(f) || f.IsRecordedOnTarget(group) || !slices.ContainsFunc(offsets, isInReturnedTopic) {
		return false
	}
	isNotFromSync := func(o snapshot.CommittedOffset) bool {
		return isInReturnedTopic(o) && !mayHaveSynced(f.ReverseFlow(), group, o)
	}
	return slices.ContainsFunc(offsets, isNotFromSync) || slices.ContainsFunc(f.SourceRowsOf(group), offsetbounds.HasPassedCheckpoint)
}

// mayHaveSynced reports whether a group's offset on the target may come from one of the flow's checkpoints.
func mayHaveSynced(f *flow.Flow, group string, onTarget snapshot.CommittedOffset) bool {
	if f == nil || f.IsGroupOffsetSyncOn() == tristate.No {
		return false
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), func(row flow.GroupPartition) bool {
		checkpoint, hasCheckpoint := row.Checkpoint().Value()
		isSamePartition := row.TargetTopicName == onTarget.Topic && row.Part == onTarget.Partition
		return isSamePartition && hasCheckpoint && onTarget.Offset <= checkpoint.Downstream
	})
}

// isOnlySyncedToSource reports whether the group has never left the target of a return flow, and exists on the source
// only because the opposite flow syncs its offsets.
func isOnlySyncedToSource(f *flow.Flow, group string) bool {
	opposite := f.ReverseFlow()
	if !isReturnFlow(f) || opposite == nil || !opposite.GroupFilterDecision(group).IsIncluded() {
		return false
	}
	return f.Dst.GroupHasRun(group) && !f.Src.GroupHasRun(group)
}

// hasTracesOfMove reports whether the offsets of a group that is stopped on both clusters show a move to the target.
func hasTracesOfMove(f *flow.Flow, group string, rows []flow.GroupPartition) bool {
	if slices.ContainsFunc(rows, func(row flow.GroupPartition) bool { return Moved(row) == tristate.Yes }) {
		return true
	}
	if !f.IsExcludedByUser(group) || slices.ContainsFunc(rows, isLeftBehindOnTarget) {
		return false
	}
	return slices.ContainsFunc(rows, func(row flow.GroupPartition) bool {
		if row.TargetTopicName == row.Topic {
			// With one name on both clusters, a failback leaves the same traces.
			return wasConsumedOnTarget(row) && !activity.MayBeReplicatedBack(f, row.Topic)
		}
		// MirrorMaker 2 commits only in the remote topic. A move also sets an offset in the target's own topic.
		hasBothOffsets := row.TargetOffset().Known() && flow.FindCommit(row.ListedOnTarget(), row.Topic, row.Part) != nil
		return wasConsumedOnTarget(row) || hasBothOffsets
	})
}
