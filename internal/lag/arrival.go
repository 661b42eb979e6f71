package lag

// Arrival says whether the connector was seen to bring records to a target partition. It is for a decision that relies on
// replication. State is too weak for that, because it gives the connector minutes before it says Stalled.
type Arrival int

const (
	// NoArrival means that the target has not grown, or that the connector cannot be the reason.
	NoArrival Arrival = iota
	// UnconfirmedArrival means that the new records may be another producer's. If they are the connector's, that shows
	// within Deadlines.TraceMs.
	UnconfirmedArrival
	ConfirmedArrival
)

// ArrivalSince says what has arrived since the target's log ended at targetEnd, which is negative if it is unknown.
func (p *Progress) ArrivalSince(targetEnd int64) Arrival {
	hasGrown := targetEnd >= 0 && p.memory.targetEnd > targetEnd
	switch {
	case !hasGrown, p.memory.wasDown, p.HasUnconfirmedGrowth:
		return NoArrival
	case p.isWorkConfirmed:
		return ConfirmedArrival
	}
	return UnconfirmedArrival
}

// confirmsWork reports whether MirrorMaker 2's own records show that it works on the partition, or has finished.
func (m measurement) confirmsWork() bool {
	o := m.seen
	if next, hasTrace := o.provenNext(m.End); hasTrace && next == m.End {
		return true
	}
	if m.earlier == nil {
		return false
	}
	// A small backlog is replicated without an offset sync, and its offset is stored only at the next flush.
	hasClearedBacklog := m.NextUnknown == nil && m.earlier.End-m.Next <= m.Allowance.ForLag
	mayLackSync := hasClearedBacklog || !o.SyncsEveryLagMax
	hasNewSync := isNewOffset(m.earlier.memory.synced, m.memory.synced)
	hasStoredAnother := isNewOffset(m.earlier.memory.stored, m.memory.stored)
	return hasNewSync || hasStoredAnother || mayLackSync && o.HasWritten
}
