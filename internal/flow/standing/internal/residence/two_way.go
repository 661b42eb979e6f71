package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var twoWayCache flow.Cache[bool]

// IsTwoWay is Pairing.IsTwoWay for a command that knows only the snapshot.
func IsTwoWay(f *flow.Flow) bool { return twoWayCache.PerFlow(f, Pairing{}.IsTwoWay) }

// Pairing is what a command knows about a flow and its opposite, and a snapshot does not hold.
type Pairing struct {
	IsFollowed, IsOppositeFollowed bool // mm2doctor follow writes offsets along it
	IsOppositeDisabled             bool // the configuration says so, although its topics may remain
}

// IsTwoWay reports whether each of the flow's clusters is the standby of the other. A return flow makes it so only while it
// is followed, since it otherwise brings no offsets.
func (p Pairing) IsTwoWay(f *flow.Flow) bool {
	switch opposite := f.ReverseFlow(); {
	case p.IsOppositeDisabled:
		return false
	case isReturnFlow(f):
		return p.IsFollowed
	case opposite == nil:
	case p.IsOppositeFollowed || !isReturnFlow(opposite):
		return true
	case !p.IsFollowed:
		return false
	}
	// The input lacks the opposite flow, or another process may follow it. The source shows what it has written.
	hasCheckpoints := f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil
	return hasCheckpoints && f.HasRecordsFromTarget()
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
		if traces == (Traces{}) {
			withRecords := whereHasRecords(f, group)
			traces = Traces{PointToSource: withRecords == OnSource, PointToTarget: withRecords == OnTarget}
		}
	}
	return traces
}

// RunsOnBothByDesign reports whether the group has a life of its own on each cluster, and so never fails over: it is
// declared so, or on each cluster of a two-way pair its members subscribe to nothing that comes from the other. If
// only one cluster has records for them, they have probably forgotten the prefix on the other.
func RunsOnBothByDesign(f *flow.Flow, group string) bool {
	if declared := declaredHome(f, group); declared != HomeUnknown {
		return declared == OnBoth
	}
	onSource, onTarget := flow.LookupGroup(f.Src, group).OrZero().Subscriptions, flow.LookupGroup(f.Dst, group).OrZero().Subscriptions
	if len(onSource) == 0 || len(onTarget) == 0 || f.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault || !IsTwoWay(f) {
		return false
	}
	if withRecords := whereHasRecords(f, group); withRecords == OnSource || withRecords == OnTarget {
		return false
	}
	isFromSource := func(topic string) bool {
		_, isRemote := f.SourceTopicOf(topic)
		return isRemote
	}
	return !slices.ContainsFunc(onSource, f.IsReplicatedFromTarget) && !slices.ContainsFunc(onTarget, isFromSource)
}
