package wire

import "fmt"

// LostError is the answer to every request for a cluster that mm2doctor does not contact.
type LostError struct{ Alias string }

func (e *LostError) Error() string {
	return fmt.Sprintf("cluster %q is assumed lost and was not contacted", e.Alias)
}

// NewLostClient returns a client that fails every request at once, and opens no connection. Code that does not expect a lost
// cluster then gets an error, as from any other failed read.
func NewLostClient(alias string) *Client {
	c, _ := NewClient(Config{Alias: alias, Bootstrap: []string{"lost.invalid:9092"}}) // only an address can be invalid
	c.isLost = true
	return c
}

// IsLost reports whether the client is one of NewLostClient.
func (c *Client) IsLost() bool { return c.isLost }

// KeepAsking makes the client try a broker that has let a request time out again at once, with a short timeout. Otherwise it
// skips that broker for a while, and one optional request that hangs would fail the required ones after it. A read that has
// timed out keeps the short timeout until it succeeds.
func (c *Client) KeepAsking() { c.keepsAsking.Store(true) }
