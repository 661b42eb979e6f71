package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// pair is what the flows between a route's clusters show: whether each is the other's standby, and where groups live.
type pair struct {
	flows    history.FlowsBySource
	isTwoWay bool
	// showsHomes is set if the groups were read. Otherwise a group that no wave has moved is taken for one of the
	// source.
	showsHomes bool
}

// readPair reads the flows between the clusters into r.pair. It reads all groups too, but only if it matters where each
// is at home.
func (r *route) readPair(ctx context.Context) {
	described := len(r.flowsBetweenClusters())
	enabled := len(r.enabledFlows())
	needsHomes := r.isSourceLost() || len(r.Session.Request.Scope.Homes) > 0
	hasGroups := needsHomes || enabled == 2
	r.pair = pair{flows: r.readFlowsWithGroups(ctx, hasGroups)}
	for _, f := range r.pair.flows {
		r.pair.isTwoWay = residence.Pairing{IsOppositeDisabled: enabled < described}.IsTwoWay(f)
	}
	r.pair.showsHomes = needsHomes || r.pair.isTwoWay
	if r.pair.showsHomes && !hasGroups {
		r.pair.flows = r.readFlowsWithGroups(ctx, true)
	}
}

// forwardFlow returns the enabled flow from the move's source to its target, or nil.
func (r *route) forwardFlow() *flow.Flow { return r.pair.flows[r.fromInfo.Alias] }

// backFlow returns the enabled flow from the move's target to its source, or nil.
func (r *route) backFlow() *flow.Flow { return r.pair.flows[r.toInfo.Alias] }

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

// homeOf returns the alias of the one cluster on which a group belongs, or "".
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
	aliases = sortedSet(aliases)
	if len(aliases) != 1 { // the flows differ if one cannot read the group
		return ""
	}
	return aliases[0]
}

// isActiveActive reports whether records can be produced on either cluster, and reach the other under a name of their
// own.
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
	for _, o := range g.Offsets.OrZero() {
		if o.Topic == replica && !committer.AuthorOf(flow.CommitEvidence(&g, o, back)).MayBe(committer.MirrorMaker) {
			return true
		}
	}
	return false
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

func (r *route) enabledFlows() []snapshot.Flow {
	return slices.DeleteFunc(r.flowsBetweenClusters(), func(f snapshot.Flow) bool {
		return f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled
	})
}

// readFlows reads the settings and the state of the flows between the route's clusters. What it cannot read is unknown
// in the result, which then leads to advice that may be needless, never to silence.
func (r *route) readFlows(ctx context.Context) history.FlowsBySource {
	return r.readFlowsWithGroups(ctx, false)
}

func (r *route) readFlowsWithGroups(ctx context.Context, withGroups bool) history.FlowsBySource {
	s := r.Session.Fork()
	defer s.Close()
	s.Request.Flows, s.Request.UnselectedFlows = r.enabledFlows(), nil
	s.Request.GroupFilter = func(string) bool { return withGroups }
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
