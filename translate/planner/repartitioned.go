package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// addRepartitionedRows adds every target partition of a repartitioned topic to the group. Each one's offset depends on the group's offsets
// in all source partitions.
func (p *drafter) addRepartitionedRows(g *groupDraft, basis plan.SourceOffsetOrigin) {
	for _, topic := range slices.Sorted(maps.Keys(g.repartitioned)) {
		from, way := g.repartitioned[topic], p.routes[topic]
		among := slices.Repeat([]int64{-1}, partitionsOf(p.from, topic))
		for part, c := range from {
			if c != nil && int(part) < len(among) {
				among[part] = c.Offset
			}
		}
		for part := range int32(max(1, partitionsOf(p.to, way.target))) {
			p.addRoutedRow(way, g, topic, part, from[part], basis, 0).topicOffsets = among
		}
		if slices.Contains(among, -1) {
			g.group.Remarks = append(g.group.Remarks, "partitions of "+topic+" without a committed offset count as unconsumed: their records may be in any partition of the target topic")
		}
	}
}

func partitionsOf(c *flow.Cluster, topic string) int {
	if t := c.Topic(topic); t != nil {
		return len(t.Partitions)
	}
	return 0
}
