package collect

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// commitCache keeps the scans of each cluster's __consumer_offsets. All snapshots need the same of that topic, a summary
// of each key, so its records are not kept.
type commitCache struct {
	now       func() time.Time
	mu        sync.Mutex
	byCluster map[*wire.Client]*keptScans
}

type keptScans struct {
	lock        *semaphore.Weighted
	now         func() time.Time
	byPartition map[int32]*commitScan
}

func newKeptScans(now func() time.Time) *keptScans {
	return &keptScans{semaphore.NewWeighted(1), now, map[int32]*commitScan{}}
}

// acquire returns a cluster's scans, for the caller alone until it releases their lock. They are new if the cache is nil,
// or if ctx has ended, which each read will then report.
func (c *commitCache) acquire(ctx context.Context, client *wire.Client) *keptScans {
	if c != nil {
		c.mu.Lock()
		if c.byCluster[client] == nil {
			c.byCluster[client] = newKeptScans(c.now)
		}
		kept := c.byCluster[client]
		c.mu.Unlock()
		if kept.lock.Acquire(ctx, 1) == nil {
			return kept
		}
	}
	unshared := newKeptScans(time.Now)
	unshared.lock.TryAcquire(1)
	return unshared
}

// scan reads the records that are newer than the kept scans. It then reads older ones, if the groups of this snapshot
// justify a larger budget than those of the earlier ones.
func (k *keptScans) scan(ctx context.Context, r *commitReader, partitions []wire.ConsumerOffsetsPartition) []*commitScan {
	scans, continued := make([]*commitScan, len(partitions)), map[int32]*commitScan{}
	for i, p := range partitions {
		s := r.newScan(p, k.now())
		if earlier := k.byPartition[p.ID]; earlier != nil {
			for id := range earlier.records {
				s.records.include(id)
			}
			if !r.hasExpired(earlier, s) && s.canContinue(ctx, r.client, earlier) {
				continued[p.ID], s.floor = earlier, earlier.End
			}
		}
		scans[i] = s
	}
	r.run(ctx, scans)
	for _, s := range scans {
		if earlier := continued[s.ID]; earlier != nil && s.readFrom == earlier.End {
			s.join(earlier)
			r.bytes.Add(earlier.bytes)
			k.byPartition[s.ID] = s
		} else if s.err == nil {
			k.byPartition[s.ID] = s
		}
	}
	r.run(ctx, scans)
	return scans
}

// Compaction leaves the newest record of a key, so it changes the result of a scan in only two ways.
const (
	// It removes tombstones, after delete.retention.ms, which is a day by default.
	maxScanAge = 24 * time.Hour
	// It brings older records within the budget.
	maxUnsuccessfulScanAge = time.Hour
)

func (r *commitReader) hasExpired(earlier, next *commitScan) bool {
	lacksTimes := slices.ContainsFunc(next.Groups, func(id string) bool {
		return r.groups[id] != nil && earlier.records[id] != nil && earlier.records[id].lacksTimesOf(r.groups[id])
	})
	age := next.begun.Sub(earlier.begun).Abs()
	if lacksTimes && !earlier.isComplete() {
		return age >= maxUnsuccessfulScanAge
	}
	return age >= maxScanAge
}

// canContinue reports whether an earlier scan has skipped no record of the requested groups, in a log that has only grown since.
func (s *commitScan) canContinue(ctx context.Context, client *wire.Client, earlier *commitScan) bool {
	hasOnlyGrown := s.TopicID == earlier.TopicID && s.Start == earlier.Start && s.End >= earlier.End
	wasSkipped := func(group string) bool { return earlier.skippedGroups[group] }
	if !hasOnlyGrown || earlier.LeaderEpoch == kafka.NoLeaderEpoch || slices.ContainsFunc(s.Groups, wasSkipped) {
		return false
	}
	if s.LeaderEpoch == earlier.LeaderEpoch {
		return true
	}
	seen := wire.EpochQuery{Topic: offsetsTopic, Partition: s.ID, Epoch: earlier.LeaderEpoch}
	isIntact, err := topiccache.SurvivedElection(ctx, client, seen, earlier.End)
	return err == nil && isIntact
}

// join takes over an earlier scan that ends where this one has arrived. earlier must not be used afterwards.
func (s *commitScan) join(earlier *commitScan) {
	s.records.addOlder(earlier.records)
	maps.Copy(s.skippedGroups, earlier.skippedGroups)
	s.readFrom, s.floor, s.begun = earlier.readFrom, s.Start, earlier.begun
	s.bytes += earlier.bytes
}
