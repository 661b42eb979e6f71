package account

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// otherProducer is the origin of a record that was not replicated.
const otherProducer = -1

type keyedRecord struct {
	proof.Record
	key       int
	origin    int64 // its source offset
	isRemoved bool
}

// keyedLog is a partition of a compacted topic, indexed by offset.
type keyedLog []keyedRecord

func (l keyedLog) end() int64 { return int64(len(l)) }

func (l *keyedLog) add(r keyedRecord) {
	r.Offset = l.end()
	*l = append(*l, r)
}

// compact keeps the newest record of each key.
func (l keyedLog) compact() {
	hasNewer := map[int]bool{}
	for i, r := range slices.Backward(l) {
		if r.Kind == proof.Committed && !r.isRemoved {
			l[i].isRemoved, hasNewer[r.key] = hasNewer[r.key], true
		}
	}
}

func (l keyedLog) Read(r proof.Range) (proof.RecordRange, error) {
	read := proof.RecordRange{From: r.Start, To: r.End}
	for _, record := range l[r.Start:r.End] {
		if !record.isRemoved {
			read.Records = append(read.Records, record.Record)
		}
	}
	return read, nil
}

func (l keyedLog) OffsetAt(ms int64) (int64, error) {
	if i := slices.IndexFunc(l, func(r keyedRecord) bool { return !r.isRemoved && r.Time >= ms }); i >= 0 {
		return int64(i), nil
	}
	return l.end(), nil
}

// compactedFlow simulates MirrorMaker 2 between two compacted partitions.
type compactedFlow struct {
	random          *rand.Rand
	keys            int
	isTransactional bool
	source, target  keyedLog
	syncs           []proof.OffsetPair
	next, stored    int64 // the source offsets at which MirrorMaker 2 continues, now and after a restart
}

func (f *compactedFlow) newRecord(key int, origin int64) keyedRecord {
	return keyedRecord{Record: proof.Record{Time: f.source.end(), Fingerprint: f.random.Uint64()}, key: key, origin: origin}
}

func (f *compactedFlow) produce(records int) {
	for range records {
		f.source.add(f.newRecord(f.random.IntN(f.keys), f.source.end()))
		if f.isTransactional && f.random.IntN(8) == 0 {
			f.source.add(keyedRecord{Record: proof.Record{Time: f.source.end(), Kind: proof.TransactionMarker}})
		}
	}
}

func (f *compactedFlow) replicateTo(end int64) {
	for ; f.next < end; f.next++ {
		r, at := f.source[f.next], f.target.end()
		if r.isRemoved || r.Kind != proof.Committed {
			continue
		}
		if at%100 == 0 || f.target[at-1].origin >= r.origin {
			f.syncs = append(f.syncs, proof.OffsetPair{Source: r.origin, Target: at})
		}
		f.target.add(r)
	}
}

// drawCompactedFlow lets MirrorMaker 2 lag and restart, and either cleaner run, at any time. halfway is called once.
func drawCompactedFlow(seed uint64, halfway func(*compactedFlow)) *compactedFlow {
	const steps = 24
	random := rand.New(rand.NewPCG(seed, 0))
	burst := []int{4, 20, 100, 400}[random.IntN(4)]
	f := &compactedFlow{random: random, keys: burst << random.IntN(6), isTransactional: random.IntN(4) == 0}
	for step := range steps {
		if step == steps/2 {
			halfway(f)
		}
		f.produce(1 + random.IntN(burst))
		switch random.IntN(10) {
		case 0:
			f.next = f.stored
		case 1, 2:
			f.source[:f.source.end()-random.Int64N(f.source.end())/4].compact()
		case 3:
			f.target[:f.target.end()-random.Int64N(1+f.target.end())/2].compact()
		case 4, 5:
			f.stored = f.next
		case 6:
			f.replicateTo(f.next + random.Int64N(f.source.end()-f.next))
		default:
			f.replicateTo(f.source.end())
		}
	}
	f.produce(burst)
	f.replicateTo(f.source.end())
	if areSyncsCompacted := random.IntN(2) == 0; areSyncsCompacted {
		f.syncs = f.syncs[len(f.syncs)-1:]
	}
	return f
}

// partitions has the logs compared in memory or as a stream.
func (f *compactedFlow) partitions() Partitions {
	return Partitions{
		Source: Log{Range: proof.Range{End: f.source.end()}, Reader: f.source},
		Target: Log{Range: proof.Range{End: f.target.end()}, Reader: f.target},
		Syncs:  f.syncs, KeepsTimestamps: true, IsCompacted: true,
		WidestRead: []int64{0, 2048}[f.random.IntN(2)], Ledger: &ledger.Partition{},
		ShortRead: 3 * (f.target.end() % 2),
	}
}

// settleAtEnd checks a group that has consumed the whole source.
func settleAtEnd(p Partitions) (*Account, Settlement) {
	proposal := Proposal{Commit: p.Source.End, Offset: p.Target.End, IsLocated: true}
	a, _ := NewSurvey(p).Cover([]Proposal{proposal})
	return a, a.Settle(proposal)
}

// skips reports whether a group misses an unconsumed record that both logs still have.
func (f *compactedFlow) skips(commit, offset int64) bool {
	comesAgain := map[int64]bool{}
	for _, r := range f.target[offset:] {
		comesAgain[r.origin] = true
	}
	return slices.ContainsFunc(f.target[:offset], func(r keyedRecord) bool {
		return !r.isRemoved && r.origin >= commit && !f.source[r.origin].isRemoved && !comesAgain[r.origin]
	})
}

func TestRestartsAndCompactionAreNoOtherProducer(t *testing.T) {
	for seed := range pace.Size[uint64](100, 1000) {
		f := drawCompactedFlow(seed, func(*compactedFlow) {})
		p := f.partitions()
		for _, survey := range []string{"first", "second"} {
			a, got := settleAtEnd(p)
			if doubts := p.Ledger.Doubts(); got.Obstacle != nil || len(doubts) > 0 {
				t.Errorf("seed %d, %s survey: held at %d by %+v, with doubts %v", seed, survey, got.Safe.Value(), got.Obstacle, doubts)
				break
			}
			for range 10 {
				commit := f.random.Int64N(p.Source.End)
				if highest := a.Settle(Proposal{Commit: commit, Offset: p.Target.End}).Safe.Value(); f.skips(commit, highest) {
					t.Errorf("seed %d, %s survey: offset %d skips records for commit %d", seed, survey, highest, commit)
				}
			}
		}
	}
}

// Records of another producer cannot be told from replicas where the source has enough emptied offsets for them.
func TestOtherProducerIsFoundAmongRestartsAndCompaction(t *testing.T) {
	histories, wanted := pace.Size[uint64](150, 1000), pace.Size(97, 673)
	found := 0
	for seed := range histories {
		var first int64
		f := drawCompactedFlow(seed, func(f *compactedFlow) {
			first = f.target.end()
			for i := range 1 + f.random.IntN(20) {
				f.target.add(f.newRecord(f.keys+i, otherProducer))
			}
		})
		if _, got := settleAtEnd(f.partitions()); got.Safe.Value() <= first {
			found++
		} else if got.Safe.Grade().Level != proof.Assumed {
			t.Errorf("seed %d: offset %d is passed as %s", seed, first, got.Safe.Grade().Level)
		}
	}
	if found < wanted {
		t.Errorf("it was found in %d of %d histories, want %d", found, histories, wanted)
	}
}

func TestFirstReplicaNeedsAnOmissionThatFits(t *testing.T) {
	for name, c := range map[string]struct {
		source, target letters
		commit         int64
		want           string
	}{
		"C was not repeated":          {"AB.DE", "A.C.BDE", 5, "7 assumed"},
		"the group has yet to read C": {"AB.DE", "A.C.BDE", 2, "2 proved not-repeated"},
		"x is too new":                {"AB.DE", "A.x.BDE", 5, "2 proved target-only"},
		"nothing was left out":        {"AB.DE", "A.C.B.DE", 5, "2 proved target-only"},
		"only a marker was left out":  {"AB|DE", "A.C.BDE", 5, "2 proved target-only"},
		"B had no first replica":      {"AB.DE", "ACBDE", 5, "1 proved target-only"},
		"two records for one offset":  {"AB.EF", "A.CD.BEF", 5, "2 proved target-only"},
	} {
		p := partitionsOf(c.source, c.target)
		p.IsCompacted = true
		if got := settle(t, p, c.commit, p.Target.End); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestLongRestartAfterCompactionHoldsNoGroup(t *testing.T) {
	for _, repeated := range []int{400, pace.Size(3000, 20_000)} {
		for _, disorder := range []int64{0, 50} {
			f := &compactedFlow{random: rand.New(rand.NewPCG(1, 0)), keys: 8 * repeated}
			f.produce(4 * repeated)
			for i := range f.source {
				f.source[i].Time += f.random.Int64N(1 + disorder)
			}
			f.replicateTo(int64(2 * repeated))
			f.source.compact()
			f.next = int64(repeated)
			f.replicateTo(f.source.end())
			f.target[:3*repeated].compact()
			p := f.partitions()
			p.WidestRead = 0
			if _, got := settleAtEnd(p); got.Obstacle != nil || len(p.Ledger.Doubts()) > 0 {
				t.Errorf("%d records, %d ms out of order: %+v, with doubts %v", repeated, disorder, got.Obstacle, p.Ledger.Doubts())
			}
		}
	}
}
