package operations

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestAMissingNamedGroupIsPartialAlthoughNothingIsLeftToWrite(t *testing.T) {
	p := &plan.Plan{Findings: []finding.Finding{{Code: codes.GroupNotOnSource, Severity: finding.Error}}}
	out := &apply.Outcome{Result: apply.ResultDone}
	if judgePlanErrors(p, out); out.Result != apply.ResultPartial {
		t.Errorf("%s, want partial", out.Result)
	}
}
