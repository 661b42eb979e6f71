package wire

import (
	"context"
	"net"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

func TestBrokerOfAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	production := fake(t, kfake.NumBrokers(1), kfake.ClusterID("production"), kfake.SeedTopics(1, "orders")).ListenAddrs()[0]
	standby := fake(t, kfake.NumBrokers(1), kfake.ClusterID("standby"), kfake.SeedTopics(1, "orders")).ListenAddrs()[0]
	routes := map[string]string{"tunnel:9092": production, production: standby} // the advertised name leads to the other site
	c := open(t, []string{"tunnel:9092"}, func(cfg *Config) {
		cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, routes[addr])
		}
	})
	if err := c.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	err := c.ListOffsets(t.Context(), []ListOffsetsQuery{{Topic: "orders", Timestamp: LatestTimestamp}})[0].Err
	if err == nil || !strings.Contains(err.Error(), "leads to the cluster with the id standby, but tunnel:9092 to production") {
		t.Errorf("the other site answered: %v", err)
	}
}
