package search

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

// seedCount returns the number of seeds to try. Set MATCH_LIVES=100000 for more than a long run tries.
func seedCount(t *testing.T, long int) uint64 {
	if s := os.Getenv("MATCH_LIVES"); s != "" {
		n, err := strconv.Atoi(s)
		if err != nil {
			t.Fatal(err)
		}
		return uint64(n)
	}
	return uint64(pace.Size(long/15, long))
}

// tally counts verdicts by kind of case.
type tally map[string]map[Verdict]int

func (x tally) add(kind string, v Verdict) {
	if x[kind] == nil {
		x[kind] = map[Verdict]int{}
	}
	x[kind][v]++
}

func (x tally) share(kind string, of ...Verdict) float64 {
	n, all := 0, 0
	for v, k := range x[kind] {
		all += k
		if slices.Contains(of, v) {
			n += k
		}
	}
	return 100 * float64(n) / float64(max(all, 1))
}

func (x tally) log(t *testing.T) {
	var kinds []string
	for k := range x {
		kinds = append(kinds, k)
	}
	slices.Sort(kinds)
	for _, k := range kinds {
		t.Logf("%-60s %v", k, x[k])
	}
}

// TestNeverSkips compares results with the truth in small partitions with harsher events than TestSimulation: recreated topics, randomly
// lost offset syncs, an unknown isolation level, and budgets of a few records.
func TestNeverSkips(t *testing.T) {
	for _, c := range []struct {
		name  string
		lives int
		first uint64
		life  pairOptions
	}{
		{"mirrored once", 1500, 0, pairOptions{keep: anySyncs}},
		{"mirrored again", 4000, 0, pairOptions{crash: true, keep: anySyncs}},
		{"few syncs", 1500, 1 << 32, pairOptions{crash: true, keep: []int{8, 10, 12}}},
		{"no syncs", 1000, 2 << 32, pairOptions{crash: true, keep: []int{0}}},
		{"long, mirrored once", 100, 3 << 32, pairOptions{long: true, keep: anySyncs}},
		{"long, mirrored again", 100, 4 << 32, pairOptions{long: true, crash: true, keep: anySyncs}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got := tally{}
			for seed := range seedCount(t, c.lives) {
				neverSkips(t, c.first+seed, c.life, got)
			}
			// Regression seeds, once reported as exact but too low: compaction removed the first of two replicas, a repeated pass follows
			// the end, or records of an earlier topic offset the markers.
			for _, seed := range map[string][]uint64{"mirrored again": {48034, 71279}, "few syncs": {1<<32 + 2775, 1<<32 + 46627, 1<<32 + 94627, 1<<32 + 2176, 1<<32 + 4627},
				// Regression seeds that skipped records: the end of an earlier pass was counted, or a pass was hidden in a long range.
				"long, mirrored again": {4<<32 + 249, 4<<32 + 854, 4<<32 + 1000, 4<<32 + 1162, 4<<32 + 1541, 4<<32 + 2687, 4<<32 + 3268}}[c.name] {
				neverSkips(t, seed, c.life, got)
			}
			for seed := range knownFaults {
				if seed>>32 == c.first>>32 && seed>>32 > 0 {
					neverSkips(t, seed, c.life, got)
				}
			}
			got.log(t)
		})
	}
}

// knownFaults counts the wrong results in the cases that docs/internals/proof.md lists as limits. The test fails when one changes or is fixed.
var knownFaults = map[uint64]int{
	// Records repeat and the offset syncs of a restart among them are lost: an offset is reported as exact but causes duplicates.
	1<<32 + 1602: 3, 1<<32 + 3794: 2,
}

func neverSkips(t *testing.T, seed uint64, l pairOptions, got tally) {
	t.Helper()
	g := newDraw(seed)
	w := drawPair(g, l)
	o, budget := Options{HasOtherProducers: w.foreign}, pick(g, []int64{0, 0, 0, 0, 500, 150, 40})
	if g.between(0, 1) == 1 {
		o.Isolation = w.mode
	}
	if seed%2 == 1 {
		o.RecordBytes = largeRecords
	}
	var left int64
	src, dst := w.sides()
	m, truth := NewLocator(limited{src, &left}, limited{dst, &left}, w.syncs, o), w.truth()
	us := []int64{g.between64(0, w.src.bounds.End+5), g.between64(0, w.src.bounds.End+5), g.between64(0, w.src.bounds.End)}
	slices.Sort(us)
	var faults []string
	for _, u := range us {
		left = cmp.Or(budget, math.MaxInt64)
		a, err := m.Translate(u)
		if errors.Is(err, ErrOverBudget) {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		got.add(w.kind(u, budget), a.Verdict)
		if fault, _ := truth.fault(u, a, w.dst.bounds); fault != "" {
			faults = append(faults, fault+"\n"+truth.describe(m, m.last))
		}
	}
	if len(faults) != knownFaults[seed] {
		t.Errorf("seed %d: %s: %d faults, want %d: %s", seed, w.what, len(faults), knownFaults[seed], strings.Join(faults, "\n"))
	}
}

// kind returns the tally category of a committed offset.
func (w *testPair) kind(u, budget int64) string {
	payload := "unique"
	if !w.unique {
		payload = "alike"
	}
	s := fmt.Sprintf("%s, once %v, all syncs %v", payload, w.once, w.all)
	switch {
	case budget > 0:
		return s + ", small budget"
	case w.foreign:
		return s + ", local records"
	case w.compact:
		return s + ", compacted"
	case u < w.src.bounds.Start || !slices.ContainsFunc(w.origin, func(o int64) bool { return o >= w.src.bounds.Start }):
		return s + ", originals gone"
	}
	return s
}

// TestShareOfProvedResults: in favourable cases the result must be proved, not merely safe.
func TestShareOfProvedResults(t *testing.T) {
	proved := []Verdict{Exact, NotReplicated, DeletedOnTarget}
	safe := append(slices.Clone(proved), ExactMayRepeat)
	cases := []struct {
		name  string
		life  pairOptions
		kind  string
		least float64
		of    []Verdict
	}{
		{"all syncs", pairOptions{keep: []int{100}}, "unique, once true, all syncs true", 95, proved},
		{"all syncs, compacted", pairOptions{keep: []int{100}}, "unique, once true, all syncs true, compacted", 50, safe},
		{"all syncs, alike", pairOptions{keep: []int{100}}, "alike, once true, all syncs true", 70, safe},
		{"all syncs, originals gone", pairOptions{keep: []int{100}}, "unique, once true, all syncs true, originals gone", 40, proved},
		{"all syncs, mirrored again", pairOptions{crash: true, keep: []int{100}}, "unique, once false, all syncs true", 80, safe},
		{"few syncs", pairOptions{keep: []int{8, 10, 12}}, "unique, once true, all syncs false", 90, safe},
		{"few syncs, mirrored again", pairOptions{crash: true, keep: []int{8, 10, 12}}, "unique, once false, all syncs false", 70, safe},
		{"no syncs", pairOptions{keep: []int{0}}, "unique, once true, all syncs false", 90, safe},
	}
	for _, c := range pace.Sample(cases, 4) {
		t.Run(c.name, func(t *testing.T) {
			got := tally{}
			for seed := range uint64(500) {
				g := newDraw(3<<32 + seed)
				w := drawPair(g, c.life)
				if w.replaced { // the earlier topic's records are target-only, and hold the group back
					continue
				}
				src, dst := w.sides()
				o := Options{HasOtherProducers: w.foreign, Isolation: w.mode}
				m := NewLocator(src, dst, w.syncs, o)
				for range 3 {
					u := g.between64(0, w.src.bounds.End)
					a, err := m.Translate(u)
					if err != nil {
						t.Fatal(err)
					}
					got.add(w.kind(u, 0), a.Verdict)
				}
			}
			if s := got.share(c.kind, c.of...); s < c.least {
				t.Errorf("%.1f %% of %v, at least %.0f %%", s, got[c.kind], c.least)
			}
			for k, v := range got {
				if k == c.kind {
					t.Logf("%s: %.1f %% exact, %.1f %% safe and near: %v", k, got.share(k, proved...), got.share(k, safe...), v)
				}
			}
		})
	}
}
