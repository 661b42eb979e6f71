package topology

import "slices"

// Place is a topic on a cluster.
type Place struct{ Cluster, Topic string }

// Route is a way that records take from one place to another.
type Route[F comparable] struct {
	From, To Place
	Hops     []Hop[F] // in the order in which the records pass them; never empty
}

// Hop is one flow of a route, with the topic's names at its two ends.
type Hop[F comparable] struct {
	Flow                     F
	SourceTopic, TargetTopic string
}

// IsRing reports whether the records arrive in the topic from which they came, and so circle for ever.
func (r Route[F]) IsRing() bool { return r.From == r.To }

// Naming takes a topic at one end of a flow. It returns the topic's name at the other end, and false if the flow does not
// replicate it.
type Naming[F comparable] func(f F, topic string) (name string, isReplicated bool)

// Downstream returns the routes on which a topic's records leave its cluster, the shortest first. targetName names a source topic
// on the target.
//
// A place that several flows write to has a route for each of them, and only the first of these is continued. A route also ends
// when it returns to a cluster that it has passed.
func (g *Graph[F]) Downstream(start Place, targetName Naming[F]) []Route[F] {
	return explore(start, func(at Place) (steps []step[F]) {
		for _, f := range g.from[at.Cluster] {
			if name, isReplicated := targetName(f, at.Topic); isReplicated {
				steps = append(steps, step[F]{Hop[F]{f, at.Topic, name}, Place{g.ends[f].Target, name}})
			}
		}
		return steps
	})
}

// Upstream returns the routes on which records arrive in a topic, by the rules of Downstream. sourceName names a target topic on
// the source.
func (g *Graph[F]) Upstream(end Place, sourceName Naming[F]) []Route[F] {
	routes := explore(end, func(at Place) (steps []step[F]) {
		for _, f := range g.into[at.Cluster] {
			if name, isReplicated := sourceName(f, at.Topic); isReplicated {
				steps = append(steps, step[F]{Hop[F]{f, name, at.Topic}, Place{g.ends[f].Source, name}})
			}
		}
		return steps
	})
	for i := range routes {
		r := &routes[i]
		r.From, r.To = r.To, r.From
		slices.Reverse(r.Hops)
	}
	return routes
}

// step is a hop, and the place at which it leaves a search.
type step[F comparable] struct {
	hop Hop[F]
	to  Place
}

// explore searches breadth first. Each place is left once, so the work grows with the topics and not with the paths.
func explore[F comparable](start Place, stepsFrom func(Place) []step[F]) (routes []Route[F]) {
	type trail struct {
		at       Place
		hops     []Hop[F]
		clusters []string
	}
	isReached := map[Place]bool{start: true}
	for queue := []trail{{at: start, clusters: []string{start.Cluster}}}; len(queue) > 0; queue = queue[1:] {
		t := queue[0]
		for _, s := range stepsFrom(t.at) {
			hops := append(slices.Clip(t.hops), s.hop)
			routes = append(routes, Route[F]{From: start, To: s.to, Hops: slices.Clone(hops)})
			if !isReached[s.to] && !slices.Contains(t.clusters, s.to.Cluster) {
				isReached[s.to] = true
				queue = append(queue, trail{s.to, hops, append(slices.Clip(t.clusters), s.to.Cluster)})
			}
		}
	}
	return routes
}
