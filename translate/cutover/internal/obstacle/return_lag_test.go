package obstacle

import (
	"reflect"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestStartingReturnFlowIsOneObstacle(t *testing.T) {
	obstacles := []cutover.Obstacle{
		{ID: "MM2D-709", Topics: words("orders")},
		{ID: "MM2D-709", Topics: words("clicks")},
		{ID: cutover.MissingRecords},
	}
	p := &plan.Plan{LogEnds: []plan.LogEnd{{From: kafka.TopicPartition{Topic: "orders"}, Unreplicated: 176, IsKnown: true}}}
	got := ExplainByReturnLag(obstacles, p)
	if len(got) != 2 || got[0].Topics[0] != "clicks" || got[1].ID != cutover.AcceptLag || got[1].IsAcceptable {
		t.Errorf("with lag: %+v", got)
	}
	if got := ExplainByReturnLag(obstacles, &plan.Plan{}); !reflect.DeepEqual(got, obstacles) {
		t.Errorf("without lag: %+v", got)
	}
}
