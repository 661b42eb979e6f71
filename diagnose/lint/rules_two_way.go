package lint

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findOppositeFlows checks each pair of flows that replicate between the same clusters in opposite directions.
func findOppositeFlows(all *fileSet) (found problems) {
	for _, f := range flowsWhere(all.graph().flows, (*flow).runs) {
		for _, reverse := range f.reverseFlows() {
			if pair := (flowPair{first: f, second: reverse}); reverse.runs() && comparePositions(f, reverse) < 0 {
				found = append(append(found, findTwoWayGroupSync(pair)...), findTwoWayLoop(pair)...)
			}
		}
	}
	return found
}

type flowPair struct{ first, second *flow }

func orderedPair(a, b *flow) flowPair {
	if comparePositions(a, b) > 0 {
		return flowPair{first: b, second: a}
	}
	return flowPair{first: a, second: b}
}

func comparePairs(a, b flowPair) int {
	return cmp.Or(comparePositions(a.first, b.first), comparePositions(a.second, b.second))
}

func (p flowPair) names() []string { return namesOf(p.first, p.second) }

// label names both flows, as in "a->b and b->a".
func (p flowPair) label() string { return joinWithAnd(labelsOf(p.first, p.second)) }

func (p flowPair) swapped() flowPair { return flowPair{first: p.second, second: p.first} }

func (p flowPair) both(is func(*flow) bool) bool { return is(p.first) && is(p.second) }

func (p flowPair) either(is func(*flow) bool) bool { return is(p.first) || is(p.second) }

// findTwoWayGroupSync reports opposite flows that both sync offsets for the same groups. MirrorMaker 2 does not know
// which cluster is ahead, so it can rewind them (KAFKA-18995).
func findTwoWayGroupSync(pair flowPair) problems {
	if !pair.both((*flow).syncsGroupOffsets) || !pair.either((*flow).isSourceRunning) || !mayShareGroups(pair.first, pair.second) {
		return nil
	}
	if pair.first.Name() == pair.second.Name() || isAliasLoop(pair) {
		return nil // the advice names the clusters by their aliases, so those have to agree first
	}
	return problems{twoWayGroupSync{pair}}
}

type twoWayGroupSync struct{ flowPair }

func (p twoWayGroupSync) describe() draft {
	at, other := p.first.groupOffsetSync().location(), p.second.groupOffsetSync().location()
	if p.first.setup == p.second.setup && other.line < at.line {
		at, other = other, at
	}
	key := cmp.Or(p.second.providerKeys()[mm2.KeySyncGroupOffsetsEnabled], mm2.KeySyncGroupOffsetsEnabled)
	turnOff := func(f *flow) string {
		if f.setup.mode == mm2.ModeDedicated {
			return f.Name() + "." + key + " = false" // without a prefix, it would stop both directions
		}
		return key + " = false for " + f.Name()
	}
	generations := func(f *flow) mm2.TranslationGenerationSet {
		return mm2.ExactVersionRange(f.setup.version).Generations()
	}
	overwrite := mm2.OverwriteByTwoWaySync(p.first.Policy(), p.second.Policy(), generations(p.first)|generations(p.second))
	return draft{
		slug:           slugs.TwoWayGroupSync,
		severity:       finding.Warning,
		at:             at,
		otherLocations: []location{other},
		flow:           p.first.Name(),
		namedFlows:     p.names(),
		bugs:           []string{"KAFKA-18995"},
		cause: fmt.Sprintf("%s sync the offsets of the same groups, and MirrorMaker 2 does not know which cluster is ahead "+
			"(KAFKA-18995, open). %s", p.label(),
			finding.DescribeTwoWayOverwrite(overwrite, p.first.topicPrefix()+"TOPIC", p.first.Target)),
		consequence: "Such a group skips records, or consumes them again.",
		fixes: p.second.setup.textOnlyFix("Sync group offsets in one direction only. While the groups run on %s, set %s. "+
			"While they run on %s, set %s instead.", p.first.Source, turnOff(p.second), p.second.Source, turnOff(p.first)),
	}
}

// findTwoWayLoop reports opposite flows that replicate each other's records. Only the alias in a topic's name tells
// MirrorMaker 2 where a record came from. If there is no loop, the result is an info finding that says what prevents
// one.
func findTwoWayLoop(pair flowPair) problems {
	if pair.both((*flow).keepsTopicNames) && mayShareTopics(pair.first, pair.second) {
		return problems{identityLoop{pair}}
	}
	for _, p := range []flowPair{pair, pair.swapped()} {
		if topic := findGrowingTopic(p.first, p.second); topic != "" {
			return problems{mixedPolicyLoop{keeping: p.first, prefixing: p.second, topic: topic}}
		}
	}
	if isAliasLoop(pair) {
		return problems{aliasLoop{pair}}
	}
	if pair.first.setup != pair.second.setup && !pair.both((*flow).isSourceRunning) {
		return nil // a deployment that is kept ready for failback
	}
	return problems{twoWayFlows{pair}}
}

// findGrowingTopic returns a topic that loops between a flow that keeps topic names and one that prefixes them, or "".
// The topic orders becomes b.orders, is replicated back unchanged, becomes b.b.orders, and so on.
func findGrowingTopic(keeping, prefixing *flow) string {
	if !keeping.keepsTopicNames() || !prefixing.HasComponent(conf.SourceConnector) || !prefixing.Policy().PrefixesNames() {
		return ""
	}
	back, forth := keeping.topicFilter(conf.SourceConnector), prefixing.topicFilter(conf.SourceConnector)
	if keeping.hasTransforms() || prefixing.hasTransforms() || !back.isCompiled() || !forth.isCompiled() {
		return ""
	}
	topics, isPlain := includedNames(forth.Filter)
	if !isPlain {
		topics = []string{"x"}
	}
	for _, topic := range topics {
		remote := prefixing.topicPrefix() + topic
		if forth.Decide(topic).Passes() && back.Decide(remote).Passes() && forth.Decide(remote).Passes() {
			return topic
		}
	}
	return ""
}

func (f *flow) topicPrefix() string { return f.Source + f.Policy().Separator }

type identityLoop struct{ flowPair }

func (p identityLoop) describe() draft {
	const blindPolicy = "IdentityReplicationPolicy cannot detect that a record came from the other cluster."
	severity, detail := finding.Error, ". "+blindPolicy
	switch {
	case p.either((*flow).hasTransforms):
		severity, detail = finding.Info, ". Only their transforms can prevent a replication loop, by dropping records."
	case !p.both((*flow).isSourceRunning):
		severity, detail = finding.Warning, "; one of them is paused or stopped. Once both run, records loop: "+blindPolicy
	}
	return draft{
		slug:           slugs.IdentityLoop,
		severity:       severity,
		at:             p.second.policyLocation(),
		otherLocations: []location{p.first.location()},
		flow:           p.second.Name(),
		namedFlows:     p.names(),
		cause:          fmt.Sprintf("%s both keep topic names, and their topic filters overlap%s", p.label(), detail),
		consequence:    "Each record is replicated back and forth forever.",
		fixes:          p.second.setup.textOnlyFix("Replicate each topic in one direction only, or use DefaultReplicationPolicy. " + newPolicyRenames),
	}
}

type mixedPolicyLoop struct {
	keeping, prefixing *flow
	topic              string
}

func (p mixedPolicyLoop) describe() draft {
	prefix := p.prefixing.topicPrefix()
	return draft{
		slug:           slugs.IdentityLoop,
		severity:       finding.Error,
		at:             p.keeping.policyLocation(),
		otherLocations: []location{p.prefixing.location()},
		flow:           p.keeping.Name(),
		namedFlows:     namesOf(p.keeping, p.prefixing),
		cause: fmt.Sprintf("%s keeps topic names, and %s adds the prefix %s. The prefixed topics come back through %s under "+
			"their new names and are replicated again: %s, %s, and so on.",
			p.keeping.Name(), p.prefixing.Name(), prefix, p.keeping.Name(), prefix+p.topic, prefix+prefix+p.topic),
		consequence: "Each record is replicated back and forth forever, into more and more topics.",
		fixes: p.keeping.setup.textOnlyFix("Use the same replication policy for both flows; with IdentityReplicationPolicy, " +
			"replicate each topic in one direction only."),
	}
}

// isAliasLoop reports whether opposite flows that prefix topic names fail to recognize each other's topics. A flow skips the topics
// that have its target's alias in their names, which works only if the other flow calls that cluster the same.
func isAliasLoop(pair flowPair) bool {
	if !pair.both(func(f *flow) bool { return f.isReplicating() && f.Policy().PrefixesNames() }) {
		return false
	}
	takesBack := func(f, other *flow) bool {
		return f.Target != other.Source && f.replicates(other.topicPrefix()+f.topicPrefix()+"orders")
	}
	return takesBack(pair.first, pair.second) && takesBack(pair.second, pair.first)
}

type aliasLoop struct{ flowPair }

func (p aliasLoop) describe() draft {
	f := p.second
	mistake := fmt.Sprintf("The two flows named %s run in opposite directions, and each calls the other cluster %s.", f.Name(), f.Source)
	if f.Name() != p.first.Name() {
		mistake = p.label() + " run in opposite directions between the same clusters, under different aliases."
	}
	return draft{
		slug:           slugs.AliasLoop,
		severity:       finding.Error,
		at:             f.location(),
		otherLocations: []location{p.first.location()},
		flow:           f.Name(),
		cause: fmt.Sprintf("%s Neither recognizes topics that were already replicated: %[2]sorders becomes %[3]s%[2]sorders, and so on.",
			mistake, p.first.topicPrefix(), f.topicPrefix()),
		consequence: "Each record is replicated back and forth forever, into more and more topics.",
		fixes:       f.setup.textOnlyFix("Give each cluster its own alias, and use the same aliases in both files."),
	}
}

type twoWayFlows struct{ flowPair }

func (p twoWayFlows) describe() draft {
	keepsNames := func(f *flow) bool { return f.Policy().KeepsNames() }
	protection := "Whether records loop depends on how the replication policy names topics"
	switch {
	case p.both((*flow).prefixesTopicNames):
		protection = "DefaultReplicationPolicy prevents replication loops"
	case p.both(keepsNames):
		protection = "Only their topic filters prevent a replication loop"
	case p.either(keepsNames):
		protection = "Their replication policies differ, and only their topic filters prevent a replication loop"
	}
	at := p.second.location()
	if p.second.setup.mode == mm2.ModeDedicated {
		at = p.second.enabledSetting().location()
	}
	return draft{
		slug:       slugs.TwoWayFlows,
		severity:   finding.Info,
		at:         at,
		flow:       p.second.Name(),
		namedFlows: p.names(),
		cause: fmt.Sprintf("%s are both enabled. %s; for failback, offsets on target topics are translated only by "+
			"tools (MM2D-216).", p.label(), protection),
	}
}
