package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

type offsetRange struct{ start, end int64 }

// committedRange returns a partition's log start offset and last stable offset.
func committedRange(ctx context.Context, cl *cluster, topic string, partition int32) (offsetRange, error) {
	as := cl.Client.ListOffsets(ctx, []wire.ListOffsetsQuery{{Topic: topic, Partition: partition, Timestamp: wire.EarliestTimestamp}, {Topic: topic, Partition: partition, Timestamp: wire.LatestTimestamp, ReadCommitted: true}})
	for _, a := range as {
		if a.Err != nil {
			return offsetRange{}, a.Err
		}
	}
	return offsetRange{as[0].Offset, as[1].Offset}, nil
}

// readFirstPartition calls fn for every committed record of a topic's first partition, up to its current end.
func readFirstPartition(ctx context.Context, cl *cluster, topic string, fn func(*kafka.Record)) error {
	return cl.Client.ReadWholePartitions(ctx, topic, []int32{0}, wire.ReadOptions{ReadCommitted: true}, func(r *kafka.Record) error {
		fn(r)
		return nil
	})[0].Err
}

// topicState returns whether a topic exists (Known), does not exist (Absent), or could not be checked (Unknown).
func (c *collector) topicState(ctx context.Context, cl *cluster, name string) (snapshot.FactState, *snapshot.UnknownReason) {
	if cl.contactFailed {
		return snapshot.Unknown, cl.unreachableReason()
	}
	c.mu.Lock()
	t := cl.topics[name]
	c.mu.Unlock()
	if t == nil && cl.absent[name] {
		return snapshot.Absent, nil
	}
	if t == nil {
		md, err := cl.Client.Metadata(ctx, []string{name})
		if err != nil {
			return snapshot.Unknown, unknownReason(cl.Alias, "Metadata", name, err)
		}
		if len(md.Topics) != 1 || wire.ErrorCodeOf(md.Topics[0].Err) == kafka.UnknownTopicOrPartition {
			return snapshot.Absent, nil
		}
		c.mu.Lock()
		cl.addTopic(&md.Topics[0])
		t = cl.topics[name]
		c.mu.Unlock()
	}
	if t.UnknownReason != nil {
		return snapshot.Unknown, t.UnknownReason
	}
	return snapshot.Known, nil
}

func (c *collector) readCheckpoints(ctx context.Context, f *snapshot.Flow) {
	cl := c.byAlias[f.Target]
	st, reason := c.topicState(ctx, cl, f.CheckpointsTopic)
	switch st {
	case snapshot.Absent:
		f.CheckpointSummary = snapshot.AbsentFact[snapshot.CheckpointSummary]()
		return
	case snapshot.Unknown:
		f.CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](reason)
		return
	}
	c.progress("reading checkpoints of " + f.Name())
	var summary snapshot.CheckpointSummary
	_, err := topicReader[*CheckpointSummarizer]{
		key: cacheKey{f.Name(), "checkpoints"}, cluster: cl, topic: f.CheckpointsTopic, partitions: []int32{0},
		create: func() *CheckpointSummarizer {
			s := NewCheckpointSummarizer(f.CheckpointsTopic)
			s.SetTargetGroups(cl.out.Groups)
			if c.Cache != nil {
				s.aheadHistories = map[*snapshot.Checkpoint]*aheadHistory{}
			}
			return s
		},
		resume: func(s *CheckpointSummarizer) bool { return s.resume(cl.out.Groups) },
		add:    func(s *CheckpointSummarizer, r *kafka.Record) error { s.Add(r); return nil },
		finish: func(s *CheckpointSummarizer, log offsetRange) bool {
			summary = s.Result(log.start, log.end)
			return true
		},
	}.read(ctx, c)
	if err != nil {
		f.CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](unknownReason(cl.Alias, "Fetch", f.CheckpointsTopic, err))
		return
	}
	f.CheckpointSummary = snapshot.KnownFact(summary)
}

// readSyncs reads the offset-syncs topic at its configured location and checks whether the other cluster has one too.
func (c *collector) readSyncs(ctx context.Context, f *snapshot.Flow) {
	other, alias := c.byAlias[f.Target], f.Source
	if f.SyncsCluster == f.Target {
		other, alias = c.byAlias[f.Source], f.Target
	}
	f.Syncs = c.summarizeSyncs(ctx, c.byAlias[f.SyncsCluster], f)
	f.MisplacedSyncsTopic = c.locateTopic(ctx, other, mm2.OffsetSyncsTopic(alias, f.Policy.InternalSeparator))
	c.readOppositeSyncs(ctx, f)
}

// readOppositeSyncs reads the offset syncs of an opposite flow that is not selected, or not in the input at all. Nothing
// else on the clusters shows which topics it replicates, and so whether they loop.
func (c *collector) readOppositeSyncs(ctx context.Context, f *snapshot.Flow) {
	at, exists := f.MisplacedSyncsTopic.Value()
	opposite := snapshot.Flow{Source: f.Target, Target: f.Source, Policy: f.Policy, SyncsCluster: at.Cluster, SyncsTopic: at.Topic}
	isSelected := slices.ContainsFunc(c.Flows, func(other snapshot.Flow) bool { return other.Name() == opposite.Name() })
	if exists && !isSelected && f.ReplicationPolicy(mm2.Version{}).KeepsNames() {
		f.OppositeSyncs = c.summarizeSyncs(ctx, c.byAlias[at.Cluster], &opposite)
	}
}

// locateTopic returns the location and size (end minus start offset) of a topic, if it exists.
func (c *collector) locateTopic(ctx context.Context, cl *cluster, topic string) snapshot.Fact[snapshot.TopicLocation] {
	st, reason := c.topicState(ctx, cl, topic)
	switch st {
	case snapshot.Absent:
		return snapshot.AbsentFact[snapshot.TopicLocation]()
	case snapshot.Unknown:
		return snapshot.UnknownFact[snapshot.TopicLocation](reason)
	}
	sp, err := committedRange(ctx, cl, topic, 0)
	if err != nil {
		return snapshot.UnknownFact[snapshot.TopicLocation](unknownReason(cl.Alias, "ListOffsets", topic, err))
	}
	return snapshot.KnownFact(snapshot.TopicLocation{Cluster: cl.Alias, Topic: topic, Records: sp.end - sp.start})
}

func (c *collector) summarizeSyncs(ctx context.Context, cl *cluster, f *snapshot.Flow) snapshot.Fact[snapshot.OffsetSyncSummary] {
	st, reason := c.topicState(ctx, cl, f.SyncsTopic)
	switch st {
	case snapshot.Absent:
		return snapshot.AbsentFact[snapshot.OffsetSyncSummary]()
	case snapshot.Unknown:
		return snapshot.UnknownFact[snapshot.OffsetSyncSummary](reason)
	}
	c.progress("reading offset syncs on " + cl.Alias)
	var summary snapshot.OffsetSyncSummary
	_, err := topicReader[*OffsetSyncSummarizer]{
		key: cacheKey{f.Name(), "syncs"}, cluster: cl, topic: f.SyncsTopic, partitions: []int32{0},
		create: func() *OffsetSyncSummarizer {
			s := NewOffsetSyncSummarizer(cl.Alias, f)
			if s.isResumable = c.Cache != nil; c.KeepSyncRanges {
				s.KeepFullHistory()
			}
			return s
		},
		resume: func(s *OffsetSyncSummarizer) bool { return c.KeepSyncRanges == (s.history != nil) && s.resume(f) },
		add:    func(s *OffsetSyncSummarizer, r *kafka.Record) error { s.Add(r); return nil },
		finish: func(s *OffsetSyncSummarizer, log offsetRange) bool {
			summary = s.Result(log.start, log.end)
			return s.rules.isConclusive(summary.Extrapolated > 0)
		},
	}.read(ctx, c)
	if err != nil {
		return snapshot.UnknownFact[snapshot.OffsetSyncSummary](unknownReason(cl.Alias, "Fetch", f.SyncsTopic, err))
	}
	return snapshot.KnownFact(summary)
}
