package compare

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// meteredCluster has records of 8 kB, and counts those that it returns.
type meteredCluster struct {
	*fakeCluster
	fetched atomic.Int64
}

func (c *meteredCluster) Page(ctx context.Context, p kafka.TopicPartition, from int64, bytes int, committed bool, buf records) (records, int64, int64, error) {
	got, next, _, err := c.fakeCluster.Page(ctx, p, from, bytes, committed, buf)
	c.fetched.Add(int64(len(got)))
	return got, next, 8000, err
}

func TestSourceIsFetchedAboutOnce(t *testing.T) {
	all := numbers(0, 10_000)
	for i := 0; i < len(all); i += 10 {
		all[i].Key = 1
	}
	restarted := func() *fakeLog { return logOf(all[:5200], all[5000:]) }
	for name, c := range map[string]struct {
		source, target *fakeLog
		want           string
	}{
		"a restart":               {logOf(all), restarted(), "different [doubled:200 same:10000]"},
		"the source is compacted": {logOf(all).compact(10_000), restarted(), "different [compacted-on-source:1019 doubled:180 same:9001]"},
		"the target is compacted": {logOf(all), logOf(all).compact(10_000), "explained [compacted-on-target:999 same:9001]"},
	} {
		source := &meteredCluster{fakeCluster: &fakeCluster{logs: logs{c.source}, polls: map[int32]int{}}}
		target := &fakeCluster{logs: logs{c.target}, polls: map[int32]int{}}
		got := formatCounts(Run(t.Context(), source, target, []TopicPair{{Partitions: 1, TargetPartitions: 1}}, Options{}).Topics[0])
		if passes := float64(source.fetched.Load()) / float64(len(c.source.records)); got != c.want || passes > 1.1 {
			t.Errorf("%s: %s in %.2f passes, want %s in one", name, got, passes, c.want)
		}
	}
}

func TestKeptPagesShareOneLimit(t *testing.T) {
	var total atomic.Int64
	total.Store(maxKeptRecords - 15)
	kept := keptPages{total: &total}
	kept.add(page{records: numbers(0, 10), next: 10})
	kept.add(page{records: numbers(10, 20), from: 10, next: 20})
	pages := len(kept.between(0, 20))
	if kept.release(); pages != 1 || total.Load() != maxKeptRecords-15 {
		t.Errorf("%d pages were kept, and %d records are left", pages, total.Load())
	}
}
