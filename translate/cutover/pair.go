package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// pair holds the flows between the two clusters of a move. They show whether each cluster is the other's standby
// (isTwoWay), and each group's home, which is the cluster on which the group normally runs.
type pair struct {
	flows    history.FlowsBySource
	isTwoWay bool
	// showsHomes is set if the groups were read to find their homes. Otherwise a group without a recorded move is
	// assumed to run on the source.
	showsHomes bool

	third *thirdClusters // nil until route.third is called
}

// readPair reads the flows between the clusters into r.pair. It reads all groups too if their homes may matter: in a
// failover, if the operator has assigned homes, or if flows run in both directions.
func (r *route) readPair(ctx context.Context) {
	described := len(r.flowsBetweenClusters())
	enabled := len(r.enabledFlows())
	needsHomes := r.isSourceLost() || len(r.Session.Request.Scope.Homes) > 0
	hasGroups := needsHomes || enabled == 2
	r.pair = pair{flows: r.readFlowsWithGroups(ctx, hasGroups)}
	for _, f := range r.pair.flows {
		r.pair.isTwoWay = residence.Pairing{IsOppositeDisabled: enabled < described}.IsTwoWay(f)
	}

	// The flows may turn out to be two-way although the input enables only one. The groups are then needed after all.
	r.pair.showsHomes = needsHomes || r.pair.isTwoWay
	if r.pair.showsHomes && !hasGroups {
		r.pair.flows = r.readFlowsWithGroups(ctx, true)
	}
}

// forwardFlow returns the enabled flow from the move's source to its target, or nil.
func (r *route) forwardFlow() *flow.Flow { return r.pair.flows[r.fromInfo.Alias] }

// backFlow returns the enabled flow from the move's target to its source, or nil.
func (r *route) backFlow() *flow.Flow { return r.pair.flows[r.toInfo.Alias] }

// runsOnBothByDesign reports whether a group is known to be meant to run on both clusters at once.
func (p pair) runsOnBothByDesign(group string) bool {
	for _, f := range p.flows {
		if p.showsHomes && residence.RunsOnBothByDesign(f, group) {
			return true
		}
	}
	return false
}

// isAway reports whether a group runs on another cluster than its home, as in a drill.
func (p pair) isAway(group string) bool {
	for _, f := range p.flows {
		if p.showsHomes && residence.Of(f, group).IsAway() {
			return true
		}
	}
	return false
}

// homeOf returns the alias of a group's home, or "" if no single cluster is known to be that. An assigned home comes
// first. The observed one is used only on a two-way pair, and not if it may be the trace of a finished drill.
func (p pair) homeOf(group string) string {
	var aliases []string
	for _, f := range p.flows {
		r := residence.Of(f, group)
		home := r.Assigned.Home
		mayHaveEndedDrill := r.MayBeDrill && r.Runs == residence.HomeUnknown
		if home == residence.HomeUnknown && p.isTwoWay && !mayHaveEndedDrill {
			home = r.Home
		}
		aliases = append(aliases, home.Alias(f))
	}
	aliases = sorted.Set(aliases)
	if len(aliases) != 1 { // the flows differ if one cannot read the group
		return ""
	}
	return aliases[0]
}

// isActiveActive reports whether each cluster is the other's standby and replicated topics are renamed, as from
// "orders" to "a.orders". Records can then be produced on either cluster.
func (r *route) isActiveActive() bool {
	f := r.forwardFlow()
	if f == nil || !r.pair.isTwoWay {
		return false
	}
	const topic = "topic"
	replica, isKnown := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Source, topic)
	return isKnown && replica != topic
}

// getsRecordsOfTarget reports whether a group that stays on the source also consumes what is produced to a topic on the
// target.
func (r *route) getsRecordsOfTarget(group, topic string) bool {
	back := r.backFlow()
	if back == nil || !r.isActiveActive() || !back.IsReplicatedTopic(topic) {
		return false
	}
	g := flow.LookupGroup(back.Dst, group).OrZero()
	replica := back.TargetTopicName(topic)
	if len(g.Subscriptions) > 0 {
		return slices.Contains(g.Subscriptions, replica)
	}

	// Without subscriptions, go by the committed offsets. One that MirrorMaker 2 may have synced shows no consumer.
	return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		return o.Topic == replica && !committer.AuthorOf(flow.CommitEvidence(&g, o, back)).MayBe(committer.MirrorMaker)
	})
}

// flowsBetweenClusters returns the flows of the input between the route's two clusters, in either direction.
func (r *route) flowsBetweenClusters() (flows []snapshot.Flow) {
	for _, id := range []mm2.FlowID{r.direction(), r.direction().Reversed()} {
		if f, ok := r.Session.FindFlow(id); ok {
			flows = append(flows, f)
		}
	}
	return flows
}

// enabledFlows returns the flows between the two clusters, except those that the configuration is known to disable.
func (r *route) enabledFlows() []snapshot.Flow {
	return slices.DeleteFunc(r.flowsBetweenClusters(), func(f snapshot.Flow) bool {
		return f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled
	})
}

// readFlows reads the settings and the state of the enabled flows between the two clusters. Whatever cannot be read is
// unknown in the result, so that callers give advice that may be needless, rather than none.
func (r *route) readFlows(ctx context.Context) history.FlowsBySource {
	return r.readFlowsWithGroups(ctx, false)
}

// readFlowsWithGroups is like readFlows, but also reads all consumer groups if withGroups is set.
func (r *route) readFlowsWithGroups(ctx context.Context, withGroups bool) history.FlowsBySource {
	return r.readFlowsWith(ctx, func(string) bool { return withGroups }, nil)
}

// readFlowsWithCommitTimes is like readFlows, but also reads some groups, with the times of their commits on both clusters.
func (r *route) readFlowsWithCommitTimes(ctx context.Context, groups []string) history.FlowsBySource {
	wanted := sorted.Set(groups)
	return r.readFlowsWith(ctx, func(group string) bool { return sorted.Contains(wanted, group) }, wanted)
}

func (r *route) readFlowsWith(ctx context.Context, isGroupWanted func(string) bool, timedGroups []string) history.FlowsBySource {
	s := r.Session.Fork()
	defer s.Close()
	s.Request.Flows, s.Request.UnselectedFlows, s.Request.GroupFilter = r.enabledFlows(), nil, isGroupWanted
	if len(timedGroups) > 0 {
		s.Request.TimedGroups = func(string) []string { return timedGroups }
	}
	for _, alias := range []string{r.fromInfo.Alias, r.toInfo.Alias} {
		if !r.isConnectedTo(alias) {
			s.MarkClusterLost(alias)
		}
	}

	flows := history.FlowsBySource{}
	if snap, err := s.TakeSnapshot(ctx); err == nil { // it fails only if ctx has ended, which the caller reports
		for _, f := range flow.NewModel(snap).Flows {
			flows[f.Source] = f
		}
	}
	return flows
}
