package collect

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// A worker answers requests for tasks, configurations and offsets on its herder's thread, which hangs while the worker's own
// Kafka cluster is gone. That is so for the return flow's worker in each later failover. States come from a cache, and stay readable.

// herderRetryAfter is how long requests to a herder that has hung get only a short timeout.
const herderRetryAfter = 2 * time.Minute

func needsHerder(path string) bool {
	return strings.HasPrefix(path, "/connectors/") && !strings.HasSuffix(path, "/status")
}

// getOnce tries each worker until one succeeds. It waits the whole timeout for a hanging herder or worker only once.
func (c *ConnectClient) getOnce(ctx context.Context, path string, into any) (secret.URL, error) {
	hc, isForHerder := *c.client(), needsHerder(path)
	c.mu.Lock()
	hasHung := isForHerder && time.Since(c.herderHungAt) < herderRetryAfter || time.Since(c.allHungAt) < herderRetryAfter
	c.mu.Unlock()
	if hasHung {
		hc.Timeout /= 15 // a second by default
	}
	worker, err := c.tryWorkers(ctx, &hc, path, into)

	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		c.allHungAt = time.Time{}
	}
	switch {
	case !isForHerder:
	case err == nil:
		c.herderHungAt = time.Time{}
	case !hasHung && ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded):
		c.herderHungAt = time.Now()
	}
	return worker, err
}
