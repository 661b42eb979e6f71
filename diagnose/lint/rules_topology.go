package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findFanInsAndCycles checks, in each deployment, the flows that keep topic names: several of them must not write to
// the same target topics, and they must not form a cycle.
func findFanInsAndCycles(all *fileSet) (found problems) {
	for _, s := range all.setups {
		found = slices.Concat(found, findFanIns(s), findCycles(s))
	}
	return found
}

// findFanIns reports several sources that replicate into the same topics on one target.
func findFanIns(s *setup) (found problems) {
	firstInto := map[string]*flow{}
	for _, f := range s.flows {
		if !f.runs() || !f.keepsTopicNames() {
			continue
		}
		if first := firstInto[f.Target]; first == nil {
			firstInto[f.Target] = f
		} else if mayShareTopics(first, f) {
			found = append(found, fanIn{flowPair{first, f}})
		}
	}
	return found
}

type fanIn struct{ flowPair }

func (p fanIn) describe() draft {
	f := p.second
	return draft{
		slug:     slugs.IdentityFanIn,
		severity: finding.Warning,
		at:       f.policyLocation(),
		flow:     f.Name(),
		cause:    fmt.Sprintf("%s and %s both keep topic names and write to the same topics on %s.", p.first.Name(), f.Name(), f.Target),
		consequence: "Records from both sources are mixed in one topic, and groups with the same name overwrite each other's " +
			"offsets.",
		fixes: f.setup.textOnlyFix("Use DefaultReplicationPolicy, or make each flow replicate different topics. " + newPolicyRenames),
	}
}

// maxCycleClusters limits the search for cycles, whose number grows with the factorial of the number of clusters.
const maxCycleClusters = 8

// findCycles reports cycles such as a->b->c->a in which no flow prefixes topic names, so records are replicated forever.
func findCycles(s *setup) (found problems) {
	if s.Deployment == nil || len(s.Clusters) > maxCycleClusters {
		return nil
	}
	leaving := map[string][]*flow{}
	for _, f := range s.flows {
		if f.isReplicating() && f.keepsTopicNames() && !f.hasTransforms() {
			leaving[f.Source] = append(leaving[f.Source], f)
		}
	}
	// Each cycle is found once, from the alias that sorts first. findOppositeFlows covers cycles of two flows.
	var extend func(start, cluster string, path []*flow)
	extend = func(start, cluster string, path []*flow) {
		for _, f := range leaving[cluster] {
			longer := append(slices.Clone(path), f)
			isVisited := slices.ContainsFunc(path, func(earlier *flow) bool { return earlier.Target == f.Target })
			if f.Target == start && len(longer) > 2 && allMayShareTopics(longer) {
				found = append(found, identityCycle{longer})
			} else if f.Target > start && !isVisited {
				extend(start, f.Target, longer)
			}
		}
	}
	for _, c := range s.Clusters {
		extend(c.Alias, c.Alias, nil)
	}
	return found
}

func allMayShareTopics(flows []*flow) bool {
	for i, f := range flows {
		if slices.ContainsFunc(flows[:i], func(other *flow) bool { return !mayShareTopics(f, other) }) {
			return false
		}
	}
	return true
}

type identityCycle struct{ flows []*flow }

func (p identityCycle) describe() draft {
	var names []string
	var locations []location
	for _, f := range p.flows {
		names, locations = append(names, f.Name()), append(locations, f.location())
	}
	last := p.flows[len(p.flows)-1]
	return draft{
		slug:           slugs.IdentityLoop,
		severity:       finding.Error,
		at:             last.policyLocation(),
		otherLocations: locations,
		flow:           last.Name(),
		cause: strings.Join(names, ", ") + " form a cycle, keep topic names, and have overlapping topic filters. " +
			"IdentityReplicationPolicy cannot detect that a record came from another cluster.",
		consequence: "Each record is replicated in a loop forever.",
		fixes:       last.setup.textOnlyFix("Remove one of the flows, or use DefaultReplicationPolicy. " + newPolicyRenames),
	}
}

// findAliasLoops reports two deployments that replicate in opposite directions under the same flow name, such as a->b.
// Loop prevention then fails: each flow skips the topics named b.*, but the topics that the other creates are named a.*.
func findAliasLoops(all *fileSet) (found problems) {
	for _, sameNamed := range all.flowsByName {
		if len(sameNamed) > maxSameNamedFlows {
			continue
		}
		for i, f := range sameNamed {
			linksTwoClusters := !shareAddress(f.setup.bootstrapOf(f.Source), f.setup.bootstrapOf(f.Target))
			for _, earlier := range sameNamed[:i] {
				pair := flowPair{first: earlier, second: f}
				if linksTwoClusters && f.hasOppositeAddresses(earlier) && pair.both((*flow).replicatesOwnPrefix) {
					found = append(found, aliasLoop{pair})
				}
			}
		}
	}
	return found
}

// replicatesOwnPrefix reports whether a flow replicates topics that are already prefixed with its source alias.
func (f *flow) replicatesOwnPrefix() bool {
	if !f.isReplicating() || !f.Policy().PrefixesNames() {
		return false
	}
	filter := f.topicFilter(conf.SourceConnector)
	return filter.isCompiled() && filter.Decide(f.topicPrefix()+"orders").Passes()
}

type aliasLoop struct{ flowPair }

func (p aliasLoop) describe() draft {
	f := p.second
	return draft{
		slug:           slugs.AliasLoop,
		severity:       finding.Error,
		at:             f.location(),
		otherLocations: []location{p.first.location()},
		flow:           f.Name(),
		cause: fmt.Sprintf("The two flows named %s run in opposite directions, and each calls the other cluster %s. "+
			"Neither recognizes topics that were already replicated: %[3]sorders becomes %[3]s%[3]sorders, and so on.",
			f.Name(), f.Source, f.topicPrefix()),
		consequence: "Each record is replicated back and forth forever, into more and more topics.",
		fixes:       f.setup.textOnlyFix("Give each cluster its own alias, and use the same aliases in both files."),
	}
}
