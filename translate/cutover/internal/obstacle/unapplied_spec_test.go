package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

func TestUnappliedSpecs(t *testing.T) {
	f := situation.ModelOf(snapshot.Flow{Source: "a", Target: "b", Resource: &snapshot.StrimziResource{Name: "dr"}})
	for says, sign := range map[string]conf.UnappliedSpec{
		"KafkaMirrorMaker2 dr is paused":  {Reason: conf.ReconciliationPaused},
		"is NotReady: no such secret":     {Reason: conf.ResourceNotReady, Message: "no such secret"},
		"is NotReady: no reason is given": {Reason: conf.ResourceNotReady},
		"but not yet generation 4":        {Reason: conf.GenerationPending, Observed: "3", Current: "4"},
	} {
		want := outcome{codes.StrimziMissingField.String() + "[][]", says}
		want.check(t, says, UnappliedSpecs([]situation.UnappliedSpec{{Flow: f, Sign: sign}}))
	}
}
