package watch

import (
	"maps"
	"math"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// lagHistory remembers when each partition reached its log end offsets. That dates unreplicated records by mm2doctor's own clock: their
// timestamps are their producers' choice, and can be far older than their arrival.
type lagHistory map[partitionKey]*partitionHistory

type partitionKey struct {
	flow, topic string
	partition   int32
}

type partitionHistory struct {
	last       finding.PartitionLag
	seenMs     int64         // when the partition was last in a report
	waiting    []observation // log ends that replication has not reached, oldest first
	floorMs    int64         // every unreplicated record arrived after this time; 0 if unknown
	standingMs int64         // since when records have waited without any being replicated; 0 if none wait

	wasCaughtUp bool // its last offset was once replicated, and so was no transaction marker
	hasGaps     bool // source and target once advanced by different amounts
}

type observation struct{ end, timeMs int64 }

const (
	// maxObservations bounds the memory for a partition that lags for days.
	maxObservations = 64
	// stallAfterMs is longer than a healthy task takes to poll, even while its consumer looks for a new leader.
	stallAfterMs = 20_000
	// maxAgeErrorMs is how recently records without a timestamp must have arrived to count as new.
	maxAgeErrorMs = 60_000
	// forgetAfterMs keeps the history of a partition through an outage of its cluster, but not for ever after its topic was deleted.
	forgetAfterMs = 3_600_000
)

// refine corrects the lag of one snapshot by the earlier ones, and adds it to them.
func (h lagHistory) refine(partitions []finding.PartitionLag, nowMs int64) {
	for i := range partitions {
		p := &partitions[i]
		if !p.IsKnown {
			continue
		}
		key := partitionKey{p.Flow, p.Topic, p.Partition}
		if old := h[key]; old == nil || p.SourceEnd < old.last.SourceEnd { // or the topic was recreated or truncated
			h[key] = &partitionHistory{last: *p}
		}
		h[key].refine(p, nowMs)
	}
	maps.DeleteFunc(h, func(_ partitionKey, p *partitionHistory) bool { return nowMs-p.seenMs > forgetAfterMs })
}

func (h *partitionHistory) refine(p *finding.PartitionLag, nowMs int64) {
	next, lastNext := p.SourceEnd-p.Offsets, h.last.SourceEnd-h.last.Offsets
	hasAdvanced := next != lastNext || p.TargetEnd != h.last.TargetEnd
	h.hasGaps = h.hasGaps || next-lastNext != p.TargetEnd-h.last.TargetEnd
	h.wasCaughtUp = h.wasCaughtUp || p.Offsets == 0 && p.TargetEnd > 0
	if p.Offsets == 0 {
		h.floorMs = nowMs
	} else if next >= h.last.SourceEnd {
		h.floorMs = h.seenMs
	}
	h.last, h.seenMs = *p, nowMs
	if p.Records == 0 && p.Offsets > 1 && h.wasCaughtUp && !h.hasGaps && !p.MayBeFiltered { // one offset may still be the first marker
		p.Records, p.AgeMs = p.Offsets, snapshot.Fact[int64]{}
	}
	if p.Records == 0 {
		h.waiting, h.standingMs = nil, 0
		return
	}
	if hasAdvanced || h.standingMs == 0 {
		h.standingMs = nowMs
	}
	patienceMs := int64(stallAfterMs)
	if p.TargetEnd == 0 { // MirrorMaker 2 may have yet to find the partition
		patienceMs += p.DiscoveryMs
	}
	p.IsStalled = nowMs-h.standingMs >= patienceMs
	h.observe(p.SourceEnd, next, nowMs)

	least, most := nowMs-h.waiting[0].timeMs, int64(math.MaxInt64)
	if h.floorMs > 0 {
		most = nowMs - h.floorMs
	}
	if p.AgeMs.Known() || least > 0 || most <= maxAgeErrorMs {
		p.AgeMs = snapshot.KnownFact(min(max(p.AgeMs.ValueOr(0), least), most))
	}
}

// observe adds a log end, and drops those that replication has reached. next is below end.
func (h *partitionHistory) observe(end, next, nowMs int64) {
	for len(h.waiting) > 0 && h.waiting[0].end <= next {
		h.floorMs, h.waiting = max(h.floorMs, h.waiting[0].timeMs), h.waiting[1:]
	}
	if len(h.waiting) == maxObservations { // without every second one, both bounds still hold
		for i := range maxObservations / 2 {
			h.waiting[i] = h.waiting[2*i]
		}
		h.waiting = h.waiting[:maxObservations/2]
	}
	if len(h.waiting) == 0 || h.waiting[len(h.waiting)-1].end < end {
		h.waiting = append(h.waiting, observation{end, nowMs})
	}
}
