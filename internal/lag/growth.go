package lag

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// MinBacklogAgeMs is the age from which waiting records are more than ordinary traffic. It is also the shortest time over
// which a throughput is measured, because a throttled client works in bursts.
const MinBacklogAgeMs = 30_000

// RecentWindowMs returns how far back to look for the producers' present rate. It is well below the age of the backlog,
// so that a burst which began it and has ended does not count.
func RecentWindowMs(ageMs int64) int64 { return min(ageMs/3, 60_000) }

// Rates compares what arrives on the source with what the connector replicates, in source offsets per second.
type Rates struct{ Produced, Replicated float64 }

// growthMargin keeps a lag that only fluctuates from counting as growth.
const growthMargin = 1.1

func (r Rates) areDiverging() bool { return r.Produced > growthMargin*r.Replicated }

// trend is the course of one partition's backlog. It is the zero value if there is no backlog, or nothing shows its course.
type trend struct {
	Rates
	// durationMs is how long the connector has had for the backlog.
	durationMs int64
	// steadyOffsets were replicated well inside that time. A connector that has stopped, or only just resumed, has none.
	steadyOffsets int64
	// isAverage is set if Produced is that of the whole backlog, which may be a burst that has ended.
	isAverage bool
	// isWorkedOn is set if the connector was seen to replicate the partition long after the backlog began, and still does.
	isWorkedOn bool
}

func (m measurement) trend() (t trend) {
	o := m.seen
	if m.Records <= MaxTrailingMarkers || m.AgeMs.OrZero() < MinBacklogAgeMs || o.IsDown || o.IsRefused {
		return trend{}
	}
	var waitedMs int64
	t.Produced, waitedMs, t.isAverage = m.production()
	nowMs := o.SnapshotEndMs
	beginMs := max(nowMs-waitedMs, o.TaskStartMs)
	if t.durationMs = nowMs - beginMs; t.durationMs < MinBacklogAgeMs {
		return trend{}
	}
	syncs := o.RecentSyncs()
	base, hasBase := newestSyncUntil(syncs, nowMs-MinBacklogAgeMs)
	if !hasBase {
		return trend{}
	}
	// If the offset sync is older than the backlog, this overstates the throughput, and so errs towards a shrinking lag.
	t.Replicated = perSecond(m.Next-base.Upstream, nowMs-max(base.Time, beginMs))
	t.steadyOffsets = offsetsBetween(syncs, beginMs+longestPollMs, nowMs-longestPollMs)
	// The last offset sync of a connector that has stopped may be written a flush later, and TraceMs allows for two.
	isLate := base.Time-beginMs > o.Deadlines.TraceMs/2
	t.isWorkedOn = isLate && o.hasRecentProgress()
	return t
}

// production returns the producers' rate, and how long the backlog has lasted by the same evidence. Timestamps that are
// event times show no recent records. Then only the log ends of earlier observations can show a rate.
func (m measurement) production() (rate float64, waitedMs int64, isAverage bool) {
	o, ageMs := m.seen, m.AgeMs.OrZero()
	recent := o.RecentEnd
	if recent != nil && recent.Offset < m.End && recent.Time < o.SnapshotStartMs {
		return perSecond(m.End-recent.Offset, o.SnapshotEndMs-recent.Time), ageMs, false
	}
	observedMs, _ := m.ageBoundsMs()
	for _, seen := range slices.Backward(m.memory.waiting) {
		if sinceMs := m.memory.seenMs - seen.timeMs; sinceMs >= MinBacklogAgeMs {
			return perSecond(m.End-seen.end, sinceMs), observedMs, false
		}
	}
	if recent != nil || m.OldestTimestampMs == 0 {
		return 0, ageMs, false
	}
	return perSecond(m.Records, ageMs), ageMs, true
}

func perSecond(offsets, ms int64) float64 { return float64(offsets) * 1000 / float64(ms) }

func newestSyncUntil(syncs []syncstore.Sync, timeMs int64) (syncstore.Sync, bool) {
	for _, s := range slices.Backward(syncs) {
		if 0 < s.Time && s.Time <= timeMs {
			return s, true
		}
	}
	return syncstore.Sync{}, false
}

// offsetsBetween returns a lower bound for the source offsets that were replicated between two times.
func offsetsBetween(syncs []syncstore.Sync, fromMs, toMs int64) int64 {
	first := slices.IndexFunc(syncs, func(s syncstore.Sync) bool { return s.Time >= fromMs })
	last, hasLast := newestSyncUntil(syncs, toMs)
	if first < 0 || !hasLast {
		return 0
	}
	return max(0, last.Upstream-syncs[first].Upstream)
}

// HasBacklog reports whether records wait for which the Load of the flow matters.
func (p *Progress) HasBacklog() bool {
	return p.trend.durationMs > 0 || p.awaitsTurn
}

// Load sums up the backlogs of a flow. A task serves its partitions in turn, and a quota limits them together, so the
// course of one partition does not show whether the connector falls behind.
type Load struct {
	Rates
	// DurationMs is how long the connector has had for the oldest backlog.
	DurationMs int64

	steadyPerSecond float64
	// hasPresentRate is set if producers are seen to outrun the connector now, and not only on average.
	hasPresentRate bool
}

// Add counts a partition as Measure returned it.
func (l *Load) Add(p *Progress) {
	if t := p.trend; t.durationMs > 0 {
		l.Produced += t.Produced
		l.Replicated += t.Replicated
		l.steadyPerSecond += perSecond(t.steadyOffsets, t.durationMs)
		l.hasPresentRate = l.hasPresentRate || t.areDiverging() && !t.isAverage
		l.DurationMs = max(l.DurationMs, t.durationMs)
	}
}

const (
	// largeRecordBytes is a generous size for the average record, whose real size is not known.
	largeRecordBytes = 32 << 10
	// requestBytes is the default of max.request.size and max.partition.fetch.bytes. A broker lets a whole request pass, and
	// then holds the client back until its quota has made up for that (KIP-219).
	requestBytes = 1 << 20
)

// MayExhaust reports whether the work on the backlogs can have used up a quota. A quota far above that explains nothing.
func (l Load) MayExhaust(bytesPerSecond int64) bool {
	return l.DurationMs > 0 && float64(bytesPerSecond) <= l.steadyPerSecond*largeRecordBytes+perSecond(requestBytes, l.DurationMs)
}

// Under returns the progress of a partition in a flow with the given load. quotas are those on the connector's clients, in
// bytes per second. Only this sets the state Growing.
func (p *Progress) Under(load Load, quotas []int64, deadlines Deadlines) *Progress {
	t := p.trend
	isThrottled := slices.ContainsFunc(quotas, load.MayExhaust)
	hasGrownForLong := t.areDiverging() && t.isWorkedOn && !t.isAverage && t.durationMs >= deadlines.FaultMs
	// A throttled task serves a partition in bursts, minutes apart, so a stall or a finishing time there means nothing.
	sharesDelay := p.awaitsTurn && (load.hasPresentRate || p.State == Stalled)
	isHeldBack := isThrottled && (t.areDiverging() || sharesDelay)
	if !load.areDiverging() || !hasGrownForLong && !isHeldBack {
		return p
	}
	growing := *p
	growing.IsStarved = p.State == Stalled
	growing.State, growing.Standstill, growing.CatchUp, growing.StaleStoredOffsetMs = Growing, Standstill{}, CatchUp{Length: Long}, 0
	return &growing
}

// mayAwaitItsTurn reports whether records wait for long or with no sign of work, and no reason is known.
func (m measurement) mayAwaitItsTurn() bool {
	hasReason := m.seen.IsDown || m.seen.IsRefused || m.seen.IsTargetEmpty || m.OpenTransaction.HasStoppedReplication
	return m.Records > 0 && (m.State != Advancing || m.CatchUp.Length == Long) && !hasReason
}
