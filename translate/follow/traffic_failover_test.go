package follow_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func planFailover(t testing.TB, w follow.Traffic, o operations.Options) *plan.Plan {
	t.Helper()
	var selection planner.Selection
	if o.Ledgers = fetch.LedgersOf(w.State()); o.SourceLost {
		selection.State = w.State()
	}
	s := w.Open()
	s.Request.MM2Version = "3.9.1" // checkpoints of an unknown version are refused
	p, err := operations.NewPlanner(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	planned, _, err := p.Plan(t.Context(), selection)
	if err != nil || len(planned.Groups) == 0 {
		t.Fatalf("%+v, %v", planned, err)
	}
	return planned
}

func TestFailoverFromTheStateOfBusyGroups(t *testing.T) {
	lost, starved := operations.Options{SourceLost: true}, operations.Options{Budget: fetch.ReadBudget{Bytes: 1}}
	follow.ForEachTraffic(t, func(t testing.TB, w follow.Traffic) {
		w.JudgePlan("lost", planFailover(t, w, lost))
		w.Disturb()
		w.Disturb()
		w.Consume()
		w.JudgePlan("reachable", planFailover(t, w, operations.Options{}))
		w.JudgePlan("without budget", planFailover(t, w, starved))
		w.Checkpoint(20)
		w.JudgePlan("lost after a newer checkpoint", planFailover(t, w, lost))
	})
}
