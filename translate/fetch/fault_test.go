package fetch

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestInternalErrorFailsOnlyItsPartition(t *testing.T) {
	l := &locator{answers: make([]planner.TranslationResult, 2)}
	p := &partitionPair{todo: []int{1}} // refers to a nonexistent lookup, so the comparison must fail
	l.compare(t.Context(), p, 0, nil)
	if f := l.answers[1].Failure; l.answers[0].Failure != nil || f == nil || !strings.Contains(f.Reason, "internal error in mm2doctor") || p.todo != nil {
		t.Errorf("%+v, left %v", l.answers, p.todo)
	}
}
