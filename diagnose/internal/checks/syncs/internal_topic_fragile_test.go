package syncs

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestFragileStorageTopicIsFoundUnderAnyName(t *testing.T) {
	const base = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"
	for _, c := range []struct {
		line, topic string
		isOfWorker  bool
	}{
		{"", "mm2-configs.a.internal", true},
		{"config.storage.topic = own", "own", true},
		{"b.offset.storage.topic = own", "own", true},
		{"status.storage.topic = own ", "own", true},
		{"config.storage.topic = own", "mm2-configs.a.internal", false},
	} {
		deployment, err := conf.ParseMM2Properties("mm2.properties", []byte(base+c.line), mm2.Version{})
		if err != nil {
			t.Fatal(err)
		}
		configured, _ := deployment.Flow("a->b")
		target := snapshot.Cluster{
			Alias:   "b",
			Brokers: snapshot.KnownFact([]snapshot.Broker{{ID: 0}, {ID: 1}, {ID: 2}}),
			Topics:  snapshot.KnownFact([]snapshot.Topic{{Name: c.topic, Partitions: []snapshot.Partition{{Replicas: 1, ISR: 1}}}}),
		}
		s := &snapshot.Snapshot{Clusters: []snapshot.Cluster{target}, Flows: []snapshot.Flow{collect.FlowFromConfig(configured, "mm2.properties")}}
		found, _ := findFragileTopics(flow.NewModel(s).Flows[0]).(singleReplicaTopics)
		if isReported := len(found) == 1 && found[0].Name == c.topic; isReported != c.isOfWorker {
			t.Errorf("with %q and one replica of %s: found %v", c.line, c.topic, found)
		}
	}
}
