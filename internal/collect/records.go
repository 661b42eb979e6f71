package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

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
		flow: f.Name(), topic: c.partitionsOf(cl, f.CheckpointsTopic, 0),
		create: func() *CheckpointSummarizer {
			s := NewCheckpointSummarizer(f.CheckpointsTopic)
			s.SetTargetGroups(cl.out.Groups)
			if c.Summaries != nil {
				s.aheadHistories = map[*snapshot.Checkpoint]*aheadHistory{}
			}
			return s
		},
		resume: func(s *CheckpointSummarizer) bool { return s.resume(cl.out.Groups) },
		add:    (*CheckpointSummarizer).Add,
		finish: func(s *CheckpointSummarizer, log topiccache.Log) bool {
			summary = s.Result(log.Start, log.End)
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
	if written := f.MisplacedSyncsTopic.OrZero(); isOnlyOtherTopicWritten(f) {
		unused := c.locateTopic(ctx, c.byAlias[f.SyncsCluster], f.SyncsTopic)
		f.SyncsCluster, f.SyncsTopic, f.MisplacedSyncsTopic = written.Cluster, written.Topic, unused
		f.Syncs = c.summarizeSyncs(ctx, other, f)
	}
	c.readOppositeSyncs(ctx, f)
}

// isOnlyOtherTopicWritten reports whether the checkpoint connector's offset-syncs topic has never had a record, because the running
// source connector is set to write on the other cluster. Its offset syncs show what else is wrong with the flow.
func isOnlyOtherTopicWritten(f *snapshot.Flow) bool {
	running, other := f.RunningConfig.OrZero(), f.MisplacedSyncsTopic.OrZero()
	if f.Syncs.Unknown() || f.Syncs.OrZero().End > 0 || other.Records == 0 || len(running.Several) > 0 {
		return false
	}
	locationIn := func(entries []snapshot.ConfigEntry) string {
		return lists.FindOrZero(entries, func(e snapshot.ConfigEntry) bool { return e.Key == mm2.KeyOffsetSyncsLocation }).Value
	}
	writer, reader := locationIn(running.Source), locationIn(running.Checkpoint)
	return writer != "" && reader != "" && writer != reader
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
	logs, err := c.partitionsOf(cl, topic, 0).ListOffsets(ctx)
	if err != nil {
		return snapshot.UnknownFact[snapshot.TopicLocation](unknownReason(cl.Alias, "ListOffsets", topic, err))
	}
	return snapshot.KnownFact(snapshot.TopicLocation{Cluster: cl.Alias, Topic: topic, Records: logs[0].End - logs[0].Start})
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
		flow: f.Name(), topic: c.partitionsOf(cl, f.SyncsTopic, 0),
		create: func() *OffsetSyncSummarizer {
			s := NewOffsetSyncSummarizer(cl.Alias, f)
			if s.isResumable = c.Summaries != nil; c.KeepSyncRanges {
				s.KeepFullHistory()
			}
			return s
		},
		resume: func(s *OffsetSyncSummarizer) bool { return c.KeepSyncRanges == (s.history != nil) && s.resume(f) },
		add:    (*OffsetSyncSummarizer).Add,
		finish: func(s *OffsetSyncSummarizer, log topiccache.Log) bool {
			summary = s.Result(log.Start, log.End)
			return s.rules.isConclusive(summary.Extrapolated > 0)
		},
	}.read(ctx, c)
	if err != nil {
		return snapshot.UnknownFact[snapshot.OffsetSyncSummary](unknownReason(cl.Alias, "Fetch", f.SyncsTopic, err))
	}
	return snapshot.KnownFact(summary)
}
