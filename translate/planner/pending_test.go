package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// laggingReturnFlow adds a flow that has replicated orders-1 back to a, except for the last 100 of its 1000 records.
func laggingReturnFlow(s *snapshot.Snapshot) {
	sourceEnd(1, 900)(s)
	topic(onB, func(t *snapshot.Topic) { t.Partitions[1].End = snapshot.KnownFact[int64](1000) })(s)
	flowBack(s)
	s.Flows[1].Policy = s.Flows[0].Policy
	edit(&s.Flows[1].Syncs, func(y *snapshot.OffsetSyncSummary) {
		sync := snapshot.Sync{Upstream: 899, Downstream: 899}
		y.Partitions = []snapshot.PartitionSyncs{{Topic: "orders", Partition: 1, Count: 1, Oldest: sync, Newest: sync}}
	})
}

func TestLagExplainsOnlyRecordsAtTheLogEnd(t *testing.T) {
	s := snapshotWith(oneOffset, identityPolicy, laggingReturnFlow)
	sel := planner.Selection{Flow: "a->b", Reverse: true, Move: &planner.Move{IsConsumersOnly: true}}
	for first, want := range map[int64]int64{10: 5, 899: 5, 900: 0} {
		found := exactly(450)
		found.Missing, found.FirstMissing = 5, first
		p := build(t, s, sel, only(planner.TranslationResult{Source: &search.Bounds{End: 1000}, RecordMatch: &found}))
		if got := rowOf(t, p, "payments", 1).Missing; got != want {
			t.Errorf("five records from offset %d: %d are missing, want %d", first, got, want)
		}
	}
}
