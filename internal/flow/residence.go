package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var homeCache Cache[residence.Home]

// ResidenceOf says where a group lives. If the source cannot be reached, a group of an active/active pair lives on the
// target only by its members there, the history or a declaration.
func (f *Flow) ResidenceOf(group string) residence.Home {
	return homeCache.PerGroup(f, group, (*Flow).findResidence)
}

func (f *Flow) findResidence(group string) residence.Home {
	onSource, onTarget := LookupGroup(f.Src, group), LookupGroup(f.Dst, group)
	hasUnreadState := onSource.Unknown() || onSource.Known() && onSource.OrZero().State.Unknown()
	g := residence.Group{
		IsSourceUnread:     hasUnreadState && f.Src.ConnectionFailure == nil,
		HasOffsetsOnTarget: len(onTarget.OrZero().Offsets.OrZero()) > 0,
		Declared:           f.DeclaredHome(group),
		IsRecordedOnSource: f.Moves.HasReturned(group),
		IsRecordedOnTarget: f.isRecordedOnTarget(group),
	}
	g.RunsOnSource, g.RunsOnTarget = f.whereRuns(group)
	// A failover leaves the offsets behind what the group had consumed. A planned move rarely does.
	if g.IsRecordedOnTarget && !f.Moves.IsBehind(group) {
		g.HasConsumedSinceMove = slices.ContainsFunc(f.sourceRowsOf(group), isLeftBehindOnTarget)
	}
	switch {
	case !g.NeedsTraces():
	case f.IsTwoWay():
		g.Traces = f.tracesInTwoWayPair(group)
	case !g.HasOffsetsOnTarget:
	case f.HasReturnedToSource(group):
		g.Traces.PointToSource = true
	default:
		g.Traces.PointToTarget = f.isOnlySyncedToSource(group) || f.Moves == nil && f.hasTracesOfMove(group, f.sourceRowsOf(group))
	}
	return residence.HomeOf(g)
}

func (f *Flow) whereRuns(group string) (onSource, onTarget bool) {
	onSource, onTarget = f.Src.GroupHasMembers(group), f.Dst.GroupHasMembers(group)
	if !f.IsTwoWay() {
		return onSource || slices.ContainsFunc(f.sourceRowsOf(group), GroupPartition.IsRunningOnSource), onTarget
	}
	// Offsets advance on the standby too, so only a consumer's commit counts.
	if previous := f.InPreviousSnapshot(); previous != nil && !onSource && !onTarget {
		return f.Src.hasConsumedSince(previous.Src, group), f.Dst.hasConsumedSince(previous.Dst, group)
	}
	return onSource, onTarget
}

// DeclaredHome returns where the settings file places the group.
func (f *Flow) DeclaredHome(group string) residence.Home {
	clusters := f.Model.Snap.Scope.Homes.Of(group)
	return residence.HomeOn(slices.Contains(clusters, f.Source), slices.Contains(clusters, f.Target))
}

// AssignedHome returns where the history or a declaration places the group, wherever it runs at the moment. Unlike
// ResidenceOf, it does not change during a drill.
func (f *Flow) AssignedHome(group string) residence.Home {
	return residence.HomeOf(residence.Group{
		Declared:           f.DeclaredHome(group),
		IsRecordedOnSource: f.Moves.HasReturned(group),
		IsRecordedOnTarget: f.isRecordedOnTarget(group),
		HasOffsetsOnTarget: true,
	})
}

// sourceRowsOf returns the partitions in which a group has an offset on the source, whatever the filters say. It omits
// internal topics, and those that came from the target.
func (f *Flow) sourceRowsOf(group string) (rows []GroupPartition) {
	for _, o := range LookupGroup(f.Src, group).OrZero().Offsets.OrZero() {
		if !f.IsKafkaOrMM2InternalTopic(o.Topic) && !f.IsReplicatedFromTarget(o.Topic) {
			rows = append(rows, f.ResolveGroupPartition(group, o.Topic, o.Partition))
		}
	}
	return rows
}

func (f *Flow) isRecordedOnTarget(group string) bool {
	return f != nil && f.Moves != nil && f.Moves.IsOnTarget(group)
}

var recordedMovesCache Cache[map[string]bool]

// HasRecordedMove reports whether the history has the group on the target, and the clusters do not contradict that.
func (f *Flow) HasRecordedMove(group string) bool {
	return f.isRecordedOnTarget(group) && recordedMovesCache.PerFlow(f, groupsWithRecordedMove)[group]
}

func groupsWithRecordedMove(f *Flow) map[string]bool {
	moved := map[string]bool{}
	for _, group := range f.Moves.OnTarget {
		moved[group] = f.ResidenceOf(group) == residence.OnTarget
	}
	return moved
}

func isLeftBehindOnTarget(row GroupPartition) bool {
	return !row.HasRunOnTarget() && row.HasConsumedPastTargetOffset()
}

// HasReturnedToSource reports whether the group has come to the source from the target: the history says so, or it has
// an offset on the source in a topic that is replicated from the target. Such an offset shows nothing if the opposite
// flow's group offset sync may have committed it. In a return flow, that holds for every group.
func (f *Flow) HasReturnedToSource(group string) bool {
	if f.Moves.HasReturned(group) || f.ReverseFlow().isRecordedOnTarget(group) {
		return true
	}
	isInReturnedTopic := func(o snapshot.CommittedOffset) bool { return f.IsReplicatedFromTarget(o.Topic) }
	offsets := LookupGroup(f.Src, group).OrZero().Offsets.OrZero()
	if f.IsReturnFlow() || f.isRecordedOnTarget(group) || !slices.ContainsFunc(offsets, isInReturnedTopic) {
		return false
	}
	isNotFromSync := func(o snapshot.CommittedOffset) bool {
		return isInReturnedTopic(o) && !f.ReverseFlow().mayHaveSynced(group, o)
	}
	isPastCheckpoint := func(row GroupPartition) bool {
		checkpoint, hasCheckpoint := row.Checkpoint().Value()
		return hasCheckpoint && row.SourceOffset().ValueOr(-1) > checkpoint.Upstream
	}
	return slices.ContainsFunc(offsets, isNotFromSync) || slices.ContainsFunc(f.sourceRowsOf(group), isPastCheckpoint)
}

// mayHaveSynced reports whether a group's offset on the target may come from one of the flow's checkpoints.
func (f *Flow) mayHaveSynced(group string, onTarget snapshot.CommittedOffset) bool {
	if f == nil || f.IsGroupOffsetSyncOn() == tristate.No {
		return false
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), func(row GroupPartition) bool {
		checkpoint, hasCheckpoint := row.Checkpoint().Value()
		isSamePartition := row.TargetTopicName == onTarget.Topic && row.Part == onTarget.Partition
		return isSamePartition && hasCheckpoint && onTarget.Offset <= checkpoint.Downstream
	})
}

// isOnlySyncedToSource reports whether the group has never left the target of a return flow, and exists on the source
// only because the opposite flow syncs its offsets.
func (f *Flow) isOnlySyncedToSource(group string) bool {
	opposite := f.ReverseFlow()
	if !f.IsReturnFlow() || opposite == nil || !opposite.GroupFilterDecision(group).IsIncluded() {
		return false
	}
	return f.Dst.GroupHasRun(group) && !f.Src.GroupHasRun(group)
}

// hasTracesOfMove reports whether the offsets of a group that is stopped on both clusters show a move to the target.
func (f *Flow) hasTracesOfMove(group string, rows []GroupPartition) bool {
	if slices.ContainsFunc(rows, GroupPartition.HasMoved) {
		return true
	}
	if !f.isExcludedByUser(group) || slices.ContainsFunc(rows, isLeftBehindOnTarget) {
		return false
	}
	return slices.ContainsFunc(rows, func(row GroupPartition) bool {
		if row.TargetTopicName == row.Topic {
			// With one name on both clusters, a failback leaves the same traces.
			return row.WasConsumedOnTarget() && !f.MayBeReplicatedBack(row.Topic)
		}
		// MirrorMaker 2 commits only in the remote topic. A move also sets an offset in the target's own topic.
		hasBothOffsets := row.TargetOffset().Known() && findCommit(row.ListedOnTarget(), row.Topic, row.Part) != nil
		return row.WasConsumedOnTarget() || hasBothOffsets
	})
}

func (f *Flow) isExcludedByUser(group string) bool {
	d := f.GroupFilterDecision(group)
	return d.IsExcluded() && !d.Entry.Default
}

// HasFinishedMove reports whether the group lives on the target and the group filter excludes it. That is how a move
// ends, since group offset sync could otherwise rewind the group (KAFKA-19794).
func (f *Flow) HasFinishedMove(group string) bool {
	return f.isExcludedByUser(group) && f.ResidenceOf(group) == residence.OnTarget && !f.ignoresRemoteTopic(group)
}

// ignoresRemoteTopic reports whether the group's members on the target read a topic of that cluster instead of the replica.
func (f *Flow) ignoresRemoteTopic(group string) bool {
	return slices.ContainsFunc(f.sourceRowsOf(group), func(row GroupPartition) bool {
		_, readsOwnTopic := row.UnprefixedTopicConsumed()
		return readsOwnTopic && row.ActiveOnTarget()
	})
}

// DepartedGroups returns the selected groups that have moved to the target, and whose offsets the flow no longer looks
// after. A return flow never did.
func (f *Flow) DepartedGroups() (ids []string) {
	if f.IsReturnFlow() {
		return nil
	}
	if f.Retirement != nil {
		return f.Retirement.MovedGroups
	}
	for _, g := range f.Src.Groups().OrZero() {
		hasLeft := f.HasFinishedMove(g.ID)
		if f.leadsHome(g.ID) {
			hasLeft = f.Src.GroupHasConsumed(g.ID) || f.isRecordedOnTarget(g.ID)
		}
		if hasLeft && f.IsGroupSelected(g.ID) && f.hasReplicatedFor(g.ID) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// hasReplicatedFor reports whether the flow replicates one of the group's topics, or has done so. A group that runs on
// the target without any of them belongs to another flow, and this one says nothing about its records.
func (f *Flow) hasReplicatedFor(group string) bool {
	return slices.ContainsFunc(f.sourceRowsOf(group), func(row GroupPartition) bool {
		return f.SourceTopicFilterDecision(row.Topic).IsIncluded() || row.TargetTopic().Known()
	})
}
