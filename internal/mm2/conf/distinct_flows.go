package conf

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ResolveDistinctFlows is like ResolveMM2Properties, but leaves out most pairs of clusters that the file does not
// mention in either direction. Their number grows with the square of the clusters, and they only emit heartbeats with
// the settings of their two clusters. One such flow from each cluster is kept, and two into it, whose workers can collide.
func ResolveDistinctFlows(p *confdoc.Properties, v mm2.Version) (*Deployment, error) {
	if _, mayEnableAll := p.Lookup("enabled"); mayEnableAll {
		return ResolveMM2Properties(p, v)
	}
	isMentioned := mentionedPairs(p)
	idleFrom, idleInto := map[string]int{}, map[string]int{}
	return resolvePairs(p, v, func(id mm2.FlowID) bool {
		if isMentioned[id] {
			return true
		}
		idleFrom[id.Source]++
		idleInto[id.Target]++
		return idleFrom[id.Source] == 1 || idleInto[id.Target] <= 2
	})
}

// mentionedPairs returns both directions of each flow that a key may name. An alias may contain dots, so any dot may end it.
func mentionedPairs(p *confdoc.Properties) map[mm2.FlowID]bool {
	pairs := map[mm2.FlowID]bool{}
	for _, e := range p.EffectiveEntries() {
		source, rest, _ := strings.Cut(e.Key, "->")
		for i, c := range rest {
			if c == '.' {
				pairs[mm2.FlowID{Source: source, Target: rest[:i]}] = true
				pairs[mm2.FlowID{Source: rest[:i], Target: source}] = true
			}
		}
	}
	return pairs
}
