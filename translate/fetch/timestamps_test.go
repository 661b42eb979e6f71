package fetch

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// TestLookupWithoutOffset: a negative offset requests only the log start and end offsets and, if given, the offset of a timestamp. No
// records are compared.
func TestLookupWithoutOffset(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 400, every: 50})
		end := w.truth[0][400]
		bare := w.position("g", 0, -1)
		timed := bare
		timed.FallbackTimestamp = 1_700_000_000_100
		late := bare
		late.FallbackTimestamp = 1_700_003_600_000
		unmapped := bare
		unmapped.PartitionPair = &planner.PartitionPair{To: bare.To}
		as, st := locate(t, w, []planner.TranslationRequest{bare, timed, late, unmapped, w.position("g", 0, 7)}, Options{CompareRecords: true})
		for i, a := range as[:4] {
			if a.Target == nil || a.Target.End != end {
				t.Fatalf("%d: ends %+v", i, a.Target)
			}
			if a.SyncBounds != nil || a.RecordMatch != nil || a.Reason == "" {
				t.Errorf("%d: an answer without a position: %+v", i, a)
			}
		}
		if as[0].OffsetAtTimestamp != nil || as[3].OffsetAtTimestamp != nil {
			t.Error("a time that nobody asked for")
		}
		if as[1].OffsetAtTimestamp == nil || *as[1].OffsetAtTimestamp != w.truth[0][100] {
			t.Errorf("the record of that time: %v", as[1].OffsetAtTimestamp)
		}
		if as[2].OffsetAtTimestamp == nil || *as[2].OffsetAtTimestamp != end {
			t.Errorf("later than every record: %v", as[2].OffsetAtTimestamp)
		}
		if as[4].RecordMatch == nil || as[4].RecordMatch.Offset != w.truth[0][7] || st.ComparedOffsets != 1 {
			t.Errorf("the position beside them: %+v, %d compared", as[4], st.ComparedOffsets)
		}
	})
}
