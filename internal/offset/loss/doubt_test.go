package loss

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestGapIsUnsettledUnlessItsOwnPartitionExplainsIt(t *testing.T) {
	var (
		run          = []int64{0, 0, 999, 999, 1080, 1000, 1500, 1420}
		afterMarkers = []int64{0, 0, 550, 500, 1049, 999, 1130, 1000, 1550, 1420}
		interleaved  = []int64{0, 0, 909, 909, 1080, 1000, 1500, 1420}
		oneMarker    = []int64{0, 0, 999, 999, 1001, 1000, 1500, 1499}
		large        = []int64{0, 0, 999, 999, 5000, 1000, 5500, 1500}
		aborted      = []int64{0, 0, 550, 500, 1049, 999, 5000, 1000, 5500, 1500}
		abortedTwice = []int64{0, 0, 550, 500, 1049, 999, 5000, 1000, 5500, 1500, 9000, 1501}
		lastMarkers  = []int64{0, 0, 999, 999}
	)
	for name, c := range map[string]struct {
		excuse        Excuse
		syncs         []int64
		logStart      int64
		wantUnsettled int64
		wantDoubt     Doubt
	}{
		"a run of markers in a partition without others": {Markers, run, 0, 80, NothingFits},
		"that run, deleted":                         {Markers, run, 1200, 80, NoDoubt},
		"a run among other markers":                 {Markers, afterMarkers, 0, 0, MayBeDropped},
		"that run, ending at the log start":         {Markers, afterMarkers, 1130, 80, NoDoubt},
		"a record for each marker":                  {Markers, interleaved, 0, 0, MayBeDropped},
		"the same, ending at the log start":         {Markers, interleaved, 1080, 80, NoDoubt},
		"the same, after a marker at the log start": {Markers, interleaved, 1079, 80, NothingFits},
		"one marker before the log start":           {Markers, oneMarker, 1001, 0, NoDoubt},
		"the last markers of an emptied log":        {Markers, lastMarkers, 1003, 0, NoDoubt},
		"too many for that":                         {Markers, lastMarkers, 1050, 50, NoDoubt},
		"aborted, in a partition without markers":   {Aborts, large, 0, 4000, NothingFits},
		"aborted, among markers":                    {Aborts, aborted, 0, 0, MayBeDropped},
		"aborted, ending at the log start":          {Aborts, aborted, 5000, 3950, NoDoubt},
		"the same, after a like one":                {Aborts, abortedTwice, 9000, 0, NoDoubt},
		"compacted":                                 {Compaction, large, 0, 0, LargeHole},
		"compacted, ending at the log start":        {Compaction, large, 5000, 4000, NoDoubt},
		"certain to be lost":                        {Markers, large, 0, 0, NoDoubt},
		"no transactions at all":                    {NoExcuse, run, 0, 0, NoDoubt},
		"filtered":                                  {Transform, run, 0, 0, NoDoubt},
	} {
		e := evidenceOf(c.excuse, c.syncs...)
		e.Source.Start, e.Target = c.logStart, proof.Range{End: c.syncs[len(c.syncs)-1] + 1}
		var unsettled int64
		for _, gap := range FindGaps(e).Unsettled {
			unsettled += gap.Missing.Max
		}
		if doubt := Find(e).Suspicion(c.logStart, 0).Doubt; unsettled != c.wantUnsettled || doubt != c.wantDoubt {
			t.Errorf("%s: %d offsets are unsettled, doubt %d; want %d, %d", name, unsettled, doubt, c.wantUnsettled, c.wantDoubt)
		}
	}
}
