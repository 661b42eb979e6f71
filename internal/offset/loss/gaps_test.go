package loss

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestFindGaps(t *testing.T) {
	type counts struct {
		missing                          Count
		excused, leftBehind, beforeSyncs int64
	}
	middle := []int64{0, 0, 299, 299, 700, 300}
	left := LeftBehind{{Source: proof.Range{Start: 300, End: 700}, TargetEnd: 300, Records: Exactly(400), IsLocated: true}}
	for name, c := range map[string]struct {
		excuse                              Excuse
		syncs                               []int64
		sourceStart, targetStart, targetEnd int64
		left                                LeftBehind
		want                                counts
	}{
		"in the middle":                 {NoExcuse, middle, 0, 0, 350, nil, counts{missing: Exactly(400)}},
		"deleted on the source":         {NoExcuse, middle, 720, 0, 350, nil, counts{missing: Exactly(400)}},
		"the target starts after it":    {NoExcuse, middle, 720, 300, 350, nil, counts{missing: Exactly(400)}},
		"the target has deleted more":   {NoExcuse, middle, 720, 301, 350, nil, counts{}},
		"beside markers":                {Markers, middle, 0, 0, 350, nil, counts{missing: Count{150, 400}}},
		"only markers":                  {Markers, []int64{0, 0, 350, 300}, 0, 0, 350, nil, counts{excused: 50}},
		"read_committed":                {Aborts, []int64{0, 0, 110, 100, 309, 299, 710, 300}, 0, 0, 350, nil, counts{excused: 410}},
		"compacted":                     {Compaction, middle, 0, 0, 350, nil, counts{excused: 400}},
		"filtered":                      {Transform, middle, 0, 0, 350, nil, counts{excused: 400}},
		"filtered and compacted":        {Unrelated, middle, 0, 0, 350, nil, counts{excused: 400}},
		"left by a failover":            {NoExcuse, middle, 0, 0, 350, left, counts{leftBehind: 400}},
		"overtaken while stopped":       {NoExcuse, []int64{0, 0, 202, 202}, 700, 0, 300, nil, counts{missing: Exactly(400)}},
		"deleted just after it arrived": {NoExcuse, []int64{0, 0, 202, 202}, 300, 0, 300, nil, counts{}},
		"deleted before it began":       {NoExcuse, []int64{5000, 0, 5202, 202}, 5000, 0, 300, nil, counts{beforeSyncs: 5000}},
		"replicated again":              {NoExcuse, []int64{0, 0, 299, 299, 700, 300, 0, 350}, 0, 0, 400, nil, counts{}},
		"partly replicated again":       {NoExcuse, []int64{0, 0, 299, 299, 700, 300, 600, 350}, 600, 0, 400, nil, counts{missing: Count{300, 400}}},
	} {
		e := evidenceOf(c.excuse, c.syncs...)
		e.Source.Start, e.Target, e.LeftBehind = c.sourceStart, proof.Range{Start: c.targetStart, End: c.targetEnd}, c.left
		g := FindGaps(e)
		if got := (counts{g.Missing(), g.Excused, g.LeftBehind, g.BeforeSyncs}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// An accepted gap would be reported again if its date followed the offset syncs that happen to be kept.
func TestGapKeepsItsDateWithoutItsOffsetSync(t *testing.T) {
	var tracker Tracker
	tracker.Add(syncstore.Sync{Upstream: 299, Downstream: 299, Time: 10}, syncstore.Sync{Upstream: 700, Downstream: 300, Time: 20})
	e := evidenceOf(NoExcuse)
	e.Syncs, e.Tracked = []syncstore.Sync{{Time: 1}, {Upstream: 9400, Downstream: 9000, Time: 99}}, tracker.Holes
	if lost := FindGaps(e).Lost; len(lost) != 1 || lost[0].Time != 20 {
		t.Errorf("got %+v, want one gap at time 20", lost)
	}
}

// A date that is too early would let the acceptance of an older gap cover this one.
func TestGapIsNotDatedByAnEarlierOffsetSync(t *testing.T) {
	early := []syncstore.Sync{{Time: 1}, {Upstream: 299, Downstream: 299, Time: 10}}
	for name, last := range map[string]syncstore.Sync{
		"at the end":             {Upstream: evidenceOf(NoExcuse).Target.End + 400, Downstream: evidenceOf(NoExcuse).Target.End},
		"before an undated sync": {Upstream: 700, Downstream: 300},
	} {
		e := evidenceOf(NoExcuse)
		e.Syncs = append(early[:2:2], last)
		if lost := FindGaps(e).Lost; len(lost) != 1 || lost[0].Time != 0 {
			t.Errorf("%s: got %+v, want one gap without a time", name, lost)
		}
	}
}

// Compaction joins all earlier gaps into one. With the date of the first, accepting that would also accept the later ones.
func TestGapBelowTheOldestSyncHasTheDateOfThatSync(t *testing.T) {
	e := evidenceOf(NoExcuse, 0, 0, 2000, 1300)
	e.Syncs, e.SharesFirstRecord = []syncstore.Sync{{Upstream: 1900, Downstream: 1200, Time: 9000}}, true
	if got := FindGaps(e).Lost; len(got) != 1 || got[0].Time != 9000 || got[0].Missing.Min != 700 {
		t.Errorf("got %+v", got)
	}
}
