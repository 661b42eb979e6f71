package wire

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// cuttableConn behaves like a connection that its peer has closed, once isCut says so.
type cuttableConn struct {
	net.Conn
	isCut      func() bool
	lostWrites *atomic.Int32
}

func (c cuttableConn) Write(b []byte) (int, error) {
	if c.isCut() {
		c.lostWrites.Add(1)
		return 0, io.EOF
	}
	return c.Conn.Write(b)
}

func TestClosedPoolCostsOneRetry(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		var cuts, lostWrites, dials atomic.Int32
		c := open(t, fake(t, kfake.NumBrokers(1)).ListenAddrs(), func(cfg *Config) {
			cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				dials.Add(1)
				conn, err := fakekafka.NetworkOf(t).DialContext(ctx, network, addr)
				before := cuts.Load()
				return cuttableConn{conn, func() bool { return cuts.Load() > before }, &lostWrites}, err
			}
		})
		if err := c.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.background.Wait() // for the spare connections
		pooled := dials.Load()
		time.Sleep(time.Second) // the connections are older than the failure
		cuts.Add(1)
		if _, err := c.Metadata(t.Context(), []string{"any"}); err != nil || lostWrites.Load() != 1 {
			t.Errorf("%d requests were sent on the %d closed connections, want 1; %v", lostWrites.Load(), pooled, err)
		}
	})
}
