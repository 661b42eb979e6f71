package wire

import (
	"errors"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestSilentClusterIsGivenUpBeforeTheTimeout(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		var addresses []string
		for range 3 {
			l, err := fakekafka.NetworkOf(t).Listen("tcp", "127.0.0.1:0") // connections succeed even without Accept
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			addresses = append(addresses, l.Addr().String())
		}
		c, err := NewClient(Config{Bootstrap: addresses, SilenceLimit: 40 * time.Millisecond, TimeoutHint: "spares the probe",
			Dial: fakekafka.NetworkOf(t).DialContext})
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
	})
}
