package loss

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Hole is a range of the source log that has more offsets than its replica. If source offset 100 was replicated to 80, and
// 600 to 90, then 490 offsets between them have no replica. They may be lost records, or no records at all.
type Hole struct {
	Source proof.Range `json:"source"`
	Target proof.Range `json:"target"`
	// Counted is the part of Source that was read, and Records the number of records in it that should have a replica.
	Counted proof.Range `json:"counted,omitzero"`
	Records int64       `json:"records,omitempty"`
	// Time is when the offset sync at its end was written (Unix ms), or 0. Only a Tracker and FindGaps set it.
	Time int64 `json:"time,omitempty"`

	// Before a rewind, replication may have covered this many of its first offsets, and after one, of its last.
	inEarlierPass, inLaterPass int64
}

// Between returns the ranges between two pairs of corresponding offsets. They are a hole only if their Size is positive.
func Between(from, to proof.OffsetPair) Hole {
	return Hole{Source: proof.Range{Start: from.Source, End: to.Source}, Target: proof.Range{Start: from.Target, End: to.Target}}
}

func BetweenSyncs(from, to syncstore.Sync) Hole { return Between(pairOf(from), pairOf(to)) }

// Size returns the number of source offsets without a replica.
func (h Hole) Size() int64 { return h.Source.Len() - h.Target.Len() }

func (h Hole) start() proof.OffsetPair {
	return proof.OffsetPair{Source: h.Source.Start, Target: h.Target.Start}
}
func (h Hole) end() proof.OffsetPair {
	return proof.OffsetPair{Source: h.Source.End, Target: h.Target.End}
}

// isValid is false for a hole from a damaged or edited file.
func (h Hole) isValid() bool {
	isRange := func(r proof.Range) bool { return 0 <= r.Start && r.Start <= r.End }
	hasValidCount := 0 <= h.Records && h.Records <= h.Counted.Len() && h.Counted.Intersect(h.Source).Len() == h.Counted.Len()
	return isRange(h.Source) && isRange(h.Target) && isRange(h.Counted) && h.Size() > 0 && hasValidCount
}

// spareMarkers allows for transactions that began before a hole, or added the partition and wrote nothing to it.
const spareMarkers = 100

// leadingMarkers is how many markers a log may begin with, after retention has deleted the records of their transactions.
const leadingMarkers = 10

// maxMarkers relies on each transaction writing one marker after at least one record (KIP-98).
func (h Hole) maxMarkers() int64 {
	if precedesFirstReplica := h.Target.End == 0; precedesFirstReplica && h.Size() > leadingMarkers {
		return 0
	}
	return h.Target.Len() + spareMarkers
}

// ExceedsMarkers reports whether transaction markers cannot explain the hole. Aborted records still can.
func (h Hole) ExceedsMarkers() bool { return h.Size() > h.maxMarkers() }

// IsConfirmed reports whether the source was seen to have more records there than the target has offsets.
func (h Hole) IsConfirmed() bool { return h.Records > h.Target.Len() }

// EmptyOffsets returns how many of the counted offsets hold nothing to replicate, such as a marker.
func (h Hole) EmptyOffsets() int64 { return h.Counted.Len() - h.Records }

// Unexplained returns the most records that the hole can lack.
func (h Hole) Unexplained() int64 { return max(0, h.Size()-h.EmptyOffsets()) }

func (h Hole) wasRead() bool { return h.Counted.Len() > 0 }

// MissingFrom counts the records at or after a source offset that have no replica.
func (h Hole) MissingFrom(offset int64, excuse Excuse) Count {
	ahead := proof.Range{Start: max(offset, h.Source.Start), End: h.Source.End}
	most := min(ahead.Len(), h.Unexplained())

	ahead.Start = max(ahead.Start, h.Source.Start+h.inEarlierPass)
	counted := h.Records - max(0, ahead.Start-h.Counted.Start)
	inferred := ahead.Len() - max(h.EmptyOffsets(), excuse.explains(h))
	if mayBeMarker := ahead.Len() == 1 && excuse != NoExcuse; mayBeMarker {
		inferred = 0
	}
	least := max(counted, inferred) - h.Target.Len() - h.inLaterPass
	return Count{max(0, min(least, most)), most}
}

// Excuse is the widest reason why a source offset may have no replica although no record is lost.
type Excuse int

const (
	// Unrelated means that the offset syncs say nothing about missing records, as in a failback.
	Unrelated Excuse = iota
	// NoExcuse means that no transaction has ever run on the source cluster, and the topic is not compacted.
	NoExcuse
	// Markers means that aborted records are replicated, but the markers of transactions are not.
	Markers
	// Aborts stands for isolation.level=read_committed, or for settings that are unknown. Only the records show more.
	Aborts
	// Compaction removes records before they are replicated, so holes are normal. Only a count shows a loss: it compares
	// the source's records with the target's offsets, of which compaction removes none.
	Compaction
	// Transform means that the connector may drop records on purpose.
	Transform
)

// explains returns how many of a hole's offsets may hold nothing that should have been replicated.
func (e Excuse) explains(h Hole) int64 {
	switch e {
	case NoExcuse:
		return 0
	case Markers:
		return h.maxMarkers()
	}
	return h.Size()
}

// ExpectsEveryRecord reports whether a source record without a replica is a fault.
func (e Excuse) ExpectsEveryRecord() bool { return e != Unrelated && e != Transform }
