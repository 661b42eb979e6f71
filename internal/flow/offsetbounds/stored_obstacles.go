package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var storedObstaclesCache flow.Cache[map[kafka.TopicPartition][]snapshot.StoredObstacle]

// storedObstacle returns the Obstacle for resuming at offset if a state file knows of target-only records below it that
// the group has yet to consume, and otherwise nil.
func storedObstacle(row flow.GroupPartition, b *Bounds, offset int64) *Obstacle {
	if len(row.Flow.StoredObstacles) == 0 {
		return nil
	}
	byPartition := storedObstaclesCache.PerFlow(row.Flow, func(f *flow.Flow) map[kafka.TopicPartition][]snapshot.StoredObstacle {
		out := map[kafka.TopicPartition][]snapshot.StoredObstacle{}
		for _, o := range f.StoredObstacles {
			tp := kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}
			out[tp] = append(out[tp], o)
		}
		return out
	})
	inDoubt := proof.Range{Start: max(b.logStart, provedOffset(row, b.SourceOffset)), End: offset}
	first, minSkipped := offset, int64(0)
	for _, o := range byPartition[kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}] {
		if !inDoubt.Contains(o.Offset) || slices.Contains(o.ConsumedBy, row.Group) {
			continue
		}
		if row.IsRecordOfOldSource(o.Offset) { // it matches nothing because its topic is gone, and not because another producer wrote it
			continue
		}
		if first = min(first, o.Offset); o.IsCertain {
			minSkipped = 1
		}
	}
	if first == offset {
		return nil
	}
	return &Obstacle{Kind: TargetOnlyRecords, Offset: offset, Safe: first, Skipped: finding.CountBetween(minSkipped, offset-first)}
}

// provedOffset returns the highest target offset that a stored proof or compared records allow without an assumption
// about the target's records, or 0.
func provedOffset(row flow.GroupPartition, sourceOffset int64) int64 {
	offset, _ := storedSafeOffset(row, sourceOffset)
	c := RecordComparison(row)
	if c == nil || c.TargetOffset == nil || c.SourceOffset != sourceOffset {
		return offset
	}
	if grade := gradeOfComparison(c); !grade.IsAssumedOrUnverified() || grade.Assumptions == proof.AssumeConsumedEarlier {
		return max(offset, *c.TargetOffset)
	}
	return offset
}
