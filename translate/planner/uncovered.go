package planner

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	excludedByFilter             = "excluded by groups or groups.exclude"
	excludedByDefault            = "excluded by the default value of groups.exclude"
	excludedAsResident           = "groups that live on the target"
	excludedAsStreams            = "streams groups, which --include-streams adds"
	excludedWithoutStoredOffsets = "excluded when the state file was written, so it has no offsets for them"
	excludedWithoutTarget        = "topics without a target topic on "
)

func (p *drafter) byContentHint() string {
	if p.sel.TargetCandidates != nil || p.sel.SourceLost || p.sel.Reverse {
		return ""
	}
	return ". If another tool replicates the topic, translate --by-content finds the target topic by its records"
}

// reportMatchesOutsidePlan warns of topics and groups that match --topic or --group but are not in the plan. It reports an error instead if the plan
// has none of the committed offsets that a pattern matches.
func (p *drafter) reportMatchesOutsidePlan() {
	if len(p.sel.Topics)+len(p.sel.Groups) == 0 || len(p.sel.Overrides)+len(p.sel.GrouplessOffsets) > 0 {
		return
	}
	groups, topics := map[string]bool{}, map[string]bool{}
	for _, g := range p.draft.groups {
		groups[g.group.Group] = true
		for _, x := range g.rows {
			topics[x.row.Topic] = true
		}
	}
	for _, pattern := range p.sel.Topics {
		p.reportUncoveredTopics(pattern, topics)
	}
	for _, pattern := range p.sel.Groups {
		// Skip the check where it can find nothing, since --group may be given for thousands of groups.
		if !groups[pattern] || len(p.dropped) > 0 {
			p.reportUncoveredGroups(pattern, groups)
		}
	}
}

func (p *drafter) addUncoveredFinding(isError bool, because, next string) {
	r := &plan.Refusal{Code: codes.Untranslatable, Slug: slugs.NotCovered, Reason: because, Fix: next}
	if isError {
		p.draft.findings = append(p.draft.findings, p.draft.finding(r))
	} else {
		p.draft.warn(r)
	}
}

func (p *drafter) reportUncoveredTopics(pattern string, planned map[string]bool) {
	isNamed := matcherOf([]string{pattern})
	getsNothing := !slices.ContainsFunc(slices.Collect(maps.Keys(planned)), isNamed)
	var unmirrored, unread []string
	for _, t := range p.from.Topics.ValueOr(nil) {
		switch {
		case !isNamed(t.Name) || planned[t.Name] || t.Name != pattern && p.flow.IsKafkaOrMM2InternalTopic(t.Name):
		case slices.Contains(p.unpaired, t.Name): // reported by reportContentMatching
		case p.sel.TargetCandidates == nil && p.whyNotReplicated(t.Name) != "":
			unmirrored = append(unmirrored, t.Name)
		default:
			unread = append(unread, t.Name)
		}
	}
	if len(unmirrored) > 0 {
		names := abbreviatedList(unmirrored)
		p.addUncoveredFinding(getsNothing, fmt.Sprintf("--topic %s: offsets in %s are not translated: %s", pattern, names, p.whyNotReplicated(unmirrored[0])), p.unreplicatedTopicHint(unmirrored[0]))
	}
	if len(unread) == 0 {
		return
	}
	if groups := p.filteredGroupsConsuming(unread); len(groups) > 0 {
		p.addUncoveredFinding(getsNothing, fmt.Sprintf("--topic %s: offsets in %s are not translated: the group filter of %s excludes %s", pattern, abbreviatedList(unread), p.flow.Name(), abbreviatedList(groups)),
			"select the groups with --group, or use --all-groups")
	} else if getsNothing {
		p.addUncoveredFinding(false, fmt.Sprintf("--topic %s: none of the selected groups has a committed offset in %s on %s", pattern, abbreviatedList(unread), p.from.Alias),
			"-v lists the excluded groups; --position translates an offset that belongs to no group")
	}
}

// filteredGroupsConsuming returns the groups excluded by MirrorMaker 2's group filter that may have committed offsets in the topics.
func (p *drafter) filteredGroupsConsuming(topics []string) []string {
	isAsked := map[string]bool{}
	for _, topic := range topics {
		isAsked[topic] = true
	}
	return slices.DeleteFunc(slices.Concat(p.exclusions[excludedByFilter], p.exclusions[excludedByDefault]), func(id string) bool {
		g := p.from.Group(id)
		return g == nil || !g.Offsets.Unknown() && !slices.ContainsFunc(g.Offsets.ValueOr(nil), func(o snapshot.CommittedOffset) bool { return isAsked[o.Topic] })
	})
}

func (p *drafter) reportUncoveredGroups(pattern string, planned map[string]bool) {
	isNamed := matcherOf([]string{pattern})
	getsNothing := !slices.ContainsFunc(slices.Collect(maps.Keys(planned)), isNamed)
	var topics []string
	for topic, groups := range p.dropped {
		if slices.ContainsFunc(groups, isNamed) {
			topics = append(topics, topic)
		}
	}
	isToldByCopies := p.sel.TargetCandidates != nil && (!getsNothing || len(planned) == 0)
	switch {
	case len(topics) > 0 && !isToldByCopies:
		names := abbreviatedList(topics)
		p.addUncoveredFinding(getsNothing, fmt.Sprintf("the offsets of group %s in %s are not translated, because %s",
			pattern, names, p.whyNotReplicated(topics[0])), p.unreplicatedTopicHint(topics[0]))
	case len(topics) == 0 && getsNothing:
		for _, reason := range slices.Sorted(maps.Keys(p.exclusions)) {
			if slices.ContainsFunc(p.exclusions[reason], isNamed) {
				p.addUncoveredFinding(false, fmt.Sprintf("--group %s: no offsets are translated; not in scope: %s", pattern, reason), "check the name: diagnose -v, with the same input, lists the groups and their topics")
			}
		}
	}
}

func (p *drafter) whyNotReplicated(topic string) string {
	isAbsent := func(name string) string {
		return fmt.Sprintf("MirrorMaker 2 does not replicate %s (there is no %s on %s)", topic, name, p.to.Alias)
	}
	switch way := p.route(topic); {
	case p.sel.TargetCandidates == nil && way.exclusion == excludedWithoutTarget+p.to.Alias:
		name, _ := p.flow.GuessTargetTopic(topic)
		return isAbsent(name)
	case way.exclusion != "":
		return topic + " is one of the " + way.exclusion
	case way.refusal != nil:
		return way.refusal.Reason
	case p.to.LookupTopic(way.target).Absent():
		return isAbsent(way.target)
	}
	return ""
}

func (p *drafter) unreplicatedTopicHint(topic string) string {
	if p.sel.TargetCandidates != nil {
		return "if it has a target topic, specify it: --topic-map " + topic + "=NAME"
	}
	return "mm2doctor diagnose --topic " + topic + " shows why the topic is not replicated" + p.byContentHint()
}
