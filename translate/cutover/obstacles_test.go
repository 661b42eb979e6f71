package cutover

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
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

func TestSuspectRecordsStopOnlyAPlannedMove(t *testing.T) {
	p := &plan.Plan{Findings: []finding.Finding{{Code: codes.PlanWouldSkip, Slug: slugs.SuspectRecords, Severity: finding.Warning}}}
	if obstacles, _ := planObstacles(p); len(obstacles) != 1 || obstacles[0].ID != SuspectRecords || !obstacles[0].IsAcceptable {
		t.Errorf("cutover: %+v", obstacles)
	}
	p.From.Lost = true
	if obstacles, notes := planObstacles(p); len(obstacles) != 0 || len(notes) != 1 {
		t.Errorf("failover: %+v, %q", obstacles, notes)
	}
}
