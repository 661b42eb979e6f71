package search

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// TestFailbackNeverSkips: a target offset never translates past the source offset of the next target record, even if a range was replicated
// twice or the source was recreated with identical records.
func TestFailbackNeverSkips(t *testing.T) {
	got := tally{}
	for seed := range seedCount(t, 3_000) {
		reverse(t, seed, false, got)
	}
	for _, seed := range []uint64{4060, 6648, 7250, 8012, 9658, 19338, 20684, 29842, 35656, 40394, 59280, 83426} { // recreated, with identical records
		reverse(t, seed, false, got)
	}
	for seed := range knownReverseDuplicates {
		reverse(t, seed, false, got)
	}
	got.log(t)
}

// knownReverseDuplicates gives the total duplicates for the seeds in which an offset is wrongly reported as exact. The test fails when one
// changes or is fixed.
var knownReverseDuplicates = map[uint64]int{43063: 1, 58145: 2, 95176: 2}

func TestFailbackOverLongRanges(t *testing.T) {
	t.Parallel()
	for seed := range seedCount(t, 60) {
		reverse(t, 5<<32+seed, true, tally{})
	}
}

func reverse(t *testing.T, seed uint64, long bool, got tally) {
	t.Helper()
	g := newDraw(seed)
	w := drawPair(g, pairOptions{long: long, crash: seed%2 == 0, keep: anySyncs})
	var syncs []syncstore.Sync
	for _, s := range w.syncs {
		syncs = append(syncs, syncstore.Sync{Upstream: s.Downstream, Downstream: s.Upstream})
	}
	src, dst := w.sides()
	o, budget := Options{Reverse: true, HasOtherProducers: w.foreign}, pick(g, []int64{0, 0, 0, 500, 150})
	if g.between(0, 1) == 1 {
		o.Isolation = w.mode
	}
	var left int64
	m := NewLocator(limited{dst, &left}, limited{src, &left}, syncs, o)
	us := []int64{g.between64(w.dst.bounds.Start, w.dst.bounds.End), g.between64(w.dst.bounds.Start, w.dst.bounds.End), w.dst.bounds.End}
	slices.Sort(us)
	duplicates, details := 0, ""
	for _, u := range us {
		left = cmp.Or(budget, math.MaxInt64)
		a, err := m.Translate(u)
		if errors.Is(err, ErrOverBudget) {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		kind := fmt.Sprintf("unique=%v all=%v once=%v budget=%v", w.unique, w.all, w.once, budget > 0)
		got.add(kind, a.Verdict)
		truth := w.original(u)
		skipped, again := w.originals(truth, a.Offset), w.originals(a.Offset, truth)
		if isAssumptionFalse := a.Safe.Grade().Assumptions&proof.AssumeUniqueRecords != 0 && !w.unique || a.Safe.Grade().Assumptions&proof.AssumeSyncsCurrent != 0 && w.replaced; skipped > 0 && !isAssumptionFalse {
			t.Errorf("seed %d: U %d, %s, %s: skips %d records: %+v, truth %d\n%s", seed, u, w.what, kind, skipped, a, truth, w.truth().describe(m, m.last))
		}
		if a.Verdict == Exact && again > 0 {
			duplicates += again
			details += fmt.Sprintf("\nU %d, %s: %+v, truth %d\n%s", u, kind, a, truth, w.truth().describe(m, m.last))
		}
	}
	w.checkArbitraryFailback(t, seed, NewLocator(dst, src, syncs, o), us[1], g.between64(w.src.bounds.Start, w.src.bounds.End))
	if duplicates != knownReverseDuplicates[seed] {
		t.Errorf("seed %d, %s: exact offsets bring %d duplicates, want %d%s", seed, w.what, duplicates, knownReverseDuplicates[seed], details)
	}
}

// checkArbitraryFailback proposes an offset that no search has found. Unless the result is assumed, it must not pass a
// committed record beyond those that the group has read.
func (w *testPair) checkArbitraryFailback(t *testing.T, seed uint64, l *Locator, commit, offset int64) {
	t.Helper()
	p := &Proposal{Translation: Translation{Offset: offset, Verdict: Exact}, commit: commit}
	if err := l.Certify(p); err != nil {
		t.Fatal(err)
	}
	firstUnread := w.original(commit)
	for i, r := range w.dst.rs {
		if r.Offset < commit {
			firstUnread = max(firstUnread, w.origin[i]+1)
		}
	}
	isSkipped := func(r Record) bool { return committed(r) && firstUnread <= r.Offset && r.Offset < p.Offset }
	if p.Safe.Grade().Level != proof.Assumed && slices.ContainsFunc(w.src.rs, isSkipped) {
		t.Errorf("seed %d, %s, recreated %v: %+v skips records from %d\n%s", seed, w.what, w.replaced, p.Safe, firstUnread, w.truth().describe(l, l.last))
	}
}

// original returns the source offset of the next replicated target record, or the offset after the last one.
func (w *testPair) original(u int64) int64 {
	at := int64(0)
	for i, r := range w.dst.rs {
		if w.origin[i] < 0 {
			continue
		}
		if r.Offset >= u {
			return w.origin[i]
		}
		at = w.origin[i] + 1
	}
	return at
}

// originals counts the source records that are eligible for replication, whether replicated yet or not.
func (w *testPair) originals(from, to int64) int {
	n := 0
	for _, r := range w.src.rs {
		if r.Offset >= from && r.Offset < to && !r.HasFlags(TransactionMarker) && !(w.mode == align.ReadCommitted && r.HasFlags(Aborted)) {
			n++
		}
	}
	return n
}
