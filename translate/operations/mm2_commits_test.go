package operations

import (
	"context"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

type targetWithoutGroups struct{ apply.Target }

func (targetWithoutGroups) Groups(context.Context, []string) map[string]apply.LiveGroup { return nil }

func TestCommitsOfEveryRoundAreRecognized(t *testing.T) {
	// The checkpoint of each reading. The last one stays.
	downstream, reads, pauses := []int64{101, 202, 202, 202, 303}, 0, 0
	m := &mm2Commits{Target: targetWithoutGroups{}, isStale: true}
	m.readCheckpoints = func() []snapshot.Checkpoint {
		reads++
		return []snapshot.Checkpoint{{Group: "billing", Topic: "a.orders", Downstream: downstream[min(reads, len(downstream))-1]}}
	}
	m.pause = func() error {
		pauses++
		return nil
	}
	row := plan.Row{TargetTopic: "a.orders", TargetOffset: new(int64(555)), MM2Offset: new(int64(505)),
		SourceCommit: &plan.CommittedOffset{Offset: 555}}
	expect := func(what string, offset int64, isRecognized bool, wantReads, wantPauses int) {
		t.Helper()
		why := m.explain("billing", row, plan.CommittedOffset{Offset: offset})
		if (why != "") != isRecognized || reads != wantReads || pauses != wantPauses {
			t.Errorf("%s: %q after %d readings and %d pauses", what, why, reads, pauses)
		}
	}

	expect("the first round", 101, true, 1, 0)
	m.Groups(t.Context(), nil)
	expect("the second round", 202, true, 2, 0)
	expect("a checkpoint that has been replaced", 101, true, 2, 0)
	expect("a consumer behind the checkpoint", 150, false, 2, 0)
	m.Groups(t.Context(), nil)
	expect("a commit before its checkpoint", 303, true, 5, 2)
	expect("a consumer beyond the planned offset", 600, false, 5, 2)
	row.SourceCommit.Offset = 0
	expect("a consumer ahead of a checkpoint that is current", 400, false, 5, 2)
	row.SourceCommit.Offset = 555
	expect("a consumer ahead of the checkpoint", 400, false, 23, 20)
	expect("another one", 401, false, 23, 20)
}
