package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// These problems are names and patterns that match nothing, and so are probably misspelt.
type (
	noSuchGroup    struct{ pattern string }
	noSuchTopic    struct{ pattern string }
	unusedGroupMap struct{ group string }
	unusedTopicMap struct{ topic string }
)

// validateMaps rejects --group-map and --topic-map entries for unknown groups or topics: a typo would commit offsets under
// the wrong name.
func (p *drafter) validateMaps() error {
	if p.sel.SourceLost {
		return nil // the source's groups and topics cannot be listed
	}

	areAllGroupsListed := p.from.Groups().Known() && p.from.GroupsComplete.OrZero()
	for _, id := range slices.Sorted(maps.Keys(p.sel.GroupMap)) {
		if areAllGroupsListed && p.from.Group(id) == nil {
			return p.unknownMappedGroupError(id)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(p.sel.TopicMap)) {
		switch {
		case p.from.LookupTopic(topic).Absent():
			return p.unknownMappedTopicError(topic)
		case p.sel.pairsByContent() && p.to.LookupTopic(p.sel.TopicMap[topic]).Absent():
			return p.unknownMappedTargetError(topic)
		}
	}
	return nil
}

// reportNoSuchGroups adds a finding for each --group pattern that matches none of the existing groups.
func (p *drafter) reportNoSuchGroups(existing map[string]bool) {
	ids := slices.Collect(maps.Keys(existing))
	for _, pattern := range p.sel.Groups {
		if !existing[pattern] && !p.isOptional(pattern) && !slices.ContainsFunc(ids, flow.NameFilterOf(pattern)) {
			p.draft.report(noSuchGroup{pattern})
		}
	}
}

// reportNoSuchTopics adds a finding for each --topic pattern that matches no source topic. It does nothing if the
// source's topics are unknown, or the offsets come from --from-file.
func (p *drafter) reportNoSuchTopics() {
	topics, areListed := p.from.Topics.Value()
	if !areListed || p.sel.SourceLost || len(p.sel.Overrides) > 0 {
		return
	}
	for _, pattern := range p.sel.Topics {
		matches := flow.NameFilterOf(pattern)
		if !slices.ContainsFunc(topics, func(t snapshot.Topic) bool { return matches(t.Name) }) {
			p.draft.report(noSuchTopic{pattern})
		}
	}
}

// reportUnusedMaps adds a finding for each --group-map or --topic-map entry that applies to nothing in the plan. An
// entry for an existing group that --group does not select is not reported.
func (p *drafter) reportUnusedMaps() {
	groups, topics := map[string]bool{}, p.draft.sourceTopics()
	for _, g := range p.draft.groups {
		groups[g.group.Group], groups[g.group.TargetGroup] = true, true
	}
	for _, id := range slices.Sorted(maps.Keys(p.sel.GroupMap)) {
		isUnselected := len(p.sel.Groups) > 0 && p.from.Group(id) != nil
		if !groups[id] && !isUnselected {
			p.draft.report(unusedGroupMap{id})
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(p.sel.TopicMap)) {
		if !topics[topic] {
			p.draft.report(unusedTopicMap{topic})
		}
	}
}

// sourceTopics returns the set of source topics in which any group of the draft has an offset.
func (d *Draft) sourceTopics() map[string]bool {
	topics := map[string]bool{}
	for x := range d.rows {
		topics[x.row.Topic] = true
	}
	return topics
}
