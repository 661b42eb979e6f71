package compare

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

const roundTrip = 80 * time.Millisecond

// distantCluster generates equal partitions, in batches, and takes a round trip for each call.
type distantCluster struct {
	offsets, batchRecords, recordBytes int64

	mu                 sync.Mutex
	contexts           map[context.Context]bool
	fetches            int
	inFlight, mostHeld int64 // bytes requested, plus those of the page buffers
}

func (c *distantCluster) Describe(context.Context, string) (string, int, error) { return "", 0, nil }

func (c *distantCluster) OffsetAt(context.Context, kafka.TopicPartition, int64) (int64, error) {
	return 0, nil
}

func (c *distantCluster) Bounds(context.Context, kafka.TopicPartition) (search.Bounds, error) {
	time.Sleep(roundTrip)
	return search.Bounds{LastStable: c.offsets, End: c.offsets}, nil
}

func (c *distantCluster) Page(ctx context.Context, _ kafka.TopicPartition, from int64, bytes int, _ bool, buf records) (records, int64, int64, error) {
	held := int64(bytes) + int64(cap(buf))*pageRecordBytes
	c.mu.Lock()
	c.contexts[ctx], c.fetches, c.inFlight = true, c.fetches+1, c.inFlight+held
	c.mostHeld = max(c.mostHeld, c.inFlight)
	c.mu.Unlock()
	time.Sleep(roundTrip)
	batches := max(1, int64(bytes)/(c.batchRecords*c.recordBytes))
	next := min((from/c.batchRecords+batches)*c.batchRecords, c.offsets)
	for n := from; n < next && len(buf) < cap(buf); n++ {
		buf = append(buf, search.Record{Offset: n, Key: uint64(n), Time: epoch})
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inFlight -= held
	return buf, next, c.recordBytes, nil
}

func TestConcurrentReadsShareRoundTripsWithinTheMemoryLimit(t *testing.T) {
	for name, c := range map[string]struct {
		topics, partitions                 int
		offsets, batchRecords, recordBytes int64
		maxRoundTrips, maxFetches          int
	}{
		"many partitions":     {100, 6, 2000, 80, 200, 25, 1300},
		"many topics":         {600, 1, 100, 10, 200, 20, 1800},
		"huge partitions":     {1, 2, 200_000, 80, 200, 50, 165},
		"large batches":       {5, 6, 40_000, 20_000, 20, 40, 190},
		"batches above limit": {1, 4, 100_000, 100_000, 1, 15, 33},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := &distantCluster{offsets: c.offsets, batchRecords: c.batchRecords, recordBytes: c.recordBytes, contexts: map[context.Context]bool{}}
			var pairs []TopicPair
			for i := range c.topics {
				pairs = append(pairs, TopicPair{Topic: fmt.Sprint(i), Partitions: c.partitions, TargetPartitions: c.partitions})
			}
			begun := time.Now()
			got := Run(t.Context(), cluster, cluster, pairs, Options{})
			if got.Verdict != VerdictComplete || got.Counts[Same] != int64(c.topics*c.partitions)*c.offsets {
				t.Errorf("%s: %s %v", name, got.Verdict, got.Counts)
			}
			trips := int(time.Since(begun) / roundTrip)
			t.Logf("%s: %d round trips, %d fetches, %d MB", name, trips, cluster.fetches, cluster.mostHeld>>20)
			if trips > c.maxRoundTrips || cluster.fetches > c.maxFetches || cluster.mostHeld > 80<<20 || len(cluster.contexts) != 1 {
				t.Errorf("%s: too many round trips, fetches or bytes, or %d contexts instead of one", name, len(cluster.contexts))
			}
		})
	}
}

func TestProgressEstimatesTheTimeLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := &distantCluster{offsets: 20_000, batchRecords: 100, recordBytes: 1 << 20 / 1000, contexts: map[context.Context]bool{}}
		var lines []string
		Run(t.Context(), cluster, cluster, []TopicPair{{Partitions: 1, TargetPartitions: 1}}, Options{Progress: func(s string) { lines = append(lines, s) }})
		want := `["comparing: 45%, about 1s left"]` // three round trips to begin, then nine pages of 1000 records in the first second
		if got := fmt.Sprintf("%q", lines); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	})
}
