package proof

import (
	"iter"
	"sort"
)

// Record is a source or target record. Two records count as equal if their fingerprints are.
type Record struct {
	Offset      int64
	Time        int64  // ms
	Fingerprint uint64 // hash of the fields that the replicator preserves
	Kind        RecordKind
	// Sequence has the low bits of the number that an idempotent producer gave the record (KIP-98).
	Sequence uint16
	Writer   Writer
}

// RecordKind says what an offset holds: a record that consumers get, an aborted record or a transaction marker.
type RecordKind uint8

const (
	// Committed is a record that a read_committed consumer gets: one of a committed transaction, or of no transaction.
	Committed RecordKind = iota
	// Aborted is a record of an aborted transaction.
	Aborted
	// TransactionMarker is the control record that commits or aborts a transaction.
	TransactionMarker
)

// RecordRange holds all records of a partition in the offset range [From, To), in order. An offset without a record was
// removed by compaction.
type RecordRange struct {
	From, To int64
	Records  []Record
}

// Between returns the records with offsets in r.
func (w RecordRange) Between(r Range) []Record {
	first := w.indexOf(r.Start)
	return w.Records[first:max(first, w.indexOf(r.End))]
}

// indexOf returns the index in w.Records of the first record at or above an offset, or len(w.Records) if there is none.
func (w RecordRange) indexOf(offset int64) int {
	if i := offset - w.From; i >= 0 && i < int64(len(w.Records)) && w.Records[i].Offset == offset {
		return int(i) // most ranges have no holes
	}
	return sort.Search(len(w.Records), func(i int) bool { return w.Records[i].Offset >= offset })
}

// Range is the offsets from Start up to, but not including, End.
type Range struct {
	Start int64 `json:"start"`
	End   int64 `json:"end"`
}

// Len returns the number of offsets in r. It is 0 if End is not above Start.
func (r Range) Len() int64 { return max(0, r.End-r.Start) }

// Contains reports whether Start <= offset < End.
func (r Range) Contains(offset int64) bool { return r.Start <= offset && offset < r.End }

// Intersect returns the offsets that are in both ranges. If there are none, the result has Len 0, and its End may be
// below its Start.
func (r Range) Intersect(o Range) Range { return Range{max(r.Start, o.Start), min(r.End, o.End)} }

// OffsetPair is a source offset and a target offset.
type OffsetPair struct{ Source, Target int64 }

// Log is a partition's log start and end offsets, and the parts of it that were read.
type Log struct {
	Range
	Read []RecordRange // ascending; they neither overlap nor touch
	// EpochStarts has the first offset of each leader epoch, ascending. A new leader may have lost records that were
	// replicated, and reused their offsets (KIP-101). The logs then balance although they differ.
	EpochStarts []int64
}

// ReadFrom returns the parts that were read and end above an offset.
func (l *Log) ReadFrom(offset int64) []RecordRange {
	return l.Read[sort.Search(len(l.Read), func(i int) bool { return l.Read[i].To > offset }):]
}

// At returns the record at an offset. It is nil if the offset was not read, or if compaction has removed the record.
func (l *Log) At(offset int64) (_ *Record, wasRead bool) {
	parts := l.ReadFrom(offset)
	if len(parts) == 0 || parts[0].From > offset {
		return nil, false
	}
	if records := parts[0].Between(Range{offset, offset + 1}); len(records) > 0 {
		return &records[0], true
	}
	return nil, true
}

// Records yields the records in r that were read.
func (l *Log) Records(r Range) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		for _, part := range l.ReadFrom(r.Start) {
			if part.From >= r.End {
				return
			}
			for _, record := range part.Between(r) {
				if !yield(record) {
					return
				}
			}
		}
	}
}

// IsRead reports whether all of r was read.
func (l *Log) IsRead(r Range) bool {
	parts := l.ReadFrom(r.Start)
	return r.Len() == 0 || len(parts) > 0 && parts[0].From <= r.Start && r.End <= parts[0].To
}

// HasHoles reports whether what was read shows transactions or compaction, so that offsets do not count records.
func (l *Log) HasHoles() bool {
	for _, part := range l.Read {
		if int64(len(part.Records)) != part.To-part.From {
			return true
		}
		for _, r := range part.Records {
			if r.Kind != Committed {
				return true
			}
		}
	}
	return false
}

// Evidence is everything that is known about two logs. The checker takes it as true.
type Evidence struct {
	// Source is the log that the group leaves, and Target the one in which it resumes, also in a failback.
	Source, Target Log
	// Syncs are offset syncs of the current topics, with ascending target offsets: both offsets hold the same record.
	Syncs []OffsetPair
	// IsFailback is set if the records were replicated from Target to Source.
	IsFailback bool
	// KeepsTimestamps is set if the producers' timestamps are preserved, and are part of the fingerprints.
	KeepsTimestamps bool
	// SkipsAborted is set if the replicator is thought to leave out aborted records (isolation.level=read_committed, KIP-98).
	// If that is wrong, fewer records are paired.
	SkipsAborted bool
	// MayHaveHoles is set if anything besides these records and syncs suggests transactions, compaction or a filter.
	MayHaveHoles bool
	// Earlier has what earlier checks of the same two logs have accepted, ascending. Neither log was truncated since (KIP-320).
	Earlier []Entry
}

// syncsFrom returns the offset syncs at or above a target offset.
func (e *Evidence) syncsFrom(target int64) []OffsetPair {
	return e.Syncs[sort.Search(len(e.Syncs), func(i int) bool { return e.Syncs[i].Target >= target }):]
}
