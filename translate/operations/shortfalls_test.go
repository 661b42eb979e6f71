package operations

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestAGroupWithoutSavedOffsetsMakesAFailoverPartial(t *testing.T) {
	p := &plan.Plan{UnsetGroups: plan.Shortfalls{{Code: codes.GroupTypeNotTranslated, Group: "jobs"}}}
	for want, ignored := range map[string]plan.IgnoreList{
		apply.ResultPartial: nil,
		apply.ResultDone:    func(mm2.FlowID, plan.Shortfall) bool { return true },
	} {
		e := &Executor{Options: apply.Options{SourceLost: true}, Ignored: ignored}
		result, err := e.Apply(t.Context(), p)
		if err != nil || result.Outcome.Result != want {
			t.Errorf("%+v, %v; want %s", result.Outcome, err, want)
		}
	}
}
