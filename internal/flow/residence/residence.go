package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var homeCache flow.Cache[Home]

// Of says where a group lives. If the source cannot be reached, a group of an active/active pair lives on the
// target only by its members there, the history or a declaration.
func Of(f *flow.Flow, group string) Home {
	return homeCache.PerGroup(f, group, findResidence)
}

func findResidence(f *flow.Flow, group string) Home {
	onSource, onTarget := flow.LookupGroup(f.Src, group), flow.LookupGroup(f.Dst, group)
	hasUnreadState := onSource.Unknown() || onSource.Known() && onSource.OrZero().State.Unknown()
	g := Group{
		IsSourceUnread:     hasUnreadState && f.Src.ConnectionFailure == nil,
		HasOffsetsOnTarget: len(onTarget.OrZero().Offsets.OrZero()) > 0,
		Declared:           DeclaredHome(f, group),
		IsRecordedOnSource: f.Moves.HasReturned(group),
		IsRecordedOnTarget: f.IsRecordedOnTarget(group),
	}
	g.RunsOnSource, g.RunsOnTarget = whereRuns(f, group)
	// A failover leaves the offsets behind what the group had consumed. A planned move rarely does.
	if g.IsRecordedOnTarget && !f.Moves.IsBehind(group) {
		g.HasConsumedSinceMove = slices.ContainsFunc(f.SourceRowsOf(group), isLeftBehindOnTarget)
	}
	switch {
	case !g.NeedsTraces():
	case IsTwoWay(f):
		g.Traces = tracesInTwoWayPair(f, group)
	case !g.HasOffsetsOnTarget:
	case HasReturnedToSource(f, group):
		g.Traces.PointToSource = true
	default:
		g.Traces.PointToTarget = isOnlySyncedToSource(f, group) || f.Moves == nil && hasTracesOfMove(f, group, f.SourceRowsOf(group))
	}
	return HomeOf(g)
}

func whereRuns(f *flow.Flow, group string) (onSource, onTarget bool) {
	onSource, onTarget = f.Src.GroupHasMembers(group), f.Dst.GroupHasMembers(group)
	if !IsTwoWay(f) {
		return onSource || slices.ContainsFunc(f.SourceRowsOf(group), flow.GroupPartition.IsRunningOnSource), onTarget
	}
	// Offsets advance on the standby too, so only a consumer's commit counts.
	if previous := f.InPreviousSnapshot(); previous != nil && !onSource && !onTarget {
		return f.Src.HasConsumedSince(previous.Src, group), f.Dst.HasConsumedSince(previous.Dst, group)
	}
	return onSource, onTarget
}

// DeclaredHome returns where the settings file places the group.
func DeclaredHome(f *flow.Flow, group string) Home {
	clusters := f.Model.Snap.Scope.Homes.Of(group)
	return HomeOn(slices.Contains(clusters, f.Source), slices.Contains(clusters, f.Target))
}

// AssignedHome returns where the history or a declaration places the group, wherever it runs at the moment. Unlike
// Of, it does not change during a drill.
func AssignedHome(f *flow.Flow, group string) Home {
	return HomeOf(Group{
		Declared:           DeclaredHome(f, group),
		IsRecordedOnSource: f.Moves.HasReturned(group),
		IsRecordedOnTarget: f.IsRecordedOnTarget(group),
		HasOffsetsOnTarget: true,
	})
}

var recordedMovesCache flow.Cache[map[string]bool]

// HasRecordedMove reports whether the history has the group on the target, and the clusters do not contradict that.
func HasRecordedMove(f *flow.Flow, group string) bool {
	return f.IsRecordedOnTarget(group) && recordedMovesCache.PerFlow(f, groupsWithRecordedMove)[group]
}

func groupsWithRecordedMove(f *flow.Flow) map[string]bool {
	moved := map[string]bool{}
	for _, group := range f.Moves.OnTarget {
		moved[group] = Of(f, group) == OnTarget
	}
	return moved
}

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
	if IsReturnFlow(f) || f.IsRecordedOnTarget(group) || !slices.ContainsFunc(offsets, isInReturnedTopic) {
		return false
	}
	isNotFromSync := func(o snapshot.CommittedOffset) bool {
		return isInReturnedTopic(o) && !mayHaveSynced(f.ReverseFlow(), group, o)
	}
	isPastCheckpoint := func(row flow.GroupPartition) bool {
		checkpoint, hasCheckpoint := row.Checkpoint().Value()
		return hasCheckpoint && row.SourceOffset().ValueOr(-1) > checkpoint.Upstream
	}
	return slices.ContainsFunc(offsets, isNotFromSync) || slices.ContainsFunc(f.SourceRowsOf(group), isPastCheckpoint)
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
	if !IsReturnFlow(f) || opposite == nil || !opposite.GroupFilterDecision(group).IsIncluded() {
		return false
	}
	return f.Dst.GroupHasRun(group) && !f.Src.GroupHasRun(group)
}

// hasTracesOfMove reports whether the offsets of a group that is stopped on both clusters show a move to the target.
func hasTracesOfMove(f *flow.Flow, group string, rows []flow.GroupPartition) bool {
	if slices.ContainsFunc(rows, HasMoved) {
		return true
	}
	if !f.IsExcludedByUser(group) || slices.ContainsFunc(rows, isLeftBehindOnTarget) {
		return false
	}
	return slices.ContainsFunc(rows, func(row flow.GroupPartition) bool {
		if row.TargetTopicName == row.Topic {
			// With one name on both clusters, a failback leaves the same traces.
			return WasConsumedOnTarget(row) && !activity.MayBeReplicatedBack(f, row.Topic)
		}
		// MirrorMaker 2 commits only in the remote topic. A move also sets an offset in the target's own topic.
		hasBothOffsets := row.TargetOffset().Known() && flow.FindCommit(row.ListedOnTarget(), row.Topic, row.Part) != nil
		return WasConsumedOnTarget(row) || hasBothOffsets
	})
}

// HasFinishedMove reports whether the group lives on the target and the group filter excludes it. That is how a move
// ends, since group offset sync could otherwise rewind the group (KAFKA-19794).
func HasFinishedMove(f *flow.Flow, group string) bool {
	return f.IsExcludedByUser(group) && Of(f, group) == OnTarget && !ignoresRemoteTopic(f, group)
}

// ignoresRemoteTopic reports whether the group's members on the target read a topic of that cluster instead of the replica.
func ignoresRemoteTopic(f *flow.Flow, group string) bool {
	return slices.ContainsFunc(f.SourceRowsOf(group), func(row flow.GroupPartition) bool {
		_, readsOwnTopic := UnprefixedTopicConsumed(row)
		return readsOwnTopic && row.ActiveOnTarget()
	})
}

// DepartedGroups returns the selected groups that have moved to the target, and whose offsets the flow no longer looks
// after. A return flow never did.
func DepartedGroups(f *flow.Flow) (ids []string) {
	if IsReturnFlow(f) {
		return nil
	}
	if f.Retirement != nil {
		return f.Retirement.MovedGroups
	}
	for _, g := range f.Src.Groups().OrZero() {
		hasLeft := HasFinishedMove(f, g.ID)
		if LeadsHome(f, g.ID) {
			hasLeft = f.Src.GroupHasConsumed(g.ID) || f.IsRecordedOnTarget(g.ID)
		}
		if hasLeft && f.IsGroupSelected(g.ID) && hasReplicatedFor(f, g.ID) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// hasReplicatedFor reports whether the flow replicates one of the group's topics, or has done so. A group that runs on
// the target without any of them belongs to another flow, and this one says nothing about its records.
func hasReplicatedFor(f *flow.Flow, group string) bool {
	return slices.ContainsFunc(f.SourceRowsOf(group), func(row flow.GroupPartition) bool {
		return f.SourceTopicFilterDecision(row.Topic).IsIncluded() || row.TargetTopic().Known()
	})
}
