package planner_test

import (
	"cmp"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestLineageNeedsEvidenceOfEachHop(t *testing.T) {
	prefixed := mm2.NewPolicy(mm2.PolicyConfig{}, mm2.Version{})
	identity := mm2.NewPolicy(mm2.PolicyConfig{Class: mm2.IdentityPolicyClass}, mm2.Version{})
	flowOf := func(source, target string) snapshot.Flow {
		return snapshot.Flow{Source: source, Target: target, Policy: snapshot.Policy{Separator: "."}}
	}
	onOld, onNew := topology.Place{Cluster: "old", Topic: "orders"}, topology.Place{Cluster: "new", Topic: "old.orders"}

	for name, c := range map[string]struct {
		evidence planner.LineageEvidence
		want     topology.Place
	}{
		"nothing":            {planner.LineageEvidence{}, onNew},
		"a flow":             {planner.LineageEvidence{Flows: []snapshot.Flow{flowOf("old", "new")}}, onOld},
		"the opposite flow":  {planner.LineageEvidence{Flows: []snapshot.Flow{flowOf("new", "old")}}, onNew},
		"a move":             {planner.LineageEvidence{Moves: []mm2.FlowID{{Source: "old", Target: "new"}}}, onOld},
		"checkpoints":        {planner.LineageEvidence{Topics: map[string][]string{"new": {"old.checkpoints.internal"}}}, onOld},
		"heartbeats":         {planner.LineageEvidence{Topics: map[string][]string{"dr": {"new.old.heartbeats"}}}, onOld},
		"an identity policy": {planner.LineageEvidence{Policy: identity, Topics: map[string][]string{"new": {"old.heartbeats"}}}, onNew},
	} {
		c.evidence.Policy = cmp.Or(c.evidence.Policy, prefixed)
		c.evidence.Flows = append(c.evidence.Flows, flowOf("new", "dr"))
		if got := c.evidence.Lineage().StreamOf("dr", "new.old.orders"); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
