package collect

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

func failoverCollector(slow *SlowReads) *collector {
	return &collector{Request: Request{SlowReads: slow, Clusters: []Cluster{{Alias: "a", ConnectFailure: &snapshot.ConnectionFailure{}}}}}
}

func TestExplanatoryReadsShareTheirTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		timeOf := func(c *collector, what string, takes time.Duration) time.Duration {
			began := time.Now()
			c.explanatory(t.Context(), what, func(ctx context.Context) {
				select {
				case <-ctx.Done():
				case <-time.After(takes):
				}
			})
			return time.Since(began)
		}
		slow := new(SlowReads)
		first, second := failoverCollector(slow), failoverCollector(slow)
		for _, c := range []struct {
			name      string
			got, want time.Duration
		}{
			{"a quick read", timeOf(first, "settings", time.Second), time.Second},
			{"a read that hangs", timeOf(first, "ACLs", time.Hour), 3 * time.Second},
			{"a read after it", timeOf(first, "quotas", time.Second), 0},
			{"the same read in the next snapshot", timeOf(second, "ACLs", time.Hour), 0},
			{"the later read in the next snapshot", timeOf(second, "quotas", time.Second), time.Second},
			{"a read without a lost cluster", timeOf(&collector{}, "ACLs", time.Hour), time.Hour},
		} {
			if c.got != c.want {
				t.Errorf("%s took %s, want %s", c.name, c.got, c.want)
			}
		}
	})
}

func TestAPanicInAnOptionalReadBecomesAFailedRead(t *testing.T) {
	c := failoverCollector(nil)
	c.clusters = []*cluster{{}}
	c.explanatory(t.Context(), "the client quotas", func(context.Context) {
		c.eachCluster(func(*cluster) { panic(task.PlantedPanic("planted")) })
	})
	const want = "the client quotas: a bug in mm2doctor (planted, at internal/collect/optional_reads_test.go:"
	if len(c.failedReads) != 1 || !strings.HasPrefix(c.failedReads[0].String(), want) {
		t.Errorf("failed reads: %v, want one that begins with %q", c.failedReads, want)
	}
}
