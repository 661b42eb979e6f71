package read

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

func startCluster(t *testing.T) (*kfake.Cluster, *Cluster) {
	k := fakekafka.Start(t, kfake.SeedTopics(200, "enriched", "orders"))
	client, err := wire.NewClient(wire.Config{Bootstrap: k.ListenAddrs(), Timeout: pace.Patience, Alias: "a"})
	must(t, err)
	t.Cleanup(client.Close)
	return k, NewCluster("a", client)
}

func TestOpenTransactionIsObserved(t *testing.T) {
	k, c := startCluster(t)
	producer, err := kgo.NewClient(kgo.SeedBrokers(k.ListenAddrs()...), kgo.TransactionalID("billing"))
	must(t, err)
	defer producer.Close()
	must(t, producer.BeginTransaction())
	must(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
	if _, open, err := c.LogEnds(t.Context(), words("enriched orders")); err != nil || !slices.Equal(open, words("orders")) {
		t.Error(open, err)
	}
}
