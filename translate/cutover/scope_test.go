package cutover

import (
	"reflect"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func testInventory() *sourceView {
	v := &sourceView{alias: "a", topics: []string{"app-store-changelog", "audit", "clicks", "orders", "payments"},
		topicsOf: map[string][]string{"app": {"orders"}, "billing": {"orders", "payments"}, "ledger": {"payments"}, "web": {"clicks"}}}
	v.addChangelogs()
	return v
}

func words(text string) []string { return strings.Fields(text) }

func TestSelection(t *testing.T) {
	for _, c := range []struct {
		sel            history.Selection
		groups, topics string
	}{
		{history.Selection{}, "app billing ledger", "app-store-changelog orders payments"},
		{history.Selection{Groups: words("w*"), Topics: words("audit")}, "web", "audit clicks"},
		{history.Selection{Topics: words("payments")}, "billing ledger", "orders payments"},
		{history.Selection{ExcludedGroups: words("app billing")}, "ledger", "payments"},
	} {
		got, err := testInventory().selectSet(c.sel, func(id string) bool { return id != "web" })
		if want := (history.Set{Groups: words(c.groups), Topics: words(c.topics)}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: %v, %v; want %v", c.sel, got, err, want)
		}
	}
	_, err := testInventory().selectSet(history.Selection{Groups: words("app biling")}, nil)
	if err == nil || !strings.Contains(err.Error(), "did you mean billing?") {
		t.Errorf("a misspelled group: %v", err)
	}
}

func TestGroupsAreLinkedThroughOthers(t *testing.T) {
	v := testInventory()
	want := []history.Set{{Groups: words("app billing ledger"), Topics: words("app-store-changelog orders payments")}, {Groups: words("web"), Topics: words("clicks")}}
	if got := v.linkedSets(words("app billing ledger web")); !reflect.DeepEqual(got, want) {
		t.Errorf("linked: %v", got)
	}
	shared := v.sharedWithOthers(v.setOf(words("billing"), nil), func(id, _ string) bool { return id == "app" })
	if !reflect.DeepEqual(shared, history.Set{Groups: words("ledger"), Topics: words("payments")}) {
		t.Errorf("shared: %v", shared)
	}
}

func TestReturnFlowStartsAtTheEndsOfThePause(t *testing.T) {
	for _, c := range []struct {
		name, target string
		ends         map[string][]int64
		isNeeded     bool
		start        int64
	}{
		{"identity, nothing produced", "orders", map[string][]int64{"orders": {40}}, false, 40},
		{"identity", "orders", map[string][]int64{"orders": {41}}, true, 40},
		{"identity, added partition", "orders", map[string][]int64{"orders": {40, 1}}, true, 40},
		{"default, only replicated records", "a.orders", map[string][]int64{"a.orders": {45}, "orders": {0}}, false, 0},
		{"default", "a.orders", map[string][]int64{"a.orders": {40}, "orders": {3}}, true, 0},
	} {
		previous := &history.Arrival{From: "a", To: "b", Topics: []history.TopicMove{{Topic: "orders", TargetTopic: c.target, SourceEnds: []int64{70}, TargetEnds: []int64{40}, Producers: history.ProducersMove}}}
		q, isNeeded := returnFlowQuery(previous, c.ends)
		if isNeeded != c.isNeeded || !reflect.DeepEqual(q.Topics, words("orders")) || q.StartOffsets[kafka.TopicPartition{Topic: "orders"}] != c.start {
			t.Errorf("%s: %+v, needed %v", c.name, q, isNeeded)
		}
	}
}

func TestStartingReturnFlowIsOneObstacle(t *testing.T) {
	obstacles := []Obstacle{{ID: "MM2D-709", Topics: words("orders")}, {ID: "MM2D-709", Topics: words("clicks")}, {ID: MissingRecords}}
	p := &plan.Plan{LogEnds: []plan.LogEnd{{From: kafka.TopicPartition{Topic: "orders"}, Unreplicated: 176, IsKnown: true}}}
	got := explainByReturnLag(obstacles, p)
	if len(got) != 2 || got[0].Topics[0] != "clicks" || got[1].ID != AcceptLag || got[1].IsAcceptable {
		t.Errorf("with lag: %+v", got)
	}
	if got := explainByReturnLag(obstacles, &plan.Plan{}); !reflect.DeepEqual(got, obstacles) {
		t.Errorf("without lag: %+v", got)
	}
}
