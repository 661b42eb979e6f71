package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// positionNotReplicated is the problem that --position gives an offset in a topic without a target topic.
type positionNotReplicated struct{ topicRoute }

// addGrouplessOffsets adds the source offsets given with --position to the draft, as its only group. It fails if a
// partition does not exist on the source, or is given two different offsets.
func (p *drafter) addGrouplessOffsets() error {
	g := p.groupForPositions()
	given := map[kafka.TopicPartition]int64{}
	for _, position := range p.sel.GrouplessOffsets {
		switch earlier, isRepeated := given[position.TopicPartition]; {
		case p.from.Partition(position.Topic, position.Partition).Absent():
			return p.noSuchPartitionError(position.TopicPartition)
		case !isRepeated:
			given[position.TopicPartition] = position.Offset
			p.addPosition(g, position)
		case earlier != position.Offset:
			return twoPositionsError(position, earlier)
		}
	}

	p.addRepartitionedRows(g, plan.FromFile)
	p.draft.groups = []*groupDraft{g}
	p.unpaired = nil // these offsets are refused, so their topics need no separate warning
	return nil
}

// groupForPositions returns the group given by --group, or else an unnamed one whose offsets are only printed.
func (p *drafter) groupForPositions() *groupDraft {
	if p.sel.HasOffsetsWithoutGroup() {
		return &groupDraft{group: plan.Group{Rows: []plan.Row{}}, isUnnamed: true}
	}
	p.draft.scope.TotalGroups, p.draft.scope.Rule = 1, scopeOfPositions
	id := p.sel.Groups[0]
	return p.newGroup(id, p.groupTypeFor(id, id))
}

// addPosition adds one offset of --position to g. If its topic is excluded from the plan, the offset is refused rather
// than omitted, because the operator has asked for it explicitly.
func (p *drafter) addPosition(g *groupDraft, position plan.GrouplessOffset) {
	topic := position.Topic
	if !p.sel.namesTopic(topic) {
		p.sel.Topics = append(slices.Clip(p.sel.Topics), topic) // naming the topic bypasses the topic filters
	}
	from := sourceOffset{topic, position.Partition, plan.OffsetOnly(position.Offset), plan.FromFile}
	if r := p.route(topic); r.isExcluded() {
		p.addRoutedRow(g, from, route{problem: positionNotReplicated{topicRoute{topic, r}}})
	} else {
		p.addRow(g, from)
	}
}
