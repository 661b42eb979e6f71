package feed

import (
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
)

// Starts has, by source topic, where a new flow must begin so that the target gets only what it lacks.
type Starts map[string]Start

// Start is where a new flow must begin in one topic.
type Start struct {
	Offsets []int64 // by partition; all records below are on the target
	// Present is the number of source offsets below these.
	Present int64
	// MaxDuplicates is the most records that the new flow may bring although the target has them.
	MaxDuplicates int64
	// IsComplete is set if the offsets are the source's log ends.
	IsComplete bool
	// Quality is the worst of the partitions in which the target has records.
	Quality ofplan.EndQuality
}

func (s Start) hasRecords() bool { return s.Present > 0 }

// WithQuality returns those of the topics whose start is of that quality.
func (starts Starts) WithQuality(quality ofplan.EndQuality, topics []string) []string {
	return nameset.Filter(topics, func(topic string) bool { return starts[topic].Quality == quality })
}

// MaxDuplicates adds up those of the topics.
func (starts Starts) MaxDuplicates(topics []string) int64 {
	return lists.Sum(topics, func(topic string) int64 { return starts[topic].MaxDuplicates })
}
