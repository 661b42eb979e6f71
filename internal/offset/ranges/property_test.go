package ranges

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// history is the ground truth of a partition: source records with offset gaps, replicated in one or more passes. The target has its own
// gaps (at most one marker per record), and some records have an offset sync.
type history struct {
	source []int64
	syncs  []syncstore.Sync
	passes []replicationPass
	end    int64
}

type replicationPass struct {
	up, down []int64
	syncs    []syncstore.Sync
}

func draw(t *rapid.T) history {
	var h history
	up := rapid.Int64Range(0, 500).Draw(t, "up")
	hole := rapid.IntRange(0, 40).Draw(t, "source holes per 100")
	for range rapid.IntRange(1, 150).Draw(t, "source records") {
		h.source = append(h.source, up)
		if up++; rapid.IntRange(1, 100).Draw(t, "source hole") <= hole {
			up += rapid.Int64Range(1, 9).Draw(t, "width")
		}
	}
	down := rapid.Int64Range(0, 500).Draw(t, "down")
	marker := rapid.IntRange(0, 60).Draw(t, "markers per 100")
	every := rapid.IntRange(1, 30).Draw(t, "records a sync")
	from := 0
	for range rapid.IntRange(1, 4).Draw(t, "lives") {
		var l replicationPass
		to := rapid.IntRange(from+1, len(h.source)).Draw(t, "to")
		for _, up := range h.source[from:to] {
			if len(l.up) == 0 || rapid.IntRange(1, every).Draw(t, "dice") == 1 {
				s := syncstore.Sync{Upstream: up, Downstream: down, Offset: int64(len(h.syncs))}
				h.syncs, l.syncs = append(h.syncs, s), append(l.syncs, s)
			}
			l.up, l.down = append(l.up, up), append(l.down, down)
			if down++; rapid.IntRange(1, 100).Draw(t, "marker") <= marker {
				down++
			}
		}
		h.passes = append(h.passes, l)
		// The next pass starts at an already replicated record, so that its offset syncs go backwards.
		last := l.syncs[len(l.syncs)-1].Upstream
		i, _ := slices.BinarySearch(h.source, last)
		from = rapid.IntRange(0, i).Draw(t, "again from")
	}
	h.end = down
	return h
}

// truth returns the target offset of a record in the newest pass that starts at or below it, unless an older pass got further.
func (h *history) truth(u int64) (int64, bool) {
	best := -1
	for i, l := range slices.Backward(h.passes) {
		if l.up[0] <= u {
			best = i
			break
		}
	}
	if best < 0 {
		return 0, false
	}
	reach := func(i int) int64 { return h.passes[i].up[len(h.passes[i].up)-1] }
	for i := range best {
		if reach(i) > reach(best) {
			best = i
		}
	}
	l := h.passes[best]
	i, _ := slices.BinarySearch(l.up, u)
	if i < len(l.up) {
		return l.down[i], true
	}
	if best+1 < len(h.passes) {
		return h.passes[best+1].down[0], true
	}
	return h.end, true
}

// naive bounds a source offset by scanning every offset sync of the run.
func naive(ss []syncstore.Sync, u, end int64) (low, high int64) {
	high = end
	for _, s := range ss {
		switch {
		case s.Upstream == u:
			return s.Downstream, s.Downstream
		case s.Upstream < u:
			low = s.Downstream + 1
		case s.Downstream < high:
			high = s.Downstream
		}
	}
	return low, max(low, high)
}

// TestLocateAgainstEverySync: Low is never above the true target offset and High never below it. For a partition replicated once, both
// equal the result of a full scan, except for Index lookups inside merged ranges.
func TestLocateAgainstEverySync(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := draw(t)
		si := index(h.syncs)
		if n := len(si.Runs()); n != len(h.passes) || n != len(splitAtRewinds(h.syncs)) {
			t.Fatalf("%d epochs, %d in the index, %d in the list", len(h.passes), n, len(splitAtRewinds(h.syncs)))
		}
		ends := LogEnds{Source: h.source[len(h.source)-1] + 1, Target: h.end}
		for _, u := range append(h.source, ends.Source) {
			truth, known := h.truth(u)
			b, ok := Locate(h.syncs, u, ends)
			ib, iok := si.Locate(u, ends)
			if ok != known || ok != iok {
				t.Fatalf("%d: list %v, index %v, truth %v", u, ok, iok, known)
			}
			if !ok {
				continue
			}
			if truth < b.Low || truth > b.High {
				t.Fatalf("%d: %s, its copy is at %d", u, formatBound(b, ok), truth)
			}
			if ib.Low > b.Low || ib.High < b.High {
				t.Fatalf("%d: %s, the index says %s", u, formatBound(b, ok), formatBound(ib, ok))
			}
			if len(h.passes) > 1 {
				continue
			}
			if low, high := naive(h.syncs, u, ends.Target); b.Low != low || b.High != high {
				t.Fatalf("%d: %s, every sync says [%d,%d]", u, formatBound(b, ok), low, high)
			}
			if !b.IsExact() || ib.IsExact() || si.runs[0].merged(u) {
				continue
			}
			t.Fatalf("%d: %s, the index says %s", u, formatBound(b, ok), formatBound(ib, ok))
		}
	})
}

// merged reports whether u is inside a range of more than two offset syncs.
func (sr *SyncRun) merged(u int64) bool {
	for _, r := range sr.ranges {
		if r.Up < u && u < r.Up+r.Span {
			return r.Gap < r.Span
		}
	}
	return false
}

// drawArbitrarySyncs generates offset syncs that follow no rule: in a small range, so that offsets repeat and decrease in every way, and in
// long ascending runs.
func drawArbitrarySyncs(t *rapid.T) []syncstore.Sync {
	var out []syncstore.Sync
	for range rapid.IntRange(0, 8).Draw(t, "runs") {
		up, down := rapid.Int64Range(0, 300).Draw(t, "up"), rapid.Int64Range(0, 300).Draw(t, "down")
		for range rapid.IntRange(1, 60).Draw(t, "length") {
			out = append(out, syncstore.Sync{Upstream: up, Downstream: down, Offset: int64(len(out))})
			up += rapid.Int64Range(0, 5).Draw(t, "step")
			down += rapid.Int64Range(0, 5).Draw(t, "step down")
		}
	}
	return out
}

func drawSyncs(t *rapid.T) []syncstore.Sync {
	if rapid.Bool().Draw(t, "wild") {
		return drawArbitrarySyncs(t)
	}
	h := draw(t)
	return h.syncs
}

// TestSyncFilterPreservesBounds: the kept offset syncs are a subset with the same runs and run endpoints, include the nearest ones to each
// offset in each run, and give the same bounds as the full list.
func TestSyncFilterPreservesBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		all := drawSyncs(t)
		positions := rapid.SliceOfN(rapid.Int64Range(0, 700), 0, 12).Draw(t, "positions")
		ss := NewSyncSelector(positions)
		for _, s := range all {
			ss.Add(s)
		}
		kept := ss.KeptSyncs()
		if ss.SeenCount() != int64(len(all)) {
			t.Fatalf("%d of %d syncs were counted", ss.SeenCount(), len(all))
		}
		whole, part := splitAtRewinds(all), splitAtRewinds(kept)
		if d, _ := ss.EvictedRunCountAndReach(); d > 0 {
			whole = whole[d:]
		}
		if len(whole) != len(part) {
			t.Fatalf("%d epochs of %d\n%v\n%v", len(part), len(whole), all, kept)
		}
		for i := range whole {
			w, p := whole[i], part[i]
			if p[0] != w[0] || p[len(p)-1] != w[len(w)-1] {
				t.Fatalf("epoch %d is %v, all are %v", i, p, w)
			}
			for _, s := range p {
				if !slices.Contains(w, s) {
					t.Fatalf("%+v was never added", s)
				}
			}
			for _, u := range positions {
				at, _ := slices.BinarySearchFunc(w, u+1, func(s syncstore.Sync, u int64) int { return int(s.Upstream - u) })
				for _, s := range w[max(0, at-nearBelow):min(len(w), at+nearAbove)] {
					if !slices.Contains(p, s) {
						t.Fatalf("%d lacks %+v\nall %v\nkept %v", u, s, w, p)
					}
				}
			}
		}
		if si, y := index(all), index(kept); len(si.Runs())-len(whole) != len(y.Runs())-len(part)+ss.evicted.Count {
			t.Fatalf("the index has %d epochs, from the kept syncs %d", len(si.Runs()), len(y.Runs()))
		}
		if d, _ := ss.EvictedRunCountAndReach(); d == 0 && stepsBack(all) != stepsBack(kept) {
			t.Fatalf("%d steps back in all, %d in the kept", stepsBack(all), stepsBack(kept))
		}
		ends := LogEnds{Source: rapid.Int64Range(-1, 800).Draw(t, "source end"), Target: rapid.Int64Range(-1, 2000).Draw(t, "target end")}
		if ss.evicted.Count > 0 {
			return
		}
		for _, u := range positions {
			want, wok := Locate(all, u, ends)
			got, gok := ss.Locate(u, ends)
			if describe(want, wok) != describe(got, gok) {
				t.Fatalf("%d: all say %s, the kept say %s\n%v\n%v", u, describe(want, wok), describe(got, gok), whole, part)
			}
		}
	})
}

// stepsBack counts the run boundaries that the record comparison would find, ignoring repeated offset syncs.
func stepsBack(ss []syncstore.Sync) (n int) {
	for i := 1; i < len(ss); i++ {
		if a, b := ss[i-1], ss[i]; !sameOffsets(a, b) && (b.Upstream <= a.Upstream || b.Downstream < a.Downstream) {
			n++
		}
	}
	return n
}

func describe(b TargetOffsetBounds, ok bool) string {
	text := formatBound(b, ok)
	if b.SyncBelow != nil {
		text += fmt.Sprintf(" below %+v", *b.SyncBelow)
	}
	if b.SyncAbove != nil {
		text += fmt.Sprintf(" above %+v", *b.SyncAbove)
	}
	return text
}
