package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// lastWithWideInternalNames is the last release that treats every topic whose name ends in ".internal" or "-internal"
// as internal, and so never replicates it. Kafka 4.0 narrowed that rule (KIP-1074).
var lastWithWideInternalNames = mm2.V(3, 9, 1)

// isInternalIn reports whether the flow's replication policy is known to treat the topic as internal in release v.
func (f *flow) isInternalIn(topic string, v mm2.Version) bool {
	isInternal, isKnown := f.Policy().IsInternal(topic, v)
	return isInternal && isKnown
}

// isAlwaysInternal reports whether a topic is internal in every release. That holds with a custom replication policy
// too, which is not meant to replicate such topics either.
func (f *flow) isAlwaysInternal(topic string) bool {
	isInternal, _ := f.Policy().IsInternal(topic, mm2.Version{})
	return isInternal
}

// findListedInternalTopics reports topics that the topics setting names, but that the replication policy treats as
// internal. The policy is asked after the filters, so no topics.exclude lets them through.
func findListedInternalTopics(f *flow) problems {
	include := f.topicFilter(conf.SourceConnector).include
	if !include.isValid {
		return nil
	}
	var always, before4 []string
	for _, pattern := range alternativesOf(include.Value) {
		switch topic := exampleName.Replace(pattern); {
		case strings.ContainsAny(pattern, "*+") || !legalTopicName.MatchString(topic):
		case f.isAlwaysInternal(topic):
			always = append(always, topic)
		case f.isInternalIn(topic, cmp.Or(f.setup.version, lastWithWideInternalNames)):
			before4 = append(before4, topic)
		}
	}
	switch {
	case len(before4) > 0:
		return problems{listedInternalTopics{include: include, topics: before4, dependsOnRelease: true}}
	case len(always) > 0:
		return problems{listedInternalTopics{include: include, topics: always}}
	}
	return nil
}

type listedInternalTopics struct {
	include          setting
	topics           []string
	dependsOnRelease bool
}

func (p listedInternalTopics) describe() draft {
	f, names := p.include.flow, printable(strings.Join(p.topics, ", "))
	d := draft{slug: slugs.GroupTopicFilteredOut, severity: finding.Warning, at: p.include.location(), flow: f.Name()}
	if p.dependsOnRelease {
		d.cause = fmt.Sprintf(`The list names %s, but up to 3.9 MirrorMaker 2 treats a topic whose name ends in "internal" `+
			"as its own and never replicates it, regardless of the filters (KIP-1074).", names)
		d.consequence = "With such a version, neither its records nor its offsets reach " + f.Target + "."
		d.fixes = f.setup.textOnlyFix("Run MirrorMaker 2 4.0 or later, with a topics.exclude that does not match the " +
			"topic, or use another topic name.")
		return d
	}
	d.cause = fmt.Sprintf("The list names %s, but MirrorMaker 2 never replicates internal topics, regardless of the "+
		"filters. Group offsets are replicated through checkpoints.", names)
	d.fixes = f.setup.textOnlyFix("Remove %s from the list.", names)
	isListed := func(pattern string) bool { return slices.Contains(p.topics, exampleName.Replace(pattern)) }
	if shorter := p.include.withoutElements(isListed); shorter.value != "" && !strings.Contains(p.include.Value, "|") {
		d.fixes = f.setup.fixBy(shorter, "%s", d.fixes[0].text)
	}
	return d
}
