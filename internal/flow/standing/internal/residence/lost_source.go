package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// LeadsToLostSource reports whether the flow's target is unreachable, and is the source of the opposite flow. A return
// flow implies such a flow, even if the input lacks it.
func LeadsToLostSource(f *flow.Flow) bool {
	if f.Dst.ConnectionFailure == nil || f.Src.ConnectionFailure != nil {
		return false
	}
	if opposite := f.ReverseFlow(); opposite != nil {
		return !mayBeReturnFlow(opposite)
	}
	return mayBeReturnFlow(f)
}

// MayHaveLostSource reports whether no broker of the flow's source answers, while its target does.
func MayHaveLostSource(f *flow.Flow) bool {
	failure := f.Src.ConnectionFailure
	return failure != nil && failure.Code == int(codes.ClusterUnreachable) && f.Dst.ConnectionFailure == nil
}

// HasRecordedFailover reports whether the history has groups whose last move was a failover along this flow.
func HasRecordedFailover(f *flow.Flow) bool { return f.Moves != nil && len(f.Moves.FailedOver) > 0 }

// AllKnownGroupsRunOnTarget reports whether groups of the source are known, and each has members on the target.
func AllKnownGroupsRunOnTarget(f *flow.Flow) bool {
	ids, isComplete := groupsSeenOnSource(f)
	hasNoMembers := func(id string) bool { return !f.Dst.GroupHasMembers(id) }
	return isComplete && len(ids) > 0 && !slices.ContainsFunc(ids, hasNoMembers)
}

// MayHaveLostOnlyStandby reports whether a group's saved offsets on a lost source, which are in savedTopics, may be mere
// translations of its earlier offsets on the target. isKnownTwoWay is IsTwoWay of a snapshot that has more flows than f's.
func MayHaveLostOnlyStandby(f *flow.Flow, group string, savedTopics []string, isKnownTwoWay bool) bool {
	// If the input has only this flow, the saved offsets are all that shows the opposite one.
	if !isKnownTwoWay && !IsTwoWay(f) && !slices.ContainsFunc(savedTopics, f.IsReplicatedFromTarget) {
		return false
	}
	if assigned := assignmentOf(f, group).Home; assigned != HomeUnknown {
		return assigned.Includes(OnTarget)
	}
	// A rewind erases the traces of consumers that use assign(), but group offset sync commits only in remote topics.
	isTopicOfSource := func(topic string) bool { return !f.IsReplicatedFromTarget(topic) }
	return f.Dst.GroupHasConsumed(group) || !slices.ContainsFunc(savedTopics, isTopicOfSource)
}

// AllKnownGroupsLiveElsewhere reports whether groups of the source are known, and each lives on a third cluster. Nobody then has
// to fail over if the source is lost.
func AllKnownGroupsLiveElsewhere(f *flow.Flow) bool {
	ids, isComplete := groupsSeenOnSource(f)
	mayLiveOnSource := func(id string) bool { return !livesOnThirdCluster(f, id) }
	return isComplete && len(ids) > 0 && !slices.ContainsFunc(ids, mayLiveOnSource)
}

// livesOnThirdCluster needs no fact of the flow's source: the group is placed elsewhere, or runs at the start of a flow into it.
func livesOnThirdCluster(f *flow.Flow, group string) bool {
	runsUpstream := func(in *flow.Flow) bool {
		return !f.Model.IsSameCluster(in.Source, f.Target) && in.Src.GroupHasMembers(group) && !in.IsRecordedOnTarget(group)
	}
	return assignedElsewhere(f, group) != "" || slices.ContainsFunc(f.Model.FlowsInto(f.Source), runsUpstream)
}
