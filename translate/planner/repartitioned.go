package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// keepRepartitioned stores a group's offset in a repartitioned topic, one whose records may be in a different partition
// on the target. addRepartitionedRows uses the offsets once those of all partitions are known.
func (g *groupDraft) keepRepartitioned(from sourceOffset) {
	if g.repartitioned == nil {
		g.repartitioned = map[string]map[int32]*plan.CommittedOffset{}
	}
	if g.repartitioned[from.topic] == nil {
		g.repartitioned[from.topic] = map[int32]*plan.CommittedOffset{}
	}
	g.repartitioned[from.topic][from.partition] = from.commit
}

// addRepartitionedRows adds every target partition of a repartitioned topic to the group. Each one's offset depends on
// the group's offsets in all source partitions.
func (p *drafter) addRepartitionedRows(g *groupDraft, origin plan.SourceOffsetOrigin) {
	for _, topic := range slices.Sorted(maps.Keys(g.repartitioned)) {
		commits, r := g.repartitioned[topic], p.routes[topic]
		offsets := slices.Repeat([]int64{kafka.NoOffset}, partitionsOf(p.from, topic))
		for partition, commit := range commits {
			if commit != nil && int(partition) < len(offsets) {
				offsets[partition] = commit.Offset
			}
		}

		for partition := range int32(max(1, partitionsOf(p.to, r.target))) { // a missing topic gets one row, to be refused
			x := p.addRoutedRow(g, sourceOffset{topic, partition, commits[partition], origin}, r)
			x.topicOffsets = offsets
		}
		if slices.Contains(offsets, kafka.NoOffset) {
			g.remark(repartitionedRemark(topic))
		}
	}
}
