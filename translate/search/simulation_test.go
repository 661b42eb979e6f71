package search

import (
	"errors"
	"flag"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// enoughForShares is the number of simulations from which the share of a rare outcome is checked.
const enoughForShares = 300

var (
	simulations = flag.Uint64("simulations", pace.Size[uint64](10, enoughForShares), "partitions of TestSimulation and TestSabotage")
	firstSeed   = flag.Uint64("simulations.from", 0, "the seed of the first of them")
	largest     = flag.Int("simulations.records", 30_000, "records of the largest of them")
)

// history is what happened to a simulated partition.
type history struct {
	Records                        int
	Payload, Timestamps, Syncs     string
	Period, Transaction            int
	Aborts, ReadCommitted, Markers bool // Markers: the replicator writes in transactions
	Restarts                       int
	HalfWay, Lags, BeginsLate      bool
	Truncated, Backfill, Producers bool
	CompactSource, CompactTarget   bool
	ExpireSource, ExpireTarget     bool
	Budget                         int64 // records per lookup
	Quick                          bool
	writers
}

// writers are the faults that make the target log arbitrary: it is no longer the work of one replicator that only ever rewinds.
type writers struct {
	ProducersMoved   bool // other producers write one block of records
	FanIn            bool // another flow writes throughout
	GivesUp          bool // a second pass is given up, and replication goes on where the first one stopped
	SkipsAhead       bool // replication jumps over source records
	Drops, Swaps     bool // a filter; retries with several requests in flight
	Twice            bool // for a while, a second replicator writes the same records with a delay
	MissesTruncation bool // replication goes on at its stored offset after the source has lost its tail
	// Replicator and Others are the kinds of batch that MirrorMaker 2, unless it uses transactions, and other producers write.
	Replicator, Others proof.Writer
}

func drawWriters(g *draw) writers {
	oneIn := func(n int) bool { return g.IntN(n) == 0 }
	return writers{ProducersMoved: oneIn(8), FanIn: oneIn(20), GivesUp: oneIn(8), SkipsAhead: oneIn(15), Drops: oneIn(15), Swaps: oneIn(15), Twice: oneIn(15)}
}

func drawHistory(g *draw, mostRecords int) history {
	oneIn := func(n int) bool { return g.IntN(n) == 0 }
	h := history{
		Records:    int(50 * math.Pow(float64(mostRecords)/50, g.Float64())),
		Payload:    pick(g, []string{"unique", "unique", "repeating", "repeating with alarms", "constant"}),
		Timestamps: pick(g, []string{"kept", "kept", "bursts", "late", "replaced", "replaced"}),
		Syncs:      pick(g, []string{"intact", "intact", "bursty", "compacted", "compacted", "missing", "missing"}),
		Period:     pick(g, []int{2, 7, 100, 1000, 5000}), Transaction: pick(g, []int{0, 0, 5, 50, 500}),
		Aborts: oneIn(2), ReadCommitted: oneIn(2), Markers: oneIn(6), Restarts: pick(g, []int{0, 0, 1, 3}), Lags: oneIn(2), BeginsLate: oneIn(8),
		Truncated: oneIn(8), Backfill: oneIn(6), Producers: oneIn(10), ExpireSource: oneIn(4), ExpireTarget: oneIn(5),
		Budget: pick(g, []int64{math.MaxInt64, math.MaxInt64, 100_000, 5000}), Quick: oneIn(6),
	}
	h.HalfWay = h.Restarts > 0 && oneIn(3)
	if h.Payload != "constant" {
		h.CompactSource, h.CompactTarget = oneIn(6), oneIn(6)
	}
	return h
}

// simulation is a source partition and its replicated target partition.
type simulation struct {
	history
	g              *draw
	source, target *indexedLog
	origins        []int64 // source offset by target offset; -1 for markers, target-only records and records of a truncated tail
	syncs          []syncstore.Sync
	produced       int
	epochStarts    []int64 // of the source
	replicator     proof.Writer
	sequence       uint16 // of the replicator's next record
	truth          *truth
}

// indexedLog answers timestamp lookups as a broker does, from the running maximum of the timestamps.
type indexedLog struct {
	mem
	latest []int64
}

func (l *indexedLog) OffsetAt(ms int64) (int64, bool, error) {
	for i := len(l.latest); i < len(l.rs); i++ {
		l.latest = append(l.latest, max(l.rs[i].Time, append(l.latest[max(0, i-1):i:i], 0)[0]))
	}
	if i, _ := slices.BinarySearch(l.latest, ms); i < len(l.rs) {
		return l.rs[i].Offset, true, nil
	}
	return 0, false, nil
}

func (l *indexedLog) put(r Record) {
	r.Offset = l.bounds.End
	l.rs = append(l.rs, r)
	l.bounds.End++
	l.bounds.LastStable++
}

// drawSimulations starts with rare cases: an earlier pass over deleted records, aborted records before a backfill, and a truncated tail
// that resembles earlier records.
func drawSimulations(yield func(uint64, *simulation) bool) {
	for _, seed := range []uint64{2787, 10509, 39185} {
		if *firstSeed == 0 && !yield(seed, simulate(seed, 4000, writers{})) {
			return
		}
	}
	for _, seed := range []uint64{3005061, 3006047, 3007012, 3007237, 5000399} { // partial windows, and a tail that resembles a pass
		if *firstSeed == 0 && !yield(seed, simulate(seed, 30_000, writers{})) {
			return
		}
	}
	// The source has deleted the commit, the origins of a later pass, or records that equal those it still has; or an abandoned
	// pass went back further than the search reads.
	rare := []uint64{37001769, 37002456, 37008379, 37009177, 37002184, 37009022, 38002425, 38004778, 41007829}
	for _, seed := range slices.Concat(rare, slices.Sorted(maps.Keys(knownWrongBounds))) {
		if *firstSeed == 0 && !yield(seed, simulate(seed, 30_000, drawWriters(newDraw(^seed)))) {
			return
		}
	}
	for seed := *firstSeed; seed < *firstSeed+*simulations; seed++ {
		if !yield(seed, simulate(seed, *largest, drawWriters(newDraw(^seed)))) {
			return
		}
	}
}

func simulate(seed uint64, mostRecords int, w writers) *simulation {
	g := newDraw(seed)
	s := &simulation{history: drawHistory(g, mostRecords), g: g, source: &indexedLog{mem: mem{page: 4096}}, target: &indexedLog{mem: mem{page: 4096}}}
	s.writers, s.replicator = w, w.Replicator
	s.produce(s.Records)
	at := int64(0)
	if s.BeginsLate {
		at = g.between64(0, s.source.bounds.End/3)
	}
	if s.Truncated {
		at = s.truncate(at)
	}
	end := s.source.bounds.End
	if s.Lags {
		end = max(at, end-g.between64(1, pick(g, []int64{5, 300, 1 + end/3})))
	}
	s.replicateAll(at, end)
	s.age()
	return s
}

func (s *simulation) produce(n int) {
	g, first := s.g, len(s.source.rs)
	for i := range n {
		s.produced++
		r := Record{Key: uint64(s.produced % s.Period), Value: 1, Time: 1_000_000 + int64(s.produced)}
		switch {
		case s.Payload == "constant":
			r.Key = 0
		case s.Payload == "unique", s.Payload == "repeating with alarms" && g.IntN(3000) == 0:
			r.Key, r.Value = g.Uint64N(uint64(n)), uint64(1+s.produced)
		}
		switch s.Timestamps {
		case "bursts":
			r.Time -= int64(s.produced % 70)
		case "late":
			r.Time = r.Time/5 - g.Int64N(2000)
		}
		s.source.put(r)
		if s.Transaction > 0 && (i%s.Transaction == s.Transaction-1 || i == n-1) {
			for x, isAborted := first, s.Aborts && g.IntN(4) == 0; isAborted && x < len(s.source.rs); x++ {
				s.source.rs[x].Flags |= Aborted
			}
			s.source.put(Record{Flags: TransactionMarker, Time: r.Time})
			first = len(s.source.rs)
		}
	}
}

// truncate removes a replicated tail from the source, which then grows again. The replicator detects this by the leader epoch and rewinds.
func (s *simulation) truncate(from int64) int64 {
	end := s.source.bounds.End
	s.replicate(from, end)
	cut := max(from, end-s.g.between64(1, pick(s.g, []int64{10, 1 + end/4})))
	s.source.rs, s.source.bounds = s.source.rs[:cut], Bounds{LastStable: cut, End: cut}
	for i, origin := range s.origins {
		if origin >= cut {
			s.origins[i] = -1
		}
	}
	s.produce(s.g.between(1, s.Records/2))
	if s.epochStarts = append(s.epochStarts, cut); s.MissesTruncation && end <= s.source.bounds.End {
		return end
	}
	return cut
}

func (s *simulation) replicateAll(at, end int64) {
	g := s.g
	cuts := []int64{g.between64(at, end), g.between64(at, end), g.between64(at, end)}
	slices.Sort(cuts)
	switch {
	case s.Backfill && s.Syncs == "missing": // another replicator fills a gap after the live tail
		s.replicate(at, cuts[0])
		s.replicate(cuts[1], cuts[2])
		s.replicate(cuts[0], cuts[1])
		s.replicate(cuts[2], end)
		return
	case s.Backfill && !s.Truncated: // MirrorMaker 2 began at the end, and its offsets were reset later
		s.replicate(cuts[1], cuts[2])
	}
	if s.ProducersMoved || s.GivesUp || s.SkipsAhead || s.Twice {
		at = s.disturb(at, g.between64(at, end), end)
	}
	for n, cut := range cuts[:s.Restarts] {
		if cut = max(at, cut); s.HalfWay && n == s.Restarts-1 {
			cut = end
		}
		s.replicate(at, cut)
		at = max(at, cut-g.between64(0, pick(g, []int64{20, 1000, 1 + end/4})))
	}
	if s.HalfWay {
		end = g.between64(at, end)
	}
	s.replicate(at, end)
}

// disturb replicates up to a source offset, lets the other writers act, and returns where replication goes on.
func (s *simulation) disturb(from, to, end int64) int64 {
	g := s.g
	s.replicate(from, to)
	if s.ProducersMoved {
		for range g.between(1, pick(g, []int{3, 300, 5000})) {
			s.writeTargetOnly(s.source.rs[min(to, int64(len(s.source.rs))-1)].Time)
		}
	}
	if s.GivesUp {
		again := pick(g, []int64{from, g.between64(from, to)})
		s.replicate(again, g.between64(again, to))
	}
	if s.SkipsAhead {
		to = g.between64(to, min(end, to+pick(g, []int64{5, 1000})))
	}
	for delay, n := g.between64(1, 500), g.IntN(20); s.Twice && n > 0 && to+50 <= end; n, to = n-1, to+50 {
		s.replicate(to, to+50)
		s.replicate(max(from, to-delay), max(from, to-delay+50))
	}
	return to
}

func (s *simulation) writeTargetOnly(time int64) {
	s.put(Record{Key: 1 << 40, Value: 1<<40 + s.g.Uint64N(1<<40), Time: time, Writer: s.Others}, -1)
}

func (s *simulation) put(r Record, origin int64) {
	if now := 2_000_000_000 + s.target.bounds.End/20; s.Timestamps == "replaced" {
		r.Time, r.Flags = now, r.Flags|LogAppendTime
	} else if r.HasFlags(TransactionMarker) {
		r.Time = now
	}
	s.target.put(r)
	s.origins = append(s.origins, origin)
}

// replicate runs one pass. MirrorMaker 2 writes an offset sync for its first record and then after offset.lag.max; in a burst a newer
// offset sync replaces pending ones.
func (s *simulation) replicate(from, to int64) {
	var waiting *syncstore.Sync
	untilSync := 0
	if s.Markers {
		s.replicator = proof.Transactional
	} else if s.replicator.Kind() == proof.Idempotent {
		s.replicator, s.sequence = s.replicator+1, 0
	}
	records := s.source.rs[from:to]
	if s.Swaps {
		records = slices.Clone(records)
		for i := s.g.IntN(3000); i+1 < len(records); i += 1 + s.g.IntN(3000) {
			records[i], records[i+1] = records[i+1], records[i]
		}
	}
	for _, r := range records {
		if r.HasFlags(TransactionMarker) || r.HasFlags(Aborted) && s.ReadCommitted || s.Drops && s.g.IntN(300) == 0 {
			continue
		}
		if s.Producers && s.g.IntN(200) == 0 || s.FanIn && s.g.IntN(3) == 0 {
			s.writeTargetOnly(r.Time)
		}
		if untilSync--; untilSync < 0 {
			waiting, untilSync = &syncstore.Sync{Upstream: r.Offset, Downstream: s.target.bounds.End}, 100
		}
		if waiting != nil && (s.Syncs != "bursty" || s.g.IntN(400) == 0) {
			s.syncs, waiting = append(s.syncs, *waiting), nil
		}
		r.Flags, r.Writer, r.Sequence = 0, s.replicator, s.sequence
		s.sequence++
		s.put(r, r.Offset)
		if s.Markers && s.g.IntN(30) == 0 {
			s.put(Record{Flags: TransactionMarker}, -1)
		}
	}
	if waiting != nil {
		s.syncs = append(s.syncs, *waiting)
	}
}

func (s *simulation) age() {
	g := s.g
	switch s.Syncs {
	case "missing":
		s.syncs = nil
	case "compacted":
		s.syncs = s.syncs[max(0, len(s.syncs)-pick(g, []int{1, 5, 1 + len(s.syncs)/3})):]
	}
	for _, x := range []struct {
		log               *indexedLog
		compacts, expires bool
	}{{s.source, s.CompactSource, s.ExpireSource}, {s.target, s.CompactTarget, s.ExpireTarget}} {
		if x.compacts {
			cleaned, last := g.between64(0, x.log.bounds.End), map[uint64]int64{}
			for _, r := range x.log.rs[:cleaned] {
				if committed(r) {
					last[r.Key] = r.Offset
				}
			}
			x.log.rs = slices.DeleteFunc(x.log.rs, func(r Record) bool { return r.Offset < cleaned && isData(r) && r.Offset != last[r.Key] })
		}
		if x.expires {
			x.log.cut(g.between64(0, x.log.bounds.End))
		}
	}
	s.findTruth()
}

func (s *simulation) findTruth() {
	originOf := func(i int) int64 { return s.origins[s.target.rs[i].Offset] }
	s.truth = newTruth(s.target.rs, s.target.bounds.End, originOf, hasEqualContent(s.source.rs))
}

// offsets returns committed offsets: near the log end as for most groups, anywhere, and at the log boundaries.
func (s *simulation) offsets() []int64 {
	log := s.source.bounds
	out := []int64{log.Start, log.End}
	for range 18 {
		out = append(out, pick(s.g, []int64{max(0, log.End-s.g.Int64N(300)), s.g.between64(log.Start, log.End), s.g.between64(0, log.End)}))
	}
	slices.Sort(out)
	return out
}

// locator is configured as in package fetch, with only the offset syncs that the offsets need.
func (s *simulation) locator(offsets []int64, left *int64) *Locator {
	brackets := ranges.NewSyncSelector(offsets)
	for _, sync := range s.syncs {
		brackets.Add(sync)
	}
	o := Options{Isolation: align.ReadUncommitted, HasOtherProducers: s.Producers, MaxSyncGap: brackets.MaxSyncGap, LimitReadsOnceFound: s.Quick, FitsBudget: func(from, to int64) bool { return from+to <= *left }}
	if s.source.bounds.End%2 == 1 {
		o.RecordBytes = largeRecords
	}
	if s.ReadCommitted {
		o.Isolation = align.ReadCommitted
	}
	if s.Syncs == "missing" && s.g.IntN(2) == 0 {
		if o.Isolation, o.Replication.PreservedFields = align.IsolationUnknown, defaultFields; s.Timestamps == "replaced" {
			o.Replication.PreservedFields = FieldKey | FieldValue
		}
	}
	return NewLocator(limited{s.source, left}, limited{s.target, left}, brackets.KeptSyncs(), o)
}

// knownWrongBounds pins the offsets that skip nothing and are not called exact, but have a wrong figure: the fault, and how many
// offsets have it after a normal and after a sabotaged search. The tests fail when one changes or is fixed.
var knownWrongBounds = map[uint64]struct {
	fault             string
	normal, sabotaged int
}{
	// Identical records without timestamps, and both logs have lost their start.
	42004698: {"has too low an upper bound", 12, 12},
	// Compaction has removed that record from the target.
	42005984: {"is lowered for records that it would not skip", 3, 0},
	// The source has deleted the origins of an abandoned pass.
	42009434: {"has a wrong range of duplicates", 11, 6},
}

// expectFaults fails unless there are exactly want faults, all of the kind that is pinned for the seed.
func (s *simulation) expectFaults(t *testing.T, seed uint64, faults []string, want int) {
	t.Helper()
	kind := knownWrongBounds[seed].fault
	isOtherKind := func(fault string) bool { return !strings.Contains(fault, kind) }
	if len(faults) != want || slices.ContainsFunc(faults, isOtherKind) {
		t.Errorf("seed %d: %d faults, want %d of kind %q; %+v\n%s", seed, len(faults), want, kind, s.history, strings.Join(faults, "\n"))
	}
}

// TestSimulation: no proved or bounded offset skips records, an assumed one skips only if its assumption is false, none is wrongly exact,
// and the duplicate range contains the true count. docs/internals/measurements.md has the known misses.
func TestSimulation(t *testing.T) {
	t.Parallel()
	const unknowable = proof.AssumeOlderRecordsNotNeeded | proof.AssumeDeletedOriginsConsumed
	counts := map[string]int{}
	for seed, s := range drawSimulations {
		offsets, left := s.offsets(), int64(0)
		l := s.locator(offsets, &left)
		var faults []string
		for _, offset := range offsets {
			left = s.Budget
			a, err := l.Translate(offset)
			if errors.Is(err, ErrOverBudget) {
				counts["over the budget"]++
				continue
			} else if err != nil {
				t.Fatal(err)
			}
			fault, skips := s.truth.fault(offset, a, s.target.bounds)
			if fault != "" {
				faults = append(faults, fault+"\n"+s.truth.describe(l, l.last))
			}
			_, duplicates := s.truth.judge(offset, a.Offset)
			for name, is := range map[string]bool{"offsets": true, "level " + string(a.Safe.Grade().Level): true, "verdict " + a.Verdict.String(): true,
				"without duplicates": duplicates == 0, "assumed and skipping": skips,
				"assumed and skipping, although the source has the origins": skips && a.Safe.Grade().Assumptions&unknowable == 0,
				"lowered": a.Obstacle != nil, "lowered without need": a.Obstacle != nil && !s.truth.maySkip(offset, a.Obstacle.Proposed)} {
				if is {
					counts[name]++
				}
			}
		}
		counts["records read"] += s.source.records + s.target.records
		counts["with a wrong bound or count"] += len(faults)
		s.expectFaults(t, seed, faults, knownWrongBounds[seed].normal)
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%7d %s", counts[name], name)
	}
	// The simulation lets other producers write before replication began, and where the source has deleted its records. Nothing shows
	// those, so they are counted apart.
	for name, limit := range map[string]float64{"assumed and skipping, although the source has the origins": 0.005, "lowered without need": 0.01} {
		if share := float64(counts[name]) / float64(counts["offsets"]); share > limit && *simulations >= enoughForShares {
			t.Errorf("%.2f %% of the offsets are %s", 100*share, name)
		}
	}
}

// checkArbitraryOffset proposes an offset that no search has found. The result may skip only records that it assumes.
func (s *simulation) checkArbitraryOffset(t *testing.T, seed uint64, l *Locator, commit int64) {
	t.Helper()
	log, g := s.target.bounds, s.g
	exact := s.truth.inOrder.of(commit, log.End)
	offset := pick(g, []int64{exact + 1, exact + int64(s.Period), exact + g.Int64N(300), g.between64(log.Start, log.End), log.End})
	p := account.Proposal{Commit: commit, Offset: offset, IsLocated: g.IntN(2) == 0}
	found, err := l.AccountFor([]account.Proposal{p})
	if err != nil {
		t.Fatal(err)
	}
	safe := found.Settle(p).Safe
	skipped, _ := s.truth.judge(commit, safe.Value())
	grade := safe.Grade()
	if slices.ContainsFunc(skipped, func(at int64) bool { return !grade.AssumedRange.Contains(at) }) {
		t.Errorf("seed %d: %+v gives %+v, which skips %d records from %d; %+v\n%s", seed, p, safe, len(skipped), skipped[0], s.history, s.truth.describe(l, l.last))
	}
}

// TestSabotage simulates an arbitrarily wrong search. It gives the checker the results of randomly shifted windows, and
// arbitrary offsets without any window.
func TestSabotage(t *testing.T) {
	t.Parallel()
	levels := map[proof.Level]int{}
	for seed, s := range drawSimulations {
		offsets, left, g := s.offsets(), int64(math.MaxInt64), s.g
		l := s.locator(offsets, &left)
		if err := l.prepare(); err != nil {
			t.Fatal(err)
		}
		shifted := func(p offsetPair) (*align.Comparison, rangePair) {
			shift := func() int64 {
				return pick(g, []int64{0, 1, -1, int64(s.Period), -int64(s.Period), g.between64(-300, 300), g.between64(-20_000, 20_000)})
			}
			from := offsetPair{p.source + shift() - g.Int64N(300), p.target + shift() - g.Int64N(300)}
			at := l.clip(rangePair{from, offsetPair{from.source + g.Int64N(1500), from.target + g.Int64N(1500)}}, 0)
			source, _ := l.fields.window(l.source, at.from.source, at.to.source)
			target, _ := l.fields.window(l.target, at.from.target, at.to.target)
			return align.Compare(l.partition, source, target), at
		}
		var faults []string
		for _, offset := range offsets {
			var c candidate
			c.comparison, c.span = shifted(offsetPair{offset, s.truth.inOrder.of(offset, s.target.bounds.End)})
			c.tail, _ = shifted(l.wholeLogs().to)
			r := (&search{Locator: l, committed: offset}).verify(c)
			l.addEvidence(c.comparison.Windows())
			l.addEvidence(c.tail.Windows())
			p := &Proposal{Translation: l.newTranslation(r), commit: offset, confidence: r.Confidence}
			if err := l.Certify(p); err != nil {
				t.Fatal(err)
			}
			if fault, _ := s.truth.fault(offset, p.Translation, s.target.bounds); fault != "" {
				faults = append(faults, fault+"\n"+s.truth.describe(l, c.span))
			}
			levels[p.Safe.Grade().Level]++
		}
		s.expectFaults(t, seed, faults, knownWrongBounds[seed].sabotaged)
		withoutSearch := s.locator(offsets, &left)
		for range 4 {
			s.checkArbitraryOffset(t, seed, withoutSearch, pick(g, offsets))
		}
	}
	if t.Log(levels); levels[proof.Proved] < int(*simulations) {
		t.Errorf("a verifier that proves nothing passes too: %v", levels)
	}
}

// TestKnownFalseExact pins offsets that are called exact and cause duplicates, and fails when one is fixed. None skips a record.
func TestKnownFalseExact(t *testing.T) {
	for name, c := range map[string]struct {
		*simulation
		commit, duplicates int64
	}{
		"without timestamps, replicas of deleted records equal unconsumed ones":               {simulateWithBatches(102664), 94, 35},
		"without timestamps, a truncated tail that equals earlier records hides a later pass": {simulate(3006113, 30_000, writers{}), 230, 61},
	} {
		left := c.Budget
		a, err := c.locator(c.offsets(), &left).Translate(c.commit)
		if skipped, duplicates := c.truth.judge(c.commit, a.Offset); err != nil || a.Verdict != Exact || len(skipped) != 0 || duplicates != c.duplicates {
			t.Errorf("%s: %+v, %v: %d skipped, %d duplicates", name, a, err, skipped, duplicates)
		}
	}
}
