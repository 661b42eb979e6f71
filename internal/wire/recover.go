package wire

import (
	"maps"
	"slices"
	"time"
)

// Recover is for a service, between two rounds of which the first began at since. A command that ends may give up on a broker; a
// service has to go on without it, and to take it up again.
func (c *Client) Recover(since time.Time) {
	if c.leaveFailed(since) {
		c.transport.CloseIdleConnections() // each dead one would cost a try of its own
	}
}

// leaveFailed sends general questions to the next address if the one in use fails, and forgets brokers that have left the cluster.
func (c *Client) leaveFailed(since time.Time) (hasNewFailure bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	brokers := slices.Collect(maps.Values(c.brokers))
	if !c.health[c.home].failing.IsZero() {
		all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(brokers, c.cfg.Bootstrap))))
		c.home = all[(slices.Index(all, c.home)+1)%len(all)]
	}
	for addr, h := range c.health {
		hasNewFailure = hasNewFailure || h.failing.After(since)
		if addr != c.home && !slices.Contains(brokers, addr) {
			delete(c.health, addr) // its failure would use up the patience with all others
		}
	}
	return hasNewFailure
}
