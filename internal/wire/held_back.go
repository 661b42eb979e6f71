package wire

import "time"

// HeldBack returns how long this client's reads have waited so far for the rate limit, a quota or tiered storage.
func (c *Client) HeldBack() time.Duration { return c.heldBack.total() }
