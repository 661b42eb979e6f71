package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// readShareGroups reads the progress of share groups (KIP-932): start offsets, lag, log end offsets and, if ACLs permit, the
// acknowledgements beyond the start offset.
func (c *collector) readShareGroups(ctx context.Context, cl *cluster, groups []string) map[string]snapshot.Fact[[]snapshot.SharePosition] {
	out := map[string]snapshot.Fact[[]snapshot.SharePosition]{}
	if len(groups) == 0 {
		return out
	}
	stored := cl.Client.DescribeShareOffsets(ctx, groups)
	ends := readShareLogEnds(ctx, cl, stored)
	for _, g := range groups {
		r := stored[g]
		if r.Err != nil {
			out[g] = snapshot.UnknownFact[[]snapshot.SharePosition](unknownReason(cl.Alias, "DescribeShareGroupOffsets", g, r.Err))
			continue
		}
		out[g] = c.sharePositions(ctx, cl, g, r.Offsets, ends)
	}
	return out
}

func (c *collector) sharePositions(ctx context.Context, cl *cluster, group string, offsets []wire.ShareOffset, ends map[kafka.TopicPartition]int64) snapshot.Fact[[]snapshot.SharePosition] {
	ps := make([]snapshot.SharePosition, 0, len(offsets))
	states := cl.Client.ReadShareState(ctx, group, offsets)
	for i, o := range offsets {
		if o.Err != nil {
			return snapshot.UnknownFact[[]snapshot.SharePosition](unknownReason(cl.Alias, "DescribeShareGroupOffsets", group, o.Err))
		}
		p := snapshot.SharePosition{Topic: o.Topic, Partition: o.Partition, Start: o.StartOffset, Lag: o.Lag, End: -1}
		if end, ok := ends[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}]; ok {
			p.End = end
		}
		if s := states[i]; s.Known && s.Err == nil {
			open := s.FirstUnfinishedOffset()
			p.FirstUnacknowledged = &open
		}
		ps = append(ps, p)
	}
	return snapshot.KnownFact(ps)
}

func readShareLogEnds(ctx context.Context, cl *cluster, stored map[string]wire.ShareOffsetsResult) map[kafka.TopicPartition]int64 {
	seen := map[kafka.TopicPartition]bool{}
	var qs []wire.ListOffsetsQuery
	for _, r := range stored {
		for _, o := range r.Offsets {
			tp := kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}
			if !seen[tp] {
				seen[tp] = true
				qs = append(qs, wire.ListOffsetsQuery{Topic: o.Topic, Partition: o.Partition, Timestamp: wire.LatestTimestamp})
			}
		}
	}
	out := map[kafka.TopicPartition]int64{}
	for _, a := range cl.Client.ListOffsets(ctx, qs) {
		if a.Err == nil {
			out[kafka.TopicPartition{Topic: a.Topic, Partition: a.Partition}] = a.Offset
		}
	}
	return out
}
