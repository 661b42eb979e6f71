package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// silentAfterMs is the time without an offset sync after which any lag above one transaction marker is looked into.
const silentAfterMs = 2 * 60_000

// readFirstUnreplicated finds the oldest unreplicated record of each lagging partition, using only ListOffsets.
// MirrorMaker 2 preserves record timestamps, so a source record that is newer than all records of the target has not
// been replicated. Looking up the target's highest timestamp needs Kafka 3.0 or newer (KIP-734). A partition whose
// request fails is omitted from the result.
func (c *collector) readFirstUnreplicated(ctx context.Context, f *snapshot.Flow, backlogs []backlog, nowMs int64) []snapshot.RecordTime {
	src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
	var onSource, onTarget []wire.ListOffsetsQuery
	for _, b := range backlogs {
		// A busy flow often has a small lag, which is not worth two more ListOffsets requests.
		isSilent := nowMs-lag.UnlessFuture(b.lastSyncMs, nowMs) > silentAfterMs
		if b.offsets > lag.MaxTrailingMarkers || isSilent && b.offsets > 1 {
			onSource = append(onSource, wire.ListOffsetsQuery{Topic: b.topic, Partition: b.partition})
			onTarget = append(onTarget, wire.ListOffsetsQuery{Topic: b.targetTopic, Partition: b.partition, Timestamp: wire.MaxTimestamp})
		}
	}
	if len(onTarget) == 0 {
		return nil
	}
	var queries []wire.ListOffsetsQuery
	for i, newest := range dst.Client.ListOffsets(ctx, onTarget) {
		if newest.Err == nil && newest.Timestamp > 0 {
			onSource[i].Timestamp = newest.Timestamp + 1
			queries = append(queries, onSource[i])
		}
	}
	var out []snapshot.RecordTime
	for _, first := range src.Client.ListOffsets(ctx, queries) {
		if first.Err == nil && first.Offset >= 0 {
			out = append(out, snapshot.RecordTime{
				Topic:     first.Topic,
				Partition: first.Partition,
				Offset:    first.Offset,
				Time:      first.Timestamp,
			})
		}
	}
	return out
}

// readRecentEnds finds where the partitions with an old backlog ended a short time ago. That tells a burst which has ended
// from producers that outrun the connector, without a second snapshot. A partition whose request fails is omitted.
func (c *collector) readRecentEnds(ctx context.Context, f *snapshot.Flow, oldest []snapshot.RecordTime, nowMs int64) (out []snapshot.RecordTime) {
	var queries []wire.ListOffsetsQuery
	for _, r := range oldest {
		if ageMs := nowMs - r.Time; ageMs >= lag.MinBacklogAgeMs {
			queries = append(queries, wire.ListOffsetsQuery{Topic: r.Topic, Partition: r.Partition, Timestamp: nowMs - lag.RecentWindowMs(ageMs)})
		}
	}
	if len(queries) == 0 {
		return nil
	}
	src := c.byAlias[f.Source]
	for i, first := range src.Client.ListOffsets(ctx, queries) {
		partition := src.partition(first.Topic, first.Partition)
		if first.Err != nil || partition == nil {
			continue
		}
		end := snapshot.RecordTime{Topic: first.Topic, Partition: first.Partition, Offset: first.Offset, Time: queries[i].Timestamp}
		if first.Offset < 0 { // no record is that new
			end.Offset = partition.End.OrZero()
		}
		out = append(out, end)
	}
	return out
}

// backlog is a source partition that has grown further than its target since the newest offset sync.
type backlog struct {
	topic, targetTopic string
	partition          int32
	offsets            int64
	lastSyncMs         int64
}

func (c *collector) backlogs(f *snapshot.Flow) (out []backlog) {
	src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
	policy := f.ReplicationPolicy(mm2.Version{})
	for _, syncs := range f.Syncs.OrZero().Partitions {
		name := policy.TargetTopicName(f.Source, syncs.Topic)
		from, to := src.partition(syncs.Topic, syncs.Partition), dst.partition(name, syncs.Partition)
		if from == nil || to == nil || !from.End.Known() || !to.End.Known() {
			continue
		}
		if offsets := lag.AnchorOf(syncs.Newest).OffsetsBehind(from.End.OrZero(), to.End.OrZero()); offsets > 0 {
			out = append(out, backlog{syncs.Topic, name, syncs.Partition, offsets, syncs.Newest.Time})
		}
	}
	return out
}
