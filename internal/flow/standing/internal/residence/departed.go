package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// HasRecordedMove reports whether the history has the group on the target, and the clusters do not contradict that.
func HasRecordedMove(f *flow.Flow, group string) bool {
	return f.IsRecordedOnTarget(group) && Of(f, group).Home == OnTarget
}

// IsResident reports whether a group lives on the flow's target, so that a move of all groups leaves it out.
//
// A group that is wrongly left out of a failover stays down, so the traces of a stopped group do not count then.
func IsResident(f *flow.Flow, group string, isSourceLost bool) bool {
	if drill := f.Drills.Of(group); drill.IsUnderWay() { // its members on the standby are test consumers
		return drill.Standby == f.Source
	}
	isAssigned := assignmentOf(f, group).Home != HomeUnknown
	if isSourceLost {
		return (isAssigned || f.Dst.GroupHasMembers(group)) && Of(f, group).Home.Includes(OnTarget)
	}
	return (isAssigned || IsTwoWay(f)) && (Of(f, group).Home == OnTarget || RunsOnBothByDesign(f, group))
}

// HasFinishedMove reports whether the group lives on the target and the group filter excludes it. That is how a move
// ends, since group offset sync could otherwise rewind the group (KAFKA-19794).
func HasFinishedMove(f *flow.Flow, group string) bool {
	return f.IsExcludedByUser(group) && Of(f, group).Home == OnTarget && !ignoresRemoteTopic(f, group)
}

// ignoresRemoteTopic reports whether the group's members on the target read a topic of that cluster instead of the replica.
func ignoresRemoteTopic(f *flow.Flow, group string) bool {
	return slices.ContainsFunc(f.SourceRowsOf(group), func(row flow.GroupPartition) bool {
		return ReadsOwnTopic(row) && row.ActiveOnTarget()
	})
}

// DepartedGroups returns the selected groups that have moved to the target, and whose offsets the flow no longer looks
// after. A return flow never did.
func DepartedGroups(f *flow.Flow) (ids []string) {
	retirement := DepartureOf(f).Retirement
	if isReturnFlow(f) || PurposeOf(f).IsOptedOutOfOffsets() && retirement == nil {
		return nil
	}
	if retirement != nil {
		return slices.DeleteFunc(slices.Clone(retirement.MovedGroups), func(id string) bool { return !f.IsGroupSelected(id) })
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

// IsMoveInferred takes a group that has moved to the target. It reports whether the operator has neither recorded nor
// declared that, nor taken the group out of the flow. A test beside a stopped application leaves the same traces.
func IsMoveInferred(f *flow.Flow, group string) bool {
	hasNeverLeft := !f.Src.GroupHasConsumed(group) && isSyncedBack(f, group)
	return assignmentOf(f, group).Home != OnTarget && !f.IsExcludedByUser(group) && !hasNeverLeft
}

// IsMoveInQuestion is IsMoveInferred, unless the operator ignores the question about that.
func IsMoveInQuestion(f *flow.Flow, group string) bool {
	return IsMoveInferred(f, group) && !f.Ignores(slugs.GroupHomeUnknown, group, "")
}

// isSyncedBack reports whether the opposite flow explains each of the group's offsets on the source.
func isSyncedBack(f *flow.Flow, group string) bool {
	reverse := f.ReverseFlow()
	lacksCheckpoint := func(row flow.GroupPartition) bool { return reverse.CheckpointFor(group, row.Topic, row.Part) == nil }
	return reverse != nil && reverse.IsGroupOffsetSyncOn() == tristate.Yes && !slices.ContainsFunc(f.SourceRowsOf(group), lacksCheckpoint)
}

func onlyInferred(f *flow.Flow, moved []string) []string {
	return slices.DeleteFunc(slices.Clone(moved), func(group string) bool { return !IsMoveInferred(f, group) })
}
