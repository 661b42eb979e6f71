package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestUnknownEnds(t *testing.T) {
	p := &plan.Plan{LogEnds: []plan.LogEnd{
		{From: kafka.TopicPartition{Topic: "orders"}, IsKnown: true},
		{From: kafka.TopicPartition{Topic: "orders", Partition: 1}},
	}}
	const unknown = "unknown-replication[][orders]?"
	for name, c := range map[string]struct {
		ends []int64
		want outcome
	}{
		"never written":   {[]int64{9, 0}, outcome{}},
		"not found":       {[]int64{9, 4}, outcome{unknown, "where orders-1 end"}},
		"not in the plan": {[]int64{9, 0, 4}, outcome{unknown, "where orders-2 end"}},
	} {
		c.want.check(t, name, UnknownEnds(p, map[string][]int64{"orders": c.ends}))
	}
}
