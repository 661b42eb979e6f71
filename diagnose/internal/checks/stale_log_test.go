package checks_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestLoggedErrorOfABusyGroupEnds(t *testing.T) {
	const minute = 60_000
	for name, c := range map[string]struct {
		logAgeMs, uncommittedMs int64
		isStale                 bool
	}{
		"a commit is pending":       {0, 1000, true},
		"a commit is overdue":       {0, 5 * minute, false},
		"the log ends at the error": {8 * minute, 1000, false},
	} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		now := flow.NewModel(s.Snapshot).SnapshotEndMs
		s.Commit(1, func(o *snapshot.CommittedOffset) { o.Offset = 70 })
		s.Checkpoint(func(x *snapshot.Checkpoint) { x.Time, x.AheadOfTargetSince = now, now-c.uncommittedMs })
		message := snapshot.LogMessage{Kind: mm2.LineAclDenied, Group: "billing", Count: 9, LastSeen: now - 8*minute, LogEndTime: now - c.logAgeMs}
		model := flow.NewModel(s.Snapshot)
		standing.SelectGroups(model)
		if got := clues.IsLogMessageStale(model.Flows[0], message); got != c.isStale {
			t.Errorf("%s: stale is %t", name, got)
		}
	}
}
