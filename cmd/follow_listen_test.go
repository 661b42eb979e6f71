package cmd

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// countRecordFetches counts the Fetch requests for users' topics on both clusters.
func (e *twoFlows) countRecordFetches() *atomic.Int64 {
	var fetches atomic.Int64
	for _, k := range e.clusters {
		k.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
			for _, topic := range r.(*kmsg.FetchRequest).Topics {
				if strings.HasSuffix(topic.Topic, "orders") {
					fetches.Add(1)
				}
			}
			return nil, nil, false
		})
	}
	return &fetches
}

// extendOrders appends the records up to 239 of a's orders, without an offset sync. They make the largest batch of the
// log. A fetch that is sized by a smaller batch is repeated if it happens to be second in a request (KIP-74), so the
// number of fetches would vary.
func (e *twoFlows) extendOrders(cluster, topic string, from int) {
	c := fakekafka.Client(e, e.clusters[cluster].ListenAddrs())
	defer c.Close()
	var records []*kgo.Record
	for i := from; i < 240; i++ {
		records = append(records, &kgo.Record{Topic: topic, Value: fmt.Append(nil, "a", i), Timestamp: twoFlowsStart})
	}
	fakekafka.Produce(e, c, records...)
}

// Without a state file, only compared records can confirm an offset above records that were replicated twice.
// Flows share what they fetch, so only the fetches of a single one can be counted exactly.
func TestListenUsesWhatFollowHasTranslated(t *testing.T) {
	for _, flow := range []string{"a:b", "b:a"} {
		t.Run(flow, func(t *testing.T) { checkListenAddsNoFetch(t, flow) })
	}
}

func checkListenAddsNoFetch(t *testing.T, flow string) {
	e := newTwoFlows(t)
	e.state = ""
	e.extendOrders("a", "orders", 100)
	e.extendOrders("b", "a.orders", 95)
	fakekafka.Commit(t, e.admins["a"], "on-a", kadm.Offset{Topic: "orders", At: 130, LeaderEpoch: 0})
	e.expect(0, "", "follow", "--yes", "--once", "--journal", e.journal)
	fetches := e.countRecordFetches()
	e.expect(0, "", "follow", "--yes", "--once", "--journal", t.TempDir(), "--flow", flow)
	withoutListen := fetches.Swap(0)

	_, metrics := e.serve("follow", "--yes", "--journal", t.TempDir(), "--flow", flow)
	e.await(metrics, `outcome="resumes"} 1`)
	if got := fetches.Load(); got != withoutListen || got == 0 {
		t.Errorf("%d fetches with --listen, and %d without", got, withoutListen)
	}
}

func TestListenCountsWhatAHigherOffsetSkips(t *testing.T) {
	e := newTwoFlows(t)
	fakekafka.Commit(t, e.admins["b"], "on-a", fakekafka.Offset("a.orders", 0, 35))
	_, metrics := e.serve("follow", "--yes", "--journal", e.journal)
	e.await(metrics, `flow="a->b".*outcome="skips\w*"} 1`)
}
