package search

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// sample holds records from all partitions of a topic, in the order of partitions and offsets. parts has each record's partition.
type sample struct {
	records []Record
	parts   []int
}

// segmentLoader reads the offsets [from, to) of a partition. It is loadSource or loadTarget.
type segmentLoader func(side PartitionReader, from, to int64) (*segment, error)

// sampleTopic reads width offsets on both sides of each offset that centres returns for a partition. It reads all partitions at once, so
// that a distant cluster costs the round trips of one partition.
func sampleTopic(topic []PartitionReader, read segmentLoader, width int64, centres func(int, PartitionReader) ([]int64, error)) (s sample, _ error) {
	records, errs := make([][]Record, len(topic)), make([]error, len(topic))
	var readers task.Group
	for p, side := range topic {
		readers.Go(func() {
			var at []int64
			if at, errs[p] = centres(p, side); errs[p] == nil {
				records[p], errs[p] = samplePartition(side, read, width, at)
			}
		})
	}
	readers.Wait()
	for p, rs := range records {
		s.records, s.parts = append(s.records, rs...), append(s.parts, slices.Repeat([]int{p}, len(rs))...)
	}
	return s, cmp.Or(errs...)
}

// samplePartition reads width offsets on both sides of each offset in centres, without reading any offset twice. It
// sorts centres in place.
func samplePartition(side PartitionReader, read segmentLoader, width int64, centres []int64) (records []Record, _ error) {
	slices.Sort(centres)
	var done int64
	for _, centre := range centres {
		x, err := read(side, max(done, centre-width), max(done, centre+width))
		if err != nil {
			return nil, err
		}
		records, done = append(records, x.records...), x.to
	}
	return records, nil
}

// endsPartition reports whether s.records[i] is the last sampled record of its partition.
func (s *sample) endsPartition(i int) bool {
	return i+1 == len(s.records) || s.parts[i+1] != s.parts[i]
}

// lastUpTo returns the last sampled record of a partition or, if that has none, of an earlier one.
func (s *sample) lastUpTo(partition int) (_ Record, isFound bool) {
	end, _ := slices.BinarySearch(s.parts, partition+1)
	if end == 0 {
		return Record{}, false
	}
	return s.records[end-1], true
}
