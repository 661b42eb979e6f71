package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// OptionalRead is a read of the target that can lower or refuse an offset of a lost source, and that a failover can do without.
type OptionalRead int

const (
	LogVersions       OptionalRead = iota // topic ids and leader epochs, which show whether what was stored is still valid
	FirstTimestamps                       // of each partition's first record
	ActiveProducers                       // DescribeProducers
	CheckpointHistory                     // the checkpoints before each group's newest
	OffsetsByTime                         // ListOffsets with a timestamp
	TargetRecords
)

// FailedRead is an optional read that was denied, is not supported, took too long, or failed in any other way.
type FailedRead struct {
	Read   OptionalRead
	Reason string
}

// reportFailedReads names each optional read that has failed for an offset which passes records.
func (d *Draft) reportFailedReads(answers []TranslationResult) {
	first := map[OptionalRead]FailedRead{}
	var topics []string
	for x := range d.acceptedRows {
		if *x.row.TargetOffset <= x.row.TargetLogStart {
			continue
		}
		for _, failed := range x.answerIn(answers).FailedReads {
			if _, isKnown := first[failed.Read]; !isKnown {
				first[failed.Read] = failed
			}
			topics = append(topics, x.row.Topic)
		}
	}
	if len(first) > 0 {
		reads := lists.Map(slices.Sorted(maps.Keys(first)), func(read OptionalRead) FailedRead { return first[read] })
		d.addCaveat(d.failedReadsCaveat(reads, sorted.Set(topics)))
	}
}
