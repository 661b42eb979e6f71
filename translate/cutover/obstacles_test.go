package cutover

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestRewindToAnOlderStateFileOffersTheVersion(t *testing.T) {
	for origin, offersVersion := range map[plan.SourceOffsetOrigin]bool{plan.FromCheckpoint: true, plan.FromState: false} {
		row := plan.Row{RefusalCode: codes.PlanWouldRewind, SourceOrigin: origin, Basis: plan.ByState}
		p := &plan.Plan{
			Groups:   []plan.Group{{Rows: []plan.Row{row}}},
			Findings: []finding.Finding{{Code: codes.PlanWouldRewind, Severity: finding.Error}},
		}
		obstacles, _ := planObstacles(p)
		if fix := obstacles[0].Fix.Text; strings.Contains(fix, "--mm2-version") != offersVersion {
			t.Errorf("source offset from the %s: %s", origin, fix)
		}
	}
}
