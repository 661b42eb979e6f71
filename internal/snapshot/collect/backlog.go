package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// minBacklog is the replication lag, in offsets, above which the oldest unreplicated record is always looked up. A busy
// flow often has a smaller lag, which is not worth two more ListOffsets requests.
const minBacklog = 10

// silentAfterMs is the time without an offset sync after which any lag above one transaction marker is looked into.
const silentAfterMs = 2 * 60_000

// readFirstUnreplicated finds the oldest unreplicated record of each lagging partition, using only ListOffsets.
// MirrorMaker 2 preserves record timestamps, so a source record that is newer than all records of the target has not
// been replicated. Looking up the target's highest timestamp needs Kafka 3.0 or newer (KIP-734). A partition whose
// request fails is omitted from the result.
func (c *collector) readFirstUnreplicated(ctx context.Context, f *snapshot.Flow, nowMs int64) []snapshot.RecordTime {
	src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
	policy := f.ReplicationPolicy(mm2.Version{})
	var onSource, onTarget []wire.ListOffsetsQuery
	for _, syncs := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
		name, _ := policy.FormatRemoteTopic(f.Source, syncs.Topic)
		from, to := src.partition(syncs.Topic, syncs.Partition), dst.partition(name, syncs.Partition)
		if from == nil || to == nil || !from.End.Known() || !to.End.Known() {
			continue
		}
		lag := from.End.ValueOr(0) - syncs.Newest.Upstream - (to.End.ValueOr(0) - syncs.Newest.Downstream)
		if isSilent := nowMs-syncs.Newest.Time > silentAfterMs; lag > minBacklog || isSilent && lag > 1 {
			onSource = append(onSource, wire.ListOffsetsQuery{Topic: syncs.Topic, Partition: syncs.Partition})
			onTarget = append(onTarget, wire.ListOffsetsQuery{Topic: name, Partition: syncs.Partition, Timestamp: wire.MaxTimestamp})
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
