package collect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The connector "old" has handed payments over to "pay", which has not come as far.
func TestSeveralSourceConnectorsAreRead(t *testing.T) {
	t.Parallel()
	connector := func(topics, state string) string {
		return fmt.Sprintf(`{"info":{"config":{"connector.class":"MirrorSourceConnector","source.cluster.alias":"a",`+
			`"target.cluster.alias":"b","topics":%q}},"status":{"connector":{"state":%q}}}`, topics, state)
	}
	offset := func(topic string, n int) string {
		return fmt.Sprintf(`{"partition":{"cluster":"a","partition":0,"topic":%q},"offset":{"offset":%d}}`, topic, n)
	}
	answers := map[string]string{
		"/connectors":                           `["old","pay"]`,
		"/connectors?expand=info&expand=status": `{"old":` + connector("orders", "PAUSED") + `,"pay":` + connector("payments", "RUNNING") + `}`,
		"/connectors/old/tasks":                 `[{"config":{"task.assigned.partitions":"heartbeats-0,orders-0"}}]`,
		"/connectors/pay/tasks":                 `[{"config":{"task.assigned.partitions":"heartbeats-0,payments-0"}}]`,
		"/connectors/old/offsets":               `{"offsets":[` + offset("orders", 5) + "," + offset("payments", 90) + `]}`,
		"/connectors/pay/offsets":               `{"offsets":[` + offset("payments", 7) + `]}`,
	}
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, answers[r.URL.RequestURI()]) }))
	defer worker.Close()
	c := &collector{Request: Request{Connect: &ConnectClient{URLs: parseURLs(worker.URL)}}}
	f := &snapshot.Flow{Source: "a", Target: "b"}
	c.Files.Connectors = []MirrorConnector{{Name: "pay", Class: "MirrorSourceConnector", Properties: map[string]string{
		"source.cluster.alias": "a", "target.cluster.alias": "b", "topics": "payments", "ssl.key.password": "hunter2",
	}}}
	c.readConnect(t.Context(), f)

	if got := fmt.Sprint(f.DifferingSettings); got != "[{MirrorSourceConnector pay ssl.key.password}]" {
		t.Errorf("differing settings: %s", got)
	}

	const want = "[{orders 0 5 0} {payments 0 7 0}] [{heartbeats [0]} {orders [0]} {payments [0]}]"
	if got := fmt.Sprint(f.ConnectorOffsets.OrZero(), f.AssignedPartitions.OrZero()); got != want {
		t.Errorf("offsets and partitions: %s, want %s", got, want)
	}
	if tasks := f.Tasks.OrZero(); len(tasks) != 2 || tasks[0].Name != "old" || tasks[0].State != "PAUSED" {
		t.Errorf("states: %+v", tasks)
	}
}
