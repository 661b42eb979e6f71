package wire

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// silenceWatch finds out, once, whether a cluster sends nothing at all, as behind a load balancer without backends. A
// login or the metadata of a large cluster can take long, so it asks for ApiVersions, which needs neither.
type silenceWatch struct {
	start sync.Once
	found context.Context // ends if the cluster is silent
}

// onSilence calls giveUp if the cluster is found silent before stop is called.
func (c *Client) onSilence(giveUp func()) (stop func() bool) {
	c.silence.start.Do(func() {
		found, report := context.WithCancel(context.Background())
		c.silence.found = found
		c.goBackground(func(ctx context.Context) {
			if c.cfg.SilenceLimit > 0 && c.isSilent(ctx) {
				for _, addr := range c.cfg.Bootstrap {
					c.recordOutcome(addr, time.Now(), errNoProgress)
				}
				report()
			}
		})
	})
	if c.silence.found.Err() != nil { // it may have come back since
		return func() bool { return false }
	}
	return context.AfterFunc(c.silence.found, giveUp)
}

func (c *Client) isSilent(ctx context.Context) bool {
	headStart := c.cfg.SilenceLimit / 4 // so that a healthy cluster is not probed
	select {
	case <-ctx.Done():
		return false
	case <-time.After(headStart):
	}
	if c.hasHadResponse() {
		return false
	}
	var silent atomic.Int64
	var wg task.Group
	for _, addr := range c.cfg.Bootstrap {
		wg.Go(func() {
			if c.sendsNothing(ctx, addr, c.cfg.SilenceLimit-headStart) {
				silent.Add(1)
			}
		})
	}
	wg.Wait()
	return int(silent.Load()) == len(c.cfg.Bootstrap) && !c.hasHadResponse()
}

func (c *Client) sendsNothing(ctx context.Context, addr string, wait time.Duration) bool {
	dialing, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	conn, err := c.dial(dialing, "tcp", addr)
	if err != nil {
		return isTimeout(err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	head, err := c.probeRequest(conn, addr, wait, kmsg.NewPtrApiVersionsRequest(), kmsg.NewPtrApiVersionsResponse())
	return len(head) == 0 && isTimeout(err)
}

func (c *Client) hasHadResponse() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.health {
		if !h.lastResponse.IsZero() {
			return true
		}
	}
	return false
}
