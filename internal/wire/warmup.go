package wire

import (
	"context"
	"io"
	"sync"
	"sync/atomic"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// warmConnections is how many connections Client opens in advance, so that concurrent requests need not wait for TCP, TLS and SASL setup.
// With the first connection, they carry the widest step of a diagnosis: five requests for log offsets, beside one for topic settings.
const warmConnections = 5

// warmIAMConnections is how many connections are opened in advance with AWS_MSK_IAM. It stays below the 4 logins a
// second that Amazon MSK's smallest brokers allow for all their clients together.
const warmIAMConnections = 2

// noopMessage sends nothing. Its only effect is to leave an open connection in the transport's pool.
type noopMessage struct {
	onConnected func() // the connection stays out of the pool until this returns
}

func (noopMessage) ApiKey() protocol.ApiKey                 { return protocol.ApiVersions }
func (noopMessage) Required(map[protocol.ApiKey]int16) bool { return true }
func (noopMessage) Broker(protocol.Cluster) (protocol.Broker, error) {
	return protocol.Broker{ID: -1}, nil
}

func (m noopMessage) RawExchange(io.ReadWriter) (protocol.Message, error) {
	m.onConnected()
	return m, nil
}

// openSpareConnections holds each connection until every attempt has one or has failed. A tunnel or a load balancer accepts a
// connection at once, so the attempts would otherwise take turns on the same one, and leave the pool short.
func (c *Client) openSpareConnections(addr string) {
	spare := warmConnections
	if c.saslMechanismName() == "AWS_MSK_IAM" {
		spare = warmIAMConnections
	}
	c.goBackground(func(ctx context.Context) {
		var attempts task.Group
		var settled atomic.Int32
		allSettled := make(chan struct{})
		for range spare {
			attempts.Go(func() {
				settle := sync.OnceFunc(func() {
					if int(settled.Add(1)) == spare {
						close(allSettled)
					}
				})
				defer settle()
				hold := func() {
					settle()
					<-allSettled
				}
				_, _ = c.transport.RoundTrip(ctx, kafkago.TCP(addr), noopMessage{onConnected: hold})
			})
		}
		attempts.Wait()
	})
}

func (c *Client) goBackground(f func(context.Context)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return
	}
	c.background.Go(func() {
		task.Catch(func() { f(c.backgroundCtx) }) // it only saves time, and a later request does the same work again
	})
}
