package planner

import "github.com/mm2doctor/mm2doctor/internal/kafka"

// partitionCollision is the problem that two of a group's source partitions map to the same target partition.
type partitionCollision struct{ first, second *rowDraft }

// groupCollision is the problem that several groups map to the same target group.
type groupCollision struct {
	groups []string
	target string
}

// refuseCollisions refuses the groups in which one offset would overwrite another.
func (p *drafter) refuseCollisions() {
	groupsByTarget := map[string][]string{}
	for _, g := range p.draft.groups {
		groupsByTarget[g.group.TargetGroup] = append(groupsByTarget[g.group.TargetGroup], g.group.Group)
	}
	for _, g := range p.draft.groups {
		g.addProblem(g.checkPartitionsDiffer())
		if groups := groupsByTarget[g.group.TargetGroup]; len(groups) > 1 {
			g.addProblem(groupCollision{groups, g.group.TargetGroup})
		}
	}
}

// checkPartitionsDiffer returns a problem for the first two of a group's offsets that have the same target partition,
// or nil. Offsets without a target topic cannot collide.
func (g *groupDraft) checkPartitionsDiffer() problem {
	rowsByTarget := make(map[kafka.TopicPartition]*rowDraft, len(g.rows))
	for _, x := range g.rows {
		target := x.row.TargetPartition()
		if first := rowsByTarget[target]; first != nil && target.Topic != "" {
			return partitionCollision{first, x}
		}
		rowsByTarget[target] = x
	}
	return nil
}
