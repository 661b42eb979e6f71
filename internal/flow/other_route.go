package flow

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// OtherRouteOf takes a topic that the flow's source connector excludes. It returns the route on which the other flows' filters send
// its records into the same target topic, as old->new->dr does once it has replaced old->dr. Whether they arrive is a question to
// each flow of the route.
func (f *Flow) OtherRouteOf(topic string) (Route, bool) {
	if !f.mayHaveOtherRoute(topic) {
		return Route{}, false
	}
	return f.routeAround(topology.Place{Cluster: f.Model.node(f.Source), Topic: topic}, topic, (*Flow).IsReplicatedTopic)
}

// SucceedingRouteOf is OtherRouteOf, but also returns a route that has written the target topic after this flow: one that a filter
// has cut since, or one that begins further upstream. The flow would resume where it ended, and replicate those records again.
func (f *Flow) SucceedingRouteOf(topic string) (Route, bool) {
	if route, exists := f.OtherRouteOf(topic); exists || !f.mayHaveOtherRoute(topic) {
		return route, exists
	}
	origins := []topology.Place{{Cluster: f.Model.node(f.Source), Topic: topic}}
	for _, upstream := range f.Model.RoutesInto(f.Source, topic) {
		origins = append(origins, upstream.From)
	}
	hasCarried := func(other *Flow, topic string) bool {
		return other.IsReplicatedTopic(topic) || other.newestSyncedOffset(topic) >= 0
	}
	for _, origin := range origins {
		route, exists := f.routeAround(origin, topic, hasCarried)
		if !exists || origin.Cluster == f.Model.node(f.Target) {
			continue
		}
		if last := route.Hops[len(route.Hops)-1]; last.Flow.newestSyncedOffset(last.SourceTopic) > f.newestSyncedOffset(topic) {
			return route, true
		}
	}
	return Route{}, false
}

func (f *Flow) mayHaveOtherRoute(topic string) bool {
	return len(f.Model.AllFlows) > 1 && f.SourceTopicFilterDecision(topic).IsExcluded()
}

// routeAround returns the shortest route without this flow from origin to the place at which this flow would write topic.
func (f *Flow) routeAround(origin topology.Place, topic string, carries func(*Flow, string) bool) (Route, bool) {
	routes := f.Model.graph.Downstream(origin, func(other *Flow, topic string) (string, bool) {
		return other.TargetTopicName(topic), other != f.Whole() && carries(other, topic)
	})
	end := topology.Place{Cluster: f.Model.node(f.Target), Topic: f.TargetTopicName(topic)}
	if i := slices.IndexFunc(routes, func(r Route) bool { return r.To == end }); i >= 0 {
		return routes[i], true
	}
	return Route{}, false
}

// newestSyncedOffset returns the highest target offset in the flow's offset syncs for a source topic, or -1.
func (f *Flow) newestSyncedOffset(topic string) int64 {
	newest := int64(-1)
	for _, p := range f.Syncs.OrZero().Partitions {
		if p.Topic == topic {
			newest = max(newest, p.Newest.Downstream)
		}
	}
	return newest
}

// RouteName returns a name such as "old->new->dr".
func RouteName(r Route) string {
	aliases := []string{r.Hops[0].Flow.Source}
	for _, hop := range r.Hops {
		aliases = append(aliases, hop.Flow.Target)
	}
	return strings.Join(aliases, "->")
}
