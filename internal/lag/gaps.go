package lag

import "github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"

// Transaction markers, aborted records and dropped records take up source offsets, but are never replicated. At the end
// of a log they look like lag, until the next record is replicated.
const (
	// firstMarker allows for the first transaction in a partition that has had no gaps so far.
	firstMarker = 1
	// MaxTrailingMarkers allows for several producers that end their transactions one after the other.
	MaxTrailingMarkers = 10
	// MaxGap also allows for an aborted transaction, or for a series of dropped records.
	MaxGap = 100
)

// Allowance says how many offsets at the end of a source partition may hold nothing to replicate. The stronger the
// claim, the more is allowed for.
type Allowance struct {
	ForLag   int64 // up to this, no records count as waiting
	ForStall int64 // up to this, their number alone does not make a stall
	ForFault int64 // up to this, two snapshots do not prove a fault
}

// allowance takes whether earlier observations have shown a partition without gaps.
func (o *Observation) allowance(wasWithoutGaps bool) Allowance {
	mayOmitAborted := o.ReadsCommitted && o.MayHaveTransactions
	a := Allowance{ForLag: MaxTrailingMarkers, ForStall: MaxTrailingMarkers, ForFault: MaxGap}
	switch {
	case mayOmitAborted:
		a.ForLag, a.ForStall = MaxGap, MaxGap
	case o.MayDropRecords:
		a.ForLag = MaxGap
	case !o.MayHaveTransactions:
		a.ForLag, a.ForStall = 0, 0
	}
	if o.syncsShowNoGaps() {
		a.ForLag = min(a.ForLag, firstMarker)
		if !o.ReadsCommitted {
			a.ForFault = firstMarker
		}
	}
	if wasWithoutGaps && !o.MayDropRecords {
		a.ForLag, a.ForStall = min(a.ForLag, firstMarker), min(a.ForStall, firstMarker)
	}
	return a
}

// syncsShowNoGaps reports whether source and target advanced equally, and far enough to tell, from the oldest to the
// newest offset sync. Under exactly-once (KIP-618), markers on the target can mask the gaps of the source.
func (o *Observation) syncsShowNoGaps() bool {
	syncs := o.Syncs.OrZero()
	if syncs == nil || syncs.Rewinds > 0 || o.MayUseExactlyOnce {
		return false
	}
	onSource, onTarget := syncs.Newest.Upstream-syncs.Oldest.Upstream, syncs.Newest.Downstream-syncs.Oldest.Downstream
	return onSource >= syncstore.DefaultLagMax && onSource == onTarget
}

// isSourceDense reports whether every source offset holds a record that the connector replicates.
func (o *Observation) isSourceDense() bool {
	return !o.MayHaveTransactions && !o.MayBeCompacted && !o.MayDropRecords
}
