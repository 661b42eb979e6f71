// Package topology holds a deployment as one graph: its clusters, and the flows between them. It follows a topic's records from
// cluster to cluster, under the names that they get on the way.
//
// The caller says what identifies a cluster, such as its cluster ID or its address, and which topics a flow replicates. No result
// depends on the order in which the flows were given, except among flows that link the same two clusters.
package topology

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Ends identifies the two clusters of a flow.
type Ends struct{ Source, Target string }

// Graph has flows of type F. It is not modified after New, and neither may the slices be that it returns.
type Graph[F comparable] struct {
	ends       map[F]Ends
	from, into map[string][]F
	clusters   []string
}

func New[F comparable](flows []F, endsOf func(F) Ends) *Graph[F] {
	g := &Graph[F]{ends: map[F]Ends{}, from: map[string][]F{}, into: map[string][]F{}}
	for _, f := range flows {
		g.ends[f] = endsOf(f)
	}
	byEnds := func(a, b F) int {
		return cmp.Or(cmp.Compare(g.ends[a].Source, g.ends[b].Source), cmp.Compare(g.ends[a].Target, g.ends[b].Target))
	}
	for _, f := range slices.SortedStableFunc(slices.Values(flows), byEnds) {
		ends := g.ends[f]
		g.from[ends.Source] = append(g.from[ends.Source], f)
		g.into[ends.Target] = append(g.into[ends.Target], f)
		g.clusters = append(g.clusters, ends.Source, ends.Target)
	}
	slices.Sort(g.clusters)
	g.clusters = slices.Compact(g.clusters)
	return g
}

// Clusters returns the clusters that have a flow, sorted.
func (g *Graph[F]) Clusters() []string { return g.clusters }

// EndsOf takes a flow of the graph.
func (g *Graph[F]) EndsOf(f F) Ends { return g.ends[f] }

// From returns the flows whose source is the cluster.
func (g *Graph[F]) From(cluster string) []F { return slices.Clip(g.from[cluster]) }

// Into returns the flows whose target is the cluster.
func (g *Graph[F]) Into(cluster string) []F { return slices.Clip(g.into[cluster]) }

// Between returns the flows from one cluster to another.
func (g *Graph[F]) Between(source, target string) []F {
	// A hub has many flows, and each of its regions has few.
	candidates := g.from[source]
	if len(g.into[target]) < len(candidates) {
		candidates = g.into[target]
	}
	return lists.Filter(candidates, func(f F) bool { return g.ends[f] == (Ends{source, target}) })
}
