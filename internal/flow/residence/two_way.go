package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var twoWayCache flow.Cache[bool]

// IsTwoWay reports whether each of the flow's clusters is the standby of the other. A return flow does not make it so.
func IsTwoWay(f *flow.Flow) bool { return twoWayCache.PerFlow(f, isTwoWay) }

func isTwoWay(f *flow.Flow) bool {
	if opposite := f.ReverseFlow(); opposite != nil {
		return !IsReturnFlow(f) && !IsReturnFlow(opposite)
	}
	// The input has only one direction, but the source shows what the other has written.
	hasCheckpoints := f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil
	return hasCheckpoints && f.HasRecordsFromTarget() && !IsReturnFlow(f)
}

// tracesInTwoWayPair treats both clusters alike, so that both flows find the same home.
func tracesInTwoWayPair(f *flow.Flow, group string) Traces {
	if flow.LookupGroup(f.Src, group).Unknown() || flow.LookupGroup(f.Dst, group).Unknown() {
		return Traces{}
	}
	traces := Traces{PointToSource: f.Src.GroupHasConsumed(group), PointToTarget: f.Dst.GroupHasConsumed(group)}
	if traces.PointToSource && traces.PointToTarget {
		// An operator excludes a group from the flow that leads to its home.
		opposite := f.ReverseFlow()
		traces.PointToSource, traces.PointToTarget = opposite != nil && opposite.IsExcludedByUser(group), f.IsExcludedByUser(group)
	}
	return traces
}

// RunsOnBothByDesign reports whether the group has a life of its own on each cluster, and so never fails over: it is
// declared so, or on each cluster of a two-way pair its members subscribe to nothing that comes from the other.
func RunsOnBothByDesign(f *flow.Flow, group string) bool {
	if DeclaredHome(f, group) != HomeUnknown {
		return DeclaredHome(f, group) == OnBoth
	}
	onSource, onTarget := flow.LookupGroup(f.Src, group).OrZero().Subscriptions, flow.LookupGroup(f.Dst, group).OrZero().Subscriptions
	if len(onSource) == 0 || len(onTarget) == 0 || f.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault || !IsTwoWay(f) {
		return false
	}
	isFromSource := func(topic string) bool {
		_, isRemote := f.SourceTopicOf(topic)
		return isRemote
	}
	return !slices.ContainsFunc(onSource, f.IsReplicatedFromTarget) && !slices.ContainsFunc(onTarget, isFromSource)
}
