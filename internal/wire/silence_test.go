package wire

import (
	"errors"
	"net"
	"testing"
	"time"
)

func TestSilentClusterIsGivenUpBeforeTheTimeout(t *testing.T) {
	t.Parallel()
	var addresses []string
	for range 3 {
		l, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts the connections
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		addresses = append(addresses, l.Addr().String())
	}
	c, err := NewClient(Config{Bootstrap: addresses, SilenceLimit: 40 * time.Millisecond, TimeoutHint: "spares the probe"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	began := time.Now()
	for range 2 {
		if err := c.Connect(t.Context()); !errors.Is(err, errNoProgress) || time.Since(began) > 10*time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	}
}
