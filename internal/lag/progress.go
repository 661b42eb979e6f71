package lag

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Progress says how far a partition has been replicated, and whether replication advances. Times are Unix ms by
// MirrorMaker 2's clock, and 0 if unknown.
type Progress struct {
	State State

	// Waiting is the range of unreplicated records, or nil if nothing bounds it.
	Waiting *finding.CountRange
	// End is the source offset up to which the connector can read.
	End int64
	// Next is an upper bound for the next source offset to replicate, so that the lag is not overstated. If NextUnknown
	// is set, it says why there is no such bound, and Next is a lower one.
	Next        int64
	NextUnknown *snapshot.UnknownReason
	// Records is the lag as one number: Offsets, or 0 if those may all hold nothing to replicate or Next is unknown.
	Records   int64
	Allowance Allowance

	// AgeMs is how long the oldest unreplicated record has waited. It is 0 if there is none.
	AgeMs snapshot.Fact[int64]
	// OldestTimestampMs is the timestamp of that record. It may have reached the broker later.
	OldestTimestampMs int64
	// LastProgressMs is when the connector last wrote an offset sync or stored an offset for the partition.
	LastProgressMs int64
	// StaleStoredOffsetMs is the age of the connector's stored offset, if that is old and far below End. It proves no
	// stall, because the later records may have just arrived.
	StaleStoredOffsetMs int64

	// HasAdvanced is set if the connector appears to have worked on the partition since the earlier observation. For some
	// time, another producer on the target looks the same; ArrivalSince tells them apart.
	HasAdvanced bool
	// UnchangedMs is how long neither the target's log end nor the stored offset was seen to change. It is 0 if a source
	// task has just started.
	UnchangedMs int64
	// WasNeverReplicated is set if the target partition exists, and nothing shows that a record was ever sent to it.
	WasNeverReplicated bool
	// AwaitsDiscovery is set if the target lacks the partition, and the connector has not been watched for long enough to find it.
	// Old timestamps then make AgeMs and State worse than they may be.
	AwaitsDiscovery bool
	// HasUnconfirmedGrowth is set if the target's newest records may be those of another producer, and hide a lag.
	HasUnconfirmedGrowth bool

	Standstill      Standstill
	CatchUp         CatchUp
	OpenTransaction OpenTransaction
	// IsStarved is set beside Growing if the partition would be Stalled but for the quota that explains it.
	IsStarved bool

	trend           trend
	awaitsTurn      bool
	isWorkConfirmed bool
	memory          memory
}

// Offsets counts the source offsets from Next on. Some may hold transaction markers or aborted records.
func (p *Progress) Offsets() int64 { return p.End - p.Next }

// HasDatedBacklog reports whether more waits for an existing target partition than markers explain, and the oldest
// record's timestamp is known. A target that has lost what it had is a different fault.
func (p *Progress) HasDatedBacklog() bool {
	isBehind := p.memory.targetEnd > 0 && p.Records > MaxTrailingMarkers
	hasNotBegun := p.WasNeverReplicated && p.Records > 0
	return p.OldestTimestampMs > 0 && (isBehind || hasNotBegun)
}

// Measure returns the progress of a partition. earlier is the result for an earlier observation of it, or nil.
func Measure(o *Observation, earlier *Progress) Progress {
	end, hasEnd := o.readableEnd()
	if !hasEnd {
		return Progress{NextUnknown: logEndUnknownReason(o.Source), LastProgressMs: o.lastProgressMs()}
	}
	if earlier != nil && !earlier.continuesIn(o) {
		earlier = nil
	}
	p := Progress{
		End:                  end,
		OldestTimestampMs:    o.oldestTimestampMs(),
		LastProgressMs:       o.lastProgressMs(),
		WasNeverReplicated:   o.wasNeverReplicated(),
		HasUnconfirmedGrowth: o.hasUnconfirmedGrowth(),
	}
	m := measurement{Progress: &p, seen: o, earlier: earlier}
	m.compareWithEarlier()
	at := o.locate(end, m.isStoredOffsetCurrent())
	p.Next, p.NextUnknown = max(at.low, at.high), at.unknown
	m.rememberPosition()
	m.count(at)
	m.rememberWaitingRecords()
	m.rememberOpenTransaction()
	p.OpenTransaction = m.openTransaction()
	p.AgeMs = m.age()
	p.StaleStoredOffsetMs = m.staleStoredOffsetMs()
	p.Standstill = m.standstill()
	p.CatchUp = m.catchUp()
	p.State = m.state()
	p.AwaitsDiscovery = o.Target.Absent() && p.LastProgressMs == 0 && !o.IsDown && !o.IsRefused && !m.hasStoodStill()
	p.trend, p.awaitsTurn = m.trend(), m.mayAwaitItsTurn()
	p.isWorkConfirmed = m.confirmsWork()
	return p
}

// measurement is a Progress in the making, with what it is made from.
type measurement struct {
	*Progress
	seen    *Observation
	earlier *Progress // nil if there is none
}

func (m measurement) count(at position) {
	o := m.seen
	m.Allowance = o.allowance(m.memory.wasCaughtUp && !m.memory.hasGaps)
	if at.isUntraced {
		return
	}
	// A marker follows a record, so a log of which nothing has arrived holds more than markers.
	isWholeLog := o.hasNothingOnTarget() && m.Next == 0
	if at.unknown == nil && (m.Offsets() > m.Allowance.ForLag || isWholeLog) {
		m.Records = m.Offsets()
	}
	m.Waiting = finding.CountBetween(m.Records, m.End-at.low)
	mayBeMostlyGaps := o.MayBeCompacted || o.ReadsCommitted
	mayHaveBeenPassed := o.Target.Known() && !m.WasNeverReplicated // a recreated target topic does not get them again
	if o.hasNothingOnTarget() && (mayBeMostlyGaps || mayHaveBeenPassed) {
		m.Waiting.Min = 0
	}
}
