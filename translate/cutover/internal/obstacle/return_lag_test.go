package obstacle

import (
	"reflect"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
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

func TestRecordsOnTheWayBackAreNotMissing(t *testing.T) {
	behind := []plan.LogEnd{{From: kafka.TopicPartition{Topic: "orders"}, Unreplicated: 7}}
	for name, c := range map[string]struct {
		found, accept string
		stalled       []plan.LogEnd
		want          outcome
	}{
		"they arrive":              {found: cutover.MissingRecords},
		"they do not":              {found: cutover.MissingRecords, stalled: behind, want: outcome{"lag[][orders]!", "7 records"}},
		"they are given up":        {cutover.MissingRecords, cutover.AcceptLag, behind, outcome{"missing-records[][]!", ""}},
		"the plan does not notice": {stalled: behind, want: outcome{"unknown-replication[][orders]", ""}},
	} {
		s := aToB()
		s.Accept = words(c.accept)
		found := lists.Map(words(c.found), func(id string) cutover.Obstacle { return cutover.Obstacle{ID: id} })
		c.want.check(t, name, WithReturnLag(s, found, &plan.Plan{LogEnds: behind}, c.stalled))
	}
}
