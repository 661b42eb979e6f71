package search

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

var copierWorlds = flag.Int("copiers", pace.Size(30, 400), "worlds of TestAnyCopier")

var copierSeed = flag.Int("copiers.from", 0, "the seed of the first of them")

// truthLog is a partition that records the source of each record.
type truthLog struct {
	rs         []Record
	of         map[int64]trueOrigin // by offset
	start, end int64
	read       int
}

type trueOrigin struct {
	part   int
	offset int64
}

func (l *truthLog) Bounds() Bounds { return Bounds{l.start, l.end, l.end} }

func (l *truthLog) Read(from, to int64) ([]Record, int64, error) {
	index := func(o int64) int { return sort.Search(len(l.rs), func(i int) bool { return l.rs[i].Offset >= o }) }
	l.read += index(to) - index(from)
	return l.rs[index(from):index(to)], to, nil
}

func (l *truthLog) OffsetAt(ms int64) (int64, bool, error) {
	for _, r := range l.rs {
		if r.Time >= ms {
			return r.Offset, true, nil
		}
	}
	return 0, false, nil
}

func (l *truthLog) put(r Record) {
	r.Offset = l.end
	l.rs, l.end = append(l.rs, r), l.end+1
}

func (l *truthLog) expire(start int64) {
	l.start = start
	l.rs = slices.DeleteFunc(l.rs, func(r Record) bool { return r.Offset < start })
}

func (l *truthLog) compact(upTo int64) {
	last := map[uint64]int64{}
	for _, r := range l.rs {
		if committed(r) && r.Offset < upTo {
			last[r.Key] = r.Offset
		}
	}
	l.rs = slices.DeleteFunc(l.rs, func(r Record) bool { return isData(r) && r.Offset < last[r.Key] })
}

// scenario describes the behaviour of a producer, a replicator and the two brokers.
type scenario struct {
	// A long log is never read in full.
	long                                            bool
	payload, clock                                  string
	transactions, copiesAborted, exactlyOnce        bool
	restarts, lags, late, losesTimes, dropsHeaders  bool
	mirror, spreads, filters                        bool
	compactSrc, compactDst, expireSrc, expireTarget bool
}

func drawScenario(r *rand.Rand) scenario {
	one := func(n int) bool { return r.IntN(n) == 0 }
	h := scenario{long: one(3), payload: []string{"unique", "unique", "unique", "same", "few", "periodic", "mixed"}[r.IntN(7)],
		clock:        []string{"rising", "rising", "bursts", "jitter", "still"}[r.IntN(5)],
		transactions: one(4), lags: one(3), mirror: one(8), compactSrc: one(7), compactDst: one(7), expireSrc: one(5), expireTarget: one(5)}
	if !h.mirror {
		h.copiesAborted, h.exactlyOnce, h.restarts, h.late = one(2), one(5), one(2), one(8)
		h.losesTimes, h.dropsHeaders, h.spreads, h.filters = one(3), one(3), one(7), one(10)
	}
	return h
}

func (h scenario) produce(r *rand.Rand, part, n int) *truthLog {
	l := &truthLog{}
	period, burst := 2+r.IntN(400), 2+r.IntN(200)
	var flags RecordFlags
	for i := range n {
		v := uint64(10 + i)
		switch {
		case h.payload == "same", h.payload == "mixed" && r.IntN(2) == 0:
			v = 1
		case h.payload == "few":
			v = r.Uint64N(5)
		case h.payload == "periodic":
			v = uint64(i % period)
		}
		ms := map[string]int{"rising": i, "bursts": i / burst, "jitter": i + r.IntN(40)}[h.clock]
		l.put(Record{Key: v*v%211 + uint64(part)<<32, Value: v, Headers: 7, Time: int64(1000 + ms), Flags: flags})
		if h.transactions && r.IntN(12) == 0 {
			l.put(Record{Flags: TransactionMarker})
			flags = []RecordFlags{0, 0, 0, Aborted}[r.IntN(4)]
		}
	}
	return l
}

func (h scenario) copyAll(r *rand.Rand, src, dst []*truthLog) {
	next, stop := make([]int, len(src)), make([]int, len(src))
	for p, l := range src {
		if stop[p] = len(l.rs); h.lags {
			stop[p] -= r.IntN(len(l.rs)/3 + 1)
		}
		if h.late {
			next[p] = r.IntN(stop[p]/3 + 1)
		}
	}
	for restarts := 0; !slices.Equal(next, stop); {
		p := r.IntN(len(src))
		if next[p] == stop[p] {
			continue
		}
		x := src[p].rs[next[p]]
		if next[p]++; h.restarts && restarts < 3 && r.IntN(len(src[p].rs)/2+1) == 0 {
			back := r.IntN(min(next[p], []int{10, 100, 1000}[r.IntN(3)]) + 1)
			restarts, next[p] = restarts+1, next[p]-back
			if diesOnTheWay := h.lags && r.IntN(3) == 0; diesOnTheWay {
				stop[p] = next[p] + back/2
			}
		}
		to := dst[x.Key%uint64(len(dst))]
		if !h.mirror {
			if x.HasFlags(TransactionMarker) || x.HasFlags(Aborted) && !h.copiesAborted || h.filters && x.Value%5 == 3 {
				continue
			}
			x.Flags = 0
		}
		if h.losesTimes {
			x.Time = 1e9 + to.end/10
		}
		if h.dropsHeaders {
			x.Headers = 0
		}
		if h.exactlyOnce && r.IntN(20) == 0 {
			failed := x
			failed.Flags = Aborted
			to.put(failed)
			to.put(Record{Flags: TransactionMarker})
		}
		to.of[to.end] = trueOrigin{p, x.Offset}
		to.put(x)
	}
}

func (h scenario) world(r *rand.Rand, records int) (src, dst []*truthLog) {
	from, to := 1, 1
	if h.spreads {
		from, to = 2+r.IntN(2), 2+r.IntN(3)
	}
	for p := range from {
		src = append(src, h.produce(r, p, records))
	}
	for range to {
		dst = append(dst, &truthLog{of: map[int64]trueOrigin{}})
	}
	h.copyAll(r, src, dst)
	age := func(logs []*truthLog, compacts, expires bool) {
		for _, l := range logs {
			if compacts {
				l.compact(r.Int64N(l.end + 1))
			}
			if expires {
				l.expire(r.Int64N(l.end/2 + 1))
			}
		}
	}
	age(src, h.compactSrc, h.expireSrc)
	age(dst, h.compactDst, h.expireTarget)
	return src, dst
}

func (h scenario) finder(src, dst PartitionReader, c ReplicationTraits) *Locator {
	o := Options{Replication: c}
	if h.long {
		o.FitsBudget = func(from, to int64) bool { return from+to <= 1000 }
	}
	return NewLocator(src, dst, nil, o)
}

func asReaders(logs []*truthLog) (out []PartitionReader) {
	for _, l := range logs {
		out = append(out, l)
	}
	return out
}

// consume counts the skipped records and duplicates of a consumer that starts at target offset t. A record compacted away on the source is
// not skipped: the consumer would not have received it there either.
func (l *truthLog) consume(t int64, positions []int64, src []*truthLog) (skipped, again int) {
	missed := map[trueOrigin]bool{}
	for _, r := range l.rs {
		switch o := l.of[r.Offset]; {
		case !committed(r):
		case o.offset < positions[o.part]:
			if r.Offset >= t {
				again++
			}
		case r.Offset >= t:
			delete(missed, o)
		default:
			if held, _, _ := src[o.part].Read(o.offset, o.offset+1); len(held) > 0 || o.offset < src[o.part].start {
				missed[o] = true
			}
		}
	}
	return len(missed), again
}

func TestAnyCopier(t *testing.T) {
	verdicts := map[Verdict]int{}
	seeds := []int{718, 1874, 2246, 2430, 3011, 3093, 3222, 4061, 4235, 4783, 4917, 5216, 5292, 5348, 6421, 6939, 7645, 7736,
		9691, 9954, 12868, 19861, 22077, 22314, 22908, 30976, 42116, 50360, 50504, 53821, 54025, 58247, 58392, 60769, 77959} // rare cases
	seeds = slices.AppendSeq(seeds, maps.Keys(knownCopierFaults))
	for n := range *copierWorlds {
		seeds = append(seeds, *copierSeed+n)
	}
	for _, seed := range seeds {
		faults, details := judgeCopier(t, seed, verdicts)
		if !maps.Equal(faults, knownCopierFaults[seed]) {
			t.Errorf("seed %d: %v, want %v%s", seed, faults, knownCopierFaults[seed], details)
		}
	}
	t.Log(verdicts)
}

// knownCopierFaults are the wrong results, by seed. The test fails when one changes or is fixed.
var knownCopierFaults = map[int]map[string]int{
	// A repeated pass among equal records is not detected. The verdict allows for one, and the duplicate range includes it.
	1501: {"is not exact": 10}, 70714: {"is not exact": 1}, 79878: {"is not exact": 9},
	// Three unconsumed records without timestamps equal the aborted ones before the commit, and the replicator stopped
	// before it repeated them. The offset names the two assumptions that are false.
	5673: {"skips, assumed unique-records,replicated-once": 1},
}

func judgeCopier(t *testing.T, seed int, verdicts map[Verdict]int) (faults map[string]int, details string) {
	faults = map[string]int{}
	r := rand.New(rand.NewPCG(uint64(seed), 17))
	h := drawScenario(r)
	src, dst := h.world(r, 30+r.IntN(1200))
	like, err := CompareTopics(asReaders(src), asReaders(dst), 0)
	isEasy := h.payload == "unique" && !h.compactSrc && !h.compactDst && !h.expireSrc && !h.expireTarget && !h.late && !(h.lags && h.restarts)
	if err != nil || isEasy && (!like.IsReplica() || like.IsRepartitioned != h.spreads || like.IsTargetOlder) {
		t.Fatalf("seed %d, %+v: %+v, %v", seed, h, like, err)
	}
	if !like.IsReplica() {
		return nil, ""
	}
	finder := h.finder(src[0], dst[0], like.ReplicationTraits)
	for n := range 12 {
		var positions []int64
		for _, l := range src {
			positions = append(positions, []int64{l.end, l.start, r.Int64N(l.end + 1)}[min(n, 2)])
		}
		answers := [][]Translation{{{}}}
		if r.IntN(2) == 0 {
			finder = h.finder(src[0], dst[0], like.ReplicationTraits)
		}
		if like.IsRepartitioned {
			answers, err = TranslateRepartitioned(asReaders(src), asReaders(dst), like.PreservedFields, [][]int64{positions})
		} else {
			answers[0][0], err = finder.Translate(positions[0])
		}
		if err != nil {
			t.Fatal(err)
		}
		for p, a := range answers[0] {
			verdicts[a.Verdict]++
			skipped, again := dst[p].consume(a.Offset, positions, src)
			fault := ""
			switch {
			case skipped > 0:
				assumptions, _ := a.Safe.Grade().Assumptions.MarshalText()
				fault = fmt.Sprintf("skips, %s %s", a.Safe.Grade().Level, assumptions)
			case (a.Verdict == Exact || a.Verdict == ExactMayRepeat && !h.long) && again > 0:
				fault = "is not exact"
			case a.Verdict != Unverified && int64(again) > a.MaxDuplicates:
				fault = "reads more again than it says"
			case isEasy && !h.spreads && !(h.long && (h.restarts || h.losesTimes || h.clock != "rising")) && (again > 0 || a.Verdict <= Ambiguous):
				fault = "is not found"
			case isEasy && h.spreads && int64(again) != a.MaxDuplicates:
				fault = "is counted wrongly"
			}
			if fault != "" {
				faults[fault]++
				details += fmt.Sprintf("\n%v %s (skipped %d, again %d): %+v; %+v", positions, fault, skipped, again, a, h)
			}
		}
	}
	return faults, details
}

func TestResultWithoutSyncsDependsOnReadBudget(t *testing.T) {
	const n, u, repeat = 300_000, 290_000, 5000
	cases := []struct {
		name              string
		keeps             RecordFields
		datedAhead, quick bool
		budget            int64
		want              string
		mostRead          int
	}{
		{"by time, quickly", defaultFields, false, true, n / 2, "exact, a later repeat is not excluded: proved ", 11_000},
		{"by time", defaultFields, false, false, n / 2, "exact: proved ", 50_000},
		{"without timestamps", FieldKey | FieldValue, false, false, n / 2, "exact, a later repeat is not excluded: assumed unique-records", 70_000},
		{"without timestamps, all of it", FieldKey | FieldValue, false, false, 3 * n, "exact: assumed unique-records", 700_000},
		{"behind a record that is dated ahead", defaultFields, true, false, n / 2, "exact: proved ", 70_000},
	}
	for _, c := range pace.Sample(cases, 5) {
		src, dst := &truthLog{}, &truthLog{}
		src.rs, dst.rs = slices.Grow(src.rs, n), slices.Grow(dst.rs, n+repeat)
		for i := range n {
			src.put(Record{Value: uint64(i), Time: int64(i)})
		}
		if c.datedAhead {
			src.rs[5].Time = 1e12
		}
		for _, r := range slices.Concat(src.rs[:repeat], src.rs) {
			dst.put(r)
		}
		l := NewLocator(src, dst, nil, Options{Replication: ReplicationTraits{PreservedFields: c.keeps}, LimitReadsOnceFound: c.quick, FitsBudget: func(from, to int64) bool { return from+to <= c.budget }})
		a, err := l.Translate(u)
		assumptions, _ := a.Safe.Grade().Assumptions.MarshalText()
		if got := fmt.Sprintf("%v: %s %s", a.Verdict, a.Safe.Grade().Level, assumptions); a.Offset != u+repeat || got != c.want || err != nil || src.read+dst.read > c.mostRead {
			t.Errorf("%s: %d, %s, %v after %d records", c.name, a.Offset, got, err, src.read+dst.read)
		}
	}
}
