package align

import (
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// LogBounds holds a partition's log start and end offsets. Read the target's before the source's, so that every replicated record comes from
// below the source's End.
type LogBounds struct{ Start, End int64 }

// Sync is an offset sync: MirrorMaker 2 wrote the record at Source to Target.
type Sync struct {
	Source, Target int64
	// MaxGap is the longest gap, in target offsets, between offset syncs since the previous Sync, including syncs left out of the list.
	MaxGap int64
}

// PartitionPair describes a source partition and its target partition, as far as is known without reading records.
type PartitionPair struct {
	Source, Target LogBounds
	// Syncs are sorted by Target. If there are any, the replicator is MirrorMaker 2, which replicates in source order and, after a restart,
	// continues where it stopped or earlier. Without syncs, the order of replicated records is unknown.
	Syncs           []Sync
	KeepsTimestamps bool // timestamps are preserved, and are part of the fingerprints
	// Isolation is the isolation.level with which the replicator reads the source.
	Isolation         Isolation
	HasOtherProducers bool // unmatched records are likely to be those of other producers; a hint for exactness
}

// Isolation is the isolation.level of the replicator's consumer. It decides whether aborted source records reach the
// target.
type Isolation uint8

const (
	// IsolationUnknown means that aborted records may or may not have been replicated.
	IsolationUnknown Isolation = iota
	ReadUncommitted            // MirrorMaker 2's default: aborted records are replicated too
	// ReadCommitted means that aborted records are not replicated.
	ReadCommitted
)

// isOrdered reports whether the replicator is known to copy records in source order. That is so if there are offset
// syncs, which show that it is MirrorMaker 2.
func (p *PartitionPair) isOrdered() bool { return len(p.Syncs) > 0 }

// EvidenceOutsideRange is what is known about the target partition outside the compared offset range. Every field is optional.
type EvidenceOutsideRange struct {
	// Tail is a comparison at the end of the target log, which shows how far MirrorMaker 2 has replicated.
	Tail *Comparison
	// OffsetsByTimestamp maps timestamps to the target's ListOffsets results: all target records below the returned
	// offset are older than the timestamp.
	OffsetsByTimestamp map[int64]int64
}

// Confidence says how sure this package is of a Result. translate/search uses it to decide whether to read more records.
type Confidence struct {
	// IsCompared is set if the offset comes from compared records, and is not just a lower bound from the offset syncs.
	IsCompared bool
	// Doubts are the assumptions behind the offset, which records outside the compared ranges could refute.
	Doubts proof.Assumptions
}

// IsCertain reports whether the offset was found by comparing records, and rests on no assumption.
func (c Confidence) IsCertain() bool { return c.IsCompared && c.Doubts == 0 }

// IsLowerBound reports whether the offset rests on no assumption, but is only a lower bound, from an offset sync or the
// log start.
func (c Confidence) IsLowerBound() bool { return !c.IsCompared && c.Doubts == 0 }

// withDoubt returns c with one more assumption (a "doubt") on which the translated offset depends, and which records
// outside the compared ranges could refute. A doubt tells the search in translate/search that reading more may help.
func (c Confidence) withDoubt(doubt proof.Assumptions) Confidence {
	c.Doubts |= doubt
	return c
}

// Result is a proposed translation.
type Result struct {
	// Offset is where the group would resume: a target offset or, from TranslateOffsetBack, a source offset.
	Offset int64
	Confidence
	// High is an upper bound for the exact translation, which lies between Offset and High.
	High int64
	// FoundFirstUnconsumed is set if the first unconsumed record was found at Offset, or there is none. The record may occur again later.
	FoundFirstUnconsumed bool
	// HasDuplicates is set if records after Offset are, or look like, consumed records that were replicated again.
	HasDuplicates bool
	// MaxDuplicates is the maximum number of duplicates, among the records replicated so far, for a consumer starting at Offset.
	MaxDuplicates int64
	// Unreplicated counts consumed records that the replicator has not reached yet.
	Unreplicated int64
	// BeforeTargetStart counts unconsumed source records that precede the first record of the target log.
	BeforeTargetStart int64
	// TargetOnly counts, in a failback, the records of other producers from the committed offset on.
	TargetOnly int64
	// FirstTargetOnly is the target offset of the first of them.
	FirstTargetOnly int64
	// TimestampToLookUp, unless negative, is a timestamp for the caller to look up on the target with ListOffsets. Translating again with
	// the result in EvidenceOutsideRange may prove more.
	TimestampToLookUp int64
}

// IsExact reports whether a consumer starting at Offset reads every unconsumed record and no duplicate.
func (r Result) IsExact() bool { return r.FoundFirstUnconsumed && r.MaxDuplicates == 0 }

// firstFrom returns the index of the first record at or above an offset, or len(records) if there is none.
func firstFrom(records []proof.Record, offset int64) int {
	return sort.Search(len(records), func(i int) bool { return records[i].Offset >= offset })
}
