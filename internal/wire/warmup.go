package wire

import (
	"context"
	"io"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"
)

// warmConnections is how many connections Client opens in advance, so that concurrent requests need not wait for TCP, TLS and SASL setup.
const warmConnections = 4

// warmIAMConnections is how many connections are opened in advance with AWS_MSK_IAM. It stays below the 4 logins a
// second that Amazon MSK's smallest brokers allow for all their clients together.
const warmIAMConnections = 2

// noopMessage sends nothing. Its only effect is to leave an open connection in the transport's pool.
type noopMessage struct{}

func (noopMessage) ApiKey() protocol.ApiKey                 { return protocol.ApiVersions }
func (noopMessage) Required(map[protocol.ApiKey]int16) bool { return true }
func (noopMessage) Broker(protocol.Cluster) (protocol.Broker, error) {
	return protocol.Broker{ID: -1}, nil
}
func (noopMessage) RawExchange(io.ReadWriter) (protocol.Message, error) { return noopMessage{}, nil }

func (c *Client) openSpareConnections(addr string) {
	spare := warmConnections
	if c.saslMechanismName() == "AWS_MSK_IAM" {
		spare = warmIAMConnections
	}
	for range spare {
		c.goBackground(func(ctx context.Context) { _, _ = c.transport.RoundTrip(ctx, kafkago.TCP(addr), noopMessage{}) })
	}
}

func (c *Client) goBackground(f func(context.Context)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return
	}
	c.background.Go(func() {
		f(c.backgroundCtx)
	})
}
