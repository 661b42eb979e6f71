package wire

import (
	"errors"
	"io"
	"maps"
	"net"
	"syscall"
	"time"
)

type brokerHealth struct {
	lastResponse time.Time
	failingSince time.Time // first failure since the last response; zero if healthy
	timedOutAt   time.Time // time of the last timeout during which the broker answered no request at all; zero if healthy
	brokenAt     time.Time // when a connection was last found closed; zero if never
}

// recheckTimeout is the short timeout for retrying an unresponsive address; a recovered broker responds at once.
const recheckTimeout = 2 * time.Second

func (c *Client) recordOutcome(addr string, begun time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.health[addr]
	if err == nil {
		c.health[addr] = brokerHealth{lastResponse: time.Now(), brokenAt: h.brokenAt}
		return
	}
	if isConnectionBroken(err) {
		h.brokenAt = time.Now()
	}
	if h.failingSince.IsZero() {
		h.failingSince = time.Now()
	}
	if isTimeout(err) && h.lastResponse.Before(begun) { // a broker that answered another request meanwhile is not marked as unresponsive
		h.timedOutAt = time.Now()
	}
	c.health[addr] = h
}

func isConnectionBroken(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// errStaleConnection makes the transport discard a pooled connection that was idle when another connection to the same
// broker broke. A restart of the broker or of a port forward closes all connections. Trying each of them would cost one
// more retry with a longer pause, or leave the outcome of a write unknown.
var errStaleConnection = errors.New("the connection was probably closed while idle")

func (c *Client) brokenAt(addr string) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.health[addr].brokenAt
}

func isTimeout(err error) bool {
	var ne net.Error
	return errors.Is(err, errNoProgress) || errors.As(err, &ne) && ne.Timeout()
}

// isInService reports whether a cached leader or coordinator may be used without a lookup. Requests to a broker that has been
// failing for long are not retried, so only a lookup before the first attempt finds its successor. The caller holds c.mu.
func (c *Client) isInService(broker int32) bool {
	addr, isListed := c.brokers[broker]
	return isListed && c.health[addr].failingSince.IsZero()
}

// failingSince returns the earliest start of an ongoing failure, or zero if there is none. A broker that has left the
// cluster does not count: it gets no more requests, so its failure would never end.
func (c *Client) failingSince() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	addrs := maps.Values(c.brokers)
	if hasNoMetadataYet := len(c.brokers) == 0; hasNoMetadataYet {
		addrs = maps.Keys(c.health)
	}
	var oldest time.Time
	for addr := range addrs {
		if since := c.health[addr].failingSince; !since.IsZero() && (oldest.IsZero() || since.Before(oldest)) {
			oldest = since
		}
	}
	return oldest
}

// timeoutFor returns the no-progress timeout for a request to addr, or 0 to skip the address. After a timeout the address is skipped for
// one timeout period and then retried with recheckTimeout.
func (c *Client) timeoutFor(addr string) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.health[addr]
	switch {
	case !h.timedOutAt.IsZero() && time.Since(h.timedOutAt) < c.timeout && !c.keepsAsking.Load():
		return 0
	case !h.timedOutAt.IsZero(), !h.failingSince.IsZero() && time.Since(h.failingSince) > c.retryWindow:
		return min(c.timeout, recheckTimeout)
	}
	return c.timeout
}
