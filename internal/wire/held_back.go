package wire

import (
	"math"
	"time"
)

// HeldBack returns how long this client's reads have waited so far for the rate limit, a quota or tiered storage.
func (c *Client) HeldBack() time.Duration { return c.heldBack.total() }

// SpareBytes returns how much can be read at once, and still leave half of what the rate limit has saved up.
func (c *Client) SpareBytes() int64 {
	p := c.pacer
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.bucket.isLimited() {
		return math.MaxInt64
	}
	return int64(max(0, p.bucket.capacity()/2-p.bucket.usedAt(time.Now())))
}

// BytesWithin returns how much the rate limit allows within a time from now.
func (c *Client) BytesWithin(d time.Duration) int64 {
	p := c.pacer
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.bucket.isLimited() {
		return math.MaxInt64
	}
	saved := p.bucket.capacity() - p.bucket.usedAt(time.Now())
	return int64(min(max(0, saved+float64(p.bucket.limit.BytesPerSecond)*d.Seconds()), 1<<62))
}
