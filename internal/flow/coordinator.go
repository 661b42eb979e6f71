package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// CoordinatorPartitionAndLeader returns the group's __consumer_offsets partition (-1 if unknown) and that partition's leader (-2 if unknown).
func (model *Model) CoordinatorPartitionAndLeader(c *Cluster, group string) (part, leader int32) {
	t := c.Topic("__consumer_offsets")
	if t == nil || len(t.Partitions) == 0 || t.Partial != nil || !kafka.HashesGroupsLikeKafka(c.ID.ValueOr("")) {
		return -1, -2
	}
	part = kafka.ConsumerOffsetsPartitionFor(group, int32(len(t.Partitions)))
	if model.Snap.Anonymous {
		var isKept bool
		if part, isKept = c.GroupPartitions[group]; !isKept {
			return -1, -2
		}
	}
	for _, p := range t.Partitions {
		if p.ID == part {
			return part, p.Leader
		}
	}
	return part, -2
}
