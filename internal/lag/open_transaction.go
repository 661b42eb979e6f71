package lag

// OpenTransaction is a transaction on the source at whose start a read_committed connector has to stop (KIP-98). The
// offsets behind it do not count as lag, because they may be aborted. It is the zero value if there is none.
type OpenTransaction struct {
	// ObservedMs is how long the last stable offset was seen to stay at its start.
	ObservedMs int64
	// AgeMs is a lower bound for its age, from that and from the timestamps of the records behind it.
	AgeMs int64
	// HasStoppedReplication is set if it hangs, or if records were seen to pile up behind it for Deadlines.FaultMs.
	HasStoppedReplication bool
}

// maxTransactionMs is the default of transaction.max.timeout.ms (KIP-98). A transaction that is open for longer hangs.
const maxTransactionMs = 15 * 60_000

func (m measurement) rememberOpenTransaction() {
	now := &m.memory
	switch {
	case now.lastStable >= now.sourceEnd:
		now.blocked = seenLogEnd{}
	case now.blocked.timeMs == 0 || now.lastStable != m.earlier.memory.lastStable:
		now.blocked = seenLogEnd{now.sourceEnd, now.seenMs}
	}
}

func (m measurement) openTransaction() (t OpenTransaction) {
	if m.memory.blocked.timeMs == 0 || !m.seen.ReadsCommitted {
		return t
	}
	t.ObservedMs = m.msSince(m.memory.blocked.timeMs)
	t.AgeMs = t.ObservedMs
	if first := m.seen.firstUnreplicated(); first != nil && first.Offset >= m.End && first.Time > 0 {
		// The producer sets the timestamp, so the connector's own last progress must be that old too.
		t.AgeMs = max(t.AgeMs, m.seen.SnapshotStartMs-max(first.Time, m.LastProgressMs))
	}
	logEnd := m.memory.sourceEnd
	pileUp := logEnd > m.memory.blocked.end && logEnd-m.Next > m.Allowance.ForFault
	hasLasted := min(t.ObservedMs, m.UnchangedMs) >= m.seen.Deadlines.FaultMs
	t.HasStoppedReplication = t.AgeMs > maxTransactionMs || pileUp && hasLasted
	return t
}
