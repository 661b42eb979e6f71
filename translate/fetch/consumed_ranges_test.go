package fetch

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestRecordsReadOnTheTargetAreNotCountedAsSkipped(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 2000, every: 100, hasOnlyReplicas: true})
		x := w.position("billing", 0, 500)
		log := newLocator(t.Context(), w.clusters(), []planner.TranslationRequest{x}, Options{}).readLogVersions(t.Context())[x.To]
		at := planner.GroupInPartition{Group: "billing", TopicPartition: x.To.TopicPartition}
		stay := planner.ConsumedRange{Range: proof.Range{End: 1000}, Log: log, NextTopic: "orders", NextOffset: 500}
		x.EarlierConsumption, x.CompareOffsets = planner.ConsumedRanges{at: {stay}}.For(at, "orders", 500), []int64{1000, 1001}
		answers, _, err := TranslateOffsets(t.Context(), w.clusters(), []planner.TranslationRequest{x}, Options{CompareRecords: true})
		if err != nil {
			t.Fatal(err)
		}
		if a := answers[0]; a.RecordMatch.Offset != 500 || a.Impacts[0].Skipped != 0 || !a.SeemsToSkipAt(1001) {
			t.Errorf("translated to %d, with %+v", a.RecordMatch.Offset, a.Impacts)
		}
	})
}
