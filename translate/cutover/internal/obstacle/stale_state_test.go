package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestStaleState(t *testing.T) {
	withCaveat := func(kind plan.CaveatKind) *plan.Plan {
		caveat := plan.Caveat{Kind: kind, Subjects: []plan.CaveatSubject{{Group: "web"}, {Group: "billing"}}}
		return &plan.Plan{From: plan.Cluster{Alias: "a"}, Caveats: []plan.Caveat{caveat}}
	}
	for name, c := range map[string]struct {
		plan *plan.Plan
		want outcome
	}{
		"no plan":           {},
		"merely old":        {withCaveat(plan.CaveatStateAge), outcome{}},
		"older than a move": {withCaveat(plan.CaveatStaleState), outcome{"stale-state[billing web][]", `moved to "a"`}},
	} {
		c.want.check(t, name, StaleState(c.plan))
	}
}
