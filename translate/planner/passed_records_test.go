package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestPassedRecordsRaiseNoOtherGroupsOffset(t *testing.T) {
	for assumed, want := range map[proof.Assumptions]int64{0: 417, proof.AssumeLeftBehindNotNeeded: 400} {
		sel := fromState(func(s *statefile.State) {
			other := s.Positions[0]
			other.Group, other.Offset, other.Target, other.Assumptions = "refunds", 410, 417, assumed
			untranslated := s.Positions[0]
			untranslated.Group, untranslated.Offset, untranslated.Target = "search", 420, -1
			s.Positions = append(s.Positions, other, untranslated)
		})
		sel.Groups = []string{"search"}
		row := rowOf(t, build(t, snapshotWith(sourceLost), sel, notFound), "search", 1)
		if row.TargetOffset == nil || *row.TargetOffset != want {
			t.Errorf("assuming %v: want offset %d in %+v", assumed, want, row)
		}
	}
}

func TestSavedLossKeepsItsReplayedRecords(t *testing.T) {
	replayed := loss.LeftRange{Source: proof.Range{Start: 420, End: 437}, Records: loss.Exactly(17), IsReplayed: true}
	lookup := answering(planner.TranslationResult{Reason: "no records were read", Holes: &loss.Holes{LeftBehind: loss.LeftBehind{replayed}}})
	saved := statefile.Entry{Harm: statefile.Harm{Missing: 20, MaxMissing: 20}}
	for round := range 2 {
		sel := fromEntry(func(e *statefile.Entry) { e.Harm = saved.Harm })
		row := rowOf(t, build(t, snapshotWith(sourceLost), sel, lookup), "payments", 1)
		row.StoreTranslation(&saved)
		if want := (loss.Count{Min: 3, Max: 20}); row.Absent().Dropped != want || saved.Harm.Absent().Dropped != want || saved.Harm.Missing != 20 {
			t.Errorf("round %d: %v are missing, and %+v is saved", round, row.Absent(), saved.Harm)
		}
	}
}
