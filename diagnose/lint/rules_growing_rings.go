package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// findGrowingRings reports rings of three or more flows in which topics get a prefix, and yet no flow recognizes them. A flow skips
// a topic only if the name has its target's alias, and the next flow may not add that: it keeps names, or uses another alias.
func findGrowingRings(all *fileSet) (found problems) {
	g := all.graph()
	type prefix struct{ cluster, alias string }
	replicating := flowsWhere(g.flows, func(f *flow) bool { return f.isReplicating() && !f.hasTransforms() })
	isAdded := map[prefix]bool{}
	for _, f := range flowsWhere(replicating, (*flow).prefixesTopicNames) {
		isAdded[prefix{f.from.cluster, f.Source}] = true
	}
	blind := topology.New(flowsWhere(replicating, func(f *flow) bool {
		return f.keepsTopicNames() || f.prefixesTopicNames() && !isAdded[prefix{f.to.cluster, f.Target}]
	}), g.EndsOf)

	isReported := map[*flow]bool{}
	for _, cluster := range blind.Clusters() {
		if len(blind.Into(cluster)) == 0 || !slices.ContainsFunc(blind.From(cluster), (*flow).prefixesTopicNames) {
			continue
		}
		anyTopic := func(*flow, string) (string, bool) { return "", true }
		for _, ring := range ringsAmong(blind.Downstream(topology.Place{Cluster: cluster}, anyTopic)) {
			last := ring.flows[len(ring.flows)-1]
			if p, grows := growthIn(ring.flows); grows && !isReported[last] {
				isReported[last], found = true, append(found, p)
			}
		}
	}
	return found
}

func (f *flow) prefixesTopicNames() bool { return f.Policy().PrefixesNames() }

// growthIn follows example topics twice around a ring. The second round shows whether a flow recognizes a prefix of the first.
func growthIn(ring []*flow) (p growingRing, grows bool) {
	afterRound := func(topic string) string {
		for _, f := range ring {
			if topic == "" || !f.replicates(topic) || slices.ContainsFunc(ring, f.isNeverRenderedWith) {
				return ""
			}
			topic = f.Policy().TargetTopicName(f.Source, topic)
		}
		return topic
	}
	for _, topic := range ring[0].exampleTopics() {
		if longer := afterRound(topic); longer != topic && afterRound(longer) != "" {
			return growingRing{ring, topic, longer}, true
		}
	}
	return growingRing{}, false
}

type growingRing struct {
	flows         []*flow
	topic, longer string
}

func (p growingRing) describe() draft {
	last, slug := p.flows[len(p.flows)-1], slugs.AliasLoop
	if slices.ContainsFunc(p.flows, (*flow).keepsTopicNames) {
		slug = slugs.IdentityLoop
	}
	return draft{
		slug:           slug,
		severity:       finding.Error,
		at:             last.location(),
		otherLocations: locationsOf(p.flows[:len(p.flows)-1], (*flow).location),
		flow:           last.Name(),
		namedFlows:     namesOf(p.flows...),
		cause: fmt.Sprintf("%s form a cycle, and none of them finds its target's alias in the topic names: %s comes back as %s, and so on.",
			strings.Join(labelsOf(p.flows...), ", "), p.topic, p.longer),
		consequence: "Each record is replicated in a loop forever, into more and more topics.",
		fixes: last.setup.textOnlyFix("Remove one of the flows. To keep all, each needs DefaultReplicationPolicy, and each cluster one " +
			"alias of its own in all files. " + newPolicyRenames),
	}
}
