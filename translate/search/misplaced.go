package search

import (
	"cmp"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// OtherPartitionSearchResult says whether records that are missing from their target partition were found in other partitions of the target topic.
type OtherPartitionSearchResult uint8

const (
	NotFoundInOtherPartition OtherPartitionSearchResult = iota
	FoundInOtherPartition                               // the group's offsets then come from TranslateRepartitioned
	MaybeInOtherPartition                               // the search did not finish; the offset is correct only if no record changed partition
)

// maxUndatedOffsets limits the search of a partition if the replicator changes timestamps, since ListOffsets cannot narrow it then.
const maxUndatedOffsets = 1 << 18

// ErrSearchTooLong means that, without original timestamps, a search would have to read too much of a log.
var ErrSearchTooLong = errors.New("those partitions are too long to search without the original timestamps")

// GroupMissingRecords holds, by partition, one group's translated offsets and its unconsumed records that the target partition lacks.
type GroupMissingRecords struct {
	// TargetOffsets has the group's translated offset, by partition.
	TargetOffsets map[int]int64
	// MissingRecords has, by partition, the source records that the group has not consumed and that the target
	// partition of the same number lacks.
	MissingRecords map[int][]proof.Record
}

// HasRecordsInOtherPartition reports whether a record missing from its own target partition is in another one. It
// searches each partition from the oldest missing record's timestamp to well past the group's offset. Later records do
// not matter: the consumer will read them. dst has a reader for each target partition, mask the record fields to
// compare, and readers an element for each consumer group.
func HasRecordsInOtherPartition(dst []PartitionReader, mask RecordFields, readers []GroupMissingRecords) (bool, error) {
	home := map[uint64]int{}
	oldest := make([]map[int]int64, len(readers))
	for n, r := range readers {
		oldest[n] = map[int]int64{}
		for p, rs := range r.MissingRecords {
			oldest[n][p] = rs[0].Time
			for _, record := range rs {
				home[record.Fingerprint], oldest[n][p] = p, min(oldest[n][p], record.Time)
			}
		}
	}
	for p, side := range dst {
		var spans [][2]int64
		for n, r := range readers {
			span, err := searchRange(side, mask, valuesOfOtherPartitions(oldest[n], p), r.TargetOffsets[p])
			if err != nil {
				return false, err
			}
			spans = append(spans, span)
		}
		slices.SortFunc(spans, func(a, b [2]int64) int { return cmp.Compare(a[0], b[0]) })
		found, done := false, int64(0)
		for _, span := range spans {
			err := scan(side, max(done, span[0]), span[1], func(r Record) {
				from, isLacking := home[mask.id(r)]
				found = found || isLacking && from != p && committed(r)
			})
			if found || err != nil {
				return found, err
			}
			done = max(done, span[1])
		}
	}
	return false, nil
}

// valuesOfOtherPartitions returns the values of all partitions except the given one, in no particular order.
func valuesOfOtherPartitions(byPartition map[int]int64, partition int) (out []int64) {
	for p, value := range byPartition {
		if p != partition {
			out = append(out, value)
		}
	}
	return out
}

// searchRange returns the offset range of a target partition to search for missing records with the given timestamps. It runs from the
// earliest timestamp to well past start, the group's offset.
func searchRange(side PartitionReader, mask RecordFields, times []int64, start int64) (span [2]int64, err error) {
	b := side.Bounds()
	from := b.Start
	switch {
	case len(times) == 0:
		return span, nil
	case mask&FieldTimestamp != 0:
		from, err = offsetAt(side, slices.Min(times))
	case start-from > maxUndatedOffsets:
		err = ErrSearchTooLong
	}
	return [2]int64{from, min(max(from, start)+repeatWidth, b.LastStable)}, err
}
