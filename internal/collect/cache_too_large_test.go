package collect

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

func TestStoredOffsetsInATooLargeTopic(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		e := newEstate(t)
		e.request.maxWorkerRecords = 10
		store := func(partition, offset int) {
			key := fmt.Appendf(nil, `["MirrorSourceConnector",{"cluster":"a","partition":%d,"topic":"orders"}]`, partition)
			e.write(e.b, storageTopic, 0, &kgo.Record{Key: key, Value: fmt.Appendf(nil, `{"offset":%d}`, offset)})
		}
		store(1, 5)
		for offset := range 30 {
			store(0, offset)
		}
		for _, step := range []string{"first", "again"} {
			f := flow.NewModel(e.takeBoth(step)).Flows[0]
			if busy := f.LastReplicatedOffset("orders", 0); busy.OrZero().Offset != 29 {
				t.Errorf("the busy partition has %s", asJSON(busy))
			}
			if idle := f.LastReplicatedOffset("orders", 1); !idle.Unknown() || idle.Reason().Code != "too-large" {
				t.Errorf("the partition whose record was not reached has %s", asJSON(idle))
			}
		}
		if err := e.b.DeleteRecords(storageTopic, 0, 25); err != nil {
			t.Fatal(err)
		}
		f := flow.NewModel(e.takeBoth("shrunk")).Flows[0]
		if !f.LastReplicatedOffset("orders", 0).Known() || !f.LastReplicatedOffset("orders", 1).Absent() {
			t.Errorf("after the topic has shrunk: %s", asJSON(f.ConnectorOffsets))
		}
	})
}
