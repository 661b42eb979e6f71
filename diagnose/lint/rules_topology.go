package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findUnprefixedConflicts checks the flows that keep topic names: they must not form a ring, bring one stream to a cluster twice,
// or fill one topic from several sources.
func findUnprefixedConflicts(all *fileSet) (found problems) {
	g := all.graph()
	rings, paths := map[string]identityRing{}, map[flowPair]twoPaths{}
	for routes := range g.unprefixedRoutes {
		for _, ring := range ringsAmong(routes) {
			rings[fmt.Sprint(locationsOf(ring.flows, (*flow).location), namesOf(ring.flows...))] = ring
		}
		for _, p := range twoPathsAmong(routes) {
			if known, isKnown := paths[p.lastFlows()]; !isKnown || len(p.flows()) < len(known.flows()) {
				paths[p.lastFlows()] = p
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(rings)) {
		if canCarryOneStream(rings[key].flows) {
			found = append(found, rings[key])
		}
	}
	for _, last := range slices.SortedFunc(maps.Keys(paths), comparePairs) {
		if !paths[last].isHandedOver() {
			found = append(found, paths[last])
		}
	}
	isFanIn := func(a, b *flow) bool {
		_, isOneStream := paths[flowPair{a, b}]
		return !isOneStream && (a.Source != b.Source || !a.from.mayBe(b.from)) && !a.isAlternativeTo(b)
	}
	for _, cluster := range g.Clusters() {
		keeping := flowsWhere(g.Into(cluster), func(f *flow) bool { return f.isReplicating() && f.keepsTopicNames() })
		for _, flows := range conflictingGroups(keeping, isFanIn) {
			found = append(found, fanIn{slices.SortedFunc(slices.Values(flows), compareNames)})
		}
	}
	return found
}

// fanIn is several sources that replicate into the same topics on one target. They are sorted by name.
type fanIn struct{ flows []*flow }

func (p fanIn) describe() draft {
	f, later := p.flows[1], locationsOf(p.flows[1:], (*flow).policyLocation)
	return draft{
		slug:           slugs.IdentityFanIn,
		severity:       finding.Warning,
		at:             later[0],
		otherLocations: later[1:],
		flow:           f.Name(),
		namedFlows:     namesOf(p.flows...),
		cause: fmt.Sprintf("%s %s keep topic names and write to the same topics on %s.",
			joinWithAnd(labelsOf(p.flows...)), bothOrAll(p.flows), f.Target),
		consequence: fmt.Sprintf("Records from %s sources are mixed in one topic, and groups with the same name overwrite each "+
			"other's offsets.", bothOrAll(p.flows)),
		fixes: f.setup.textOnlyFix("Use DefaultReplicationPolicy, or make each flow replicate different topics. " + newPolicyRenames),
	}
}

// identityRing is a ring such as a->b->c->a in which no flow prefixes topic names. It begins with the flow whose name sorts first.
type identityRing struct{ flows []*flow }

// ringsAmong leaves rings of two flows to findOppositeFlows.
func ringsAmong(routes []route) (rings []identityRing) {
	for _, r := range routes {
		if flows := flowsOf(r); r.IsRing() && len(flows) > 2 {
			first := slices.Index(flows, slices.MinFunc(flows, compareNames))
			rings = append(rings, identityRing{slices.Concat(flows[first:], flows[:first])})
		}
	}
	return rings
}

func (p identityRing) describe() draft {
	last := p.flows[len(p.flows)-1]
	return draft{
		slug:           slugs.IdentityLoop,
		severity:       finding.Error,
		at:             last.policyLocation(),
		otherLocations: locationsOf(p.flows, (*flow).location),
		flow:           last.Name(),
		namedFlows:     namesOf(p.flows...),
		cause: strings.Join(labelsOf(p.flows...), ", ") + " form a cycle, keep topic names, and have overlapping topic filters. " +
			"IdentityReplicationPolicy cannot detect that a record came from another cluster.",
		consequence: "Each record is replicated in a loop forever.",
		fixes:       last.setup.textOnlyFix("Remove one of the flows, or use DefaultReplicationPolicy. " + newPolicyRenames),
	}
}

// twoPaths is one stream that reaches one topic twice. The shorter path is the first.
type twoPaths struct{ first, second []*flow }

// twoPathsAmong takes the routes of one stream, the shortest first.
func twoPathsAmong(routes []route) (found []twoPaths) {
	arrivals := map[string]int{}
	for _, r := range routes {
		arrivals[r.To.Cluster]++
	}
	// The first test is cheap, which matters for a long chain: the last one compares each flow of a route with all others.
	isIrrelevant := func(r route) bool { return arrivals[r.To.Cluster] < 2 || turnsBack(r) || isImpassable(r) }
	firstTo := map[string][]*flow{}
	for _, r := range slices.DeleteFunc(slices.Clone(routes), isIrrelevant) {
		p := twoPaths{firstTo[r.To.Cluster], flowsOf(r)}
		if p.first == nil {
			firstTo[r.To.Cluster] = p.second
		} else if last := p.lastFlows(); last.first.from.cluster != last.second.from.cluster && canCarryOneStream(p.flows()) {
			found = append(found, p)
		}
	}
	return found
}

func (p twoPaths) flows() []*flow { return slices.Concat(p.first, p.second) }

// lastFlows returns the two flows that write to the topic, sorted by position.
func (p twoPaths) lastFlows() flowPair {
	return orderedPair(p.first[len(p.first)-1], p.second[len(p.second)-1])
}

// isHandedOver reports whether a change of feed has closed the shorter path to all topics that the longer one may replicate. A change
// leaves the topics of the target's own workers to the earlier flow only because the target has them.
func (p twoPaths) isHandedOver() bool {
	filter := p.first[len(p.first)-1].topicFilter(conf.SourceConnector)
	entry := lists.FindOrZero(mm2.SplitList(filter.exclude.Value), mm2.IsClosingEntry)
	takesBothPaths := func(topic string) bool { return !mm2.HasConnectStorageName(topic) && p.mayPassSecond(topic) }
	return entry != "" && !slices.ContainsFunc(mm2.KeptTopics(entry), takesBothPaths)
}

func (p twoPaths) mayPassSecond(topic string) bool {
	return !slices.ContainsFunc(p.second, func(f *flow) bool {
		filter := f.topicFilter(conf.SourceConnector)
		return filter.err != nil || filter.Filter != nil && isRejected(filter.Filter, topic)
	})
}

// handedOverTopics returns the names that the last flow of the shorter path excludes, and that the longer path replicates.
func (p twoPaths) handedOverTopics() (names []string) {
	for _, pattern := range alternativesOf(p.first[len(p.first)-1].topicFilter(conf.SourceConnector).exclude.Value) {
		name := strings.ReplaceAll(pattern, `\`, "")
		if literalName.MatchString(pattern) && p.mayPassSecond(name) {
			names = append(names, name)
		}
	}
	return names
}

func (p twoPaths) describe() draft {
	last, labels := p.second[len(p.second)-1], labelsOf(p.flows()...) // of the longer path, whatever the order of the files
	first, second := labels[:len(p.first)], labels[len(p.first):]
	d := draft{
		slug:       slugs.RecordsArriveTwice,
		severity:   finding.Warning,
		at:         last.policyLocation(),
		flow:       last.Name(),
		namedFlows: namesOf(p.flows()...),
		cause: fmt.Sprintf("Records of %s reach the same topics on %s twice: through %s, and through %s. All of these flows keep "+
			"topic names.", p.first[0].Source, last.Target, joinWithAnd(first), joinWithAnd(second)),
		consequence: "Each record is stored twice, and both flows commit their own offsets for a group.",
		fixes: last.setup.textOnlyFix("Replicate each topic through only one of %s and %s at a time. Keep the one from the "+
			"cluster on which its producers run. A flow that starts later begins at the start of each topic, unless it is given "+
			"source offsets (MM2D-407).", first[len(first)-1], second[len(second)-1]),
	}
	// Going back to the shorter path would repeat all that the longer one has replicated.
	if names := p.handedOverTopics(); len(names) > 0 {
		earlier := first[len(first)-1]
		d.cause = fmt.Sprintf("%s leaves %s to %s, but both paths still pass other topics of %s, such as a new one. All of these "+
			"flows keep topic names.", earlier, finding.CountWithNoun(len(names), "topic"), joinWithAnd(second), p.first[0].Source)
		d.consequence = "Each record of such a topic is stored twice, and both flows commit their own offsets for a group."
		d.fixes = last.setup.textOnlyFix("Keep those exclusions. Let the topic filter of %s pass only the topics that the other path "+
			"does not replicate, or none.", earlier)
	}
	return d
}

// findPrefixedDetours finds topics that reach a cluster directly and through a third one, under two names.
func findPrefixedDetours(all *fileSet) (found problems) {
	g := all.graph()
	prefixes := func(f *flow) bool { return f.isReplicating() && f.Policy().PrefixesNames() && !f.hasTransforms() }
	for _, direct := range flowsWhere(g.flows, prefixes) {
		for first, second := range g.detoursOf(direct) {
			if !prefixes(first) || !prefixes(second) || direct.isAlternativeTo(second) || !canCarryOneStream([]*flow{direct, first}) {
				continue
			}
			if topic := topicOfDetour(direct, first, second); topic != "" {
				found = append(found, prefixedDetour{direct, first, second, topic})
				break
			}
		}
	}
	return found
}

// detoursOf yields the pairs of flows that lead from a flow's source to its target through a third cluster.
func (g *flowGraph) detoursOf(direct *flow) func(yield func(first, second *flow) bool) {
	from, to := direct.from.cluster, direct.to.cluster
	return func(yield func(first, second *flow) bool) {
		if len(g.From(from)) < 2 || len(g.Into(to)) < 2 {
			return
		}
		for _, first := range g.From(from) {
			if via := first.to.cluster; first.runs() && via != to && via != from {
				for _, second := range g.Between(via, to) {
					if !yield(first, second) {
						return
					}
				}
			}
		}
	}
}

// topicOfDetour returns a topic that takes both ways, or "".
func topicOfDetour(direct, first, second *flow) string {
	for _, topic := range slices.Concat(direct.exampleTopics(), first.exampleTopics()) {
		if direct.replicates(topic) && first.replicates(topic) && second.replicates(first.topicPrefix()+topic) {
			return topic
		}
	}
	return ""
}

// exampleTopics returns names that the flow probably replicates.
func (f *flow) exampleTopics() (names []string) {
	for _, pattern := range alternativesOf(f.topicFilter(conf.SourceConnector).include.Value) {
		names = append(names, exampleName.Replace(strings.ReplaceAll(pattern, ".*", "TOPIC")))
	}
	return names
}

// replicates reports whether the source connector is known to replicate a topic of this name.
func (f *flow) replicates(topic string) bool {
	filter := f.topicFilter(conf.SourceConnector)
	isCycle, _ := f.Policy().IsCycle(topic, f.Target)
	return filter.isCompiled() && filter.Decide(topic).Passes() && !isCycle
}

type prefixedDetour struct {
	direct, first, second *flow
	topic                 string
}

func (p prefixedDetour) describe() draft {
	labels := labelsOf(p.direct, p.first, p.second)
	d := draft{
		slug:       slugs.RecordsArriveTwice,
		severity:   finding.Info,
		at:         p.second.location(),
		flow:       p.second.Name(),
		namedFlows: namesOf(p.direct, p.first, p.second),
		cause: fmt.Sprintf("Records of %s reach %s under two names: as %s through %s, and as %s through %s and %s. A consumer that "+
			"subscribes to both gets each record twice.", p.direct.Source, p.direct.Target, p.direct.topicPrefix()+p.topic, labels[0],
			p.second.topicPrefix()+p.first.topicPrefix()+p.topic, labels[1], labels[2]),
	}
	// Towards a standby, the longer path brings the offsets of the groups that run on the cluster in between.
	if p.second.purpose().IsOptedOutOfOffsets() {
		d.severity = finding.Warning
		d.fixes = p.second.setup.textOnlyFix("Add %s to topics.exclude of %s, and keep the patterns that it has.",
			strings.ReplaceAll(p.first.topicPrefix(), ".", "[.]")+".*", labels[2])
	}
	return d
}
