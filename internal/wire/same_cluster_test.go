package wire

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// site starts a cluster whose broker id and topic are those of every other site.
func site(t *testing.T, id string) (cluster *kfake.Cluster, addr string) {
	cluster = fake(t, kfake.NumBrokers(1), kfake.ClusterID(id), kfake.SeedTopics(1, "orders"))
	return cluster, cluster.ListenAddrs()[0]
}

func readOrdersEnd(t *testing.T, c *Client) error {
	return c.ListOffsets(ctx(t), []ListOffsetsQuery{{Topic: "orders", Timestamp: LatestTimestamp}})[0].Err
}

func TestAdvertisedAddressOfAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		_, production := site(t, "production")
		_, standby := site(t, "standby")
		c := open(t, []string{"tunnel:9092"}, func(cfg *Config) {
			cfg.AddressMap = map[string]string{"tunnel:9092": production, production: standby}
		})
		cause := "broker 0 advertises " + production + " (mapped to " + standby + "), which leads to another cluster: " +
			"its id is standby, but tunnel:9092 reported production"
		for range 2 {
			e, ok := errors.AsType[*InitialConnectionError](c.Connect(ctx(t)))
			if !ok || e.Code != ConnectUnreachable || e.Cause != cause || !strings.Contains(e.Fix, "advertised.listeners of broker 0") {
				t.Fatalf("Connect: %v", e)
			}
		}
		if err := readOrdersEnd(t, c); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("the other site answered: %v", err)
		}
	})
}

func TestEveryNewConnectionIsChecked(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		_, production := site(t, "production")
		other, standby := site(t, "standby")
		other.ControlKey(int16(kmsg.OffsetCommit), func(kmsg.Request) (kmsg.Response, error, bool) {
			t.Error("the other site got the commit")
			return nil, nil, false
		})
		var route atomic.Value
		c := open(t, []string{production}, func(cfg *Config) {
			cfg.Guard = AllowOffsetWritesGuard()
			cfg.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
				return fakekafka.NetworkOf(t).DialContext(ctx, network, route.Load().(string))
			}
		})
		reconnectTo := func(addr string) {
			c.background.Wait()
			route.Store(addr)
			c.transport.CloseIdleConnections()
		}
		reconnectTo(production)
		if err := readOrdersEnd(t, c); err != nil {
			t.Fatal(err)
		}

		reconnectTo(standby)
		const cause = "led to cluster production, and now leads to standby"
		commit := kmsg.NewPtrOffsetCommitRequest()
		commit.Group = "billing"
		_, writeErr := c.request(ctx(t), node{0, production}, commit)
		for what, err := range map[string]error{"read": readOrdersEnd(t, c), "write": writeErr, "Connect": c.Connect(ctx(t))} {
			if err == nil || !strings.Contains(err.Error(), cause) || errors.As(err, new(noResponseError)) {
				t.Errorf("%s: %v", what, err)
			}
		}

		route.Store(production)
		if err := readOrdersEnd(t, c); err != nil {
			t.Errorf("after the address was corrected: %v", err)
		}
	})
}

func TestClusterCheckAddsNoRoundTripToARead(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		_, addr := site(t, "production")
		c := open(t, []string{addr}, nil)
		broker := node{0, addr}
		if _, err := c.apiVersions(ctx(t), broker); err != nil {
			t.Fatal(err)
		}
		near, far := net.Pipe()
		defer near.Close()
		m := &rawExchange{ctx: ctx(t), client: c, broker: broker, req: kmsg.NewPtrListGroupsRequest(), progress: func() {}}
		go m.exchangeOn(&brokerConn{Conn: near})
		context.AfterFunc(ctx(t), func() { far.Close() })
		for _, want := range []kmsg.Key{kmsg.Metadata, kmsg.ListGroups} { // both arrive, although nothing is answered
			var size [4]byte
			io.ReadFull(far, size[:])
			request := make([]byte, max(2, size[3]))
			if _, err := io.ReadFull(far, request); err != nil || kmsg.Key(request[1]) != want {
				t.Fatalf("got API key %d and %v, want %s", request[1], err, want.Name())
			}
		}
	})
}
