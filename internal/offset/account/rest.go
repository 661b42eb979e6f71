package account

import (
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Rest describes the end of the target log, as far as it is known to hold only records that a group has not consumed.
type Rest struct {
	// Start is the last replica of the lowest source offset in it. A group gets no duplicate from there on.
	Start int64
	// HasOmissions is set if it lacks source records, and compaction is not the reason.
	HasOmissions bool
}

// RestFor takes a group's committed offset on the source.
func (a *Account) RestFor(commit int64) Rest {
	rest, next := Rest{Start: a.target.End}, a.target.End
	lowest, followingOrigin := int64(math.MaxInt64), int64(0)
	for _, e := range slices.Backward(a.ledger.Entries()) {
		if e.Target.End != next {
			break
		}
		if e.Reason == proof.Empty {
			if next = e.Target.Start; rest.Start == e.Target.End {
				rest.Start = next
			}
			continue
		}
		if e.Reason == proof.Paired {
			e = e.From(e.Target.Start + commit - e.Source.Start)
		}
		if e.Target.Len() == 0 || e.Source.Start < commit || !a.isInSourceOrder(e) {
			break
		}
		rest.HasOmissions = rest.HasOmissions || !a.isCompacted && (e.HasOmissions || e.Source.End < followingOrigin)
		if next, followingOrigin = e.Target.Start, e.Source.Start; e.Source.Start < lowest {
			rest.Start, lowest = next, e.Source.Start
		}
	}
	return rest
}

// isInSourceOrder reports whether an entry's records certainly come from its source range, in order. That an older
// record may be equal matters only where records are not told apart by their timestamps.
func (a *Account) isInSourceOrder(e proof.Entry) bool {
	isIdentified := e.UnreadBelow == 0 || !a.needsWholeLogs && e.IsCertainOnceConsumed()
	return isIdentified && e.Assumptions == 0
}

// IsDense reports whether each offset of a target range is known to hold a committed record.
func (a *Account) IsDense(r proof.Range) bool {
	for _, e := range proof.EntriesFrom(a.ledger.Entries(), r.Start) {
		if a.isCompacted || e.Reason != proof.Paired || e.Assumptions != 0 || e.Target.Start > r.Start {
			break
		}
		r.Start = e.Target.End
	}
	return r.Len() == 0
}
