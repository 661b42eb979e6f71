package loss

import (
	"math"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// evidenceOf takes the source and target offset of each offset sync.
func evidenceOf(excuse Excuse, offsets ...int64) Evidence {
	e := Evidence{Source: proof.Range{End: 1e9}, Target: proof.Range{End: 1e9}, Excuse: excuse}
	for pair := range slices.Chunk(offsets, 2) {
		e.Syncs = append(e.Syncs, syncstore.Sync{Upstream: pair[0], Downstream: pair[1]})
	}
	return e
}

func TestMissingFromOffsetSyncs(t *testing.T) {
	for name, c := range map[string]struct {
		evidence Evidence
		commit   int64
		want     Count
	}{
		"no hole":                  {evidenceOf(NoExcuse, 0, 0, 500, 500), 0, Count{}},
		"no transactions":          {evidenceOf(NoExcuse, 0, 0, 100, 100, 113, 110), 50, Exactly(3)},
		"perhaps markers":          {evidenceOf(Markers, 0, 0, 100, 100, 113, 110), 50, Count{}},
		"more than markers":        {evidenceOf(Markers, 0, 0, 100, 100, 1110, 110), 50, Count{890, 1000}},
		"perhaps aborted":          {evidenceOf(Aborts, 0, 0, 100, 100, 1110, 110), 50, Count{0, 1000}},
		"compacted":                {evidenceOf(Compaction, 0, 0, 100, 100, 1110, 110), 50, Count{}},
		"partly consumed":          {evidenceOf(NoExcuse, 0, 0, 100, 100, 1110, 110), 1010, Count{90, 100}},
		"consumed":                 {evidenceOf(NoExcuse, 0, 0, 100, 100, 1110, 110), 1110, Count{}},
		"before the first replica": {evidenceOf(Markers, 70, 0), 20, Exactly(50)},
		"replicated again":         {evidenceOf(NoExcuse, 0, 0, 100, 100, 1110, 110, 110, 115), 50, Count{}},
		"partly replicated again":  {evidenceOf(NoExcuse, 0, 0, 100, 100, 1110, 110, 1000, 115), 50, Count{890, 1000}},
		"dropped in both passes":   {evidenceOf(NoExcuse, 0, 0, 13, 10, 0, 11, 13, 21), 0, Exactly(3)},
		"two holes recur as one":   {evidenceOf(NoExcuse, 0, 0, 13, 10, 25, 20, 0, 21, 25, 41), 0, Exactly(5)},
		"a marker in one pass":     {evidenceOf(NoExcuse, 0, 0, 13, 11, 0, 12, 13, 22), 0, Exactly(3)},
		"a reset was given up":     {evidenceOf(NoExcuse, 0, 0, 100, 100, 1110, 110, 5000, 4000, 0, 4001, 5001, 4011), 50, Exactly(1000)},
		"only the newest sync":     {evidenceOf(NoExcuse, 10_000, 9000), 0, Exactly(1000)},
		"leading markers":          {evidenceOf(Markers, 2, 0), 0, Count{}},
		"markers and a transform":  {evidenceOf(Transform, 0, 0, 100, 100, 113, 110), 50, Count{}},
		"replicated before":        {evidenceOf(NoExcuse, 0, 0, 900, 900, 0, 950, 950, 960), 50, Count{}},
	} {
		if got := Find(c.evidence).MissingFrom(c.commit); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// sourceLog returns ten offsets at a time, as often as it has fetches left.
type sourceLog struct {
	empty   proof.Range
	fetches int
}

func (l *sourceLog) count(from, to int64) (records, next int64, ok bool) {
	read := proof.Range{Start: from, End: min(to, from+10)}
	l.fetches--
	return read.Len() - read.Intersect(l.empty).Len(), read.End, l.fetches >= 0
}

func TestCountGoesOnAndOutlastsItsOffsetSyncs(t *testing.T) {
	e := evidenceOf(Aborts, 0, 0, 100, 100, 1110, 110)
	for _, want := range []Count{{590, 1000}, Exactly(1000)} {
		holes := Find(e).Settle(Reading{Commit: 50, Count: (&sourceLog{fetches: 60}).count})
		if got := holes.MissingFrom(50); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
		e = evidenceOf(Aborts, 9000, 8000)
		e.Counted = holes.Counted()
	}
}

func TestOneMarkerEndsTheReadingOfSmallHoles(t *testing.T) {
	log := sourceLog{empty: proof.Range{Start: 29, End: 30}, fetches: 100}
	holes := Find(evidenceOf(Aborts, 0, 0, 10, 9, 20, 18, 30, 27)).Settle(Reading{Count: log.count})
	if got := holes.MissingFrom(0); got != (Count{}) || log.fetches != 99 {
		t.Errorf("%v missing, after %d fetches", got, 100-log.fetches)
	}
	if got := holes.Settle(Reading{Count: log.count, Depth: Thorough}).MissingFrom(0); got != Exactly(2) {
		t.Errorf("a thorough count finds %v", got)
	}
}

func TestExactTranslationPlacesTheMissingRecords(t *testing.T) {
	holes := Find(evidenceOf(NoExcuse, 0, 0, 1000, 990))
	for target, want := range map[int64]int64{500: 10, 496: 6, 490: 0} {
		if got := holes.MissingFromExact(proof.OffsetPair{Source: 500, Target: target}); got != Exactly(want) {
			t.Errorf("at %d: got %v, want %d", target, got, want)
		}
	}
}

func TestTrackerKeepsALargeHoleAmongMarkers(t *testing.T) {
	var tracker Tracker
	var last syncstore.Sync
	for i := range 1000 {
		next := syncstore.Sync{Upstream: last.Upstream + 6, Downstream: last.Downstream + 5}
		if i == 3 {
			next.Upstream += 499
		}
		tracker.Add(last, next)
		last = next
	}
	e := evidenceOf(Aborts, 0, 0, last.Upstream, last.Downstream)
	e.Tracked = tracker.Holes
	if got := Find(e).MissingFrom(0); got != (Count{0, 500}) || len(tracker.Holes) != 1 {
		t.Errorf("%v missing in %v", got, tracker.Holes)
	}
}

func TestWideCountHidesNoFinerHole(t *testing.T) {
	for name, c := range map[string]struct {
		log  sourceLog
		want Count
	}{
		"stopped at a marker": {sourceLog{empty: proof.Range{Start: 5, End: 6}, fetches: 1}, Count{890, 1000}},
		"complete":            {sourceLog{fetches: 9000}, Exactly(1000)},
	} {
		fine := evidenceOf(Markers, 0, 0, 8000, 7999, 9010, 8009, 20_000, 18_999)
		fine.Counted = Find(evidenceOf(Markers, 0, 0, 20_000, 18_999)).Settle(Reading{Count: c.log.count}).Counted()
		if got := Find(fine).MissingFrom(8000); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestCountReachesACommitInAVeryLargeHole(t *testing.T) {
	holes := Find(evidenceOf(Aborts, 0, 0, 1_000_010, 10)).Settle(Reading{Commit: 500_000, Count: (&sourceLog{fetches: 1e6}).count})
	if got := holes.MissingFrom(500_000); got != (Count{enoughMissing, 500_010}) {
		t.Error(got)
	}
}

func TestLostSourceMayHaveBegunLater(t *testing.T) {
	e := evidenceOf(Aborts, 1_500_000, 500_000)
	e.IsSourceLost = true
	if got := Find(e).MissingFrom(1_400_000); got != (Count{}) {
		t.Error(got)
	}
}

func TestDamagedHolesChangeNothing(t *testing.T) {
	all := proof.Range{End: 2000}
	for _, h := range []Hole{
		{Source: proof.Range{End: math.MaxInt64}},
		{Source: proof.Range{Start: 900, End: 1}, Target: proof.Range{End: 5}},
		{Source: all, Target: proof.Range{Start: 50, End: -50}},
		{Source: all, Target: proof.Range{End: 110}, Counted: all, Records: -5},
		{Source: all, Target: proof.Range{End: 110}, Counted: all, Records: 2001},
	} {
		e := evidenceOf(NoExcuse, 0, 0, 100, 100, 1110, 110)
		e.Tracked, e.Counted = []Hole{h}, []Hole{h}
		if got := Find(e).MissingFrom(0); got != Exactly(1000) {
			t.Errorf("%+v: %v are missing", h, got)
		}
	}
}

func TestOnlyACountShowsALossInACompactedTopic(t *testing.T) {
	for compacted, want := range map[int64]int64{0: 1000, 400: 600, 1000: 0} {
		log := sourceLog{empty: proof.Range{Start: 100, End: 100 + compacted}, fetches: 200}
		holes := Find(evidenceOf(Compaction, 0, 0, 100, 100, 1110, 110)).Settle(Reading{Count: log.count})
		if got := holes.MissingFrom(0); got != Exactly(want) {
			t.Errorf("with %d compacted: got %v, want %d", compacted, got, want)
		}
	}
}

func TestSmallHolesOfAConnectorThatToleratesErrors(t *testing.T) {
	e := evidenceOf(Aborts, 0, 0, 10, 9, 20, 18, 30, 20, 40, 29)
	e.ToleratesErrors = true
	if got := Find(e).MissingFrom(0); got != (Count{0, 11}) {
		t.Errorf("%v are missing before the count", got)
	}
	withOneMarker := func(from, to int64) (int64, int64, bool) { return to - from - 1, to, true }
	e.Counted = Find(e).Settle(Reading{Count: withOneMarker, Depth: Thorough}).Counted()
	e.Syncs = evidenceOf(Aborts, 0, 0, 40, 29).Syncs
	if got := Find(e).MissingFrom(0); got != Exactly(7) || len(e.Counted) != 3 {
		t.Errorf("%v are missing in %v", got, e.Counted)
	}
}
