package proof

// Record is a source or target record. Two records count as equal if their fingerprints are.
type Record struct {
	Offset      int64
	Time        int64  // ms
	Fingerprint uint64 // hash of the fields that the replicator preserves
	Kind        RecordKind
}

type RecordKind uint8

const (
	Committed RecordKind = iota
	Aborted
	TransactionMarker
)

// RecordRange holds all records of a partition in the offset range [From, To), in order. An offset without a record was removed by compaction.
type RecordRange struct {
	From, To int64
	Records  []Record
}

// OffsetPair is a source offset and a target offset.
type OffsetPair struct{ Source, Target int64 }
