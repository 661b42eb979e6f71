package operations

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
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

func TestOnlyAStateFileReplacesWhatASnapshotKnows(t *testing.T) {
	path := filepath.Join(t.TempDir(), "evidence")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	info, _ := os.Stat(path)
	for _, c := range []struct {
		name        string
		stateOfFlow string
		want        int
	}{{"a journal", "", 1}, {"another flow's state file", "x->y", 1}, {"the flow's state file", "a->b", 0}} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		f := &s.Flows[0]
		f.StoredLosses = []snapshot.StoredLoss{{Topic: "orders", Group: "billing"}}
		f.StoredObstacles = []snapshot.StoredObstacle{{Topic: "orders", Offset: 7}}
		f.SavedOffsets, f.StateWrittenAt = []snapshot.SavedOffset{{Topic: "orders", Group: "billing"}}, 1
		file := &ProofFile{Path: path, read: info}
		if c.stateOfFlow != "" {
			file.states = map[string]stateSummary{c.stateOfFlow: {}}
		}
		if err := AddStoredProofs(t.Context(), &session.Session{StoredSnapshot: s.Snapshot}, s.Snapshot, []*ProofFile{file}); err != nil {
			t.Fatal(err)
		}
		got := []int{len(f.StoredLosses), len(f.StoredObstacles), len(f.SavedOffsets), int(f.StateWrittenAt)}
		if !slices.Equal(got, slices.Repeat([]int{c.want}, 4)) {
			t.Errorf("%s: losses, obstacles, saved offsets and time are %v, want all %d", c.name, got, c.want)
		}
	}
}

func TestAssumedOffsetAboveTheCheckpointIsTheMeasureBesideGroupOffsetSync(t *testing.T) {
	for name, c := range map[string]struct {
		level           proof.Level
		aboveCheckpoint int64
		want            bool
	}{
		"assumed":                   {proof.Assumed, 5, true},
		"assumed, at a checkpoint":  {proof.Assumed, 0, false},
		"proved, and so confirming": {proof.Proved, 5, false},
	} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		var checkpoint int64
		s.Checkpoint(func(k *snapshot.Checkpoint) { checkpoint = k.Downstream })
		s.Commit(1, func(o *snapshot.CommittedOffset) { o.Offset = checkpoint + c.aboveCheckpoint })
		entry := &statefile.Entry{Group: "billing", Topic: "orders", Verdict: exactness.Exact}
		entry.Level = c.level
		if got := mayBeFollowed(flow.NewModel(s.Snapshot).Flows[0], entry); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
