package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestWarningsThatStopAMove(t *testing.T) {
	if obstacles, _ := ofPlanFindings(&plan.Plan{Findings: []finding.Finding{{Code: codes.WillBeOverwritten}}}); len(obstacles) != 1 {
		t.Error("MirrorMaker 2 may overwrite the offsets")
	}
	for _, f := range []finding.Finding{
		{Stage: finding.StageReplication},
		{Stage: finding.StageNone, Severity: finding.Error},
		{Stage: finding.StageNone, Code: codes.GroupFilteredOut},
		{Stage: finding.StageNone, Code: codes.TargetKeepsLess},
	} {
		f.Severity = max(f.Severity, finding.Warning)
		if obstacles, _ := OfDiagnosis(&finding.Report{Findings: []finding.Finding{f}}, true); len(obstacles) != 1 {
			t.Errorf("%+v", f)
		}
	}
}

func TestWarningStopsAMoveIfItCausesOneAboutRecords(t *testing.T) {
	for effect, want := range map[finding.Code]int{120: 1, 301: 0} {
		f := finding.Finding{Code: codes.ConfigNotInForce, Stage: finding.StageNone, Severity: finding.Warning}
		f.Consequences = []finding.RelatedFinding{{Code: effect.String(), Slug: finding.LookupCode(effect).Slug, Severity: finding.Warning}}
		if obstacles, _ := OfDiagnosis(&finding.Report{Findings: []finding.Finding{f}}, true); len(obstacles) != want {
			t.Errorf("as the cause of %s: %d obstacles, want %d", effect, len(obstacles), want)
		}
	}
}
