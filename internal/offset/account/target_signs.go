package account

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// With the source lost, nothing can be compared, but the target log alone can speak against an offset. A sign only ever
// lowers an offset or adds an assumption. Its absence proves nothing.

// Sign says what the target log alone has shown against an offset. The values are stored in plans.
type Sign string

const (
	// NewerRecords means that the records below the offset were written after MirrorMaker 2 had translated it.
	NewerRecords Sign = "newer-records"
	// OtherProducer means that another producer's batches lie between those of MirrorMaker 2.
	OtherProducer Sign = "other-producer"
	// SurplusRecords means that the target has more distinct records below a checkpoint than the source had offsets.
	SurplusRecords Sign = "surplus-records"
)

// clockToleranceMs allows for the difference between the clocks of a producer, MirrorMaker 2 and this process.
const clockToleranceMs = 5000

// Witness is what a checkpoint or an offset sync says: at Time (ms), MirrorMaker 2 had written the target log up to End.
// The zero value says nothing.
type Witness struct{ End, Time int64 }

// With returns the witness that has the higher offset and the later time of the two. Together they imply it.
func (w Witness) With(other Witness) Witness {
	return Witness{End: max(w.End, other.End), Time: max(w.Time, other.Time)}
}

// TargetSigns is what TargetListing.Probe has found in one partition.
type TargetSigns struct {
	TargetListing
	// IsBesideOtherProducer is set if the partition was not read, and another one of its topic has another producer's records.
	IsBesideOtherProducer bool

	// oldest and newest are the timestamps of the records that were sampled for their age.
	oldest, newest int64
	sampled        int

	// others has the records of the writers that interrupt MirrorMaker 2. isFirstLocated is set if they have no earlier ones.
	others         ledger.Ranges
	isFirstLocated bool
	// unlike has the records with a producer id that MirrorMaker 2's present settings cannot explain.
	unlike ledger.Ranges
	// unlikeRecords is how many records the broker counts for such producers, if they had stopped by the last witness.
	unlikeRecords int64
	unread        ledger.Ranges

	surpluses []Surplus
}

// HasOtherProducer reports whether another producer's records were found.
func (s *TargetSigns) HasOtherProducer() bool { return len(s.others) > 0 }

// IsNewerThan reports whether the log was written after the witness, and so is not the one that it describes. One
// timestamp cannot show that, since a producer may set any. The first record of every partition must be newer, and so must
// all samples: from the log start, from just below the witnessed offset and from the log end. A timestamp in the future
// shows that they are not the times of writing.
func (s *TargetSigns) IsNewerThan(w Witness) bool {
	return s.beginsAfter(w) && s.sampled > 1 && s.oldest > w.Time+clockToleranceMs && !s.isInFuture(s.newest)
}

// MayBeNewerThan reports whether the topic begins after the witness, and no record could be read to decide why.
func (s *TargetSigns) MayBeNewerThan(w Witness) bool { return s.beginsAfter(w) && s.sampled == 0 }

// FirstOtherRecord returns where another producer's records may begin in a range, if one of them was seen there. consumed
// has the offsets that do not matter.
func (s *TargetSigns) FirstOtherRecord(in proof.Range, consumed ledger.Ranges) (offset int64, isFound bool) {
	seen := s.others.Within(in).Without(consumed...)
	if len(seen) == 0 {
		return 0, false
	}
	first := seen[0].Start
	mayHide := proof.Range{Start: in.Start, End: first}
	if s.isFirstLocated {
		mayHide.Start = max(in.Start, s.others[0].Start)
	}
	if unread := s.unread.Within(mayHide).Without(consumed...); len(unread) > 0 {
		return unread[0].Start, true
	}
	return first, true
}

// DoubtsAboutWriters returns what a group must assume to pass a range in which FirstOtherRecord has found nothing.
func (s *TargetSigns) DoubtsAboutWriters(passed proof.Range, consumed ledger.Ranges) proof.Assumptions {
	hasUnread := len(s.unread.Within(passed).Without(consumed...)) > 0
	// Producers that moved after the source was lost have all their records above the range.
	hasTooManyRecords := s.unlikeRecords > s.Log.End-passed.End
	hasUnlocatedOther := s.HasOtherProducer() && (!s.isFirstLocated || len(s.Producers) > 1)
	switch {
	case len(s.unlike.Within(passed).Without(consumed...)) > 0:
		return proof.AssumeEarlierReplicator
	case hasUnread && (hasTooManyRecords && len(consumed) == 0 || hasUnlocatedOther || s.IsBesideOtherProducer):
		return proof.AssumeUnknownProducerIsLater
	}
	return 0
}
