package search

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Record holds the parts of a Kafka record that are compared. Key, Value and Headers are fingerprints.
type Record struct {
	Offset  int64
	Time    int64 // ms
	Key     uint64
	Value   uint64
	Headers uint64
	Flags   RecordFlags
	// Sequence and Writer come from the header of the batch, and are never compared.
	Sequence uint16
	Writer   proof.Writer
}

// RecordFlags is a set of properties of a record, such as having a null key or belonging to an aborted transaction.
type RecordFlags uint8

const (
	// NullKey and NullValue distinguish a null key or value from an empty one.
	NullKey RecordFlags = 1 << iota
	NullValue
	// LogAppendTime marks a timestamp set by the broker, which cannot be compared with the source record's.
	LogAppendTime
	// TransactionMarker marks the control record that commits or aborts a transaction.
	TransactionMarker
	// Aborted marks a record of an aborted transaction.
	Aborted
)

// isData reports whether a producer wrote r, even in an aborted transaction. It is false for a transaction marker.
func isData(r Record) bool { return !r.HasFlags(TransactionMarker) }

// committed reports whether a read_committed consumer gets r: it is neither a transaction marker nor aborted.
func committed(r Record) bool { return r.Flags&(TransactionMarker|Aborted) == 0 }

// HasFlags reports whether r has all the flags in f.
func (r Record) HasFlags(f RecordFlags) bool { return r.Flags&f == f }

// RecordFields is the set of record fields that must be equal for two records to match.
type RecordFields uint8

const (
	FieldKey RecordFields = 1 << iota
	FieldValue
	FieldHeaders
	FieldTimestamp
)

// defaultFields is the set of fields that replicators preserve by default. It omits headers, since transforms and converters change them.
const defaultFields = FieldKey | FieldValue | FieldTimestamp

// fingerprint holds the compared fields of a record. The others are zero.
type fingerprint struct {
	key, value, headers uint64
	time                int64
	flags               RecordFlags
}

// of returns the fingerprint of r: its fields that are in f.
func (f RecordFields) of(r Record) fingerprint {
	var p fingerprint
	if f&FieldKey != 0 {
		p.key, p.flags = r.Key, p.flags|r.Flags&NullKey
	}
	if f&FieldValue != 0 {
		p.value, p.flags = r.Value, p.flags|r.Flags&NullValue
	}
	if f&FieldHeaders != 0 {
		p.headers = r.Headers
	}
	if f&FieldTimestamp != 0 {
		p.time = r.Time
	}
	return p
}

// Bounds are a partition's log start, last stable offset and log end. The target's are taken before the source's, so that every
// replicated record has its source record below the source's End.
type Bounds struct{ Start, LastStable, End int64 }

// Clamp returns the offset nearest to o that lies between the log start and the log end offset, both inclusive.
func (b Bounds) Clamp(o int64) int64 { return max(b.Start, min(o, b.End)) }

// stableRange ends at the last stable offset, because records of an open transaction may still be aborted.
func (b Bounds) stableRange() proof.Range { return proof.Range{Start: b.Start, End: b.LastStable} }

// PartitionReader reads one partition. The readers of different partitions must be safe to use concurrently.
type PartitionReader interface {
	// Bounds returns the partition's log start offset, last stable offset and log end offset.
	Bounds() Bounds
	// Read returns the records in [from, to) in order, with markers and aborted records flagged. It may stop early, having covered only
	// [from, next). The caller must not modify the slice.
	Read(from, to int64) (rs []Record, next int64, err error)
}

// ErrOverBudget means that a read was refused because it would exceed --read-budget.
var ErrOverBudget = errors.New("the read budget is exhausted")

// TimeIndex may be implemented by a PartitionReader. Like ListOffsets, OffsetAt returns the first offset whose timestamp is at or after ts
// (ms). ok is false if there is none.
type TimeIndex interface {
	OffsetAt(ts int64) (offset int64, ok bool, err error)
}
