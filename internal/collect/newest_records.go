package collect

import (
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// readNewestRecordTimes dates the end of replication if the source cannot be read. It asks the target for the highest
// timestamp in the topics that have checkpoints, which reads no record, and needs Kafka 3.0 (KIP-734). A partition whose
// request fails is left without a time.
func (c *collector) readNewestRecordTimes(ctx context.Context, f *snapshot.Flow) {
	src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
	if src == nil || dst == nil || !src.contactFailed || dst.contactFailed {
		return
	}
	topics := map[string]*snapshot.Topic{}
	for _, checkpoint := range f.CheckpointSummary.OrZero().Newest {
		if t := dst.topics[checkpoint.Topic]; t != nil {
			topics[t.Name] = t
		}
	}
	var queries []wire.ListOffsetsQuery
	var partitions []*snapshot.Partition
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		for i := range topics[name].Partitions {
			if p := &topics[name].Partitions[i]; p.Leader >= 0 {
				queries = append(queries, wire.ListOffsetsQuery{Topic: name, Partition: p.ID, Timestamp: wire.MaxTimestamp})
				partitions = append(partitions, p)
			}
		}
	}
	for i, newest := range dst.Client.ListOffsets(ctx, queries) {
		if newest.Err == nil && newest.Timestamp > 0 {
			partitions[i].LastRecordTime = snapshot.KnownFact(newest.Timestamp)
		}
	}
}
