package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestSnapshotComparisonsCarryTargetOnlyRecords(t *testing.T) {
	found := exactAt(400, proved)
	found.High, found.Obstacle = 410, &account.Obstacle{Kind: proof.Unaccounted, Proposed: 950, Skipped: account.Count{Min: 1, Max: 500}}
	requests := []planner.TranslationRequest{{PartitionPair: &planner.PartitionPair{}, Offset: 450}}
	c := planner.ToRecordComparisons(requests, []planner.TranslationResult{{RecordMatch: found}})[0]
	want := snapshot.TargetOnlyRecords{Highest: 410, Beyond: 950, MinSkipped: 1, MaxSkipped: 500}
	if *c.TargetOffset != 400 || c.TargetOnly == nil || *c.TargetOnly != want {
		t.Errorf("%+v", c)
	}
}
