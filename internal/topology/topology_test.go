package topology

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// graphOf takes flows such as "a->b".
func graphOf(flows ...string) *Graph[string] {
	return New(flows, func(f string) Ends {
		source, target, _ := strings.Cut(f, "->")
		return Ends{source, target}
	})
}

func keepName(_, topic string) (string, bool) { return topic, true }

func addPrefix(f, topic string) (string, bool) {
	source, target, _ := strings.Cut(f, "->")
	return source + "." + topic, !slices.Contains(strings.Split(topic, "."), target)
}

func removePrefix(f, topic string) (string, bool) {
	source, _, _ := strings.Cut(f, "->")
	return strings.CutPrefix(topic, source+".")
}

func describe(routes []Route[string]) string {
	var lines []string
	for _, r := range routes {
		line := r.From.Cluster + "/" + r.From.Topic
		for _, h := range r.Hops {
			line += " " + h.Flow + "/" + h.TargetTopic
		}
		if r.IsRing() {
			line += " (ring)"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

func TestDownstream(t *testing.T) {
	for name, c := range map[string]struct {
		flows  string
		naming Naming[string]
		want   string
	}{
		"chain":                   {"b->c a->b", addPrefix, "a/t a->b/a.t; a/t a->b/a.t b->c/b.a.t"},
		"two names on a cluster":  {"a->b a->c b->c", addPrefix, "a/t a->b/a.t; a/t a->c/a.t; a/t a->b/a.t b->c/b.a.t"},
		"two paths into a topic":  {"a->b a->c b->c", keepName, "a/t a->b/t; a/t a->c/t; a/t a->b/t b->c/t"},
		"ring":                    {"a->b b->c c->a", keepName, "a/t a->b/t; a/t a->b/t b->c/t; a/t a->b/t b->c/t c->a/t (ring)"},
		"ring that prefixes stop": {"a->b b->a", addPrefix, "a/t a->b/a.t"},
		"no flow leaves":          {"b->a", keepName, ""},
	} {
		if got := describe(graphOf(strings.Fields(c.flows)...).Downstream(Place{"a", "t"}, c.naming)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestUpstream(t *testing.T) {
	got := describe(graphOf("a->b", "a->c", "b->c").Upstream(Place{"c", "b.a.t"}, removePrefix))
	if want := "b/a.t b->c/b.a.t; a/t a->b/a.t b->c/b.a.t"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestNeighbors(t *testing.T) {
	g := graphOf("us->hub", "hub->eu", "eu->hub")
	got := fmt.Sprint(g.Clusters(), g.Into("hub"), g.From("hub"), g.Between("hub", "eu"), g.Between("eu", "us"))
	if want := "[eu hub us] [eu->hub us->hub] [hub->eu] [hub->eu] []"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestFullMeshHasOneRouteForEachFlowInAnyOrder(t *testing.T) {
	var flows []string
	for source := range 20 {
		for target := range 20 {
			if source != target {
				flows = append(flows, fmt.Sprintf("%d->%d", source, target))
			}
		}
	}
	want := graphOf(flows...).Downstream(Place{"0", "t"}, keepName)
	if len(want) != len(flows) {
		t.Fatalf("%d routes for %d flows", len(want), len(flows))
	}
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(flows), func(i, j int) { flows[i], flows[j] = flows[j], flows[i] })
	if got := graphOf(flows...).Downstream(Place{"0", "t"}, keepName); describe(got) != describe(want) {
		t.Error("the order of the flows has changed the routes")
	}
}
