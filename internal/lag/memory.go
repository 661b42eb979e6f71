package lag

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// memory is what one measurement hands on to the next. It shows how long records have waited, whatever their timestamps
// say. Times are Unix ms by this host's clock, because the estimate of MirrorMaker 2's clock varies between snapshots.
type memory struct {
	seenMs        int64
	sourceTopicID string
	sourceEnd     int64
	lastStable    int64 // on the source
	targetEnd     int64
	hasTargetEnd  bool
	stored        snapshot.Fact[int64] // the connector's stored offset
	synced        snapshot.Fact[int64] // the source offset of the newest offset sync
	wasDown       bool

	// waiting lists the source log ends that replication has not reached yet, oldest first.
	waiting []seenLogEnd
	// arrivedAfterMs is a time after which all unreplicated records arrived on the source, or 0 if none is known.
	arrivedAfterMs int64
	// idleSinceMs is the time since which nothing was replicated.
	idleSinceMs int64
	// unchangedSinceMs is later than that if another producer has written to the target.
	unchangedSinceMs int64
	// blocked is the source's log end when the present open transaction was first seen; the zero value if there is none.
	blocked seenLogEnd

	// wasCaughtUp is set if replication once reached the log end, whose last offset then held a record and no marker.
	wasCaughtUp bool
	// hasGaps is set if source and target once advanced by different amounts.
	hasGaps bool
}

// seenLogEnd is a log end offset of the source, and when it was first seen.
type seenLogEnd struct{ end, timeMs int64 }

const (
	// maxLogEnds limits the memory of a partition, which may lag for days.
	maxLogEnds = 64
	// maxAgeErrorMs applies to waiting records that have no known timestamp and are seen for the first time. They are
	// given the age 0 only if they are known to have arrived within this time.
	maxAgeErrorMs = 60_000
)

// continuesIn reports whether o shows the same log as p. A recreated or truncated one has nothing to do with its past.
func (p *Progress) continuesIn(o *Observation) bool {
	return p.memory.seenMs != 0 && p.memory.sourceTopicID == o.SourceTopicID && o.sourceEnd() >= p.memory.sourceEnd
}

// msSince returns the time from an earlier observation to the start of this one.
func (m measurement) msSince(timeMs int64) int64 {
	return max(0, m.seen.SnapshotStartMs-m.seen.ClockCorrectionMs-timeMs)
}

// compareWithEarlier sets HasAdvanced and UnchangedMs, and carries the memory forward.
func (m measurement) compareWithEarlier() {
	o, now := m.seen, &m.memory
	if m.earlier != nil {
		*now = m.earlier.memory
	}
	before := *now
	now.seenMs, now.sourceTopicID = o.SnapshotEndMs-o.ClockCorrectionMs, o.SourceTopicID
	now.stored = snapshot.FactInState(o.Stored.OrZero().Offset, o.Stored.State())
	now.synced = snapshot.FactInState(cmp.Or(o.Syncs.OrZero(), &snapshot.PartitionSyncs{}).Newest.Upstream, o.Syncs.State())
	now.wasDown = o.IsDown
	now.sourceEnd, now.lastStable = o.sourceEnd(), o.Source.OrZero().LastStable.ValueOr(o.sourceEnd())
	now.targetEnd, now.hasTargetEnd = o.targetEnd()

	hasBothEnds := before.hasTargetEnd && now.hasTargetEnd
	hasGrown := hasBothEnds && now.targetEnd > before.targetEnd && !m.HasUnconfirmedGrowth
	hasStoredAnother := isNewOffset(before.stored, now.stored)
	m.HasAdvanced = hasGrown || hasStoredAnother
	if m.HasAdvanced || !hasBothEnds {
		now.idleSinceMs = now.seenMs
	}
	if m.HasAdvanced || !hasBothEnds || now.targetEnd != before.targetEnd {
		now.unchangedSinceMs = now.seenMs
	}
	if !o.hasJustStarted() {
		m.UnchangedMs = m.msSince(now.unchangedSinceMs)
	}
}

// isNewOffset is false if the earlier offset could not be read, because it may have been the same.
func isNewOffset(before, now snapshot.Fact[int64]) bool {
	offset, isKnown := now.Value()
	return isKnown && (before.Absent() || before.ValueOr(offset) != offset)
}

// isStoredOffsetCurrent reports whether the connector has had time to flush since it last replicated a record.
func (m measurement) isStoredOffsetCurrent() bool {
	return m.seen.Stored.Known() && m.msSince(m.memory.idleSinceMs) >= m.seen.Deadlines.TraceMs
}

func (m measurement) rememberPosition() {
	now := &m.memory
	if m.NextUnknown == nil && m.Offsets() == 0 {
		now.arrivedAfterMs = now.seenMs
		// Markers on the target can make up for a marker at the end of the source.
		now.wasCaughtUp = now.wasCaughtUp || now.targetEnd > 0 && !m.seen.MayUseExactlyOnce
	}
	if m.earlier == nil {
		return
	}
	hasBothPositions := m.NextUnknown == nil && m.earlier.NextUnknown == nil
	if hasBothPositions && m.Next-m.earlier.Next != now.targetEnd-m.earlier.memory.targetEnd {
		now.hasGaps = true
	}
	if m.Next >= m.earlier.End {
		now.arrivedAfterMs = max(now.arrivedAfterMs, m.earlier.memory.seenMs)
	}
}

func (m measurement) rememberWaitingRecords() {
	now := &m.memory
	if m.Records == 0 {
		now.waiting = nil
		return
	}
	if e := m.earlier; e != nil && e.NextUnknown != nil && e.End-m.Next > m.Allowance.ForLag {
		now.waiting = []seenLogEnd{{e.End, e.memory.seenMs}} // they waited then, although that did not show
	}
	for len(now.waiting) > 0 && now.waiting[0].end <= m.Next {
		now.arrivedAfterMs = max(now.arrivedAfterMs, now.waiting[0].timeMs)
		now.waiting = now.waiting[1:]
	}
	if len(now.waiting) == maxLogEnds {
		now.waiting = everySecond(now.waiting) // the bounds of the age become less precise, but stay valid
	}
	if len(now.waiting) == 0 || now.waiting[len(now.waiting)-1].end < m.End {
		now.waiting = append(slices.Clip(now.waiting), seenLogEnd{m.End, now.seenMs})
	}
}

func everySecond(ends []seenLogEnd) (kept []seenLogEnd) {
	for i := 0; i < len(ends); i += 2 {
		kept = append(kept, ends[i])
	}
	return kept
}

// ageBoundsMs returns the range of the oldest waiting record's age by positions alone. There must be such a record.
func (m measurement) ageBoundsMs() (least, most int64) {
	least, most = m.memory.seenMs-m.memory.waiting[0].timeMs, math.MaxInt64
	if m.memory.arrivedAfterMs > 0 {
		most = m.memory.seenMs - m.memory.arrivedAfterMs
	}
	return least, most
}

// age returns the age by the oldest waiting record's timestamp, limited to what the positions allow.
func (m measurement) age() snapshot.Fact[int64] {
	if m.NextUnknown != nil {
		return snapshot.Fact[int64]{}
	}
	if m.Records == 0 {
		return snapshot.KnownFact[int64](0)
	}
	least, most := m.ageBoundsMs()
	switch {
	case m.OldestTimestampMs > 0:
		return snapshot.KnownFact(min(max(m.seen.SnapshotEndMs-m.OldestTimestampMs, least), most))
	case least > 0, most <= maxAgeErrorMs:
		return snapshot.KnownFact(least)
	}
	return snapshot.Fact[int64]{}
}

// stoodStillMs returns how long records were seen to wait while none was replicated.
func (m measurement) stoodStillMs() int64 {
	if m.Records == 0 {
		return 0
	}
	return m.msSince(max(m.memory.idleSinceMs, m.memory.waiting[0].timeMs))
}
