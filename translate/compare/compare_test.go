package compare

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func appended(rs records) records {
	return each(rs, func(r *search.Record) { r.Time, r.Flags = r.Time+7, r.Flags|search.LogAppendTime })
}

func TestOnePartition(t *testing.T) {
	n, marker := numbers, flagged(search.TransactionMarker, numbers(0, 1))
	alike := func(count int) records { return slices.Repeat(n(0, 1), count) }
	headed := func(rs records) records { return each(rs, func(r *search.Record) { r.Headers = 9 }) }
	revalued := func(rs records) records { return each(rs, func(r *search.Record) { r.Value ^= 1 << 40 }) }
	oneTime := func(rs records) records { return each(rs, func(r *search.Record) { r.Time = epoch }) }
	since := Options{Since: epoch + 1000}
	for _, c := range []struct {
		name           string
		source, target *fakeLog
		o              Options
		sum, places    string
	}{
		{"equal", logOf(n(0, 500)), logOf(n(0, 500)), Options{}, "complete [same:500]", ""},
		{"killed copier", logOf(n(0, 20)), logOf(n(0, 12), n(10, 20)), Options{}, "different [doubled:2 same:20]", "doubled 10-11 12-13"},
		{"allowed", logOf(n(0, 20)), logOf(n(0, 12), n(10, 20)), Options{Allow: []RecordStatus{Duplicated}}, "explained [doubled:2 same:20]", ""},
		{"mirrored twice", logOf(n(0, 900)), logOf(n(0, 700), n(0, 900)), Options{}, "different [doubled:700 same:900]", "doubled 0-699 700-1399"},
		{"mirrored twice, times tell nothing", logOf(n(0, 900)), logOf(appended(n(0, 700)), appended(n(0, 900))), Options{}, "different [doubled:700 same:900]", ""},
		{"gap beyond the window", logOf(n(0, 900)), logOf(n(0, 10), n(700, 900)), Options{}, "different [missing:690 same:210]", "missing 10-699 >9"},
		{"gap, times tell nothing", logOf(oneTime(n(0, 900))), logOf(oneTime(n(0, 10)), oneTime(n(700, 900))), Options{}, "different [missing:690 same:210]", "missing 10-699 >9"},
		{"begun late", logOf(n(0, 50)), logOf(n(5, 50)), Options{}, "different [missing:5 same:45]", "missing 0-4 ."},
		{"foreign", logOf(n(0, 50)), logOf(n(0, 9), n(1000, 1300), n(9, 50)), Options{}, "different [foreign:300 same:50]", "foreign >8 9-308"},
		{"far out of order", logOf(n(0, 900)), logOf(n(0, 5), n(6, 900), n(5, 6)), Options{}, "different [out-of-order:1 same:899]", "out-of-order 5-5 899-899"},
		{"changed", logOf(n(0, 50)), logOf(n(0, 9), revalued(n(9, 11)), n(11, 50)), Options{}, "different [changed:2 same:48]", "changed 9-10 9-10 value"},
		{"all changed, one lost", logOf(n(0, 300)), logOf(headed(n(0, 9)), headed(n(10, 300))), Options{}, "different [changed:299 missing:1]", ""},
		{"all changed, both cut", logOf(n(0, 300)).cut(30), logOf(headed(n(0, 300))).cut(9), Options{}, "different [changed:270 expired-on-source:21]", ""},
		{"matched by what stayed", logOf(n(0, 300)), logOf(headed(n(0, 300))), Options{Fields: search.FieldKey | search.FieldValue}, "complete [same:300]", ""},
		{"matched by too little", logOf(keyed("a1 a2 b1")), logOf(keyed("a1 a1 b1")), Options{Fields: search.FieldKey}, "unknown [same:3]", ""},
		{"broker's time", logOf(n(0, 50)), logOf(appended(n(0, 50))), Options{}, "complete [same:50]", ""},

		{"behind", logOf(n(0, 500)), logOf(n(0, 20)), Options{}, "behind [same:20 waiting:480]", "waiting 20-499 >19"},
		{"empty copy", logOf(n(0, 50)), logOf(), Options{}, "behind [waiting:50]", ""},
		{"live", logOf(n(0, 500)).growing(100, 120, 150, 200), logOf(n(0, 480)).growing(60, 80, 170), Options{Wait: time.Hour}, "complete [same:100]", ""},
		{"live, the last one lost", logOf(n(0, 500)).growing(100), logOf(n(0, 99), n(100, 480)).growing(99), Options{}, "different [missing:1 same:99]", ""},

		{"shorter retention", logOf(n(0, 900)), logOf(n(0, 900)).cut(700), Options{MaxTempBytes: 1}, "explained [expired-on-target:700 same:200]", ""},
		{"longer retention", logOf(n(0, 900)).cut(700), logOf(n(0, 900)), Options{MaxTempBytes: 1}, "explained [expired-on-source:700 same:200]", ""},
		{"more gone than retention took", logOf(n(0, 900)), logOf(n(600, 900)).cut(100), Options{}, "different [expired-on-target:100 missing:600 same:200]", ""},
		{"more before than the source ever had", logOf(n(0, 90)).cut(10), logOf(n(-300, 90)), Options{}, "different [expired-on-source:10 extra:300 same:80]", ""},
		{"copy emptied", logOf(n(0, 50)), logOf(n(0, 20)).cut(20), Options{}, "unknown [undecided:50]", ""},
		{"double at the source's start", logOf(n(0, 90)).cut(30), logOf(n(0, 32), n(28, 90)), Options{}, "different", ""},

		{"markers", logOf(n(0, 5), marker, flagged(search.Aborted, n(5, 8)), marker, n(5, 9), marker), logOf(n(0, 2), marker, flagged(search.Aborted, n(2, 4)), n(2, 9)), Options{}, "complete [same:9]", ""},
		{"aborted and copied", logOf(n(0, 5), flagged(search.Aborted, n(5, 8)), marker, n(8, 9)), logOf(n(0, 9)), Options{}, "different [aborted:3 same:6]", "aborted 5-7 5-7"},
		{"only an aborted copy", logOf(n(0, 9)), logOf(n(0, 2), flagged(search.Aborted, n(2, 4)), n(4, 9)), Options{}, "different [missing:2 same:7]", ""},
		{"open on the source", logOf(n(0, 9)).openAt(5), logOf(n(0, 9)), Options{}, "unknown [same:5]", ""},
		{"open on the target", logOf(n(0, 9)), logOf(n(0, 9)).openAt(5), Options{}, "behind [same:5 waiting:4]", ""},

		{"compacted", logOf(keyed("a1 b1 a2 b2 c1")).holes(0), logOf(keyed("a1 b1 a2 b2 c1")).holes(1), Options{}, "explained [compacted-on-source:1 compacted-on-target:1 same:3]", ""},
		{"replaced, but never cleaned", logOf(keyed("b1 a1 a2")), logOf(keyed("b1 a2")), Options{}, "different [missing:1 same:2]", ""},
		{"newest of its key lost", logOf(keyed("b1 a1 a2")), logOf(keyed("a1 a2")).holes(0), Options{}, "different [compacted-on-target:1 missing:1 same:1]", ""},
		{"tombstone expired", logOf(keyed("a1 a- b1")), logOf(keyed("a1 a- b1")).holes(0, 1), Options{}, "explained [compacted-on-target:2 same:1]", ""},
		{"tombstone lost", logOf(keyed("a1 a- b1 b2")), logOf(keyed("a1 b1 b2")).holes(1), Options{}, "different [compacted-on-target:1 missing:1 same:2]", ""},
		{"deleted key lives on", logOf(keyed("a1 a- b1")).holes(0, 1), logOf(keyed("a1 b1")), Options{}, "different [foreign:1 same:1]", ""},

		{"overwritten by the target's producers", logOf(keyed("a1 b2 c3")), logOf(keyed("a1 b2 c3 a4")).holes(0), Options{}, "different [foreign:1 same:2 superseded:1]", ""},
		{"overwritten, the source's last record too", logOf(keyed("b1 a2 c3 a4")), logOf(keyed("b1 a2 c3 a4 a5 c6")).compact(6), Options{Allow: []RecordStatus{TargetOnly}}, "explained [foreign:2 same:1 superseded:3]", ""},
		{"overwritten twice on the source, once on the target", logOf(keyed("a1 b2 a3")), logOf(keyed("a1 b2 a3 a4")).compact(4), Options{}, "different [foreign:1 same:1 superseded:2]", ""},
		{"overwritten, broker's time", logOf(keyed("a1 b2")), logOf(appended(keyed("a1 b2 a3"))).holes(0), Options{}, "different [foreign:1 same:1 superseded:1]", ""},
		{"overwritten or changed, broker's time", logOf(keyed("b1 a2")), logOf(appended(keyed("b1 a2 a3"))).holes(1), Options{}, "different [foreign:1 same:1 undecided:1]", ""},
		{"deleted by the target's producers", logOf(keyed("a1 b2")), logOf(keyed("a1 b2 a-")).holes(0), Options{}, "different [foreign:1 same:1 superseded:1]", ""},
		{"deleted by them long ago", logOf(keyed("a1 b2")), logOf(keyed("a1 b2 a- c4")).compact(3), Options{}, "different [foreign:1 same:1 undecided:1]", ""},
		{"replaced beyond the cleaned part", logOf(keyed("b1 b2 a3 a4")), logOf(keyed("b1 b2 a4")).holes(0), Options{}, "explained [compacted-on-target:1 same:2 superseded:1]", ""},
		{"both values lost beyond the cleaned part", logOf(keyed("b1 b2 a3 a4 c5")), logOf(keyed("b1 b2 c5")).holes(0), Options{}, "different [compacted-on-target:1 missing:2 same:2]", ""},
		{"the target's own value is older", logOf(keyed("b1 b2 a4 c5")), logOf(keyed("b1 b2 a3 c5")).holes(0), Options{}, "different [compacted-on-target:1 foreign:1 missing:1 same:2]", ""},
		{"the target has the value before", logOf(keyed("b1 a2 c3 c4 a5 d6")).holes(1), logOf(keyed("b1 a2 c3 c4 d6")).holes(2), Options{}, "different [compacted-on-source:1 compacted-on-target:1 missing:1 same:3]", ""},
		{"an old value replicated again", logOf(keyed("a1 a2 b3")).holes(0), logOf(keyed("a1 a2 b3 a1")).compact(4), Options{}, "different [foreign:1 same:1 undecided:1]", ""},

		{"alike, one more", logOf(alike(20)), logOf(alike(22)), Options{}, "different [doubled:2 same:20]", ""},
		{"alike, one fewer", logOf(alike(20), n(9, 10)), logOf(alike(19), n(9, 10)), Options{}, "different [missing:1 same:20]", ""},
		{"alike and cut", logOf(alike(20)).cut(5), logOf(alike(20)), Options{}, "unknown [same:15 undecided:5]", ""},

		{"since", logOf(n(0, 3500)), logOf(n(0, 2900), n(2910, 3500)), since, "complete [same:500]", ""},
		{"since, first lost", logOf(n(0, 3500)), logOf(n(0, 3000), n(3001, 3500)), since, "different [missing:1 same:499]", ""},
		{"since, mirrored twice", logOf(n(0, 3500)), logOf(n(0, 3100), n(0, 3500)), since, "different [doubled:100 same:500]", ""},
		{"since, broker's time", logOf(n(0, 3500)), logOf(appended(n(0, 3500))), since, "complete [same:500]", ""},
		{"since, stalled before", logOf(n(0, 3500)), logOf(n(0, 2000)), since, "behind [waiting:500]", ""},

		{"target fails", logOf(n(0, 500)), logOf(n(0, 500)).failing(200), Options{}, "unknown [same:194]", ""},
		{"source fails", logOf(n(0, 500)).failing(200), logOf(n(0, 500)), Options{}, "unknown [same:194]", ""},
		{"no space", logOf(n(0, 900)), logOf(n(0, 10), n(700, 900)), Options{MaxTempBytes: 1}, "unknown [same:10]", ""},
	} {
		got := runCompare(t, logs{c.source}, logs{c.target}, c.o)
		if !strings.HasPrefix(formatCounts(got), c.sum) || c.places != "" && formatRanges(got) != c.places {
			t.Errorf("%s: %s, %s %q\nwant %s, %s", c.name, formatCounts(got), formatRanges(got), got.InconclusiveReasons, c.sum, c.places)
		}
	}
}

func TestRepartitioned(t *testing.T) {
	spread := func(rs records, n uint64) (out logs) {
		for p := range n {
			out = append(out, logOf(slices.DeleteFunc(slices.Clone(rs), func(r search.Record) bool { return r.Key%n != p })))
		}
		return out
	}
	source, o := spread(numbers(0, 900), 2), Options{Allow: []RecordStatus{InOtherPartition}}
	got := runCompare(t, source, spread(numbers(0, 900), 3), o)
	if got.Verdict != VerdictDifferencesExplained || got.Counts.Sum(Same, InOtherPartition) != 900 {
		t.Errorf("whole: %s", formatCounts(got))
	}
	faulty := spread(slices.Concat(numbers(0, 100), numbers(103, 900), numbers(7, 9)), 3)
	if got = runCompare(t, source, faulty, o); got.Verdict != VerdictDifferent || got.Counts[Missing] != 3 || got.Counts[Duplicated] != 2 {
		t.Errorf("faulty: %s", formatCounts(got))
	}
	cut := spread(numbers(0, 900), 3)
	cut[1].cut(40)
	if got = runCompare(t, source, cut, o); got.Verdict != VerdictUnknown || got.Counts[Undecided] != 40 {
		t.Errorf("cut: %s", formatCounts(got))
	}
}

// mutate drops, repeats, moves and inserts ranges of records.
func mutate(random *rand.Rand, rs records) records {
	rs = slices.Clone(rs)
	for k := range random.IntN(5) {
		i := random.IntN(len(rs) + 1)
		j := min(i+1+random.IntN(1<<random.IntN(9)), len(rs))
		piece := slices.Clone(rs[i:j])
		switch random.IntN(4) {
		case 0:
			rs, piece = slices.Delete(rs, i, j), nil
		case 1:
			rs = slices.Delete(rs, i, j)
		case 2:
			piece = numbers(9000*(k+1), 9000*(k+1)+j-i)
		}
		rs = slices.Insert(rs, random.IntN(len(rs)+1), piece...)
	}
	return rs
}

func TestCountsMatchMultisetComparison(t *testing.T) {
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 1))
		source := numbers(0, 1+random.IntN(600))
		switch seed % 3 {
		case 1:
			random.Shuffle(len(source), func(i, j int) { source[i], source[j] = source[j], source[i] })
		case 2:
			few := numbers(0, 1+random.IntN(30))
			source = each(source, func(r *search.Record) { *r = few[random.IntN(len(few))] })
		}
		target := mutate(random, source)
		balance, want := map[search.Record]int64{}, RecordCounts{}
		for _, r := range source {
			balance[r]++
		}
		for _, r := range target {
			if n, known := balance[r]; !known {
				want[TargetOnly]++
			} else if balance[r]--; n <= 0 {
				want[Duplicated]++
			}
		}
		for _, n := range balance {
			want[Missing] += max(n, 0)
		}
		got := runCompare(t, logs{logOf(source)}, logs{logOf(target)}, Options{})
		c, isPassed := got.Counts, got.Verdict.Rank() < VerdictLagging.Rank()
		if c.Sum(Missing, NotYetReplicated) != want[Missing] || c[Duplicated] != want[Duplicated] || c[TargetOnly] != want[TargetOnly] || isPassed != slices.Equal(source, target) {
			t.Fatalf("seed %d: %s, want %v", seed, formatCounts(got), want)
		}
	}
}

var seeds = pace.Size(30, 200)

// TestReplicatorRewindsAreNotOutOfOrder: the same holds for a replicator that jumps ahead.
func TestReplicatorRewindsAreNotOutOfOrder(t *testing.T) {
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 2))
		source := numbers(0, 600)
		if seed%2 == 1 {
			random.Shuffle(len(source), func(i, j int) { source[i], source[j] = source[j], source[i] })
		}
		var target records
		at := 0
		for range 4 {
			to := min(at+random.IntN(1<<random.IntN(9)), 600)
			target, at = append(target, source[at:to]...), max(0, to-random.IntN(1<<random.IntN(9)))
		}
		target = append(target, source[at:]...)
		got := runCompare(t, logs{logOf(source)}, logs{logOf(target)}, Options{})
		if got.Counts[Same] != 600 || got.Counts[Duplicated] != int64(len(target)-600) {
			t.Errorf("seed %d: %s: %s", seed, formatCounts(got), formatRanges(got))
		}
	}
}

func TestCorrectReplicaNeverDiffers(t *testing.T) {
	tried := []uint64{2595, 2747, 9383, 9815, 10723, 10853, 11189} // equal tombstones mislead the alignment
	for seed := range uint64(3 * seeds) {
		tried = append(tried, seed)
	}
	for _, seed := range tried {
		random := rand.New(rand.NewPCG(seed, 3))
		keys := 1 + random.Uint64N(200)
		all := each(numbers(0, 600), func(r *search.Record) {
			if r.Key = mixHashes(5, random.Uint64N(keys)); random.IntN(10) == 0 {
				r.Value, r.Flags = 0, search.NullValue
			}
			r.Time += random.Int64N(1 + int64(seed%2)*20)
		})
		source, target, o := logOf(all), logOf(all[:600-random.IntN(2)*random.IntN(50)]), Options{window: 64 << random.IntN(5), rowsInMemory: defaultRowsInMemory}
		how := ""
		for _, l := range (logs{source, target}) {
			if random.IntN(2) == 0 {
				l.compact(random.Int64N(500))
				how += "compact"
			}
			if random.IntN(2) == 0 {
				l.cut(random.Int64N(400))
			}
			how += fmt.Sprint(l.Bounds)
		}
		if random.IntN(4) == 0 {
			o.Since = epoch + random.Int64N(150)
		}
		if seed%4 == 0 {
			target.records = appended(target.records)
		}
		if got := runCompare(t, logs{source}, logs{target}, o); got.Verdict == VerdictDifferent {
			t.Errorf("seed %d, %s, since %d: %s: %.200s", seed, how, o.Since, formatCounts(got), formatRanges(got))
		}
	}
}

func TestSample(t *testing.T) {
	n := numbers
	thinned := slices.DeleteFunc(n(0, 20000), func(r search.Record) bool { return r.Key%50 == 0 })
	cases := map[string]struct {
		target *fakeLog
		want   Verdict
	}{
		"equal":                   {logOf(n(0, 20000)), VerdictSampleMatches},
		"broker's time":           {logOf(appended(n(0, 20000))), VerdictSampleMatches},
		"shorter retention":       {logOf(n(0, 20000)).cut(9000), VerdictSampleMatches},
		"begun late, then cut":    {logOf(n(9000, 20000)).cut(5), VerdictUnknown},
		"one lost between places": {logOf(n(0, 7777), n(7778, 20000)), VerdictUnknown},
		"half mirrored twice":     {logOf(n(0, 9000), n(0, 20000)), VerdictUnknown},
		"mirrored twice":          {logOf(n(0, 20000), n(0, 20000)), VerdictDifferent},
		"every fiftieth lost":     {logOf(thinned), VerdictDifferent},
		"foreign before":          {logOf(n(-5000, 20000)), VerdictDifferent},
		"behind":                  {logOf(n(0, 15000)), VerdictLagging},
		"fails":                   {logOf(n(0, 20000)).failing(9000), VerdictUnknown},
	}
	for name, c := range pace.SampleMap(cases, 4) {
		got := runCompare(t, logs{logOf(n(0, 20000))}, logs{c.target}, Options{SampleBlocks: 10, Seed: 1, window: defaultWindow})
		if got.Verdict != c.want || (got.Sample.MaxFaultyFraction > 0) != (c.want == VerdictSampleMatches) || got.Partitions[0].Source.Records > 12*blockOffsets {
			t.Errorf("%s: %s %+v %q, want %s", name, formatCounts(got), got.Sample, got.InconclusiveReasons, c.want)
		}
	}
	if got := fmt.Sprintf("%.4f", faultyFractionBound(300)); got != "0.0099" {
		t.Errorf("300 places: %s", got)
	}
}

// inTransactions adds a marker after every size records. Markers carry the broker's time, which is later than all event times.
func inTransactions(rs records, size int) (out records) {
	for part := range slices.Chunk(rs, size) {
		out = append(append(out, part...), search.Record{Flags: search.TransactionMarker, Time: 2 * epoch})
	}
	return out
}

func TestSampleOfTransactions(t *testing.T) {
	n := numbers
	all := n(0, 60000)
	longAbort := slices.Concat(n(0, 20000), flagged(search.Aborted, n(-9000, 0)), n(20000, 60000))
	thinned := slices.DeleteFunc(n(0, 60000), func(r search.Record) bool { return r.Key%50 == 0 })
	cases := map[string]struct {
		source, target records
		want           Verdict
	}{
		"on the source":       {inTransactions(all, 1000), all, VerdictSampleMatches},
		"small ones":          {inTransactions(all, 2), all, VerdictSampleMatches},
		"on the target":       {all, inTransactions(all, 2), VerdictSampleMatches},
		"on both, long abort": {inTransactions(longAbort, 3), inTransactions(all, 50), VerdictSampleMatches},
		"broker's time":       {inTransactions(all, 2), appended(all), VerdictSampleMatches},
		"behind":              {inTransactions(all, 10), n(0, 40000), VerdictLagging},
		"every fiftieth lost": {inTransactions(all, 10), thinned, VerdictDifferent},
		// These records cannot be located on the target, which does not prove that they are missing.
		"broker's time, long abort": {inTransactions(longAbort, 1000), each(appended(all), func(r *search.Record) { r.Time += 1e6 }), VerdictUnknown},
	}
	for name, c := range pace.SampleMap(cases, 4) {
		for seed := range pace.Size[uint64](1, 4) {
			got := runCompare(t, logs{logOf(c.source)}, logs{logOf(c.target)}, Options{SampleBlocks: 20, Seed: seed, window: defaultWindow, rowsInMemory: defaultRowsInMemory})
			if got.Verdict != c.want || (got.Counts[NotYetReplicated] > 0) != (c.want == VerdictLagging) {
				t.Errorf("%s, seed %d: %s %q, want %s", name, seed, formatCounts(got), got.InconclusiveReasons, c.want)
			}
		}
	}
}

func TestProducersOnACompactedTargetCauseNoLoss(t *testing.T) {
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 4))
		keys := 20 + random.Uint64N(200)
		all := each(numbers(0, 700), func(r *search.Record) { r.Key = mixHashes(5, random.Uint64N(keys)) })
		source := logOf(all[:600]).compact(random.Int64N(2) * random.Int64N(600))
		target := logOf(all[:600+random.IntN(100)])
		target.compact(random.Int64N(target.End + 1))
		got := runCompare(t, logs{source}, logs{target}, Options{})
		if got.Counts.Sum(Missing, NotYetReplicated) > 0 || got.Counts[Undecided] > 0 && got.Counts[Same] > 0 {
			t.Errorf("seed %d: %s: %.200s %q", seed, formatCounts(got), formatRanges(got), got.InconclusiveReasons)
		}
	}
}

func TestListIsBoundedAndCountsAreNot(t *testing.T) {
	target := logOf(numbers(0, 2401)).without(func(r search.Record) bool { return r.Offset%2 == 1 }).records
	got := runCompare(t, logs{logOf(numbers(0, 2401))}, logs{logOf(target)}, Options{})
	if got.Counts[Missing] != 1200 || len(got.RecordRanges) != 1000 || got.UnlistedRanges != 200 {
		t.Errorf("%s, %d listed, %d not", formatCounts(got), len(got.RecordRanges), got.UnlistedRanges)
	}
}
