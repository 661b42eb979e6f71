package planner

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// Lineage says where the records of a topic were produced, as far as its name shows. "new.old.orders" on dr and
// "old.orders" on dr are two names of one stream, the topic "orders" of old.
//
// A prefix counts only if a flow has led from a cluster of that name, since "old.orders" may as well be a topic of the
// application. That flow need not exist any more. The zero value takes every topic for a local one.
type Lineage struct{ graph *topology.Graph[feed] }

// feed is a flow that puts its source's alias before the topic names.
type feed struct {
	mm2.FlowID
	separator string
}

// LineageEvidence is what shows the present and former flows of a deployment.
type LineageEvidence struct {
	Flows []snapshot.Flow
	// Policy is assumed for the flows that only Moves or Topics show.
	Policy mm2.Policy
	Moves  []mm2.FlowID        // the flows along which groups have moved
	Topics map[string][]string // by cluster alias; MirrorMaker 2's internal topics outlast their flow
}

// AddTopicsOf adds the topics of a cluster, as far as they were read.
func (e *LineageEvidence) AddTopicsOf(c *flow.Cluster) {
	for _, t := range c.Topics.OrZero() {
		e.AddTopics(c.Alias, t.Name)
	}
}

func (e *LineageEvidence) AddTopics(alias string, topics ...string) {
	if e.Topics == nil {
		e.Topics = map[string][]string{}
	}
	e.Topics[alias] = append(e.Topics[alias], topics...)
}

func (e *LineageEvidence) Lineage() Lineage {
	var feeds []feed
	isKnown := map[mm2.FlowID]bool{}
	add := func(id mm2.FlowID, policy mm2.Policy) {
		if policy.PrefixesNames() && !isKnown[id] {
			feeds = append(feeds, feed{id, policy.Separator})
		}
		isKnown[id] = true
	}
	for _, f := range e.Flows {
		add(mm2.FlowID{Source: f.Source, Target: f.Target}, f.ReplicationPolicy(mm2.Version{}))
	}
	for _, id := range e.Moves {
		add(id, e.Policy)
	}
	for alias, topics := range e.Topics {
		for _, topic := range topics {
			for _, id := range flowsShownBy(alias, topic, e.Policy) {
				add(id, e.Policy)
			}
		}
	}

	endsOf := func(f feed) topology.Ends { return topology.Ends{Source: f.Source, Target: f.Target} }
	return Lineage{topology.New(feeds, endsOf)}
}

// flowsShownBy returns the flows that must have run for a cluster to have an internal topic. "a.checkpoints.internal" on
// b shows a->b, and "b.a.heartbeats" on c shows b->c and a->b.
func flowsShownBy(alias, topic string, policy mm2.Policy) (flows []mm2.FlowID) {
	if source, isOfFlow := strings.CutSuffix(topic, mm2.CheckpointsTopic("", policy.InternalSeparator)); isOfFlow {
		return []mm2.FlowID{{Source: source, Target: alias}}
	}

	sources, isHeartbeats := strings.CutSuffix(topic, policy.Separator+mm2.HeartbeatsTopic)
	if !isHeartbeats {
		return nil
	}
	for source := range strings.SplitSeq(sources, policy.Separator) {
		flows, alias = append(flows, mm2.FlowID{Source: source, Target: alias}), source
	}
	return flows
}

// routesInto returns the way that a topic's records have come: first its last hop, and then ever longer parts.
func (l Lineage) routesInto(alias, topic string) []topology.Route[feed] {
	if l.graph == nil {
		return nil
	}
	return l.graph.Upstream(topology.Place{Cluster: alias, Topic: topic}, func(f feed, topic string) (string, bool) {
		return strings.CutPrefix(topic, f.Source+f.separator)
	})
}

// StreamOf returns the topic to which the records of a topic were produced. That is the topic itself unless it is a replica.
func (l Lineage) StreamOf(alias, topic string) topology.Place {
	if routes := l.routesInto(alias, topic); len(routes) > 0 {
		return routes[len(routes)-1].From
	}
	return topology.Place{Cluster: alias, Topic: topic}
}

// FeederOf returns the cluster from which a topic is replicated, or "" for a local topic.
func (l Lineage) FeederOf(alias, topic string) string {
	if routes := l.routesInto(alias, topic); len(routes) > 0 {
		return routes[0].From.Cluster
	}
	return ""
}

// IsFromThirdCluster reports whether a topic on one cluster of a pair is replicated from outside the pair. Only
// MirrorMaker 2 writes such a topic.
func (l Lineage) IsFromThirdCluster(alias, topic, otherAlias string) bool {
	feeder := l.FeederOf(alias, topic)
	return feeder != "" && feeder != otherAlias
}

// traceLineage sets p.lineage from all that the plan knows.
func (p *drafter) traceLineage() {
	evidence := LineageEvidence{Flows: p.snap.AllFlows(), Policy: p.flow.EffectiveReplicationPolicy()}
	evidence.AddTopicsOf(p.from)
	evidence.AddTopicsOf(p.to)
	if state := p.sel.State; state != nil && state.Inventory != nil && state.Flow == p.flow.Name() {
		evidence.AddTopics(p.flow.Source, state.Inventory.Topics...)
	}
	evidence.Moves = cmp.Or(p.sel.Move, &Move{}).EarlierFlows
	p.lineage = evidence.Lineage()
}

// isChained reports whether a source topic is replicated from a third cluster.
func (in *inputs) isChained(topic string) bool {
	return in.lineage.IsFromThirdCluster(in.from.Alias, topic, in.to.Alias)
}
