package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// readLateFirstRecords finds the source partitions whose record at offset 0 is newer than their oldest offset sync, as
// it is after the topic was recreated. It uses only ListOffsets, and only for the topics in isLocal. A partition whose
// request fails is omitted from the result.
func (c *collector) readLateFirstRecords(
	ctx context.Context, f *snapshot.Flow, isLocal map[string]bool,
) (out []snapshot.FirstRecordTimes) {
	src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
	policy := f.ReplicationPolicy(mm2.Version{})
	var onSource, onTarget []wire.ListOffsetsQuery
	var oldestSyncTimes []int64
	for _, syncs := range f.Syncs.OrZero().Partitions {
		p := src.partition(syncs.Topic, syncs.Partition)
		if p != nil && p.Start.ValueOr(-1) == 0 && p.End.OrZero() > 0 && isLocal[syncs.Topic] {
			onSource = append(onSource, firstRecordQuery(syncs.Topic, syncs.Partition))
			oldestSyncTimes = append(oldestSyncTimes, syncs.Oldest.Time)
		}
	}
	if len(onSource) == 0 {
		return nil
	}
	var late []wire.ListedOffset
	for i, first := range src.Client.ListOffsets(ctx, onSource) {
		name := policy.TargetTopicName(f.Source, first.Topic)
		isLate := first.Err == nil && first.Offset == 0 && first.Timestamp > oldestSyncTimes[i]
		if isLate && dst.partition(name, first.Partition) != nil {
			late, onTarget = append(late, first), append(onTarget, firstRecordQuery(name, first.Partition))
		}
	}
	if len(onTarget) == 0 {
		return nil
	}
	for i, first := range dst.Client.ListOffsets(ctx, onTarget) {
		if first.Err == nil && first.Timestamp > 0 {
			out = append(out, snapshot.FirstRecordTimes{
				Topic:     late[i].Topic,
				Partition: late[i].Partition,
				OnSource:  late[i].Timestamp,
				OnTarget:  first.Timestamp,
			})
		}
	}
	return out
}

func firstRecordQuery(topic string, partition int32) wire.ListOffsetsQuery {
	return wire.ListOffsetsQuery{Topic: topic, Partition: partition, Timestamp: wire.FirstRecordTimestamp}
}

// localTopics returns those of the topics that are known not to use tiered storage (KIP-405). Before Kafka 4.0, a
// lookup in remote storage blocks one of the broker's request handlers (KIP-1075).
func (cl *cluster) localTopics(ctx context.Context, names []string) map[string]bool {
	const key = kafka.KeyRemoteStorage
	isEnabled := func(e wire.ConfigEntry) bool { return e.Name == key && e.Value != nil && *e.Value == "true" }
	isLocal := map[string]bool{}
	if len(names) == 0 {
		return isLocal
	}
	for name, r := range cl.Client.DescribeTopicConfigs(ctx, names, key) {
		isLocal[name] = r.Err == nil && !slices.ContainsFunc(r.Entries, isEnabled)
	}
	return isLocal
}

// syncedTopics returns the source topics that have an offset sync, and whose log offsets are to be read.
func (c *collector) syncedTopics(f *snapshot.Flow) (names []string) {
	src := c.byAlias[f.Source]
	for _, syncs := range f.Syncs.OrZero().Partitions {
		if !src.contactFailed && src.needed[syncs.Topic] && src.topics[syncs.Topic] != nil {
			names = append(names, syncs.Topic)
		}
	}
	return slices.Compact(names)
}
