package ranges

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func rangesOf(si *SyncIndex) (out [][]Range) {
	for i := range si.runs {
		out = append(out, slices.Clone(si.runs[i].Ranges()))
	}
	return out
}

// TestIndexRebuildAndEviction: an index rebuilt from its ranges gives the same bounds. After thinning the bounds are wider but still
// correct. Without its oldest sync runs it answers fewer lookups, and none wrongly.
func TestIndexRebuildAndEviction(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := draw(t)
		si := index(h.syncs)
		size := 0
		for i := range si.runs {
			size += runSize + len(si.runs[i].ranges) - 1
		}
		if si.SizeInRanges() != size {
			t.Fatalf("size %d, counted %d", si.SizeInRanges(), size)
		}
		ends := LogEnds{Source: h.source[len(h.source)-1] + 1, Target: h.end}
		back := rebuilt(t, si)
		thin := rebuilt(t, si)
		for range rapid.IntRange(0, 3).Draw(t, "thinned") {
			thin.Downsample()
		}
		thin = rebuilt(t, thin)
		short := rebuilt(t, si)
		for range rapid.IntRange(1, 2).Draw(t, "dropped") {
			short.EvictOldestRuns()
		}
		short = rebuilt(t, short)
		for _, u := range append(h.source, ends.Source) {
			want, wok := si.Locate(u, ends)
			if got, ok := back.Locate(u, ends); formatBound(got, ok) != formatBound(want, wok) {
				t.Fatalf("%d: %s, made again %s", u, formatBound(want, wok), formatBound(got, ok))
			}
			truth, known := h.truth(u)
			if got, ok := thin.Locate(u, ends); ok != known || ok && (truth < got.Low || truth > got.High || got.Low > want.Low || got.High < want.High) {
				t.Fatalf("%d: thinned %s, whole %s, truth %d", u, formatBound(got, ok), formatBound(want, wok), truth)
			}
			if got, ok := short.Locate(u, ends); ok && got.Low > truth {
				t.Fatalf("%d: without the oldest %s, truth %d", u, formatBound(got, ok), truth)
			}
		}
	})
}

func rebuilt(t *rapid.T, si *SyncIndex) *SyncIndex {
	out, err := IndexFromRanges(rangesOf(si), si.Evicted())
	if err != nil {
		t.Fatalf("%v\n%v", err, rangesOf(si))
	}
	if out.SizeInRanges() != si.SizeInRanges() {
		t.Fatalf("size %d, made again %d", si.SizeInRanges(), out.SizeInRanges())
	}
	return out
}

func TestIndexFromRangesRejectsInvalidRanges(t *testing.T) {
	const most = 1<<63 - 1
	for name, epochs := range map[string][][]Range{
		"empty epoch":      {{}},
		"negative":         {{{Up: -1}}},
		"span beyond":      {{{Up: most, Span: 1, Gap: 1}}},
		"gap above span":   {{{Span: 5, Gap: 6}}},
		"gap without span": {{{Gap: 1}}},
		"falls":            {{{Up: 5, Down: 5}, {Up: 4, Down: 6}}},
		"same again":       {{{Up: 5, Down: 5}}, {{Up: 5, Down: 5}}},
		"no new epoch":     {{{Up: 5, Down: 5}}, {{Up: 6, Down: 6}}},
	} {
		if _, err := IndexFromRanges(epochs, EvictedRuns{}); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if _, err := IndexFromRanges(nil, EvictedRuns{Count: -1}); err == nil {
		t.Error("fewer than no epochs: accepted")
	}
}
