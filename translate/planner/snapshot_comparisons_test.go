package planner_test

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestSnapshotComparisonsCarryEvidenceLevel(t *testing.T) {
	answers := []planner.TranslationResult{{RecordMatch: exactAt(400, proved), EpochUnchecked: true}}
	c := planner.ToRecordComparisons([]planner.TranslationRequest{{PartitionPair: &planner.PartitionPair{}, Offset: 400}}, answers)[0]
	if c.EvidenceLevel != "assumed" || c.Assumptions != "not-truncated" || !strings.Contains(c.AssumptionsText, "not truncated") {
		t.Errorf("%+v", c)
	}
}
