package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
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
		row := build(t, snapshotWith(sourceLost), sel, notFound).Groups[0].Rows[0]
		if row.TargetOffset == nil || *row.TargetOffset != want {
			t.Errorf("assuming %v: want offset %d in %+v", assumed, want, row)
		}
	}
}
