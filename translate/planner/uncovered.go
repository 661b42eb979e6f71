package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// These problems are topics and groups that match a pattern of --topic or --group, and yet are not in the plan.
type (
	unreplicatedTopics struct {
		pattern string
		topics  []string
		first   topicRoute
	}
	topicsOfFilteredGroups struct {
		pattern        string
		topics, groups []string
	}
	unconsumedTopics struct {
		pattern string
		topics  []string
	}
	groupInUnreplicatedTopics struct {
		pattern string
		topics  []string
		first   topicRoute
	}
	groupOutOfScope struct {
		pattern   string
		exclusion exclusion
	}
)

// topicRoute is a source topic with the route that shows why it is not replicated.
type topicRoute struct {
	topic string
	route route
}

// reportMatchesOutsidePlan warns of what was asked for and is not planned. That is an error if the plan has none of the
// committed offsets that a pattern matches.
func (p *drafter) reportMatchesOutsidePlan() {
	if p.sel.selectsAll() || p.sel.givesOffsets() {
		return
	}

	groups, topics := map[string]bool{}, p.draft.sourceTopics()
	for _, g := range p.draft.groups {
		groups[g.group.Group] = true
	}

	for _, pattern := range p.sel.Topics {
		p.reportUncoveredTopics(pattern, topics)
	}
	for _, pattern := range p.sel.Groups {
		// Skip the check where it can find nothing, since --group may be given for thousands of groups.
		if mayBeUncovered := !groups[pattern] || len(p.dropped) > 0; mayBeUncovered && !p.isOptional(pattern) {
			p.reportUncoveredGroups(pattern, groups)
		}
	}
}

// reportUncoveredTopics reports the source topics that match a --topic pattern but are not in planned. Such a topic is
// not replicated, or is consumed only by groups that the group filter excludes, or by no selected group. The last case
// is reported only if the pattern matches no planned topic.
func (p *drafter) reportUncoveredTopics(pattern string, planned map[string]bool) {
	isNamed := flow.NameFilterOf(pattern)
	getsNothing := !slices.ContainsFunc(slices.Collect(maps.Keys(planned)), isNamed)

	var unreplicated, unconsumed []string
	for _, t := range p.from.Topics.OrZero() {
		switch {
		case !isNamed(t.Name), planned[t.Name]:
		case t.Name != pattern && p.flow.IsKafkaOrMM2InternalTopic(t.Name):
		case slices.Contains(p.unpaired, t.Name): // reported by reportContentMatching
		case !p.sel.pairsByContent() && !p.hasTargetTopic(t.Name):
			unreplicated = append(unreplicated, t.Name)
		default:
			unconsumed = append(unconsumed, t.Name)
		}
	}

	if len(unreplicated) > 0 {
		p.draft.reportOmission(unreplicatedTopics{pattern, unreplicated, p.routeOfFirst(unreplicated)}, getsNothing)
	}
	if len(unconsumed) == 0 {
		return
	}
	if groups := p.filteredGroupsConsuming(unconsumed); len(groups) > 0 {
		p.draft.reportOmission(topicsOfFilteredGroups{pattern, unconsumed, groups}, getsNothing)
	} else if getsNothing {
		p.draft.warn(unconsumedTopics{pattern, unconsumed})
	}
}

// hasTargetTopic reports whether a source topic maps to a target topic that is not known to be missing.
func (p *drafter) hasTargetTopic(topic string) bool {
	r := p.route(topic)
	return r.hasTarget() && !p.to.LookupTopic(r.target).Absent()
}

// routeOfFirst returns the alphabetically first topic with its route, as the example for a message.
func (p *drafter) routeOfFirst(topics []string) topicRoute {
	first := slices.Min(topics)
	return topicRoute{first, p.route(first)}
}

// filteredGroupsConsuming returns the groups that MirrorMaker 2's filter excludes, and that may have offsets in
// the topics.
func (p *drafter) filteredGroupsConsuming(topics []string) (ids []string) {
	isAsked := lists.Set(topics)
	isInAskedTopic := func(o snapshot.CommittedOffset) bool { return isAsked[o.Topic] }
	for _, id := range p.excluded(filteredGroup, groupFilteredByDefault) {
		if g := p.from.Group(id); g != nil && (g.Offsets.Unknown() || slices.ContainsFunc(g.Offsets.OrZero(), isInAskedTopic)) {
			ids = append(ids, id)
		}
	}
	return ids
}

// reportUncoveredGroups reports the unreplicated topics in which the groups that match a --group pattern have offsets.
// If there are none, and the pattern matches no planned group, it reports why the matching groups were excluded.
func (p *drafter) reportUncoveredGroups(pattern string, planned map[string]bool) {
	isNamed := flow.NameFilterOf(pattern)
	getsNothing := !slices.ContainsFunc(slices.Collect(maps.Keys(planned)), isNamed)

	var topics []string
	for topic, groups := range p.dropped {
		isUnreported := func(id string) bool { return isNamed(id) && !p.isLacked[groupTopic{id, topic}] }
		if slices.ContainsFunc(groups, isUnreported) {
			topics = append(topics, topic)
		}
	}

	isReportedAsUnpaired := p.sel.pairsByContent() && (!getsNothing || len(planned) == 0)
	switch {
	case len(topics) > 0 && !isReportedAsUnpaired:
		p.draft.reportOmission(groupInUnreplicatedTopics{pattern, topics, p.routeOfFirst(topics)}, getsNothing)
	case len(topics) == 0 && getsNothing:
		for _, e := range p.exclusionsAsListed() {
			if slices.ContainsFunc(p.exclusions[e], isNamed) {
				// The other groups have nothing to translate, or are not meant to move.
				isOfWrongType := e.kind == nonConsumerGroup
				p.draft.reportOmission(groupOutOfScope{pattern, e}, isOfWrongType)
			}
		}
	}
}
