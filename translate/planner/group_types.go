package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// MirrorMaker 2 writes no checkpoints for share groups (KIP-932) and streams groups (KIP-1071). Unless a plan sets their
// offsets, they have none on the target, so only the operator can leave them out.

func isUnseenByMM2(kind kafka.GroupType) bool {
	return kind == kafka.TypeShare || kind == kafka.TypeStreams
}

// applyWrittenGroupFilter is applyGroupFilter without the default of groups.exclude, which the operator has not chosen.
func (p *drafter) applyWrittenGroupFilter(group string) exclusionKind {
	if kind := p.applyGroupFilter(group); kind != groupFilteredByDefault {
		return kind
	}
	return notExcluded
}

// isExcusedOnOldBrokers reports whether the target cannot set a group of this type, and an ignore entry accepts that.
// A group that --group names is refused all the same.
func (p *drafter) isExcusedOnOldBrokers(g *groupDraft) bool {
	isTooOld := func(found problem) bool {
		_, matches := found.(oldBrokers)
		return matches
	}
	id := g.group.Group
	return slices.ContainsFunc(g.problems, isTooOld) && !slices.Contains(p.sel.Groups, id) &&
		p.sel.Ignored.Covers(p.direction(), plan.Shortfall{Code: codes.GroupTypeNotTranslated, Group: id})
}

// unsetGroups is the problem that share or streams groups of a lost source get no offsets.
type unsetGroups struct{ plan.Shortfalls }

// savedGroup is what a state file or a saved snapshot says about a group, apart from its offsets.
type savedGroup struct {
	kind   kafka.GroupType
	topics []string
}

// findUnsetGroups records the selected share and streams groups that have consumed a replicated topic on a lost source,
// and that the plan lacks. One that --group names is reported by reportNoSuchGroups.
func (p *drafter) findUnsetGroups() {
	if !p.sel.SourceLost || p.sel.givesOffsets() {
		return
	}
	isPlanned := lists.SetOf(p.draft.groups, func(g *groupDraft) string { return g.group.Group })
	saved := p.savedGroups()
	for _, id := range slices.Sorted(maps.Keys(saved)) {
		g := saved[id]
		if !isUnseenByMM2(g.kind) || isPlanned[id] || !p.isGroupSelected(id) || slices.Contains(p.sel.Groups, id) {
			continue
		}
		isCovered := p.exclusionOf(&snapshot.Group{ID: id, Type: snapshot.KnownFact(g.kind)}) == notExcluded
		if isCovered && slices.ContainsFunc(g.topics, p.isSelectedAndReplicated) {
			unset := plan.Shortfall{Code: codes.GroupTypeNotTranslated, Group: id}
			unset.IsIgnored = p.isIgnored(unset)
			p.draft.unsetGroups = append(p.draft.unsetGroups, unset)
		}
	}
	if open := p.draft.unsetGroups.Open(); len(open) > 0 {
		p.draft.reportAs(finding.Error, unsetGroups{open})
	}
}

func (p *drafter) isSelectedAndReplicated(topic string) bool {
	return (len(p.sel.Topics) == 0 || p.isTopicNamed(topic)) && p.hasTargetTopic(topic)
}

// savedGroups returns the groups of a lost source, by id. In a failback, the state file describes the other cluster.
func (p *drafter) savedGroups() map[string]savedGroup {
	groups := map[string]savedGroup{}
	if state := p.sel.State; state != nil && state.Inventory != nil && !p.sel.Reverse {
		for id, topics := range state.Inventory.Consumed {
			groups[id] = savedGroup{state.Inventory.Types[id], topics}
		}
	}
	if p.sel.SavedSnapshot == nil {
		return groups
	}
	for _, g := range flow.ClusterByAlias(p.sel.SavedSnapshot, p.from.Alias).Groups().OrZero() {
		kind, _ := g.EffectiveType()
		topics := lists.Map(consumedPartitions(&g), func(tp kafka.TopicPartition) string { return tp.Topic })
		groups[g.ID] = savedGroup{kind, topics}
	}
	return groups
}
