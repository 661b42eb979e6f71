package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestFixOfAnOverwrite(t *testing.T) {
	syncing := situation.ModelOf(flowOf(t, "a->b", "sync.group.offsets.enabled=true"))
	p := &plan.Plan{
		Groups:   []plan.Group{{Group: "billing", Persistence: plan.OverwriteForecast{Status: plan.StatusUnknown}}},
		Findings: []finding.Finding{{Code: codes.WillBeOverwritten}},
	}
	for name, c := range map[string]struct {
		flow   *flow.Flow
		isLost bool
		says   string
	}{
		"cutover":        {syncing, false, "Add the groups to groups.exclude"},
		"failover":       {syncing, true, "Stop a->b, and keep it stopped"},
		"an unread flow": {nil, false, "Stop the group offset sync of a->b"},
	} {
		s := aToB()
		s.From.Lost = c.isLost
		got, _ := OfPlan(s, p, situation.PlanFacts{SyncingFlow: c.flow})
		outcome{"MM2D-710[billing][]", c.says}.check(t, name, got)
	}
}
