package search

import (
	"fmt"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

const (
	// MaxRepartitionedLag limits the consumer lag in a repartitioned topic, because a hash of every unconsumed record is held in memory.
	MaxRepartitionedLag = 2_000_000
	// lookBack is how many records before the committed offset are also read. Without them, replicas of consumed records would look like
	// records of other producers.
	lookBack = 4096
)

// sourceRecord is a source record of a repartitioned topic. before is the index of an identical record in a lower partition, or -1.
type sourceRecord struct {
	offset, time int64
	part, before int32
	isUnread     bool // not aborted, and at least one group has not consumed it
	// isFound is set once an equal record was seen on the target. Of identical source records, only the last one read
	// is marked.
	isFound bool
	// hasEqual is set if an identical source record was read before this one, in any partition.
	hasEqual bool
}

// repartitionedTopic holds the source records of a topic that the replicator repartitions. Their order on the target may be arbitrary.
type repartitionedTopic struct {
	// mask has the record fields that are compared.
	mask    RecordFields
	sources []sourceRecord
	// last has, by fingerprint, the index in sources of the last record with that fingerprint.
	last map[uint64]int32
	// groupOffsets has the committed source offsets, by group and then by source partition.
	groupOffsets [][]int64
	hasEquals    bool // at least two source records have the same fingerprint
	isPartial    bool // some source records were deleted or not read
}

// TranslateRepartitioned translates offsets into a repartitioned target topic. In each target partition, a group resumes after the last
// consumed record that precedes its first unconsumed one.
//
// readers[group][partition] is a committed source offset; a negative one means the log start. The result is indexed by group and target
// partition.
func TranslateRepartitioned(src, dst []PartitionReader, mask RecordFields, readers [][]int64) ([][]Translation, error) {
	t := &repartitionedTopic{mask: mask, last: map[uint64]int32{}}
	out := make([][]Translation, len(readers))
	var served []int
	for n, positions := range readers {
		why := whyNotLocatable(src, positions)
		for _, side := range dst {
			out[n] = append(out[n], unverified(side.Bounds(), why))
		}
		if why == "" {
			served, t.groupOffsets = append(served, n), append(t.groupOffsets, positions)
		}
	}
	if len(served) == 0 {
		return out, nil
	}
	if err := t.readSources(src); err != nil {
		return nil, err
	}
	for _, fromStart := range []bool{false, true} {
		isProved := true
		for p, side := range dst {
			from, isFloor, err := t.scanStart(side, fromStart)
			if err != nil {
				return nil, err
			}
			answers, err := t.translatePartition(side, from)
			if err != nil {
				return nil, err
			}
			for i, n := range served {
				out[n][p] = answers[i]
			}
			isProved = isProved && isFloor
		}
		if isProved || !slices.ContainsFunc(t.sources, sourceRecord.mayLieEarlier) {
			break
		}
	}
	return out, nil
}

// mayLieEarlier reports whether an unconsumed record may have its replica before the target offsets that were read: it
// was not found in them, or an identical record may have been found in its place.
func (s sourceRecord) mayLieEarlier() bool { return s.isUnread && (!s.isFound || s.hasEqual) }

// whyNotLocatable returns why a group's offsets cannot be translated into a repartitioned topic, or "" if they can.
// positions has its committed offset for each source partition.
func whyNotLocatable(src []PartitionReader, positions []int64) string {
	var unread int64
	for p, side := range src {
		b := side.Bounds()
		if u := positions[p]; u >= 0 && u != b.Clamp(u) {
			return fmt.Sprintf("the committed offset %d is out of range for source partition %d, whose records may be in any target partition", u, p)
		}
		unread += b.End - b.Clamp(positions[p])
	}
	if unread > MaxRepartitionedLag {
		return fmt.Sprintf("the consumer lag is %d offsets, and at most %d are searched for in other partitions: let the consumers catch up", unread, MaxRepartitionedLag)
	}
	return ""
}

// readSources reads each source partition into t.sources, from lookBack offsets before the lowest committed offset of
// any group to the log end.
func (t *repartitionedTopic) readSources(src []PartitionReader) error {
	for p, side := range src {
		b := side.Bounds()
		lowest := b.End
		for _, positions := range t.groupOffsets {
			lowest = min(lowest, positions[p])
		}
		from, seen := b.Clamp(lowest-lookBack), int64(0)
		err := scan(side, from, b.End, func(r Record) {
			seen++
			if !isData(r) {
				return
			}
			id := t.mask.id(r)
			_, hasEqual := t.last[id]
			t.sources = append(t.sources, sourceRecord{
				offset:   r.Offset,
				time:     r.Time,
				part:     int32(p),
				before:   t.otherPartition(id, int32(p)),
				isUnread: r.Offset >= lowest && committed(r),
				hasEqual: hasEqual,
			})
			t.last[id], t.hasEquals = int32(len(t.sources)-1), t.hasEquals || hasEqual
		})
		if err != nil {
			return err
		}
		t.isPartial = t.isPartial || seen < b.End
	}
	return nil
}

// otherPartition returns the index in t.sources of the last record with fingerprint id in a partition numbered below part, or -1. The last
// one is enough: a group that consumed it also consumed the identical records before it.
func (t *repartitionedTopic) otherPartition(id uint64, part int32) int32 {
	i, ok := t.last[id]
	switch {
	case !ok:
		return -1
	case t.sources[i].part == part:
		return t.sources[i].before
	}
	return i
}

// scanStart returns the offset at which to start reading a target partition. isFloor is set if no unconsumed record can lie before it.
func (t *repartitionedTopic) scanStart(side PartitionReader, fromStart bool) (from int64, isFloor bool, err error) {
	b := side.Bounds()
	if fromStart {
		return b.Start, true, nil
	}
	oldestUnread, newest := int64(math.MaxInt64), int64(-1)
	for _, o := range t.sources {
		if newest = max(newest, o.time); o.isUnread {
			oldestUnread = min(oldestUnread, o.time)
		}
	}
	if t.mask&FieldTimestamp != 0 {
		from, err = offsetAt(side, min(oldestUnread, newest))
		return b.Clamp(min(from, b.LastStable) - lookBack), true, err
	}
	from = b.Clamp(b.LastStable - int64(len(t.sources)) - lookBack)
	return from, from == b.Start, nil
}

// translatePartition reads one target partition from the offset from on, and returns where each group resumes in it:
// after the last consumed record that precedes the first one that the group may still need.
func (t *repartitionedTopic) translatePartition(side PartitionReader, from int64) ([]Translation, error) {
	b := side.Bounds()
	out := slices.Repeat([]Translation{{Offset: from, Low: from, High: b.LastStable, Verdict: Ambiguous,
		Reason: "records were repartitioned: before the first unconsumed record from any source partition"}}, len(t.groupOffsets))
	arrived := make([]bool, len(t.groupOffsets))
	err := scan(side, from, b.LastStable, func(r Record) {
		if !committed(r) {
			return
		}
		i, known := t.last[t.mask.id(r)]
		if known {
			t.sources[i].isFound = true
		}
		for n, positions := range t.groupOffsets {
			switch a := &out[n]; {
			case known && t.mayBeUnread(i, positions):
				// r looks unconsumed, but may be the replica of an identical record that was consumed, even a deleted or unread one.
				if arrived[n] = true; t.sources[i].hasEqual || t.hasEquals && t.isPartial {
					a.MaxDuplicates++
				}
			case !known && !t.isPartial: // no source partition has ever held it: another producer wrote it
				arrived[n] = true
			case known && !arrived[n]:
				a.Offset, a.Low, a.MaxDuplicates = r.Offset+1, r.Offset+1, 0
			default:
				a.MaxDuplicates++
			}
		}
	})
	for n := range out {
		out[n].Safe = account.Assume(b.stableRange(), out[n].Offset, proof.AssumeAllPartitionsRead)
	}
	return out, err
}

// mayBeUnread reports whether a group has yet to consume the source record t.sources[i], or an identical record in a
// lower partition. positions has the group's committed offset for each source partition.
func (t *repartitionedTopic) mayBeUnread(i int32, positions []int64) bool {
	for ; i >= 0; i = t.sources[i].before {
		if o := &t.sources[i]; o.offset >= positions[o.part] {
			return true
		}
	}
	return false
}
