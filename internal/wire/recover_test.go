package wire

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestClientSurvivesLossOfBootstrapBroker(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(2))
		first := k.ListenAddrs()[0]
		c := open(t, []string{first}, nil)
		ask := func() error {
			_, err := c.Metadata(ctx(t), []string{})
			return err
		}
		if err := ask(); err != nil {
			t.Fatal(err)
		}
		if err := k.RemoveNode(0); err != nil {
			t.Fatal(err)
		}
		c.mu.Lock()
		c.health[first] = brokerHealth{failingSince: time.Now().Add(-time.Hour)}
		c.mu.Unlock()
		for range 2 {
			c.RecoverFromBrokerFailures(time.Time{})
			if err := ask(); err != nil {
				t.Fatal(err)
			}
		}
		if since := c.failingSince(); !since.IsZero() {
			t.Errorf("a broker that has left still counts as failing, since %v", since)
		}
	})
}
