package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func TestTargetThatCompactedFirstIsNoCertainLoss(t *testing.T) {
	for excuse, want := range map[loss.Excuse]loss.Count{loss.NoExcuse: loss.Exactly(312), loss.Compaction: {Max: 312}} {
		result := planner.TranslationResult{
			RecordMatch: &search.Translation{Verdict: search.Exact, Offset: 412, Missing: 312},
			Holes:       &loss.Holes{Excuse: excuse},
		}
		if got := result.Absent(100).Dropped; got != want {
			t.Errorf("excuse %d: got %v, want %v", excuse, got, want)
		}
	}
}
