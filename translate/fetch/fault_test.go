package fetch

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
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

func TestPanicInAnOptionalReadOfAFailoverIsNamed(t *testing.T) {
	at := planner.ClusterPartition{Cluster: "b"}
	l := &locator{
		answers:  make([]planner.TranslationResult, 1),
		clusters: map[string]Cluster{"a": {Client: wire.NewLostClient("a")}},
		pairs:    []*partitionPair{{from: planner.ClusterPartition{Cluster: "a"}, to: at, indexes: []int{0}, src: logOffsets{err: &wire.LostError{}}}},
	}
	l.readOptionally(planner.ActiveProducers, func() { panic(task.PlantedPanic("in a listing")) }, at)
	l.reportFailedReads()
	failed := l.answers[0].FailedReads
	if len(failed) != 1 || failed[0].Read != planner.ActiveProducers || !strings.Contains(failed[0].Reason, "a bug in mm2doctor (in a listing") {
		t.Errorf("%+v", failed)
	}
}
