package accuracy

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The bounds derived from offset syncs contain each group's exact target offset, in every phase of every capture.
func TestBoundsContainExactOffset(t *testing.T) {
	rows, sharp := 0, 0
	for _, c := range flows.Captured(t) {
		for _, p := range c.Phases {
			truth := flows.TruthOf(t, c, p.Phase)
			model := flow.NewModel(flows.SnapshotAt(t, c, p.Phase, flows.WithVersionAndWorker))
			for _, f := range model.Flows {
				standing.SelectGroups(f.Model)
				for _, row := range f.GroupPartitions {
					a, ok := truth[flows.SubjectKey{Group: row.Group, Topic: row.Topic, Part: row.Part}]
					ps, st := row.SyncSummary().Get()
					sourceOffset, ust := row.SourceOffset().Get()
					if !ok || row.Part < 0 || st != snapshot.Known || ust != snapshot.Known || sourceOffset != a.SourceOffset {
						continue
					}
					low, high, known := targetOffsetBounds(row, ps, sourceOffset)
					if !known {
						continue
					}
					rows++
					// a.Exact is the target offset of the first record at or above the source offset, or the target's log end offset.
					// Offsets of transaction markers and gaps just before it are equivalent.
					if low > a.Exact || high < a.Exact && high != flow.UnboundedOffset {
						t.Errorf("%s %s: %s %s-%d: position %d not in [%d, %d]", c.Name, p.Phase, row.Group, row.Topic, row.Part, a.Exact, low, high)
					}
					if low == a.Exact {
						sharp++
					}
				}
			}
		}
	}
	t.Logf("%d rows, the lower bound is exact in %d", rows, sharp)
	if rows < 5000 || sharp < rows/2 {
		t.Errorf("%d rows, the lower bound is exact in %d", rows, sharp)
	}
}
