package lag

// State says whether a partition's records arrive on the target.
type State int

const (
	// Unknown means that the lag is unknown, or that records wait and only a later observation can tell whether they arrive.
	Unknown State = iota
	CaughtUp
	// Advancing means that records wait, and the connector works on them or has had no time to.
	Advancing
	// Stalled means that records wait, and nothing shows work on them. Records is 0 if they all wait behind an
	// open transaction.
	Stalled
	// Growing means that the connector replicates less than is produced, and has done so for Deadlines.FaultMs or beside a
	// quota that explains it. Waiting does not end that, so it has no time to catch up.
	Growing
)

func (s State) String() string {
	return [...]string{"unknown", "caught up", "advancing", "stalled", "growing"}[s]
}

// Standstill describes a target partition that did not grow between two observations, although the source had more and
// the connector should have been working. It is the zero value if there was none.
type Standstill struct {
	Offsets    int64 // on the source
	DurationMs int64
	// HadBacklog is set if those offsets waited from the start. Otherwise they may have arrived a moment ago.
	HadBacklog bool
}

// IsUnconfirmed reports whether there was a standstill that only a later observation can confirm.
func (s Standstill) IsUnconfirmed() bool { return s.Offsets > 0 && !s.HadBacklog }

func (m measurement) state() State {
	o := m.seen
	switch {
	case m.OpenTransaction.HasStoppedReplication:
		return Stalled
	case m.NextUnknown != nil:
		return Unknown
	case m.Records == 0:
		return CaughtUp
	case o.IsRefused:
		return Stalled
	case m.HasAdvanced:
		return m.advancingUnlessTooSlow()
	case m.mayBeOnlyGaps():
		return Advancing
	case o.IsDown, m.hasStoodStill():
		return Stalled
	case o.IsInFirstStart && o.IsTargetEmpty:
		return Advancing
	case m.Standstill.IsUnconfirmed() && m.AgeMs.OrZero() < o.Deadlines.FaultMs:
		return Unknown
	case o.hasRecentProgress():
		return m.advancingUnlessTooSlow()
	case m.hasOnlyNewRecords():
		return Advancing
	}
	return Stalled
}

func (m measurement) advancingUnlessTooSlow() State {
	if m.CatchUp.Length == MayBeLong {
		return Unknown
	}
	return Advancing
}

// mayBeOnlyGaps reports whether the waiting offsets are too few to call a stall, with no other sign that they hold records.
func (m measurement) mayBeOnlyGaps() bool {
	if m.Records > m.Allowance.ForStall || m.seen.IsTargetEmpty {
		return false
	}
	hasGrownWhileWaiting := len(m.memory.waiting) > 1
	mayBeAborted := m.seen.ReadsCommitted
	return mayBeAborted || m.OldestTimestampMs == 0 && !hasGrownWhileWaiting
}

// hasStoodStill reports whether records were seen to wait for too long while none was replicated.
func (m measurement) hasStoodStill() bool { return m.stoodStillMs() >= m.seen.standstillDeadlineMs() }

func (o *Observation) standstillDeadlineMs() int64 {
	if o.IsTargetEmpty { // the connector may not have found the partition yet
		return o.Deadlines.StandstillMs + o.Deadlines.DiscoveryMs
	}
	return o.Deadlines.StandstillMs
}

// hasOnlyNewRecords reports whether the waiting records arrived too recently for any progress to show.
func (m measurement) hasOnlyNewRecords() bool {
	o := m.seen
	isSeenForFirstTime := m.earlier != nil && m.earlier.Waiting != nil && m.earlier.Records == 0
	if isSeenForFirstTime && m.msSince(m.earlier.memory.seenMs) <= o.Deadlines.TraceMs {
		return true
	}
	deadlineMs := int64(PickupMs)
	if o.IsTargetEmpty {
		if m.earlier != nil && m.earlier.State == Advancing {
			return true // hasStoodStill ends this wait
		}
		deadlineMs = o.Deadlines.DiscoveryMs
	}
	_, mostMs := m.ageBoundsMs()
	isDatedRecently := m.OldestTimestampMs > 0 && o.SnapshotStartMs-m.OldestTimestampMs <= deadlineMs
	return (isDatedRecently || mostMs <= deadlineMs) && o.IsReplicating
}

func (m measurement) standstill() Standstill {
	if m.earlier == nil || m.UnchangedMs == 0 {
		return Standstill{}
	}
	o, before := m.seen, &m.earlier.memory
	shouldHaveWorked := o.Target.Known() && !o.IsDown && !before.wasDown
	if !shouldHaveWorked {
		return Standstill{}
	}
	if m.hasStoodStill() && !m.mayBeOnlyGaps() {
		return Standstill{Offsets: m.earlier.End - m.Next, DurationMs: m.stoodStillMs(), HadBacklog: true}
	}
	growth, durationMs := m.End-max(m.earlier.End, o.sourceStart()), m.msSince(before.seenMs)
	if growth <= max(m.Allowance.ForStall, MaxTrailingMarkers) || durationMs < o.standstillDeadlineMs() {
		return Standstill{}
	}
	return Standstill{Offsets: growth, DurationMs: durationMs}
}

func (m measurement) staleStoredOffsetMs() int64 {
	stored := m.seen.Stored.OrZero()
	ageMs := m.seen.SnapshotEndMs - stored.Time
	mayHaveBacklog := m.End-1-stored.Offset > m.Allowance.ForFault
	if stored.Time <= 0 || ageMs < m.seen.Deadlines.FaultMs || !mayHaveBacklog {
		return 0
	}
	return ageMs
}
