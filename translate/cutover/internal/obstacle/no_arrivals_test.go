package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestNoArrivals(t *testing.T) {
	behind := func(topic string, records int64) plan.LogEnd {
		return plan.LogEnd{From: kafka.TopicPartition{Topic: topic}, Unreplicated: records}
	}
	for name, c := range map[string]struct {
		stalled []plan.LogEnd
		want    outcome
	}{
		"all arrive": {},
		"two stall": {
			[]plan.LogEnd{behind("orders", 5), behind("clicks", 2)},
			outcome{"unknown-replication[][clicks orders]", "7 records in 2 partitions"},
		},
	} {
		c.want.check(t, name, NoArrivals(aToB(), c.stalled))
	}
}
