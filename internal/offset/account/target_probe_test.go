package account

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

const (
	checkpointTime = 1_700_000_000_000
	minuteMs       = 60_000
	probeTime      = checkpointTime + 10*minuteMs

	anonymous     = proof.Anonymous
	transactional = proof.Transactional
	firstID       = proof.Idempotent
	secondID      = proof.Idempotent + 1
	thirdID       = proof.Idempotent + 2
)

// probedLog is a target log with records of 100 bytes, so that a window has 327 of them.
type probedLog struct {
	records  []proof.Record
	end      int64
	clock    int64
	written  map[proof.Writer]int64
	requests int
	isDenied bool
}

func newProbedLog() *probedLog {
	return &probedLog{clock: checkpointTime - 60*minuteMs, written: map[proof.Writer]int64{}}
}

func (l *probedLog) at(ms int64) *probedLog {
	l.clock = ms
	return l
}

func (l *probedLog) add(writer proof.Writer, n int) *probedLog {
	for range n {
		sequence := uint16(l.written[writer])
		l.records = append(l.records, proof.Record{Offset: l.end, Time: l.clock, Fingerprint: uint64(l.end), Writer: writer, Sequence: sequence})
		l.written[writer]++
		l.end, l.clock = l.end+1, l.clock+1
	}
	return l
}

func (l *probedLog) alternate(rounds int, a, b proof.Writer) *probedLog {
	for range rounds {
		l.add(a, 10).add(b, 90)
	}
	return l
}

func (l *probedLog) with(change func(*probedLog)) *probedLog {
	change(l)
	return l
}

func (l *probedLog) Page(from int64, maxBytes int) (proof.RecordRange, int64, bool) {
	l.requests++
	records := proof.RecordRange{Records: l.records}.Between(proof.Range{Start: from, End: l.end})
	records = records[:min(len(records), maxBytes/100)]
	if l.isDenied || len(records) == 0 {
		return proof.RecordRange{}, 0, false
	}
	return proof.RecordRange{From: from, To: records[len(records)-1].Offset + 1, Records: records}, 100 * int64(len(records)), true
}

func (l *probedLog) OffsetAt(ms int64) (int64, bool) {
	l.requests++
	if i := slices.IndexFunc(l.records, func(r proof.Record) bool { return r.Time >= ms }); i >= 0 {
		return l.records[i].Offset, true
	}
	return 0, false
}

func (l *probedLog) probe(w Witness) *TargetSigns {
	first := l.records[0]
	listing := TargetListing{Log: proof.Range{End: l.end}, Witnesses: []Witness{w}, FirstOffset: first.Offset, TopicSince: first.Time, Now: probeTime}
	isListed := map[proof.Writer]bool{anonymous: true}
	for _, r := range slices.Backward(l.records) {
		if !isListed[r.Writer] {
			isListed[r.Writer] = true
			listing.Producers = append(listing.Producers, ListedProducer{Writer: r.Writer, Records: l.written[r.Writer], LastTime: r.Time})
		}
	}
	return listing.Probe(l)
}

func TestProbeForNewerRecords(t *testing.T) {
	const after = checkpointTime + minuteMs
	witness := Witness{End: 1000, Time: checkpointTime}
	for name, c := range map[string]struct {
		log             *probedLog
		isNewer, mayBe  bool
		wantsNoRequests bool
	}{
		"recreated":        {log: newProbedLog().at(after).add(anonymous, 3000), isNewer: true},
		"recreated, short": {log: newProbedLog().at(after).add(anonymous, 20), isNewer: true},
		"recreated, and not readable": {
			log: newProbedLog().at(after).add(anonymous, 3000).with(func(l *probedLog) { l.isDenied = true }), mayBe: true},
		"healthy":                   {log: newProbedLog().add(anonymous, 1000).at(after).add(anonymous, 50), wantsNoRequests: true},
		"clocks a little apart":     {log: newProbedLog().at(checkpointTime+4000).add(anonymous, 3000), wantsNoRequests: true},
		"event times in the future": {log: newProbedLog().at(probeTime+minuteMs).add(anonymous, 3000), wantsNoRequests: true},
		"only the latest event times are still in the future": {
			log: newProbedLog().at(after).add(anonymous, 2000).at(probeTime+minuteMs).add(anonymous, 1000)},
		"a stray first record":      {log: newProbedLog().at(after).add(anonymous, 1).at(checkpointTime-minuteMs).add(anonymous, 3000)},
		"a stray run at the start":  {log: newProbedLog().at(after).add(anonymous, 900).at(checkpointTime-minuteMs).add(anonymous, 3000)},
		"a stray record at the end": {log: newProbedLog().add(anonymous, 999).at(after).add(anonymous, 1), wantsNoRequests: true},
		"a single record":           {log: newProbedLog().at(after).add(anonymous, 1)},
		"all older records compacted away": {
			log:             newProbedLog().add(anonymous, 1000).at(after).add(anonymous, 50).with(func(l *probedLog) { l.records = l.records[1000:] }),
			wantsNoRequests: true},
	} {
		t.Run(name, func(t *testing.T) {
			signs := c.log.probe(witness)
			if isNewer, mayBe := signs.IsNewerThan(witness), signs.MayBeNewerThan(witness); isNewer != c.isNewer || mayBe != c.mayBe {
				t.Errorf("is newer: %v, may be: %v; want %v and %v", isNewer, mayBe, c.isNewer, c.mayBe)
			}
			if c.log.requests > 3 || c.wantsNoRequests && c.log.requests > 0 {
				t.Errorf("%d requests", c.log.requests)
			}
		})
	}
}

func TestProbeForOtherProducers(t *testing.T) {
	const none, afterLoss = -1, checkpointTime + minuteMs
	repeatsAcrossRestart := func(l *probedLog) { l.records[510].Fingerprint = l.records[500].Fingerprint }
	for name, c := range map[string]struct {
		log      *probedLog
		offset   int64
		consumed ledger.Ranges
		held     int64
		doubts   proof.Assumptions
		requests int
	}{
		"no producer ids": {log: newProbedLog().add(anonymous, 50_000), offset: 50_000, held: none},
		"idempotent":      {log: newProbedLog().add(firstID, 50_000), offset: 50_000, held: none, requests: 1},
		"exactly-once":    {log: newProbedLog().add(transactional, 50_000), offset: 50_000, held: none, requests: 1},
		"made idempotent": {log: newProbedLog().add(anonymous, 500).add(firstID, 500), offset: 1000, held: none, requests: 2},
		"idempotent, and often restarted": {
			log: newProbedLog().with(func(l *probedLog) {
				for id := range proof.Writer(50) {
					l.add(firstID+id, 1000)
				}
			}), offset: 50_000, held: none, requests: 6},
		"an old task overlaps the new one": {
			log:    newProbedLog().add(firstID, 510).add(secondID, 10).add(firstID, 5).add(secondID, 475).with(repeatsAcrossRestart),
			offset: 1000, held: none, requests: 2},
		"producers moved after the loss": {
			log: newProbedLog().add(anonymous, 50_000).at(afterLoss).alternate(10, firstID, secondID), offset: 50_000, held: none, requests: 4},
		"they moved after the loss, with old event times": {
			log: newProbedLog().add(anonymous, 50_000).at(checkpointTime-120*minuteMs).add(firstID, 100), offset: 50_000, held: none, requests: 4},
		"they moved after the loss, without an id": {
			log:    newProbedLog().add(anonymous, 500).add(firstID, 500).at(afterLoss).add(anonymous, 100),
			offset: 1000, held: none, requests: 2},
		"they moved after the loss, without an id and with old event times": {
			log: newProbedLog().add(firstID, 1000).add(anonymous, 100), offset: 1000, held: none, requests: 2},

		"a block in a short log": {
			log: newProbedLog().add(anonymous, 500).add(firstID, 200).add(anonymous, 300), offset: 1000, held: 500, requests: 2},
		"a block without an id in a short log": {
			log: newProbedLog().add(firstID, 500).add(anonymous, 200).add(firstID, 300), offset: 1000, held: 500, requests: 2},
		"a block in a long log": {
			log: newProbedLog().add(anonymous, 20_000).add(firstID, 5000).add(anonymous, 25_000), offset: 50_000, held: 20_000, requests: 11},
		"a block just below the offset": {
			log: newProbedLog().add(anonymous, 800).add(firstID, 200).add(anonymous, 300), offset: 1000, held: 800, requests: 2},
		"a producer that still writes": {
			log: newProbedLog().add(anonymous, 20_000).alternate(300, firstID, anonymous), offset: 50_000, held: 20_000, requests: 12},
		"a producer whose first record is not found": {
			log:    newProbedLog().add(anonymous, 1000).add(firstID, 1).add(anonymous, 48_899).alternate(1, firstID, anonymous),
			offset: 50_000, held: 0, requests: 12},
		"an id that interrupts MirrorMaker 2's": {
			log: newProbedLog().add(firstID, 300).add(secondID, 200).add(thirdID, 10).add(secondID, 490), offset: 1000, held: 500, requests: 2},
		"a block that the group has read on the target": {
			log: newProbedLog().add(anonymous, 500).add(firstID, 200).add(anonymous, 300), offset: 1000, held: none, requests: 2,
			consumed: ledger.Ranges{{Start: 400, End: 700}}},
		"ids only before MirrorMaker 2": {
			log: newProbedLog().add(firstID, 500).add(anonymous, 500), offset: 1000, held: none, doubts: proof.AssumeEarlierReplicator, requests: 2},
		"a listed producer that is not found": {
			log:    newProbedLog().add(anonymous, 20_000).at(checkpointTime-120*minuteMs).add(firstID, 5).at(checkpointTime-minuteMs).add(anonymous, 29_995),
			offset: 50_000, held: none, doubts: proof.AssumeUnknownProducerIsLater, requests: 4},
	} {
		t.Run(name, func(t *testing.T) {
			signs := c.log.probe(Witness{End: c.offset, Time: checkpointTime})
			passed := proof.Range{End: c.offset}
			held, isFound := signs.FirstOtherRecord(passed, c.consumed)
			if isFound {
				passed.End = held
			} else {
				held = none
			}
			if doubts := signs.DoubtsAboutWriters(passed, c.consumed); held != c.held || doubts != c.doubts || c.log.requests > c.requests {
				t.Errorf("held at %d, assuming %v, after %d requests; want %d, %v, at most %d",
					held, doubts.Descriptions(), c.log.requests, c.held, c.doubts.Descriptions(), c.requests)
			}
		})
	}
}
