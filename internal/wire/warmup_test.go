package wire

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// The network in memory connects at once, as a tunnel does.
func TestEachSpareConnectionIsANewOne(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		var dials atomic.Int32
		c := open(t, fake(t, kfake.NumBrokers(1)).ListenAddrs(), func(cfg *Config) {
			cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				dials.Add(1)
				return fakekafka.NetworkOf(t).DialContext(ctx, network, addr)
			}
		})
		if err := c.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.background.Wait()
		if got := dials.Load(); got < warmConnections {
			t.Errorf("%d connections were opened, want at least %d", got, warmConnections)
		}
	})
}
