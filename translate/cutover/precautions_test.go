package cutover

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestOnlyARealFailoverRecallsItsPrecautions(t *testing.T) {
	m := &history.Move{From: plan.Cluster{Alias: "a"}, To: plan.Cluster{Alias: "b"}}
	r := &runner{move: m}
	if got := r.recallPrecautions(); got != nil {
		t.Errorf("planned move: %+v", got)
	}
	m.From.Lost = true
	if got := r.recallPrecautions(); got == nil || got.FlowToStop != "a->b" {
		t.Errorf("failover: %+v", got)
	}
	m.Drill = &history.Drill{}
	if got := r.recallPrecautions(); got != nil {
		t.Errorf("drill: %+v", got)
	}
}
