package mm2log

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestFailedConnectionNamesItsCluster(t *testing.T) {
	f := flow.NewModel(flows.JustStarted(t, flows.Minute)).Flows[0]
	for _, tc := range []struct {
		logged snapshot.LogError
		want   string
	}{
		{snapshot.LogError{Cause: "disconnected", Client: mm2.ReplicationConsumer}, `on cluster "a"`},
		{snapshot.LogError{Cause: "disconnected", Client: mm2.TaskProducer}, `on cluster "b"`},
		{snapshot.LogError{Cause: "disconnected", Client: mm2.TaskProducer, Broker: "k1:9092"}, "broker k1:9092"},
		{snapshot.LogError{Cause: "disconnected"}, ""},
	} {
		g := groupByCause([]snapshot.LogError{tc.logged}, func(snapshot.LogError) bool { return false })[0]
		if got := g.names(f); got != tc.want {
			t.Errorf("%+v: %q, want %q", tc.logged, got, tc.want)
		}
	}
}
