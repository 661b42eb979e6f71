package fetch

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

const (
	// maxCheckpointRecords is how many of the newest checkpoints are searched for a surplus, which is about 25 MB.
	maxCheckpointRecords = 250_000
	// maxSurplusBytes is how much is read to settle surpluses, in all partitions together.
	maxSurplusBytes = 64 << 20
)

// findRises reads the checkpoints that a snapshot leaves out: those before each group's newest.
func (l *locator) findRises(ctx context.Context, searches []*signSearch) {
	byTopic := map[planner.CheckpointsRef][]*signSearch{}
	for _, s := range searches {
		if ref := s.syncs.Checkpoints; ref.Topic != "" && !s.syncs.Topics.IgnoresTargetOnly {
			byTopic[ref] = append(byTopic[ref], s)
		}
	}
	for ref, searches := range byTopic {
		finders := map[kafka.TopicPartition]*account.RiseFinder{}
		for _, s := range searches {
			finders[s.to.TopicPartition] = &account.RiseFinder{Log: s.listing.Log}
		}
		err := l.readCheckpoints(ctx, searches[0].to.Cluster, ref, finders)
		for _, s := range searches {
			l.failures.note(s.to, planner.CheckpointHistory, err)
			s.rises = finders[s.to.TopicPartition].Rises(s.firstSync()) // what was read before a failure is still true
		}
	}
}

func (l *locator) readCheckpoints(ctx context.Context, alias string, ref planner.CheckpointsRef, finders map[kafka.TopicPartition]*account.RiseFinder) error {
	cluster := l.clusters[alias]
	topic, err := topiccache.FirstPartitionOf(ctx, cluster.Client, ref.Topic)
	if err != nil {
		return err
	}
	_, err = cluster.InternalTopics.Read(ctx, topic, topiccache.Offsets{0: max(0, ref.End-maxCheckpointRecords)}, func(r *kafka.Record) {
		c, _, err := formatters.DecodeCheckpoint(r.Key, r.Value)
		if finder := finders[kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}]; err == nil && finder != nil {
			finder.Add(c.Group, account.Checkpoint{OffsetPair: proof.OffsetPair{Source: c.Upstream, Target: c.Downstream}, Time: r.Timestamp})
		}
	})
	return err
}

// firstSync returns the checkpoint that the oldest offset sync in the target log implies, or nil.
func (p *partitionPair) firstSync() *account.Checkpoint {
	if p.locator() == nil {
		return nil
	}
	for _, s := range p.locator().CurrentSyncs(ranges.LogEnds{Source: -1, Target: p.dst.End}) {
		if s.Downstream >= p.dst.Start {
			return &account.Checkpoint{OffsetPair: proof.OffsetPair{Source: s.Upstream + 1, Target: s.Downstream + 1}, Time: max(s.Time, p.snapshotTime)}
		}
	}
	return nil
}

// settleSurpluses reads the rises. Topics that keep their names go first, since that is where producers move to.
func (l *locator) settleSurpluses(ctx context.Context, searches []*signSearch) {
	searches = lists.Filter(searches, func(s *signSearch) bool { return len(s.rises) > 0 })
	slices.SortStableFunc(searches, func(a, b *signSearch) int { return trueFirst(a.syncs.HasSameTopicName, b.syncs.HasSameTopicName) })
	var reserved atomic.Int64
	for round := range slices.Chunk(searches, laterProbes) {
		var probes task.Group
		for _, s := range round {
			if s.signs == nil {
				s.signs = s.listing.Unprobed()
			}
			search := account.SurplusSearch{Rises: s.rises, MayChangeRecords: s.syncs.Topics.IsFiltered, IsRemoteTopic: !s.syncs.HasSameTopicName}
			reader := surplusReader{l.newProbeReader(ctx, s.partitionPair), &reserved}
			probes.Go(func() {
				l.readOptionally(planner.TargetRecords, func() { s.signs.SettleSurplus(search, reader) }, s.to)
			})
		}
		probes.Wait()
	}
}

// surplusReader is the account.SurplusReader of a pair's target partition.
type surplusReader struct {
	*probeReader
	reserved *atomic.Int64 // by all partitions
}

// Reserve allows nothing in a topic with remote storage (KIP-405), which is slow and may be billed.
func (r surplusReader) Reserve(bytes int64) bool {
	if r.fetcher == nil || r.pair.syncs.Topics.IsTargetTiered {
		return false
	}
	if r.reserved.Add(bytes) <= maxSurplusBytes && bytes <= r.fetcher.budget.left() {
		return true
	}
	r.reserved.Add(-bytes)
	return false
}

// OffsetAt also asks in a topic with remote storage. Few partitions have a rise, and without the answer it cannot be counted.
func (r surplusReader) OffsetAt(ms int64) (offset int64, isFound bool) { return r.lookUpOffsetAt(ms) }

func (r surplusReader) HasAppendTimes() bool { return r.hasAppendTimes }
