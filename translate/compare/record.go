package compare

import (
	"cmp"
	"encoding/binary"

	"github.com/mm2doctor/mm2doctor/translate/compare/spill"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// AllFields is the default set of record fields to compare.
const AllFields = search.FieldKey | search.FieldValue | search.FieldHeaders | search.FieldTimestamp

type record struct {
	search.Record
	id           uint64 // fingerprint of the compared fields
	seq          uint32 // like the offset, but counts only data records, not transaction markers
	hasIdentical bool   // a recent earlier record in this partition is equal in all compared fields
}

func fingerprintOf(r *search.Record, parts search.RecordFields) (id uint64) {
	if parts&search.FieldKey != 0 {
		id = mixHashes(id, r.Key+uint64(r.Flags&search.NullKey))
	}
	if parts&search.FieldValue != 0 {
		id = mixHashes(id, r.Value+uint64(r.Flags&search.NullValue))
	}
	if parts&search.FieldHeaders != 0 {
		id = mixHashes(id, r.Headers)
	}
	if parts&search.FieldTimestamp != 0 {
		id = mixHashes(id, uint64(r.Time))
	}
	return id
}

const oddFactor = 0x9e3779b97f4a7c15

// mixHashes combines two hashes. Changing only one argument always changes the result, so records that differ in exactly one field's hash never
// get the same fingerprint.
func mixHashes(a, b uint64) uint64 {
	x := (a*oddFactor + b) * 0xbf58476d1ce4e5b9
	return x ^ x>>31
}

// unpairedRecord is a record that found no equal record on the other cluster while both partitions were read side by side.
type unpairedRecord struct {
	search.Record
	sortKey      uint64
	after        offsetPair // source and target offset of the last matched pair before this record
	partition    int32
	seq          uint32
	hasIdentical bool
	onTarget     bool

	// The matching record on the other cluster, once found.
	otherOffset    int64
	otherPartition int32
	changed        search.RecordFields
}

type offsetPair struct{ source, target int64 }

// none is the offset of a record that does not exist.
const none = -1

func (r unpairedRecord) withSortKey(rank uint64) unpairedRecord {
	r.sortKey = rank
	return r
}

func (r unpairedRecord) withCounterpart(counterpart *unpairedRecord) unpairedRecord {
	r.otherOffset, r.otherPartition, r.hasIdentical = counterpart.Offset, counterpart.partition, r.hasIdentical || counterpart.hasIdentical
	return r
}

type sorter = spill.Sorter[unpairedRecord]

func rowFormat() spill.RowFormat[unpairedRecord] {
	return spill.RowFormat[unpairedRecord]{Size: 88, Append: appendRow, Parse: parseRow, Compare: compareRows}
}

func compareRows(a, b *unpairedRecord) int {
	if a.sortKey != b.sortKey {
		return cmp.Compare(a.sortKey, b.sortKey)
	}
	return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.Offset, b.Offset))
}

func appendRow(b []byte, r *unpairedRecord) []byte {
	for _, n := range [...]uint64{uint64(r.Offset), uint64(r.Time), r.Key, r.Value, r.Headers, r.sortKey, uint64(r.after.source), uint64(r.after.target), uint64(r.otherOffset)} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	for _, n := range [...]uint32{uint32(r.partition), uint32(r.otherPartition), r.seq} {
		b = binary.LittleEndian.AppendUint32(b, n)
	}
	return append(b, byte(r.Flags), byte(r.changed), boolToByte(r.hasIdentical), boolToByte(r.onTarget))
}

func parseRow(b []byte) unpairedRecord {
	long := func(i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }
	short := func(i int) uint32 { return binary.LittleEndian.Uint32(b[72+4*i:]) }
	return unpairedRecord{
		Record: search.Record{
			Offset:  int64(long(0)),
			Time:    int64(long(1)),
			Key:     long(2),
			Value:   long(3),
			Headers: long(4),
			Flags:   search.RecordFlags(b[84]),
		},
		sortKey:        long(5),
		after:          offsetPair{int64(long(6)), int64(long(7))},
		otherOffset:    int64(long(8)),
		partition:      int32(short(0)),
		otherPartition: int32(short(1)),
		seq:            short(2),
		changed:        search.RecordFields(b[85]),
		hasIdentical:   b[86] == 1,
		onTarget:       b[87] == 1,
	}
}

func boolToByte(on bool) byte {
	if on {
		return 1
	}
	return 0
}
