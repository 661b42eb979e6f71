// Package compare checks that every record of a source topic is in the target topic, exactly once and in order.
//
// Each source partition is read side by side with its target partition, and equal records are paired and discarded (align.go). Unpaired
// records are sorted, on disk if necessary, and joined across the whole topic (join.go), so no count depends on the size of the look-ahead
// window. Parts of the source are read again to explain the remainder (duplicates.go, compaction.go), and whatever is left is classified
// (classify.go).
//
// The package reads through the Cluster interface and contains no Kafka client or text layout. Anything unread or ambiguous makes the
// result inconclusive; it never counts as a match.
package compare

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/compare/spill"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// Cluster reads the partitions of the source or target cluster. It must be safe for concurrent use.
type Cluster interface {
	// Describe returns the cluster ID and the topic's partition count, which is 0 if the topic does not exist.
	Describe(ctx context.Context, topic string) (cluster string, partitions int, _ error)
	Bounds(ctx context.Context, p kafka.TopicPartition) (search.Bounds, error)
	// OffsetAt returns the first offset with a timestamp at or after ms, or -1.
	OffsetAt(ctx context.Context, p kafka.TopicPartition, ms int64) (int64, error)
	// Page makes one fetch of the given size and appends the records in [from, next) to buf, as far as its capacity allows. If committed is
	// set, it flags aborted records. recordBytes is the average compressed size of the fetched records, or 0 if there were none.
	Page(ctx context.Context, p kafka.TopicPartition, from int64, bytes int, committed bool, buf []search.Record) (_ []search.Record, next, recordBytes int64, _ error)
}

type Options struct {
	Fields       search.RecordFields // record fields to compare; 0 means all
	Since        int64               // start timestamp, Unix ms; 0 means all records
	SampleBlocks int                 // number of blocks to sample per topic; 0 reads all records
	Seed         uint64
	Wait         time.Duration  // how long to wait for replication to catch up, from the start of the comparison
	Allow        []RecordStatus // differences that are reported but do not fail the comparison
	// EndsAtMove has, by topic and partition, the target's log end offsets when the topic's producers moved there. Target-only
	// records from these offsets on are expected.
	EndsAtMove   map[string][]int64
	MaxTempBytes int64
	Shard        Shard
	Progress     func(string) // may be nil; never called concurrently

	window, rowsInMemory int // only tests override the defaults
}

const (
	defaultWindow       = 8192 // how many records to look ahead, on each cluster, for the next matching pair
	defaultRowsInMemory = 32768
	pollEvery           = 200 * time.Millisecond
)

// sharedState holds the options, clusters and resource limits that all topics of one call of Run share.
type sharedState struct {
	Options
	source, target Cluster
	space          *spill.Limits
	limits         limits
	keptRecords    atomic.Int64
	waitUntil      time.Time
}

// Run compares each source topic with its target topic, covering the records that are on the source when it starts. Errors are reported in
// the topic's InconclusiveReasons.
func Run(ctx context.Context, source, target Cluster, pairs []TopicPair, o Options) *Report {
	o.window, o.rowsInMemory = cmp.Or(o.window, defaultWindow), cmp.Or(o.rowsInMemory, defaultRowsInMemory)
	s := &sharedState{Options: o, limits: newLimits(o.rowsInMemory),
		space: &spill.Limits{MaxDiskBytes: o.MaxTempBytes, MaxRowsInMemory: o.rowsInMemory, MaxTotalRows: maxUnpairedRows}}
	s.source, s.target = sharedCluster{source, ctx, s.limits.fetches}, sharedCluster{target, ctx, s.limits.fetches}
	var topics []*topic
	var partitions []*partition
	partitionCounts := map[string]int{}
	for _, pair := range pairs {
		t := s.newTopic(pair)
		partitionCounts[t.Topic] = len(t.partitions)
		if len(t.share) > 0 || o.Shard.owns(t.Topic, 0) { // a skipped topic has no partitions, but one shard must report it
			topics, partitions = append(topics, t), append(partitions, t.partitions...)
		}
	}
	inParallel(s.limits.lookups, partitions, unitWeight, func(p *partition) { p.fetchSourceRange(ctx, o.Since) })
	s.waitUntil = time.Now().Add(o.Wait)
	for _, t := range topics {
		t.addPlannedOffsets(t.share)
	}
	defer s.showProgress(topics)()
	inParallel(s.limits.topics, topics, (*topic).estimatedMemoryBytes, func(t *topic) {
		t.compare(ctx)
		if t.needsOtherPartitions() {
			t.addPlannedOffsets(t.partitions)
			t.compareWholeTopic(ctx)
		}
		t.readOffsets.Store(t.plannedOffsets.Load())
	})
	return s.report(topics, partitionCounts)
}

// pause sleeps briefly to let replication catch up. It returns false once Options.Wait has expired.
func (s *sharedState) pause(ctx context.Context) bool {
	left := time.Until(s.waitUntil)
	select {
	case <-ctx.Done():
		return false
	case <-time.After(min(left, pollEvery)):
		return left > 0
	}
}
