package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// restartedWithSyncOn is a recording of dedicated MirrorMaker 2 3.6.2, read by its addresses. It was restarted to enable
// group offset sync, and nightly-export has only checkpoints from before.
func restartedWithSyncOn(t *testing.T) *snapshot.Snapshot {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/outcomes/restarted-with-sync-on.json.gz")
	s.Scope.Groups = []string{"nightly-export"}
	return s
}

func TestCheckpointFromBeforeARestartIsNoACLProblem(t *testing.T) {
	for version, want := range map[string]string{"": "MM2D-304", "3.6.2": "MM2D-206", "3.9.1": "MM2D-304"} {
		s := restartedWithSyncOn(t)
		s.MM2Version = version
		r := wantVerdict(t, version, s, finding.VerdictBroken)
		fd := r.Findings[0]
		namesBug, namesACL := slices.Contains(fd.Bugs, "KAFKA-15905"), strings.Contains(fd.Fixes[0].Text, "Read ACL")
		if alarmsOf(r) != want || namesBug != (version != "3.9.1") || namesACL == namesBug {
			t.Errorf("version %q: [%s], %q, %s", version, alarmsOf(r), fd.Bugs, fd.Fixes[0].Text)
		}
		if namesBoth := strings.Contains(fd.Cause, "Either the commit is rejected"); namesBoth != (version == "") {
			t.Errorf("version %q: %s", version, fd.Cause)
		}
	}
}

func TestNoRestartIsAdvisedForACheckpointThatOneMayHaveLost(t *testing.T) {
	s := restartedWithSyncOn(t)
	s.MM2Version = "3.6.2"
	for i, tasks := 0, s.Flows[0].Tasks.OrZero(); i < len(tasks); i++ {
		tasks[i].Time = 0 // as from Connect's REST API
	}
	r := wantVerdict(t, "without start times", s, finding.VerdictUnknown) // the task may have started a moment ago
	if q := r.OpenQuestion; !strings.Contains(q.LikelyCauses[0], "KAFKA-15905") {
		t.Errorf("%+v", q)
	}
}
