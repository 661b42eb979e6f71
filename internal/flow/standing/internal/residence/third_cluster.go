package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Elsewhere describes a group that has offsets on a flow's source, but lives on a third cluster. The zero value is any other group.
type Elsewhere struct {
	Homes []string // aliases, sorted
	// Feeders are the flows that keep the group's offsets on the source current, so that this flow is a further hop to a standby.
	// Without any, the group has left the source, and has one home.
	Feeders []*flow.Flow
	// IsInQuestion is set if it only appears to have left, and the flow to its new home asks the operator about that.
	IsInQuestion bool
}

// HasLeft reports whether the group's offsets on the source are a leftover.
func (e Elsewhere) HasLeft() bool { return len(e.Homes) > 0 && len(e.Feeders) == 0 }

var elsewhereCache flow.Cache[Elsewhere]

// ElsewhereOf finds a group's home beyond the two clusters that Of knows. Call it after selection.Apply.
func ElsewhereOf(f *flow.Flow, group string) Elsewhere {
	if !f.Model.HasThirdCluster() && len(f.MovedElsewhere) == 0 {
		return Elsewhere{}
	}
	return elsewhereCache.PerGroup(f.Whole(), group, func(f *flow.Flow, group string) Elsewhere {
		if f.Src.GroupHasMembers(group) {
			return Elsewhere{}
		}
		if feeders := feedersOf(f, group, []string{f.Target}); len(feeders) > 0 {
			return Elsewhere{Homes: homesBeyond(f, group, []string{f.Target}), Feeders: feeders}
		}
		return departureToThirdCluster(f, group)
	})
}

// feedersOf returns the flows that sync the group's offsets to the flow's source, from a cluster on which it lives or which
// passes them on. It never goes back to the clusters that are passed.
func feedersOf(f *flow.Flow, group string, passed []string) (feeders []*flow.Flow) {
	if f.Src.GroupHasMembers(group) {
		return nil
	}
	for _, in := range f.Model.FlowsInto(f.Source) {
		isPassed := slices.ContainsFunc(passed, func(alias string) bool { return f.Model.IsSameCluster(alias, in.Source) })
		bringsTopic := func(topic string) bool {
			original, isReplica := in.SourceTopicOf(topic)
			return isReplica && in.IsReplicatedTopic(original) && mayConsumeOnSource(in, group, original)
		}
		if !isPassed && hasBroughtOffsets(in, group) && f.ConsumesSourceTopic(group, bringsTopic) {
			feeders = append(feeders, in)
		}
	}
	return feeders
}

func mayConsumeOnSource(f *flow.Flow, group, topic string) bool {
	return flow.LookupGroup(f.Src, group).Unknown() || f.ConsumesSourceTopic(group, func(other string) bool { return other == topic })
}

// hasBroughtOffsets reports whether the group's offsets on the target are the flow's work, and not that of consumers there. They
// stay so if the flow no longer syncs them.
func hasBroughtOffsets(f *flow.Flow, group string) bool {
	r, hasRunOnTarget := Of(f, group), f.Dst.GroupHasConsumed(group)
	isAtHomeOnSource := r.Home == OnSource && (f.Src.GroupHasMembers(group) || r.Assigned.Home == OnSource || !hasRunOnTarget)
	hasNeverArrived := r.Home == HomeUnknown && r.Assigned.Home != OnTarget && !hasRunOnTarget
	return leadsToStandby(f) && (isAtHomeOnSource || hasNeverArrived) && (syncsOffsetsOf(f, group) || !hasRunOnTarget)
}

func syncsOffsetsOf(f *flow.Flow, group string) bool {
	return f.IsGroupOffsetSyncOn() != tristate.No && !f.GroupFilterDecision(group).IsExcluded()
}

// homesBeyond follows the feeders of a flow to the clusters at which they begin.
func homesBeyond(f *flow.Flow, group string, passed []string) (homes []string) {
	passed = append(slices.Clone(passed), f.Source)
	for queue := feedersOf(f, group, passed); len(queue) > 0; queue = queue[1:] {
		in := queue[0]
		if slices.Contains(passed, in.Source) {
			continue
		}
		passed = append(passed, in.Source)
		further := feedersOf(in, group, passed)
		if queue = append(queue, further...); len(further) == 0 {
			homes = append(homes, in.Source)
		}
	}
	return sorted.Set(homes)
}

// departureToThirdCluster weighs as Of does: activity outranks the history, and that a declaration.
func departureToThirdCluster(f *flow.Flow, group string) Elsewhere {
	if Of(f, group).Runs.Includes(OnSource) {
		return Elsewhere{}
	}
	if home := assignedElsewhere(f, group); home != "" {
		return Elsewhere{Homes: []string{home}}
	}
	if Of(f, group).Home.Includes(OnTarget) {
		return Elsewhere{}
	}
	for _, out := range f.Model.FlowsFrom(f.Source) {
		// The same ID on a cluster for records alone is another application. A group that is declared on the source is at a drill.
		mayBeMove := !f.Model.IsSameCluster(out.Target, f.Target) && leadsToStandby(out) && Of(out, group).Assigned.Home != OnSource
		if mayBeMove && Of(out, group).Home == OnTarget {
			return Elsewhere{Homes: []string{out.Target}, IsInQuestion: IsMoveInQuestion(out, group)}
		}
	}
	return Elsewhere{}
}

// UnreadHomes returns the standbys of the flow's source whose groups were not read, if the group may have moved there. A group that
// was moved without cutover leaves the same offsets on the source as a job that is stopped.
func UnreadHomes(f *flow.Flow, group string) (aliases []string) {
	if r := Of(f, group); r.Runs.Includes(OnSource) || r.Assigned.Home == OnSource || !f.Src.GroupHasConsumed(group) {
		return nil
	}
	for _, out := range f.Model.FlowsFrom(f.Source) {
		if out.Dst.Groups().Unknown() && leadsToStandby(out) {
			aliases = append(aliases, out.Target)
		}
	}
	return aliases
}

// assignedElsewhere returns the third cluster on which the history or a declaration has the group, or "".
func assignedElsewhere(f *flow.Flow, group string) string {
	if recorded := recordedElsewhere(f, group); recorded != "" || assignmentOf(f, group).Home != HomeUnknown {
		return recorded
	}
	isInDeployment := func(alias string) bool { return len(f.Model.FlowsFrom(alias))+len(f.Model.FlowsInto(alias)) > 0 }
	declared := f.Model.Snap.Scope.Homes.Of(group)
	if i := slices.IndexFunc(declared, isInDeployment); i >= 0 {
		return declared[i]
	}
	return ""
}

var recordedElsewhereCache flow.Cache[map[string]string]

// recordedElsewhere returns where the history has a group that has left the source for a third cluster, or "".
func recordedElsewhere(f *flow.Flow, group string) string {
	return recordedElsewhereCache.PerFlow(f, func(f *flow.Flow) map[string]string {
		homes := map[string]string{}
		for _, moved := range f.MovedElsewhere {
			homes[moved.Group] = moved.Cluster
		}
		return homes
	})[group]
}

// isAssignedElsewhere needs no purpose, and so may help to decide one.
func isAssignedElsewhere(f *flow.Flow, group string) bool {
	return !f.Src.GroupHasMembers(group) && assignedElsewhere(f, group) != ""
}

// GroupsLeftWithoutStandby returns the selected groups that the flow has protected until they moved to a cluster from which no
// flow leads to a standby, sorted. Of several such flows from one source, only the first has a group.
func GroupsLeftWithoutStandby(f *flow.Flow) (ids []string) {
	for _, g := range f.Src.Groups().OrZero() {
		if !f.IsGroupSelected(g.ID) || !hasLostStandby(f, g) {
			continue
		}
		siblings := f.Model.FlowsFrom(f.Source)
		first := slices.IndexFunc(siblings, func(other *flow.Flow) bool { return other.IsSelected() && hasLostStandby(other, g) })
		if first < 0 || siblings[first] == f.Whole() {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

func hasLostStandby(f *flow.Flow, g snapshot.Group) bool {
	e := ElsewhereOf(f, g.ID)
	if !e.HasLeft() || e.IsInQuestion || f.Model.IsSameCluster(e.Homes[0], f.Target) {
		return false
	}
	isReplicated := func(o snapshot.CommittedOffset) bool { return f.IsReplicatedTopic(o.Topic) }
	mayHaveReadReplicated := g.Offsets.Unknown() || slices.ContainsFunc(g.Offsets.OrZero(), isReplicated)
	wasProtected := leadsToStandby(f) && mayHaveReadReplicated && hasBeenSynced(f, g.ID)
	return wasProtected && !HasStandby(f.Model, e.Homes[0], g.ID)
}

// hasBeenSynced allows for an operator who has excluded the group after its move.
func hasBeenSynced(f *flow.Flow, group string) bool {
	return !f.GroupFilterDecision(group).IsExcluded() || len(offsetsOn(f.Dst, group)) > 0
}

// HasStandby reports whether a flow from the cluster is meant to take the group to a standby. That flow judges how well it does.
func HasStandby(model *flow.Model, home, group string) bool {
	return slices.ContainsFunc(model.FlowsFrom(home), func(out *flow.Flow) bool {
		mayHaveTopic := flow.LookupGroup(out.Src, group).Unknown() || out.ConsumesSourceTopic(group, out.IsReplicatedTopic)
		return leadsToStandby(out) && !out.GroupFilterDecision(group).IsExcluded() && mayHaveTopic
	})
}

// IsJudgedAlong is false if the group has left the flow's source. For one that lives further upstream, it is also false if the flow
// passes on none of its topics, or if each of its homes has a flow of its own to the same target.
func IsJudgedAlong(f *flow.Flow, group string) bool {
	e := ElsewhereOf(f, group)
	lacksOwnFlow := func(home string) bool {
		return !slices.ContainsFunc(f.Model.FlowsBetween(home, f.Target), func(direct *flow.Flow) bool {
			return syncsOffsetsOf(direct, group) && hasBroughtOffsets(direct, group) && direct.ConsumesSourceTopic(group, direct.IsReplicatedTopic)
		})
	}
	return len(e.Homes) == 0 || !e.HasLeft() && hasReplicatedFor(f, group) && slices.ContainsFunc(e.Homes, lacksOwnFlow)
}
