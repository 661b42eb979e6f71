package search

import (
	"fmt"
	"hash/maphash"
)

// segment holds the records that were read from the offset range [from, to) of a partition.
type segment struct {
	from, to int64
	records  []Record
}

// loadSource reads the records in [from, to) that a replicator may have read, including aborted ones.
func loadSource(side PartitionReader, from, to int64) (*segment, error) {
	b := side.Bounds()
	return load(side, b.Clamp(from), b.Clamp(to), isData)
}

// loadTarget reads the committed records of [from, to), up to the last stable offset: an open transaction may still be aborted.
func loadTarget(side PartitionReader, from, to int64) (*segment, error) {
	b := side.Bounds()
	b.End = b.LastStable
	return load(side, b.Clamp(from), b.Clamp(to), committed)
}

// load reads the offsets [from, to) of a partition, and returns the records for which keep is true.
func load(side PartitionReader, from, to int64, keep func(Record) bool) (*segment, error) {
	s := &segment{from: from, to: to, records: make([]Record, 0, min(max(0, to-from), 2*repeatWidth))}
	err := scan(side, from, to, func(r Record) {
		if keep(r) {
			s.records = append(s.records, r)
		}
	})
	return s, err
}

// scan calls see for every record in [from, to), in order, including transaction markers and aborted records. It fails
// if a read makes no progress.
func scan(side PartitionReader, from, to int64, see func(Record)) error {
	for from < to {
		rs, next, err := side.Read(from, to)
		if err != nil {
			return err
		}
		if next <= from {
			return fmt.Errorf("reading made no progress at offset %d", from)
		}
		for _, r := range rs {
			see(r)
		}
		from = next
	}
	return nil
}

// countCommitted counts the records that a read_committed consumer gets.
func countCommitted(rs []Record) (n int64) {
	for _, r := range rs {
		if committed(r) {
			n++
		}
	}
	return n
}

// idSeed seeds the record hashes. It is random for each process, so the hashes must not be saved.
var idSeed = maphash.MakeSeed()

// id returns a hash of the fields f of a record. Two records match if their ids are equal.
func (f RecordFields) id(r Record) uint64 {
	p := f.of(r)
	return maphash.Comparable(idSeed, [...]uint64{p.key, p.value, p.headers, uint64(p.time), uint64(p.flags)})
}

// equalRecords describes the records of a list that have the same fingerprint: the index of the last, and their number.
type equalRecords struct{ last, n int32 }

// equalRecords groups the records by their hash over the fields f.
func (f RecordFields) equalRecords(rs []Record) map[uint64]equalRecords {
	out := make(map[uint64]equalRecords, len(rs))
	for i, r := range rs {
		id := f.id(r)
		out[id] = equalRecords{int32(i), out[id].n + 1}
	}
	return out
}

// offsetAt returns the first offset with a timestamp at or after ms, or the log end. Without a time index it returns the log start.
func offsetAt(side PartitionReader, ms int64) (int64, error) {
	index, ok := side.(TimeIndex)
	if !ok || ms < 0 { // negative timestamps have special meanings in ListOffsets
		return side.Bounds().Start, nil
	}
	offset, found, err := index.OffsetAt(ms)
	if !found {
		offset = side.Bounds().End
	}
	return offset, err
}

// earliest returns the lowest timestamp of the records, in ms. There must be at least one.
func earliest(rs []Record) int64 {
	ms := rs[0].Time
	for _, r := range rs {
		ms = min(ms, r.Time)
	}
	return ms
}
