package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var twoWayCache Cache[bool]

// IsTwoWay reports whether each of the flow's clusters is the standby of the other. A return flow does not make it so.
func (f *Flow) IsTwoWay() bool { return twoWayCache.PerFlow(f, isTwoWay) }

func isTwoWay(f *Flow) bool {
	if opposite := f.ReverseFlow(); opposite != nil {
		return !f.IsReturnFlow() && !opposite.IsReturnFlow()
	}
	// The input has only one direction, but the source shows what the other has written.
	hasCheckpoints := f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil
	return hasCheckpoints && f.HasRecordsFromTarget() && !f.IsReturnFlow()
}

// tracesInTwoWayPair treats both clusters alike, so that both flows find the same home.
func (f *Flow) tracesInTwoWayPair(group string) residence.Traces {
	if LookupGroup(f.Src, group).Unknown() || LookupGroup(f.Dst, group).Unknown() {
		return residence.Traces{}
	}
	traces := residence.Traces{PointToSource: f.Src.GroupHasConsumed(group), PointToTarget: f.Dst.GroupHasConsumed(group)}
	if traces.PointToSource && traces.PointToTarget {
		// An operator excludes a group from the flow that leads to its home.
		opposite := f.ReverseFlow()
		traces.PointToSource, traces.PointToTarget = opposite != nil && opposite.isExcludedByUser(group), f.isExcludedByUser(group)
	}
	return traces
}

// GroupHasConsumed reports whether the group's own consumers have run on the cluster.
func (c *Cluster) GroupHasConsumed(group string) bool {
	g := LookupGroup(c, group).OrZero()
	return c.GroupHasRun(group) || slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool { return isOfConsumer(&g, o) })
}

// hasConsumedSince takes the cluster in an earlier snapshot.
func (c *Cluster) hasConsumedSince(earlier *Cluster, group string) bool {
	g := LookupGroup(c, group).OrZero()
	return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		before := findCommit(earlier.groupByID[group], o.Topic, o.Partition)
		return before != nil && before.Offset != o.Offset && isOfConsumer(&g, o)
	})
}

// isOfConsumer takes a commit with --stamp-epoch for a consumer's, since nothing tells them apart.
func isOfConsumer(g *snapshot.Group, commit snapshot.CommittedOffset) bool {
	return committer.AuthorOf(CommitEvidence(g, commit, nil)).Is(committer.Consumer | committer.OwnTool)
}

// RunsOnBothByDesign reports whether the group has a life of its own on each cluster, and so never fails over: it is
// declared so, or on each cluster of a two-way pair its members subscribe to nothing that comes from the other.
func (f *Flow) RunsOnBothByDesign(group string) bool {
	if f.DeclaredHome(group) != residence.HomeUnknown {
		return f.DeclaredHome(group) == residence.OnBoth
	}
	onSource, onTarget := LookupGroup(f.Src, group).OrZero().Subscriptions, LookupGroup(f.Dst, group).OrZero().Subscriptions
	if len(onSource) == 0 || len(onTarget) == 0 || f.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault || !f.IsTwoWay() {
		return false
	}
	isFromSource := func(topic string) bool {
		_, isRemote := f.SourceTopicOf(topic)
		return isRemote
	}
	return !slices.ContainsFunc(onSource, f.IsReplicatedFromTarget) && !slices.ContainsFunc(onTarget, isFromSource)
}
