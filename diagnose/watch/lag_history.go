package watch

import (
	"maps"
	"math"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// lagHistory remembers, for each source partition, when mm2doctor first saw each log end offset. This shows how long
// unreplicated records have waited. Their own timestamps cannot show that: producers set them, and they can be far
// older than the time at which the records arrived.
type lagHistory map[partitionKey]*partitionHistory

type partitionKey struct {
	flow      string
	topic     string
	partition int32
}

// partitionHistory is what earlier snapshots have shown about one source partition. Times are in Unix milliseconds.
type partitionHistory struct {
	last   finding.PartitionLag // as measured in the latest snapshot
	seenMs int64                // when the partition was last in a report
	// waiting lists the source log end offsets that replication has not reached yet, oldest first.
	waiting []observedLogEnd
	// arrivedAfterMs is a time after which all unreplicated records arrived on the source, or 0 if none is known.
	arrivedAfterMs int64
	// noProgressSinceMs is the time since which records have waited and none was replicated, or 0 if none is waiting.
	noProgressSinceMs int64

	// wasCaughtUp is true if replication once reached the log end offset. The partition's last offset then held a
	// record, and not a transaction marker, which is never replicated.
	wasCaughtUp bool
	// hasGaps is true if the source and target offsets once advanced by different amounts.
	hasGaps bool
}

// observedLogEnd is a source partition's log end offset, and the time of the first snapshot that showed it.
type observedLogEnd struct {
	end    int64
	timeMs int64
}

const (
	// maxObservations limits the log end offsets that are remembered for a partition, which may lag for days.
	maxObservations = 64
	// stallAfterMs is how long replication must make no progress to count as stalled. It is longer than a healthy task
	// takes to poll, even while its consumer looks for a new leader.
	stallAfterMs = 20_000
	// maxAgeErrorMs applies to unreplicated records that have no known timestamp and are seen for the first time. They
	// are given the age 0 only if they are known to have arrived within this time.
	maxAgeErrorMs = 60_000
	// forgetAfterMs is how long the history of a partition is kept once it is missing from the reports. The history
	// should survive an outage of the cluster, but not stay for ever after the topic was deleted.
	forgetAfterMs = 3_600_000
)

// refine uses the earlier snapshots to correct the record count, age and stall flag of each of the partitions, in
// place. It also adds the partitions to the history. nowMs is the time of their snapshot.
func (h lagHistory) refine(partitions []finding.PartitionLag, nowMs int64) {
	for i := range partitions {
		p := &partitions[i]
		if !p.IsKnown {
			continue
		}
		key := partitionKey{p.Flow, p.Topic, p.Partition}
		// If the log end offset has decreased, the topic was recreated or truncated, and its history no longer applies.
		if old := h[key]; old == nil || p.SourceEnd < old.last.SourceEnd {
			h[key] = &partitionHistory{last: *p}
		}
		h[key].refine(p, nowMs)
	}
	maps.DeleteFunc(h, func(_ partitionKey, p *partitionHistory) bool { return nowMs-p.seenMs > forgetAfterMs })
}

// refine adds the partition's latest lag to its history, and corrects p.Records, p.IsStalled and p.AgeMs.
func (h *partitionHistory) refine(p *finding.PartitionLag, nowMs int64) {
	hasAdvanced := h.addMeasurement(p, nowMs)
	if p.Records == 0 && h.mustHoldRecords(p) {
		p.Records, p.AgeMs = p.Offsets, snapshot.Fact[int64]{}
	}
	if p.Records == 0 {
		h.waiting, h.noProgressSinceMs = nil, 0
		return
	}
	if hasAdvanced || h.noProgressSinceMs == 0 {
		h.noProgressSinceMs = nowMs
	}
	p.IsStalled = nowMs-h.noProgressSinceMs >= stallTimeoutMs(p)
	h.dropReplicatedLogEnds(nextOffsetToReplicate(p))
	h.addLogEnd(p.SourceEnd, nowMs)
	h.correctAge(p, nowMs)
}

func nextOffsetToReplicate(p *finding.PartitionLag) int64 { return p.SourceEnd - p.Offsets }

// addMeasurement stores p as the latest lag, and reports whether replication has advanced since the previous one.
func (h *partitionHistory) addMeasurement(p *finding.PartitionLag, nowMs int64) (hasAdvanced bool) {
	next := nextOffsetToReplicate(p)
	sourceAdvance := next - nextOffsetToReplicate(&h.last)
	targetAdvance := p.TargetEnd - h.last.TargetEnd
	isCaughtUp := p.Offsets == 0 && p.TargetEnd > 0
	h.hasGaps = h.hasGaps || sourceAdvance != targetAdvance
	h.wasCaughtUp = h.wasCaughtUp || isCaughtUp
	if p.Offsets == 0 {
		h.arrivedAfterMs = nowMs
	} else if next >= h.last.SourceEnd { // all records of the previous snapshot have been replicated
		h.arrivedAfterMs = h.seenMs
	}
	h.last, h.seenMs = *p, nowMs
	return sourceAdvance != 0 || targetAdvance != 0
}

// mustHoldRecords reports whether the unreplicated offsets of p hold records. One snapshot cannot tell a few such
// offsets from transaction markers, but the history can show that the partition has had no markers so far. A single
// offset does not count, because it may be the partition's first marker.
func (h *partitionHistory) mustHoldRecords(p *finding.PartitionLag) bool {
	hasHadNoMarkers := h.wasCaughtUp && !h.hasGaps
	return p.Offsets > 1 && hasHadNoMarkers && !p.MayBeFiltered
}

// stallTimeoutMs returns how long the partition may make no progress before it counts as stalled.
func stallTimeoutMs(p *finding.PartitionLag) int64 {
	if p.TargetEnd == 0 { // MirrorMaker 2 may not have discovered the partition yet
		return stallAfterMs + p.DiscoveryMs
	}
	return stallAfterMs
}

// dropReplicatedLogEnds forgets the log end offsets that replication has reached. next is the next source offset to
// replicate.
func (h *partitionHistory) dropReplicatedLogEnds(next int64) {
	for len(h.waiting) > 0 && h.waiting[0].end <= next {
		h.arrivedAfterMs = max(h.arrivedAfterMs, h.waiting[0].timeMs)
		h.waiting = h.waiting[1:]
	}
}

// addLogEnd remembers a log end offset that replication has not reached, unless it is remembered already.
func (h *partitionHistory) addLogEnd(end, nowMs int64) {
	if len(h.waiting) == maxObservations {
		// Drop every second entry. The bounds in correctAge become less precise, but stay valid.
		for i := range maxObservations / 2 {
			h.waiting[i] = h.waiting[2*i]
		}
		h.waiting = h.waiting[:maxObservations/2]
	}
	if len(h.waiting) == 0 || h.waiting[len(h.waiting)-1].end < end {
		h.waiting = append(h.waiting, observedLogEnd{end, nowMs})
	}
}

// correctAge limits p.AgeMs, which comes from a record timestamp, to the range in which the history shows the oldest
// unreplicated record to have arrived. h.waiting must not be empty.
func (h *partitionHistory) correctAge(p *finding.PartitionLag, nowMs int64) {
	minAgeMs := nowMs - h.waiting[0].timeMs
	maxAgeMs := int64(math.MaxInt64)
	if h.arrivedAfterMs > 0 {
		maxAgeMs = nowMs - h.arrivedAfterMs
	}
	if p.AgeMs.Known() || minAgeMs > 0 || maxAgeMs <= maxAgeErrorMs {
		p.AgeMs = snapshot.KnownFact(min(max(p.AgeMs.ValueOr(0), minAgeMs), maxAgeMs))
	}
}
