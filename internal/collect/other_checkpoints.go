package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A flow's summary has only its own newest checkpoints. The others are read where rare signs call for them.

// checkpointsFact is the zero value where no sign calls for the read.
type checkpointsFact = snapshot.Fact[[]snapshot.Checkpoint]

// readOppositeCheckpoints reads what a flow in the opposite direction, which the input lacks, has checkpointed for the partitions
// that both directions have replicated.
func (c *collector) readOppositeCheckpoints(ctx context.Context, f *snapshot.Flow) checkpointsFact {
	isOpposite := func(other snapshot.Flow) bool { return other.Source == f.Target && other.Target == f.Source }
	back := f.OppositeSyncs.OrZero().Partitions
	if len(back) == 0 || slices.ContainsFunc(c.UnselectedFlows, isOpposite) {
		return checkpointsFact{}
	}
	isSyncedBack, isSyncedBothWays := map[kafka.TopicPartition]bool{}, map[kafka.TopicPartition]bool{}
	for _, syncs := range back {
		isSyncedBack[kafka.TopicPartition{Topic: syncs.Topic, Partition: syncs.Partition}] = true
	}
	for _, syncs := range f.Syncs.OrZero().Partitions {
		if tp := (kafka.TopicPartition{Topic: syncs.Topic, Partition: syncs.Partition}); isSyncedBack[tp] {
			isSyncedBothWays[tp] = true
		}
	}
	if len(isSyncedBothWays) == 0 {
		return checkpointsFact{}
	}
	topic := mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)
	return c.readNewestCheckpoints(ctx, c.byAlias[f.Source], topic, func(tp kafka.TopicPartition, _ int64) bool { return isSyncedBothWays[tp] })
}

// readCheckpointsBeforeRewind reads where the groups stood in the source topics that seem to have been recreated.
func (c *collector) readCheckpointsBeforeRewind(ctx context.Context, f *snapshot.Flow) checkpointsFact {
	if len(f.LateFirstRecords) == 0 {
		return checkpointsFact{}
	}
	isLate := map[kafka.TopicPartition]snapshot.FirstRecordTimes{}
	for _, first := range f.LateFirstRecords {
		isLate[kafka.TopicPartition{Topic: first.Topic, Partition: first.Partition}] = first
	}
	policy, rewoundAt := f.ReplicationPolicy(mm2.Version{}), map[kafka.TopicPartition]int64{}
	for _, syncs := range f.Syncs.OrZero().Partitions {
		first, exists := isLate[kafka.TopicPartition{Topic: syncs.Topic, Partition: syncs.Partition}]
		if exists && first.IsFirstAfter(syncs.LastRewind) {
			rewoundAt[kafka.TopicPartition{Topic: policy.TargetTopicName(f.Source, syncs.Topic), Partition: syncs.Partition}] = syncs.LastRewind.After.Time
		}
	}
	if len(rewoundAt) == 0 {
		return checkpointsFact{}
	}
	return c.readNewestCheckpoints(ctx, c.byAlias[f.Target], f.CheckpointsTopic, func(tp kafka.TopicPartition, at int64) bool { return at < rewoundAt[tp] })
}

// readNewestCheckpoints returns each group's newest checkpoint among those that isWanted selects by their partition and time.
func (c *collector) readNewestCheckpoints(
	ctx context.Context, cl *cluster, topic string, isWanted func(kafka.TopicPartition, int64) bool,
) checkpointsFact {
	switch state, reason := c.topicState(ctx, cl, topic); state {
	case snapshot.Absent:
		return snapshot.AbsentFact[[]snapshot.Checkpoint]()
	case snapshot.Unknown:
		return snapshot.UnknownFact[[]snapshot.Checkpoint](reason)
	}
	summarizer := NewCheckpointSummarizer(topic)
	_, err := c.InternalTopics.Records.Read(ctx, c.partitionsOf(cl, topic, 0), nil, func(r *kafka.Record) {
		checkpoint, _, err := formatters.DecodeCheckpoint(r.Key, r.Value)
		if err == nil && isWanted(kafka.TopicPartition{Topic: checkpoint.Topic, Partition: checkpoint.Partition}, r.Timestamp) {
			summarizer.Add(r)
		}
	})
	if err != nil {
		return snapshot.UnknownFact[[]snapshot.Checkpoint](unknownReason(cl.Alias, "Fetch", topic, err))
	}
	return snapshot.KnownFact(summarizer.Result(0, 0).Newest)
}
