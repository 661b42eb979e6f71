package read

import (
	"reflect"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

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
		previous := &history.Arrival{
			From:   "a",
			To:     "b",
			Topics: []history.TopicMove{{Topic: "orders", TargetTopic: c.target, SourceEnds: []int64{70}, TargetEnds: []int64{40}}},
		}
		q, isNeeded := returnFlowQuery(previous, c.ends)
		start := q.StartOffsets[kafka.TopicPartition{Topic: "orders"}]
		if isNeeded != c.isNeeded || !reflect.DeepEqual(q.Topics, words("orders")) || start != c.start {
			t.Errorf("%s: %+v, needed %v", c.name, q, isNeeded)
		}
	}
}
