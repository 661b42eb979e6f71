package planner

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// ConsumedRange is what a group has read in one partition of a cluster, between a recorded arrival and departure. It
// includes the log below the arrival if the group is known to have consumed that elsewhere.
//
// The group may pass these records although its present cluster lacks them. For example, producers write to a compacted
// topic on b after a failover. Each cluster compacts in its own time, so after the failback b has old values that a lacks.
type ConsumedRange struct {
	proof.Range
	// Log is the partition's topic id, and a leader epoch in which the group read there.
	Log statefile.LogVersion
	// NextTopic and NextOffset are where the group went on after it had left.
	NextTopic  string
	NextOffset int64
}

// ConsumedRanges has the ranges of each group in each partition of one cluster, oldest first.
type ConsumedRanges map[GroupInPartition][]ConsumedRange

// GroupInPartition is a group and a partition that it has consumed.
type GroupInPartition struct {
	Group string
	kafka.TopicPartition
}

// EarlierConsumption is the ranges that one group has read in a target partition, before it is known whether the log
// still has the same records there.
type EarlierConsumption struct {
	partition kafka.TopicPartition
	ranges    []ConsumedRange
}

// For returns the ranges that count for a group's commit in a source topic, or nil. A commit below the offset at which
// the group went on shows a rewind, after which the group may want the records again.
func (all ConsumedRanges) For(target GroupInPartition, sourceTopic string, commit int64) *EarlierConsumption {
	ranges := lists.Filter(all[target], func(r ConsumedRange) bool { return r.NextTopic == sourceTopic && r.NextOffset <= commit })
	if len(ranges) == 0 {
		return nil
	}
	return &EarlierConsumption{target.TopicPartition, ranges}
}

// AddLogs adds the logs that Within needs to have checked. present is the partition's version now.
func (c *EarlierConsumption) AddLogs(logs map[SeenLog]statefile.LogVersion, present statefile.LogVersion) {
	for _, r := range c.ranges {
		logs[c.seenLog(r)] = present
	}
}

// Within returns the offsets that still hold the records which the group has read. A log that could not be checked has none.
func (c *EarlierConsumption) Within(intact IntactLogs) (consumed ledger.Ranges) {
	// Ranges.With is not used: it joins ranges if there are many, and would then claim the offsets between them.
	for _, r := range c.ranges {
		if part := r.Intersect(proof.Range{End: intact[c.seenLog(r)]}); part.Len() > 0 {
			consumed = append(consumed, part)
		}
	}
	slices.SortFunc(consumed, func(a, b proof.Range) int { return cmp.Compare(a.Start, b.Start) })
	return consumed
}

func (c *EarlierConsumption) seenLog(r ConsumedRange) SeenLog {
	return SeenLog{TopicPartition: c.partition, LogMark: statefile.LogMark{LogVersion: r.Log, End: r.End}}
}
