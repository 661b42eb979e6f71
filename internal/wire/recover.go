package wire

import (
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// RecoverFromBrokerFailures lets a long-running process recover from broker failures. It switches away from a failing bootstrap address, and
// closes idle connections if a broker began to fail after since. Call it before each poll of the cluster, with the start time of the
// previous poll.
func (c *Client) RecoverFromBrokerFailures(since time.Time) {
	if c.dropFailedBrokers(since) {
		c.transport.CloseIdleConnections() // idle connections may be dead, and each dead one would cost a request one attempt
	}
}

// dropFailedBrokers switches to the next address if the one in use is failing, and forgets brokers that have left the cluster.
func (c *Client) dropFailedBrokers(since time.Time) (hasNewFailure bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	brokers := slices.Collect(maps.Values(c.brokers))
	if !c.health[c.activeAddr].failingSince.IsZero() {
		all := sorted.Set(slices.Concat(brokers, c.cfg.Bootstrap))
		c.activeAddr = all[(slices.Index(all, c.activeAddr)+1)%len(all)]
	}
	for addr, h := range c.health {
		hasNewFailure = hasNewFailure || h.failingSince.After(since)
		if addr != c.activeAddr && !slices.Contains(brokers, addr) {
			// Retry time is counted from the oldest ongoing failure, so a broker that has left would cut all retries short.
			delete(c.health, addr)
		}
	}
	return hasNewFailure
}
