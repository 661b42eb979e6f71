package account

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// replicatedLog is a target log with the checkpoints of one group. The source gets a record every 10 ms.
type replicatedLog struct {
	probedLog
	start       int64
	source      []proof.Record // by offset; a transaction marker is not replicated
	next        int            // the source offset that MirrorMaker 2 reads next
	syncs       []proof.OffsetPair
	checkpoints []Checkpoint
	search      SurplusSearch

	writer         proof.Writer
	skewMs         int64 // of the producers' clocks
	hasAppendTimes bool
	budget         int64
	firstOther     int64 // -1 if there is none
}

func newReplicatedLog() *replicatedLog {
	return &replicatedLog{probedLog: *newProbedLog(), budget: 1 << 30, firstOther: -1}
}

func (l *replicatedLog) Reserve(bytes int64) bool {
	l.budget -= bytes
	return l.budget >= 0
}

func (l *replicatedLog) HasAppendTimes() bool { return l.hasAppendTimes }

func (l *replicatedLog) newRecord() proof.Record {
	l.clock += 10
	return proof.Record{Time: l.clock + l.skewMs, Fingerprint: uint64(l.clock)}
}

func (l *replicatedLog) append(r proof.Record) {
	if r.Offset = l.end; l.hasAppendTimes {
		r.Time = l.clock
	}
	l.records, l.end = append(l.records, r), l.end+1
}

func (l *replicatedLog) produce(n int) *replicatedLog {
	for range n {
		l.source = append(l.source, l.newRecord())
	}
	return l
}

// replicate writes up to n records, with an offset sync for the first and for every hundredth.
func (l *replicatedLog) replicate(n int) *replicatedLog {
	for i := 0; i < n && l.next < len(l.source); l.next++ {
		r := l.source[l.next]
		if r.Kind != proof.Committed {
			continue
		}
		if i%100 == 0 {
			l.syncs = append(l.syncs, proof.OffsetPair{Source: int64(l.next), Target: l.end})
		}
		r.Writer = l.writer
		if l.append(r); l.writer == transactional && i%3 == 0 {
			l.append(proof.Record{Kind: proof.TransactionMarker, Time: l.clock, Writer: transactional})
		}
		i++
	}
	return l
}

func (l *replicatedLog) flow(n int) *replicatedLog { return l.produce(n).replicate(1 << 30) }

func (l *replicatedLog) crash(repeated int) *replicatedLog {
	l.next = max(0, l.next-repeated)
	return l
}

func (l *replicatedLog) other(n int) *replicatedLog {
	if l.firstOther < 0 {
		l.firstOther = l.end
	}
	for range n {
		l.append(l.newRecord())
	}
	return l
}

func (l *replicatedLog) pause(ms int64) *replicatedLog {
	l.clock += ms
	return l
}

// checkpoint translates a commit by the newest offset sync at or below it, of those that a store with this spacing keeps.
func (l *replicatedLog) checkpoint(lag, spacing int) *replicatedLog {
	commit := int64(max(0, len(l.source)-lag))
	for i, s := range slices.Backward(l.syncs) {
		if s.Source <= commit && i%spacing == 0 {
			target := s.Target + min(1, commit-s.Source)
			l.checkpoints = append(l.checkpoints, Checkpoint{proof.OffsetPair{Source: commit, Target: target}, l.clock})
			break
		}
	}
	return l
}

// rounds adds checkpoints of a group without lag, with a producer on the target in between if others is not 0.
func (l *replicatedLog) rounds(n, others int) *replicatedLog {
	for range n {
		if l.pause(10_000).flow(500); others > 0 {
			l.other(others)
		}
		l.flow(500).checkpoint(0, 1)
	}
	return l
}

func (l *replicatedLog) trim(start int64) *replicatedLog {
	l.start, l.records = start, proof.RecordRange{Records: l.records}.Between(proof.Range{Start: start, End: l.end})
	return l
}

func (l *replicatedLog) with(change func(*replicatedLog)) *replicatedLog {
	change(l)
	return l
}

func (l *replicatedLog) signs() (*TargetSigns, proof.Range) {
	log, last := proof.Range{Start: l.start, End: l.end}, l.checkpoints[len(l.checkpoints)-1]
	finder := RiseFinder{Log: log}
	for _, c := range l.checkpoints {
		finder.Add("billing", c)
	}
	l.search.Rises = finder.Rises(nil)
	signs := (&TargetListing{Log: log, Witnesses: []Witness{{last.Target, last.Time}}}).Unprobed()
	signs.SettleSurplus(l.search, l)
	return signs, proof.Range{Start: l.start, End: last.Target}
}

func trustAll(Surplus) bool { return true }

func TestSurplusOfCheckpoints(t *testing.T) {
	const none = -1
	movedFirst := func() *replicatedLog {
		return newReplicatedLog().flow(500).pause(30_000).other(100).flow(200).other(100).flow(200).other(100).flow(200).checkpoint(0, 1)
	}
	earlierLife := func(pauseMs int64, lag, spacing int) *replicatedLog {
		return newReplicatedLog().other(3000).pause(pauseMs).flow(2000).checkpoint(lag, spacing)
	}
	aged := func() *replicatedLog { return newReplicatedLog().rounds(30, 0).trim(5000) }
	for name, c := range map[string]struct {
		log           *replicatedLog
		consumed      ledger.Ranges
		held, records int64
		isUnread      bool
	}{
		"healthy":                 {log: newReplicatedLog().rounds(30, 0), held: none, isUnread: true},
		"a producer moved first":  {log: movedFirst(), held: 0, records: 201},
		"the group has read that": {log: movedFirst(), consumed: ledger.Ranges{{Start: 500, End: 1200}}, held: none},
		"no budget":               {log: movedFirst().with(func(l *replicatedLog) { l.budget = 0 }), held: none, records: 201, isUnread: true},
		"denied":                  {log: movedFirst().with(func(l *replicatedLog) { l.isDenied = true }), held: none, records: 201},
		"a transform":             {log: movedFirst().with(func(l *replicatedLog) { l.search.MayChangeRecords = true }), held: none, records: 201},
		"a remote topic":          {log: movedFirst().with(func(l *replicatedLog) { l.search.IsRemoteTopic = true }), held: none, records: 201},
		"trimmed":                 {log: movedFirst().trim(1), held: none, isUnread: true},

		"an earlier life":                      {log: earlierLife(2000, 0, 1), held: none, records: 2901},
		"an earlier life, and rounding":        {log: earlierLife(10*minuteMs, 500, 8), held: none, records: 2301},
		"a crash":                              {log: newReplicatedLog().flow(1000).crash(600).flow(1000).checkpoint(0, 1), held: none},
		"lost while it repeats records":        {log: newReplicatedLog().flow(1000).crash(600).replicate(150).checkpoint(450, 1), held: none, records: 450},
		"exactly-once":                         {log: newReplicatedLog().with(func(l *replicatedLog) { l.writer = transactional }).rounds(30, 0), held: none},
		"aged, and a crash":                    {log: aged().crash(5000).rounds(5, 0), held: none},
		"aged, and a producer moved first":     {log: aged().rounds(5, 300), held: 29_901, records: 201},
		"the same, long after a crash":         {log: aged().crash(5000).rounds(30, 0).rounds(5, 300), held: 64_901, records: 201},
		"the same, with the broker's times":    {log: aged().rounds(1, 300).with(func(l *replicatedLog) { l.hasAppendTimes = true }), held: none, records: 201},
		"aged, and a group that has caught up": {log: newReplicatedLog().flow(9000).checkpoint(1000, 50).rounds(3, 0).trim(10), held: none},
	} {
		t.Run(name, func(t *testing.T) {
			signs, passed := c.log.signs()
			got, held := signs.SurplusIn(passed, c.consumed, trustAll), int64(none)
			if got.IsOtherProducer {
				held = got.Start
			}
			if held != c.held || got.Records != c.records || c.isUnread && c.log.requests > 0 {
				t.Errorf("held at %d for %d records, after %d requests; want %d and %d", held, got.Records, c.log.requests, c.held, c.records)
			}
		})
	}
}

// randomHealthyLog has all that MirrorMaker 2, retention and compaction can do to a log without another producer.
func randomHealthyLog(random *rand.Rand) *replicatedLog {
	l := newReplicatedLog()
	l.writer = []proof.Writer{anonymous, anonymous, firstID, transactional}[random.IntN(4)]
	l.skewMs, l.hasAppendTimes = []int64{0, 0, -minuteMs, 20_000, 60 * minuteMs}[random.IntN(5)], random.IntN(5) == 0
	if hasEarlierLife := random.IntN(3) == 0; hasEarlierLife {
		l.other(1 + random.IntN(3000)).pause(longPauseMs)
	}
	hasSourceMarkers := random.IntN(3) == 0
	for l.flow(10).checkpoint(0, 1); len(l.checkpoints) < 20; {
		switch l.pause(random.Int64N(20_000)).produce(random.IntN(800)); random.IntN(8) {
		case 0:
			l.crash(random.IntN(1500)).replicate(random.IntN(1500))
		case 1: // replication lags
		case 2:
			l.replicate(1<<30).checkpoint(random.IntN(2000), 1+random.IntN(16))
		default:
			l.replicate(1 << 30)
		}
		if hasSourceMarkers {
			l.source = append(l.source, proof.Record{Kind: proof.TransactionMarker})
		}
		l.checkpoint(random.IntN(50), 1)
	}
	switch random.IntN(3) {
	case 0:
		l.trim(random.Int64N(l.end))
	case 1:
		l.records = slices.DeleteFunc(l.records, func(r proof.Record) bool { return r.Offset < l.end/2 && random.IntN(3) == 0 })
	}
	return l
}

func TestNoSurplusOfMirrorMaker2HoldsAGroup(t *testing.T) {
	for seed := range uint64(250) {
		signs, passed := randomHealthyLog(rand.New(rand.NewPCG(seed, 1))).signs()
		if surplus := signs.SurplusIn(passed, nil, trustAll); surplus.IsOtherProducer || signs.HasOtherProducer() {
			t.Errorf("seed %d: %+v, %v", seed, surplus, signs.others)
		}
	}
}

func TestGroupStartsBelowAProducerThatMovedFirst(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 2))
		l := newReplicatedLog().rounds(3+random.IntN(20), 0).crash(random.IntN(2)*random.IntN(2000)).rounds(random.IntN(15), 0)
		l.trim(random.Int64N(1000)).rounds(3+random.IntN(10), 150+random.IntN(500))
		signs, passed := l.signs()
		if surplus := signs.SurplusIn(passed, nil, trustAll); !surplus.IsOtherProducer || surplus.Start > l.firstOther {
			t.Errorf("seed %d: %+v, and the first record is at %d", seed, surplus, l.firstOther)
		}
	}
}
