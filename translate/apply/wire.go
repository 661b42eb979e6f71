package apply

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// NewTarget returns a Target backed by c. Writes require a client opened with wire.AllowOffsetWritesGuard().
func NewTarget(c *wire.Client) Target { return wireCluster{c} }

func NewSource(c *wire.Client) Source { return wireCluster{c} }

type wireCluster struct{ c *wire.Client }

func (w wireCluster) ClusterID(ctx context.Context) (string, error) {
	md, err := w.c.Metadata(ctx, []string{})
	if err != nil {
		return "", err
	}
	return md.ClusterID, nil
}

func (w wireCluster) Groups(ctx context.Context, ids []string) map[string]LiveGroup {
	refs := lists.Map(ids, func(id string) wire.GroupIDAndType { return wire.GroupIDAndType{ID: id} })
	// Fetch the offsets first, so that a member that joins between the two requests is noticed.
	offsets := w.Offsets(ctx, ids)
	states := w.c.DescribeGroups(ctx, refs)
	shares := lists.Filter(ids, func(id string) bool { return states[id].Type == kafka.TypeShare })
	starts := map[string]wire.ShareOffsetsResult{}
	if len(shares) > 0 {
		starts = w.c.DescribeShareOffsets(ctx, shares)
	}
	out := make(map[string]LiveGroup, len(ids))
	for _, id := range ids {
		s := states[id]
		g := LiveGroup{Exists: s.Exists, State: s.State, Type: s.Type, ProtocolType: s.ProtocolType, Err: s.Err}
		g.SubscribedTopics = s.SubscribedTopics
		for _, m := range s.Members {
			g.Members = append(g.Members, describeMember(m))
		}
		if s.Type == kafka.TypeShare {
			g.Err = cmp.Or(g.Err, starts[id].Err)
			g.Offsets = map[kafka.TopicPartition]LiveOffset{}
			for _, o := range starts[id].Offsets {
				g.Offsets[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}] = LiveOffset{
					CommittedOffset: plan.CommittedOffset{Offset: o.StartOffset, LeaderEpoch: kafka.NoLeaderEpoch},
					Err:             o.Err,
					Lag:             lagOf(o),
				}
			}
		} else {
			g.Err = cmp.Or(g.Err, offsets[id].Err)
			g.Offsets = offsets[id].Offsets
		}
		out[id] = g
	}
	return out
}

func lagOf(o wire.ShareOffset) *int64 {
	if o.Lag < 0 {
		return nil
	}
	return &o.Lag
}

func describeMember(m wire.GroupMember) string {
	s := cmp.Or(m.ClientID, m.ID)
	if m.Host != "" {
		s += " at " + m.Host
	}
	if m.InstanceID != "" {
		s += " (static member " + m.InstanceID + ", which stays until its session times out)"
	}
	return s
}

func (w wireCluster) Offsets(ctx context.Context, groups []string) map[string]LiveGroup {
	out := make(map[string]LiveGroup, len(groups))
	for id, r := range w.c.FetchCommittedOffsets(ctx, groups) {
		g := LiveGroup{Offsets: make(map[kafka.TopicPartition]LiveOffset, len(r.Offsets)), Err: r.Err}
		for _, o := range r.Offsets {
			g.Offsets[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}] = LiveOffset{CommittedOffset: plan.CommittedOffset{Offset: o.Offset, LeaderEpoch: o.Epoch, Metadata: o.Metadata}, Err: o.Err}
		}
		out[id] = g
	}
	return out
}

func (w wireCluster) TopicIDs(ctx context.Context, names []string) map[string]string {
	out := map[string]string{}
	md, err := w.c.Metadata(ctx, names)
	if err != nil {
		return out
	}
	for _, t := range md.Topics {
		if t.Err == nil && t.ID != "" {
			out[t.Name] = t.ID
		}
	}
	return out
}

func (w wireCluster) Topics(ctx context.Context, names []string) map[string]LiveTopic {
	out := map[string]LiveTopic{}
	if len(names) == 0 {
		return out
	}
	md, err := w.c.Metadata(ctx, names)
	if err != nil {
		for _, n := range names {
			out[n] = LiveTopic{Err: err}
		}
		return out
	}
	var qs []wire.ListOffsetsQuery
	for _, n := range names {
		t, _ := md.Topic(n)
		now := LiveTopic{ID: t.ID, Partitions: map[int32]LivePartition{}, Err: t.Err}
		for _, p := range t.Partitions {
			now.Partitions[p.ID] = LivePartition{Epoch: p.Epoch}
			qs = append(qs,
				wire.ListOffsetsQuery{Topic: n, Partition: p.ID, Timestamp: wire.EarliestTimestamp},
				wire.ListOffsetsQuery{Topic: n, Partition: p.ID, Timestamp: wire.LatestTimestamp})
		}
		out[n] = now
	}
	for ends := range slices.Chunk(w.c.ListOffsets(ctx, qs), 2) {
		ps := out[ends[0].Topic].Partitions
		p := ps[ends[0].Partition]
		p.LogStart, p.End = ends[0].Offset, ends[1].Offset
		p.Err = cmp.Or(ends[0].Err, ends[1].Err)
		ps[ends[0].Partition] = p
	}
	return out
}

func (w wireCluster) Epochs(ctx context.Context, queries []EpochQuery) []EpochEnd {
	qs := lists.Map(queries, func(q EpochQuery) wire.EpochQuery {
		return wire.EpochQuery{Topic: q.Topic, Partition: q.Partition, Epoch: q.Epoch}
	})
	out := make([]EpochEnd, 0, len(qs))
	for _, a := range w.c.OffsetForLeaderEpoch(ctx, qs) {
		out = append(out, EpochEnd{End: a.EndOffset, IsOfEarlierEpoch: a.FoundEpoch != a.Epoch, Err: a.Err})
	}
	return out
}

func (w wireCluster) Commit(ctx context.Context, group string, values []PartitionCommit, keepMs int64) WriteResult {
	cs := make([]wire.OffsetCommit, 0, len(values))
	for _, v := range values {
		cs = append(cs, wire.OffsetCommit{
			Topic:     v.Topic,
			Partition: v.Partition,
			Offset:    v.Offset,
			Epoch:     v.LeaderEpoch,
			Metadata:  v.Metadata,
		})
	}
	rs, err := w.c.CommitOffsets(ctx, group, cs, wire.CommitOptions{RetentionMs: keepMs})
	a := WriteResult{Err: err, PartitionErrors: map[kafka.TopicPartition]error{}}
	for i, r := range rs {
		if r.Err != nil {
			a.PartitionErrors[values[i].TopicPartition] = r.Err
		}
	}
	return a
}

func (w wireCluster) Delete(ctx context.Context, group string, tps []kafka.TopicPartition) WriteResult {
	bad, err := w.c.DeleteOffsets(ctx, group, tps)
	a := WriteResult{Err: err, PartitionErrors: map[kafka.TopicPartition]error{}}
	for tp, err := range bad {
		// A nonexistent group has no offsets to delete.
		if err != nil && kafkaErrorCodeOf(err) != kafka.GroupIDNotFound {
			a.PartitionErrors[tp] = err
		}
	}
	return a
}

func (w wireCluster) DeleteGroup(ctx context.Context, group string) error {
	if err := w.c.DeleteGroup(ctx, group); kafkaErrorCodeOf(err) != kafka.GroupIDNotFound {
		return err
	}
	return nil
}

func (w wireCluster) AlterShare(ctx context.Context, group string, values []PartitionCommit) WriteResult {
	ss := lists.Map(values, func(v PartitionCommit) wire.ShareStartOffset {
		return wire.ShareStartOffset{Topic: v.Topic, Partition: v.Partition, Offset: v.Offset}
	})
	rs, err := w.c.AlterShareOffsets(ctx, group, ss)
	a := WriteResult{Err: err, PartitionErrors: map[kafka.TopicPartition]error{}}
	for i, r := range rs {
		if r.Err != nil {
			a.PartitionErrors[values[i].TopicPartition] = r.Err
		}
	}
	return a
}

func (w wireCluster) DeleteShare(ctx context.Context, group string, topics []string) WriteResult {
	bad, err := w.c.DeleteShareOffsets(ctx, group, topics)
	a := WriteResult{Err: err, PartitionErrors: map[kafka.TopicPartition]error{}}
	for t, err := range bad {
		if err != nil && kafkaErrorCodeOf(err) != kafka.GroupIDNotFound {
			a.PartitionErrors[kafka.TopicPartition{Topic: t, Partition: -1}] = err
		}
	}
	return a
}
