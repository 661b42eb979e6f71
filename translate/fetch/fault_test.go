package fetch

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestInternalErrorFailsOnlyItsPartition(t *testing.T) {
	l := &locator{answers: make([]planner.TranslationResult, 2)}
	p := &partitionPair{todo: []int{1}}
	func() {
		defer l.failOnPanic(p, &p.todo, p.todo)
		panic(task.PlantedPanic("in a search"))
	}()
	if f := l.answers[1].Failure; l.answers[0].Failure != nil || f == nil || !strings.Contains(f.Reason, "a bug in mm2doctor (in a search") || p.todo != nil {
		t.Errorf("%+v, left %v", l.answers, p.todo)
	}
}
