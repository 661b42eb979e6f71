package collect

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestTasksOfDisabledFlow(t *testing.T) {
	const file = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"
	for _, c := range []struct {
		name, setting        string
		hasRun, areWithdrawn bool
		want                 bool
	}{
		{name: "disabled", hasRun: true, want: true},
		{name: "disabled, and restarted since", hasRun: true, areWithdrawn: true},
		{name: "without a worker", setting: "b->a.emit.heartbeats.enabled = false", hasRun: true},
		{name: "enabled", setting: "b->a.enabled = true", hasRun: true},
		{name: "never ran", areWithdrawn: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				a, b := start(t, "a").login(), start(t, "b").login()
				f := mirror(a, b, flowAB(), "a.orders")
				configs := []*kgo.Record{
					stored("connector-MirrorSourceConnector", nil),
					stored("task-MirrorSourceConnector-0", map[string]string{keyAssignedPartitions: "bills-0"}),
					stored("commit-MirrorSourceConnector", nil),
				}
				if c.areWithdrawn {
					configs = append(configs, &kgo.Record{Key: []byte("commit-MirrorSourceConnector"), Value: []byte(`{"tasks":0}`)})
				}
				a.topic("mm2-configs.b.internal", 1, configs...)
				if c.hasRun {
					b.topic("mm2-offset-syncs.a.internal", 1, syncRecord(t, "bills", 0, 0))
				}
				files := []loader.File{{Name: "mm2.properties", Bytes: []byte(file + c.setting)}}
				deployment := loader.Load(files, mm2.Version{}).Items[0].(loader.Dedicated).Deployment
				configured, _ := deployment.Flow("a->b")
				f.Workers = Workers(deployment, configured)

				var requests requestLog
				requests.watch("a", a.Cluster)
				s := TakeSnapshot(t.Context(), Request{
					Clusters: []Cluster{a.open("a", "", nil), b.open("b", "", nil)},
					Flows:    []snapshot.Flow{f}, Files: ConfigFiles{Deployment: deployment}, Now: time.Now,
				})
				workers := s.Flows[0].Workers
				if got := workers[len(workers)-1].HasTasksOfDisabledFlow; got != c.want {
					t.Errorf("has tasks = %t, want %t", got, c.want)
				}
				if !c.hasRun && requests.first("a Fetch mm2-configs.b.internal") >= 0 {
					t.Error("the config topic of a flow that never ran was read")
				}
			})
		})
	}
}
