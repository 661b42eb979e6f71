package lag

import "slices"

// CatchUp says how long a connector that works on a partition needs for the waiting records.
type CatchUp struct {
	Length Length
	Ms     int64 // at its recent throughput; 0 if that is unknown
}

// Length compares the time that a backlog takes with Deadlines.FaultMs.
type Length int

const (
	NotLong Length = iota
	// MayBeLong needs a later observation. The throughput of a connector that keeps up is only that of the producers, so
	// a burst that has just arrived looks the same as a backlog behind a slow connector.
	MayBeLong
	Long
)

// MinUndatedBacklog is the number of records above which a backlog of unknown age is worth a later observation. A busy
// flow always has some records on their way.
const MinUndatedBacklog = 500

func (m measurement) catchUp() CatchUp {
	o, limitMs := m.seen, m.seen.Deadlines.FaultMs
	isWorkedOn := m.HasAdvanced || o.SnapshotStartMs-m.LastProgressMs < limitMs
	if m.Records <= MaxTrailingMarkers || !isWorkedOn || o.IsTargetEmpty {
		return CatchUp{}
	}
	observedMs, isObserved := m.msAtObservedRate()
	neededMs, hasRate := o.msAtRateOfSyncs(m.Records)
	if !hasRate {
		neededMs, hasRate = observedMs, isObserved
	}
	leastAgeMs, mostAgeMs := m.ageBoundsMs()
	isSeenToBeSlow := isObserved && observedMs >= limitMs && leastAgeMs >= PickupMs
	c := CatchUp{Ms: neededMs}
	switch {
	case hasRate && neededMs < limitMs, mostAgeMs < limitMs:
	case hasRate && m.AgeMs.OrZero() >= limitMs:
		c.Length = Long
	case m.Records <= MinUndatedBacklog, m.isDatedAsNew():
	case isSeenToBeSlow:
		c.Length = Long
	default:
		c.Length = MayBeLong
	}
	return c
}

// isDatedAsNew reports whether the next records to replicate have a recent timestamp. If timestamps are out of order, the
// lookup by time finds a later record, which says nothing about those before it.
func (m measurement) isDatedAsNew() bool {
	first := m.seen.firstUnreplicated()
	isAtPosition := first != nil && first.Offset-m.Next <= MinUndatedBacklog
	return isAtPosition && m.OldestTimestampMs > 0 && m.AgeMs.OrZero() < m.seen.Deadlines.FaultMs
}

// msAtObservedRate estimates the time for the waiting records from the advance since the earlier observation.
func (m measurement) msAtObservedRate() (ms int64, ok bool) {
	if m.earlier == nil || m.earlier.NextUnknown != nil || m.Next <= m.earlier.Next {
		return 0, false
	}
	return extrapolate(m.memory.seenMs-m.earlier.memory.seenMs, m.Next-m.earlier.Next, m.Records), true
}

// msAtRateOfSyncs estimates the time for a number of records from the newest offset syncs, which MirrorMaker 2 dates itself.
func (o *Observation) msAtRateOfSyncs(records int64) (ms int64, ok bool) {
	syncs := o.RecentSyncs()
	if len(syncs) < 2 {
		return 0, false
	}
	newest, from := syncs[len(syncs)-1], syncs[0]
	for _, from = range slices.Backward(syncs) {
		if newest.Upstream-from.Upstream >= records {
			break
		}
	}
	areDated := from.Time > 0 && UnlessFuture(newest.Time, o.SnapshotEndMs) >= from.Time
	if !areDated || newest.Upstream <= from.Upstream {
		return 0, false
	}
	return extrapolate(newest.Time-from.Time, newest.Upstream-from.Upstream, records), true
}

// extrapolate returns the time for the remaining offsets, if done offsets took tookMs.
func extrapolate(tookMs, done, remaining int64) int64 {
	return int64(float64(tookMs) * float64(remaining) / float64(done))
}
