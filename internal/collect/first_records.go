package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// firstRecords is what the timestamps of the first records show about a flow's partitions.
type firstRecords struct{ late, atZero []snapshot.FirstRecordTimes }

// readFirstRecords finds the source partitions whose first record is newer than an offset sync at or above its offset, as
// it is after the topic was recreated. Of the others, it compares those that have lost the offset sync of offset 0. It uses only
// ListOffsets, and only for the topics in isLocal. A partition whose request fails is omitted from the result.
func (c *collector) readFirstRecords(ctx context.Context, f *snapshot.Flow, isLocal map[string]bool) firstRecords {
	src := c.byAlias[f.Source]
	var queries []wire.ListOffsetsQuery
	var asked []*snapshot.PartitionSyncs
	var syncTimes []int64
	partitions := f.Syncs.OrZero().Partitions
	for i := range partitions {
		syncs := &partitions[i]
		p := src.partition(syncs.Topic, syncs.Partition)
		if p == nil || !p.Start.Known() || p.End.OrZero() <= p.Start.OrZero() || !isLocal[syncs.Topic] {
			continue
		}
		if at, exists := oldestSyncTimeFrom(syncs, p.Start.OrZero()); exists {
			queries, asked, syncTimes = append(queries, firstRecordQuery(syncs.Topic, syncs.Partition)), append(asked, syncs), append(syncTimes, at)
		}
	}
	if len(queries) == 0 {
		return firstRecords{}
	}
	var late []wire.ListedOffset
	var unsynced []recordAtZero
	for i, first := range src.Client.ListOffsets(ctx, queries) {
		// Compaction or retention may have removed the record at the log start, and a later one may well be newer.
		isAtLogStart := first.Err == nil && first.Offset == src.partition(first.Topic, first.Partition).Start.OrZero()
		switch oldest := asked[i].Oldest; {
		case !isAtLogStart:
		case first.Timestamp > syncTimes[i]:
			late = append(late, first)
		case first.Offset == 0 && oldest.Upstream > 0 && oldest.Downstream > 0:
			unsynced = append(unsynced, recordAtZero{first, oldest})
		}
	}
	return firstRecords{late: c.findOnTarget(ctx, f, late), atZero: c.compareAtZero(ctx, f, unsynced)}
}

// oldestSyncTimeFrom returns the time of the oldest offset sync whose upstream offset is at least offset.
func oldestSyncTimeFrom(syncs *snapshot.PartitionSyncs, offset int64) (oldest int64, exists bool) {
	visit := func(sync snapshot.Sync) {
		if sync.Upstream >= offset && (!exists || sync.Time < oldest) {
			oldest, exists = sync.Time, true
		}
	}
	syncs.ForEach(visit)
	if syncs.LastRewind != nil {
		visit(syncs.LastRewind.Before)
	}
	return oldest, exists
}

// findOnTarget looks up, for the first record of each source partition, the target's first record and the first that is as new.
func (c *collector) findOnTarget(ctx context.Context, f *snapshot.Flow, onSource []wire.ListedOffset) (out []snapshot.FirstRecordTimes) {
	dst, policy := c.byAlias[f.Target], f.ReplicationPolicy(mm2.Version{})
	onSource = slices.DeleteFunc(onSource, func(first wire.ListedOffset) bool {
		return dst.partition(policy.TargetTopicName(f.Source, first.Topic), first.Partition) == nil
	})
	if len(onSource) == 0 {
		return nil
	}
	var ofFirst, ofFirstAsNew []wire.ListOffsetsQuery // a request may name a partition only once
	for _, first := range onSource {
		query := firstRecordQuery(policy.TargetTopicName(f.Source, first.Topic), first.Partition)
		ofFirst = append(ofFirst, query)
		query.Timestamp = first.Timestamp
		ofFirstAsNew = append(ofFirstAsNew, query)
	}
	asNew := dst.Client.ListOffsets(ctx, ofFirstAsNew)
	for i, first := range dst.Client.ListOffsets(ctx, ofFirst) {
		source := onSource[i]
		if first.Err != nil || first.Timestamp <= 0 || source.Offset > 0 && asNew[i].Err != nil {
			continue
		}
		times := snapshot.FirstRecordTimes{
			Topic: source.Topic, Partition: source.Partition, OnSource: source.Timestamp, OnTarget: first.Timestamp, Offset: source.Offset,
		}
		switch {
		case asNew[i].Err != nil:
		case asNew[i].Offset < 0:
			times.FirstAsNew = dst.partition(first.Topic, first.Partition).End.OrZero()
		default:
			times.FirstAsNew = asNew[i].Offset
		}
		out = append(out, times)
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
