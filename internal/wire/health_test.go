package wire

import (
	"context"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const deadBrokerID, deadBrokerAddress = 7, "dead.invalid:9092"

// clientWithDeadBroker returns a client that takes a dead broker for the coordinator of billing and the leader of orders.
// The cluster has replaced that broker only after the client had stopped retrying.
func clientWithDeadBroker(t *testing.T) *Client {
	k := fake(t, kfake.SeedTopics(1, "orders"))
	commit(t, k, "billing", "orders", 640)
	c := open(t, k.ListenAddrs(), func(cfg *Config) {
		cfg.Guard = AllowOffsetWritesGuard()
		cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			if addr == deadBrokerAddress {
				return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
			}
			return fakekafka.NetworkOf(t).DialContext(ctx, network, addr)
		}
	})
	if _, err := c.Metadata(ctx(t), nil); err != nil {
		t.Fatal(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.brokers[deadBrokerID] = deadBrokerAddress
	c.coordinatorIDs["billing"], c.leaders["orders"][0] = deadBrokerID, deadBrokerID
	c.health[deadBrokerAddress] = brokerHealth{failingSince: time.Now().Add(-time.Minute)}
	return c
}

func TestSuccessorOfADeadBrokerIsFound(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		group := clientWithDeadBroker(t).DescribeGroups(ctx(t), []GroupIDAndType{{ID: "billing"}})["billing"]
		if group.Err != nil || group.State != kafka.StateEmpty {
			t.Errorf("reading a group: %+v", group)
		}
		if id, err := clientWithDeadBroker(t).coordinatorOf(ctx(t), "billing", 0); err != nil || id == deadBrokerID {
			t.Errorf("a write goes to broker %d, %v", id, err)
		}
		leaders, failed := clientWithDeadBroker(t).leadersOf(ctx(t), []kafka.TopicPartition{{Topic: "orders"}}, false)
		if len(failed) > 0 || leaders[0] == deadBrokerID {
			t.Errorf("a fetch goes to broker %d, %v", leaders[0], failed)
		}
	})
}

func TestRetriesResumeOnceADeadBrokerHasLeft(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c := clientWithDeadBroker(t)
		if c.shouldRetry(ctx(t), io.EOF, 0, time.Now()) {
			t.Error("every request waits anew for the dead broker")
		}
		if _, err := c.Metadata(ctx(t), nil); err != nil {
			t.Fatal(err)
		}
		if !c.shouldRetry(ctx(t), io.EOF, 0, time.Now()) {
			t.Error("a broken connection to another broker is not retried")
		}
	})
}
