package compare

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// producedSinceMove is the status of a target-only record that producers have written after they moved to the target. It is no
// difference, so a result keeps it apart from its counts.
const producedSinceMove RecordStatus = "produced-since-move"

// isAfterMove reports whether a target record was appended after the topic's producers had moved.
func (t *topic) isAfterMove(r *unpairedRecord) bool {
	ends := t.EndsAtMove[t.Topic]
	isNewPartition := int(r.partition) >= len(ends)
	return t.hasMoved() && (isNewPartition || r.Offset >= ends[r.partition])
}

// hasMoved is false for a target topic with another name, which only the replicator writes.
func (t *topic) hasMoved() bool { return t.EndsAtMove[t.Topic] != nil && t.TargetTopic == t.Topic }

// ProducedSinceMove counts the records that moved producers have written on the target; see Options.EndsAtMove.
func (r *Report) ProducedSinceMove() int64 {
	return lists.Sum(r.Topics, func(t TopicResult) int64 {
		return lists.Sum(t.Partitions, func(p PartitionResult) int64 { return p.producedSinceMove })
	})
}

// HasUnreplicatedAfterMove reports whether a source topic has unreplicated records although its producers have left. That is
// no replication lag, since the move has waited for all records.
func (r *Report) HasUnreplicatedAfterMove() bool {
	return slices.ContainsFunc(r.Topics, func(t TopicResult) bool { return t.hasMoved && t.Counts[NotYetReplicated] > 0 })
}
