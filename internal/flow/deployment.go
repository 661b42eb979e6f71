package flow

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// Route is a way that a topic's records take through the deployment.
type Route = topology.Route[*Flow]

// nodesByAlias names the clusters in the graph: aliases that lead to one cluster ID share the first of them. The name is
// empty if the ID is unknown.
func nodesByAlias(clusters map[string]*Cluster) map[string]string {
	firstAlias := map[string]string{}
	for alias, c := range clusters {
		if id := c.ID.OrZero(); id != "" {
			firstAlias[id] = min(alias, cmp.Or(firstAlias[id], alias))
		}
	}
	nodes := map[string]string{}
	for alias, c := range clusters {
		nodes[alias] = firstAlias[c.ID.OrZero()]
	}
	return nodes
}

func (m *Model) node(alias string) string { return cmp.Or(m.nodes[alias], alias) }

func (m *Model) buildGraph() {
	m.nodes = nodesByAlias(m.Clusters)
	m.graph = topology.New(m.AllFlows, func(f *Flow) topology.Ends {
		return topology.Ends{Source: m.node(f.Source), Target: m.node(f.Target)}
	})
}

// IsSameCluster reports whether two aliases are equal, or lead to one cluster ID.
func (m *Model) IsSameCluster(a, b string) bool { return m.node(a) == m.node(b) }

// ClusterAliases returns one alias for each cluster that has a flow, sorted.
func (m *Model) ClusterAliases() []string { return m.graph.Clusters() }

// HasThirdCluster reports whether the deployment's flows link more than two clusters.
func (m *Model) HasThirdCluster() bool { return len(m.graph.Clusters()) > 2 }

// FlowsFrom returns the flows that leave a cluster, whether or not they are selected.
func (m *Model) FlowsFrom(alias string) []*Flow { return m.graph.From(m.node(alias)) }

// FlowsInto returns the flows that lead to a cluster, whether or not they are selected.
func (m *Model) FlowsInto(alias string) []*Flow { return m.graph.Into(m.node(alias)) }

// FlowsBetween returns the flows from one cluster to another, whether or not they are selected.
func (m *Model) FlowsBetween(source, target string) []*Flow {
	return m.graph.Between(m.node(source), m.node(target))
}

// ReverseFlow returns the flow in the opposite direction, whether or not it is selected. It is nil if the input has none.
// The aliases must match too, since topic names, and with them MirrorMaker 2's detection of cycles, rest on them.
func (f *Flow) ReverseFlow() *Flow {
	between := f.Model.FlowsBetween(f.Target, f.Source)
	isOpposite := func(o *Flow) bool { return o != f && o.Source == f.Target && o.Target == f.Source }
	if i := slices.IndexFunc(between, isOpposite); i >= 0 {
		return between[i]
	}
	return nil
}

// RoutesFrom returns the routes on which the flows' filters send a topic's records to other clusters, the shortest first.
func (m *Model) RoutesFrom(alias, topic string) []Route {
	return m.graph.Downstream(topology.Place{Cluster: m.node(alias), Topic: topic}, func(f *Flow, topic string) (string, bool) {
		return f.TargetTopicName(topic), f.IsReplicatedTopic(topic)
	})
}

// RoutesInto returns the routes on which records of other clusters arrive in a topic, the shortest first. There is none for a
// topic that only producers write. A flow that keeps names counts unless its source is known to lack the topic.
func (m *Model) RoutesInto(alias, topic string) []Route {
	return m.graph.Upstream(topology.Place{Cluster: m.node(alias), Topic: topic}, func(f *Flow, topic string) (string, bool) {
		original, isReplica := f.SourceTopicOf(topic)
		return original, isReplica && !f.Src.LookupTopic(original).Absent() && f.IsReplicatedTopic(original)
	})
}
