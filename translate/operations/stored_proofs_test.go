package operations

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestOnlyAnOlderStateFileNeedsAnotherRound(t *testing.T) {
	for saved, want := range map[int64]int{79: 1, 80: 0} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		s.SyncOff()
		s.Flows[0].StateWrittenAt = s.StartedAt
		s.Flows[0].SavedOffsets = []snapshot.SavedOffset{
			{Group: "billing", Topic: "orders", SourceOffset: saved, TargetOffset: saved, Time: s.StartedAt},
		}
		if got := FlowsAheadOfState(s.Snapshot); len(got) != want {
			t.Errorf("with %d saved and 80 committed: %v", saved, got)
		}
	}
}
