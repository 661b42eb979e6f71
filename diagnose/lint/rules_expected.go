package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findUnmetExpectations reports expected topics and groups that the flow does not replicate.
func findUnmetExpectations(f *flow) (found problems) {
	expect, version := f.expectations(), f.setup.version
	if f.HasComponent(conf.CheckpointConnector) {
		for _, group := range withoutGlobs(expect.Groups) {
			if expect.AppliesToGroup(group) {
				found = append(found, checkPassesFilter(f.groupFilter(), group)...)
			}
		}
	}
	if !f.HasComponent(conf.SourceConnector) {
		return found
	}
	filter := f.topicFilter(conf.SourceConnector)
	for _, topic := range withoutGlobs(expect.Topics) {
		if !expect.AppliesToTopic(topic) {
			continue
		}
		if f.isInternalIn(topic, version) {
			found = append(found, expectedInternalTopic{include: filter.include, topic: topic, isCertain: true})
			continue
		}
		if version.IsZero() && f.isInternalIn(topic, lastWithWideInternalNames) {
			found = append(found, expectedInternalTopic{include: filter.include, topic: topic})
		}
		found = append(found, checkPassesFilter(filter, topic)...)
	}
	return found
}

// withoutGlobs drops the glob patterns, which cannot be expanded without a cluster.
func withoutGlobs(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return strings.ContainsAny(name, "*?") })
}

func checkPassesFilter(filter nameFilter, name string) problems {
	if !filter.isKnown() || !isRejected(filter.Filter, name) {
		return nil
	}
	return problems{expectedButFiltered{filter, name, filter.Decide(name)}}
}

// locationFor returns the setting's location with a topic or group name appended to its key. Findings with the same
// line and key count as duplicates, so only one name would be reported otherwise.
func (s setting) locationFor(name string) location {
	at := s.location()
	return at.withKey(at.key + " (" + name + ")")
}

type expectedInternalTopic struct {
	include   setting
	topic     string
	isCertain bool // false if it depends on the release, and that is unknown
}

func (p expectedInternalTopic) describe() draft {
	f := p.include.flow
	who, advice := "MirrorMaker 2", "Use a different topic name."
	if !f.isInternalIn(p.topic, mm2.NarrowInternalNames.Since) {
		who, advice = "MirrorMaker 2 up to 3.9", "Use a different topic name, or run MirrorMaker 2 4.0 or later."
	}
	return draft{
		slug:     slugs.TopicNotReplicated,
		severity: warningIf(!p.isCertain),
		at:       p.include.locationFor(p.topic),
		flow:     f.Name(),
		cause: fmt.Sprintf("Topic %s is expected to be replicated, but %s treats it as an internal topic because of its "+
			"name, regardless of the filters.", p.topic, who),
		consequence: "It is never replicated.",
		fixes:       textFix(f.setup.mode, advice),
	}
}

type expectedButFiltered struct {
	filter   nameFilter
	name     string
	decision mm2.FilterDecision
}

func (p expectedButFiltered) describe() draft {
	list := p.filter.include
	if p.decision.Verdict == mm2.Excluded {
		list = p.filter.exclude
	}
	by := list.key + " = " + printable(list.Value)
	fixes := list.flow.setup.textOnlyFix("Change %s so that %s is included.", list.writtenKey(), p.name)
	if p.decision.Verdict == mm2.Excluded && p.filter.kind == topicNames && !list.flow.Policy().PrefixesNames() {
		fixes = p.filter.removeExclusionFix(p.name)
	}
	if p.decision.Verdict == mm2.Excluded && p.filter.preventsLoop(p.name) {
		fixes = list.flow.setup.textOnlyFix("Keep the exclusion while the opposite flow replicates %s under the same "+
			"name: removing it would start an endless replication loop.", p.name)
	}
	if list.IsDefault() {
		by = "the default " + by
		if p.filter.kind == groupNames && p.decision.Pattern != "" {
			others := slices.DeleteFunc(mm2.SplitList(list.Value), func(pattern string) bool { return pattern == p.decision.Pattern })
			fixes = list.addFix(strings.Join(others, ", "))
		}
	}
	return draft{
		slug:        p.filter.kind.filteredOutSlug(),
		severity:    warningIf(p.awaitsTurnaround()),
		at:          list.locationFor(p.name),
		flow:        list.flow.Name(),
		cause:       fmt.Sprintf("The %s %s is expected to be replicated, but %s filters it out.", p.filter.kind, p.name, by),
		consequence: "Its offsets are not replicated to the target.",
		fixes:       fixes,
	}
}

// awaitsTurnaround reports whether a topic's producers have returned, while the return flow that kept its name is still
// enabled. The exclusion can only be lifted after that flow has got its own, so this configuration must be deployable.
func (p expectedButFiltered) awaitsTurnaround() bool {
	f := p.filter.include.flow
	moves := f.expectations().moves
	hasReturned := p.filter.kind == topicNames && len(moves.Returned) > 0 && slices.Contains(moves.ProducedOnSource, p.name)
	return hasReturned && slices.ContainsFunc(f.reverseFlows(), func(back *flow) bool { return back.runs() && back.keepsTopicNames() })
}

// findUnusableActiveSide reports an `expect.activeSide` that is no cluster's alias, or not the source of an enabled flow.
func findUnusableActiveSide(s *setup) problems {
	active := s.files.opts.Expect.ActiveCluster
	if active == "" || len(s.flows) == 0 || s.files.opts.separateFile != "" {
		return nil
	}
	if !slices.ContainsFunc(s.files.setups, func(other *setup) bool { return other.hasAlias(active) }) {
		return problems{unknownActiveSide{flow: s.flows[0], alias: active}}
	}
	fromActive := slices.DeleteFunc(slices.Clone(s.flows), func(f *flow) bool { return f.Source != active })
	runsOrIsNeedless := func(f *flow) bool {
		expect := f.expectations()
		return f.runs() || expect.AreAllAmong(expect.moves.OnTarget)
	}
	if len(fromActive) == 0 || s.isPartial() || slices.ContainsFunc(fromActive, runsOrIsNeedless) {
		return nil
	}
	return problems{activeSideNotReplicated{fromActive[0]}}
}

func (s *setup) hasAlias(alias string) bool {
	return slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Source == alias || f.Target == alias })
}

type unknownActiveSide struct {
	flow  *flow
	alias string
}

func (p unknownActiveSide) describe() draft {
	return draft{
		slug:        slugs.UnknownAliasInFlow,
		severity:    finding.Warning,
		at:          p.flow.location().withKey("activeSide"),
		cause:       fmt.Sprintf("`expect` has activeSide: %s, but no cluster in these files has that alias.", printable(p.alias)),
		consequence: "None of the expectations are checked.",
		fixes:       p.flow.setup.textOnlyFix("Use the alias of the cluster where the consumers run, such as %s.", p.flow.Source),
	}
}

type activeSideNotReplicated struct{ disabled *flow }

func (p activeSideNotReplicated) describe() draft {
	f := p.disabled
	return draft{
		slug:     slugs.FlowNotEnabled,
		severity: finding.Error,
		at:       f.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("Consumers are expected to run on %s, but no flow replicates from it, so their offsets are not "+
			"available on any other cluster after a failover.", f.Source),
		consequence: "Nothing is replicated from " + f.Source + ".",
		fixes:       f.enabledSetting().addFix("true"),
	}
}
