package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// route is a way that records take through flows that keep topic names.
type route = topology.Route[*flow]

// keepsRecords reports whether the flow's records arrive under their topic's name. A transform may drop or rename them.
func (f *flow) keepsRecords() bool {
	return f.isReplicating() && f.keepsTopicNames() && !f.hasTransforms()
}

// unprefixedRoutes yields, for one stream of records after another, all routes that it takes under its own name. Files do not show
// which topics exist, so the streams are the names that a filter lists, and for a filter with patterns, whatever it passes.
// A route may still be impassable.
func (g *flowGraph) unprefixedRoutes(yield func([]route) bool) {
	keeping := flowsWhere(g.flows, (*flow).keepsRecords)
	chained := topology.New(keeping, g.EndsOf)
	chained = topology.New(flowsWhere(keeping, func(f *flow) bool { return isInChain(chained, f) }), g.EndsOf)

	isExplored := map[topology.Place]bool{}
	for _, cluster := range chained.Clusters() {
		for _, f := range chained.From(cluster) {
			for name, passes := range f.streams {
				start := topology.Place{Cluster: cluster, Topic: name}
				keepName := func(f *flow, name string) (string, bool) { return name, passes(f) }
				if isExplored[start] {
					continue
				}
				origins := []topology.Place{start}
				for _, r := range chained.Upstream(start, keepName) {
					origins = append(origins, r.From)
				}
				for _, origin := range origins {
					if isExplored[origin] {
						continue
					}
					isExplored[origin] = true
					if !yield(chained.Downstream(origin, keepName)) {
						return
					}
				}
			}
		}
	}
}

// isInChain reports whether a flow may be part of a ring, or of one of two paths: other flows then link both its ends to a third
// cluster. That leaves out the spokes of a hub, whose routes grow with the square of their number.
func isInChain(g *topology.Graph[*flow], f *flow) bool {
	hasThird := func(cluster, other string) bool {
		return slices.ContainsFunc(g.From(cluster), func(next *flow) bool { return next.to.cluster != other }) ||
			slices.ContainsFunc(g.Into(cluster), func(next *flow) bool { return next.from.cluster != other })
	}
	return f.from.cluster != f.to.cluster && hasThird(f.from.cluster, f.to.cluster) && hasThird(f.to.cluster, f.from.cluster)
}

// streams yields a name for each stream that the flow replicates, and a test of whether another flow replicates it too.
func (f *flow) streams(yield func(name string, passes func(*flow) bool) bool) {
	names, isPlain := f.listedTopics()
	if !isPlain {
		filter := f.topicFilter(conf.SourceConnector)
		// A route through a flow that lists names is found with those names.
		yield(filter.include.Value+" without "+filter.exclude.Value, func(other *flow) bool {
			_, listsNames := other.listedTopics()
			return !listsNames && mayShareTopics(f, other)
		})
		return
	}
	for _, name := range names {
		passes := func(other *flow) bool {
			filter := other.topicFilter(conf.SourceConnector)
			return filter.err == nil && (filter.Filter == nil || !isRejected(filter.Filter, name))
		}
		if !yield(name, passes) {
			return
		}
	}
}

// listedTopics returns the names in the flow's "topics", and false if it has patterns or cannot be read.
func (f *flow) listedTopics() (names []string, isPlain bool) {
	if filter := f.topicFilter(conf.SourceConnector); filter.isCompiled() {
		return includedNames(filter.Filter)
	}
	return nil, false
}

// isImpassable reports whether two flows of a route have no topic in common, or are never deployed together.
func isImpassable(r route) bool { return !canCarryOneStream(flowsOf(r)) }

func canCarryOneStream(flows []*flow) bool {
	for i, f := range flows {
		if slices.ContainsFunc(flows[:i], func(other *flow) bool { return f != other && (!mayShareTopics(f, other) || f.isAlternativeTo(other)) }) {
			return false
		}
	}
	return true
}

func flowsOf(r route) (flows []*flow) {
	for _, hop := range r.Hops {
		flows = append(flows, hop.Flow)
	}
	return flows
}

// turnsBack reports whether a route ends at a cluster that it has passed.
func turnsBack(r route) bool {
	return slices.ContainsFunc(flowsOf(r), func(f *flow) bool { return f.from.cluster == r.To.Cluster })
}
