package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestGroupsThatLiveOnTheTarget(t *testing.T) {
	member := snapshot.Member{ID: "consumer-1"}
	failover := planner.Selection{SourceLost: true, LeavesOutResidents: true}
	secondAway := group(onB, "refunds", func(g *snapshot.Group) {
		g.State, g.Members = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact([]snapshot.Member{member})
	})

	checkScenarios(t, []scenario{
		{
			name:    "left out",
			changes: changes{declaredHome("b")},
			sel:     planner.Selection{LeavesOutResidents: true},
			says:    "and are left out: payments",
		},
		{
			name:    "named",
			changes: changes{declaredHome("b")},
			sel:     planner.Selection{LeavesOutResidents: true, Groups: payments},
			says:    "it could skip records at its home",
		},
		{
			name:    "named, and skipping allowed",
			changes: changes{declaredHome("b")},
			sel:     planner.Selection{LeavesOutResidents: true, Groups: payments, Options: allowSkip},
			says:    "at 400",
		},
		{
			name:    "away from home",
			changes: changes{declaredHome("a"), running(onB, member), secondGroup("refunds"), secondAway},
			says:    "Also away from home: refunds",
		},
		{
			name:    "lost source",
			changes: changes{sourceLost, declaredHome("a", "b"), running(onB, member)},
			sel:     failover,
			says:    "all groups with saved offsets from a live on b",
		},
		{
			name:    "lost source, and the replicated topic is not read",
			changes: changes{sourceLost, declaredHome("a", "b"), running(onB, member), commits(onB, at("orders", 0, 5))},
			sel:     failover,
			says:    "do not read a.orders",
		},
		{
			name:    "lost source may have been the standby",
			changes: changes{sourceLost, consumedUpTo(200)},
			sel:     planner.Selection{SourceLost: true, Move: &planner.Move{IsTwoWay: true}},
			lookup:  notFound,
			says:    "not advanced to 301",
		},
	})
}
