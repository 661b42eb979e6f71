package operations

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestOutcomeNamesOffsetsThatReplicationHasNotReached(t *testing.T) {
	row := func(action plan.Action, unreplicated int64) plan.Row {
		return plan.Row{Action: action, TargetOffset: new(int64(0)), Unreplicated: unreplicated}
	}
	outcomeOf := func(rows ...plan.Row) (out apply.Outcome) {
		remarkOnReplicationLag(&out, &plan.Plan{From: plan.Cluster{Alias: "a"}, To: plan.Cluster{Alias: "b"}, Groups: []plan.Group{{Rows: rows}}})
		return out
	}
	if out := outcomeOf(row(plan.ActionCommit, 0), row(plan.ActionRefused, 9)); out.Caveat != "" || out.Remarks != nil {
		t.Errorf("caught up: %q, %q", out.Caveat, out.Remarks)
	}
	out := outcomeOf(row(plan.ActionCommit, 0), row(plan.ActionCommit, 40), row(plan.ActionAlreadyCorrect, 2))
	want := "b lacks records that were consumed on a, so replication will cause up to 42 duplicates at 2 offsets. " +
		"Once it has caught up, translate again before consumers start on b"
	if out.Caveat != "replication has not reached 2 committed offsets" || !slices.Equal(out.Remarks, []string{want}) {
		t.Errorf("behind: %q, %q", out.Caveat, out.Remarks)
	}
}
