package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// addCommittedOffsets adds the selected groups to the draft, with the offsets that they have committed on a reachable
// source. It fails if the source's groups could not be listed.
func (p *drafter) addCommittedOffsets() error {
	if p.from.Groups().Unknown() {
		return p.unlistedSourceError()
	}

	groups, matched := p.from.Groups().OrZero(), map[string]bool{}
	for i := range groups {
		group := &groups[i]
		if flow.IsDeadGroupWithoutOffsets(group) {
			continue
		}
		p.draft.scope.TotalGroups++
		if p.isGroupSelected(group.ID) {
			matched[group.ID] = true
			p.addOrExclude(group)
		}
	}

	p.addVanishedGroups(matched)
	p.draft.scope.Rule = p.describeScope()
	p.reportUnlistedGroups()
	p.reportNoSuchGroups(matched)
	return nil
}

// isGroupSelected reports whether --group matches a group. Without that flag, every group is selected.
func (p *drafter) isGroupSelected(id string) bool {
	return len(p.sel.Groups) == 0 || p.isGroupNamed(id)
}

// addOrExclude adds a source group to the draft, or records why it is excluded.
func (p *drafter) addOrExclude(source *snapshot.Group) {
	switch kind := p.exclusionOf(source); kind {
	case notExcluded:
		p.addGroup(source)
	case filteredGroup, groupFilteredByDefault: // their consumers still have to fail over
		p.draft.excluded = append(p.draft.excluded, source)
		p.exclude(kind, source.ID)
	default:
		p.exclude(kind, source.ID)
	}
}

// addGroup adds a source group to the draft, with one row for each partition in which it has an offset to translate. A
// group with nothing to plan is omitted, unless that may be because the source could not be read.
func (p *drafter) addGroup(source *snapshot.Group) {
	kind, isKnown := source.EffectiveType()
	g := p.newGroup(source.ID, kind)
	if p.isExcusedOnOldBrokers(g) {
		p.exclude(ignoredGroup, source.ID)
		return
	}
	problemsOnTarget := len(g.problems)
	if !isKnown {
		g.addProblem(unknownFact{fact: groupType, cluster: p.from, group: source.ID, reason: source.Type.Reason()})
	}
	if g.isShare {
		p.addShareGroupRows(g, source)
	} else {
		p.addOffsetRows(g, source)
	}
	p.addRepartitionedRows(g, plan.FromCommit)

	hasTopics := len(g.rows) > 0 || p.sel.Move.hasTopicsFor(source.ID)
	if hasTopics && source.State.OrZero().Active() {
		g.group.IsActiveOnSource = true
		g.remark(plan.StillActiveRemark(p.from.Alias))
	}
	if hasTopics || len(g.problems) > problemsOnTarget {
		p.draft.groups = append(p.draft.groups, g)
	}
}

// newGroup returns a group without rows, with the problems that it has on the target.
func (p *drafter) newGroup(id string, kind kafka.GroupType) *groupDraft {
	g := &groupDraft{
		group:   plan.Group{Group: id, TargetGroup: cmp.Or(p.sel.GroupMap[id], id), Type: string(kind), Rows: []plan.Row{}},
		isShare: kind == kafka.TypeShare,
	}
	p.checkTargetGroup(g)
	return g
}

// addOffsetRows adds a row for each of a group's committed offsets that is not excluded. It refuses the group if its
// offsets could not be read.
func (p *drafter) addOffsetRows(g *groupDraft, source *snapshot.Group) {
	if source.Offsets.Unknown() {
		reason := cmp.Or(source.Offsets.Reason(), notAsked)
		g.addProblem(unknownFact{fact: groupOffsets, cluster: p.from, group: source.ID, reason: reason})
		return
	}

	offsets := source.Offsets.OrZero()
	if len(offsets) == 0 {
		p.exclude(groupWithoutOffsets, source.ID)
	}
	g.reserveRows(len(offsets))
	for _, o := range offsets {
		if !p.excludesCommit(rowKey{source.ID, o.Topic, o.Partition}, o.Offset) {
			p.addRow(g, sourceOffset{o.Topic, o.Partition, commitOf(o), plan.FromCommit})
		}
	}
}
