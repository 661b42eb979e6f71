package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// refuseCollisions refuses groups that map to the same target group, or that have two partitions mapping to the same target partition.
func (p *drafter) refuseCollisions() {
	places := map[kafka.TopicPartition]*rowDraft{}
	by := map[string][]*groupDraft{}
	for _, g := range p.draft.groups {
		by[g.group.TargetGroup] = append(by[g.group.TargetGroup], g)
		clear(places)
		for _, x := range g.rows {
			tp := kafka.TopicPartition{Topic: x.row.TargetTopic, Partition: x.row.Partition}
			first := places[tp]
			if first == nil || tp.Topic == "" {
				places[tp] = x
				continue
			}
			g.refusals = append(g.refusals, &plan.Refusal{
				Code:   codes.Untranslatable,
				Slug:   slugs.TwoInOne,
				Reason: fmt.Sprintf("the offsets of group %s in %s-%d and in %s-%d both map to %s on %s", g.group.Group, first.row.Topic, first.row.Partition, x.row.Topic, x.row.Partition, tp, p.to.Alias),
				Fix:    "correct --topic-map, or use --topic to select only one of the topics",
			})
			break
		}
	}
	for id, gs := range by {
		if len(gs) < 2 {
			continue
		}
		var names []string
		for _, g := range gs {
			names = append(names, g.group.Group)
		}
		slices.Sort(names)
		for _, g := range gs {
			g.refusals = append(g.refusals, &plan.Refusal{
				Code:   codes.Untranslatable,
				Slug:   slugs.TwoInOne,
				Reason: fmt.Sprintf("groups %s of %s would both be written to group %s on %s", strings.Join(names, " and "), p.from.Alias, id, p.to.Alias),
				Fix:    "map one to a different id with --group-map, or select only one with --group",
			})
		}
	}
}

// reportUnusedMaps reports --group-map and --topic-map entries that match nothing, which are probably typos.
func (p *drafter) reportUnusedMaps() {
	groups, topics := map[string]bool{}, map[string]bool{}
	for _, g := range p.draft.groups {
		groups[g.group.Group], groups[g.group.TargetGroup] = true, true
		for _, x := range g.rows {
			topics[x.row.Topic] = true
		}
	}
	tell := func(flag string, names map[string]string, used map[string]bool, what string) {
		for _, old := range slices.Sorted(maps.Keys(names)) {
			now := names[old]
			if used[old] || flag == "--group-map" && p.from.Group(old) != nil && len(p.sel.Groups) > 0 {
				continue
			}
			f := p.draft.finding(&plan.Refusal{
				Code:   codes.GroupNotOnSource,
				Reason: fmt.Sprintf("%s %s=%s: %s", flag, old, now, fmt.Sprintf(what, old, p.from.Alias)),
				Fix:    "use the name as it appears on " + p.from.Alias,
			})
			f.Subject.Group = old
			p.draft.findings = append(p.draft.findings, f)
		}
	}
	tell("--group-map", p.sel.GroupMap, groups, "this plan has no group %s with committed offsets on %s")
	tell("--topic-map", p.sel.TopicMap, topics, "no group in this plan has a committed offset in topic %s on %s")
}
