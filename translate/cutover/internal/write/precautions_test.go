package write

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestOnlyARealFailoverRecallsItsPrecautions(t *testing.T) {
	m := &history.Move{From: plan.Cluster{Alias: "a"}, To: plan.Cluster{Alias: "b"}}
	rec := &record.Recorder{Move: m}
	if got := recallPrecautions(rec); got != nil {
		t.Errorf("planned move: %+v", got)
	}
	m.From.Lost = true
	if got := recallPrecautions(rec); got == nil || got.FlowToStop != "a->b" {
		t.Errorf("failover: %+v", got)
	}
	m.Drill = &history.Drill{}
	if got := recallPrecautions(rec); got != nil {
		t.Errorf("drill: %+v", got)
	}
}
