package wire

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

type EpochQuery struct {
	Topic     string
	Partition int32
	Epoch     int32
}

// LeaderEpochEndOffset is the result of one OffsetForLeaderEpoch query. FoundEpoch is the largest leader epoch at or below the requested one, and
// EndOffset is where it ends. Both are -1 if the log has no such epoch.
type LeaderEpochEndOffset struct {
	EpochQuery
	FoundEpoch int32
	EndOffset  int64
	Err        error
}

// OffsetForLeaderEpoch returns the end offsets of leader epochs, in query order. A Java consumer uses the same request to validate a
// committed offset (KIP-320).
func (c *Client) OffsetForLeaderEpoch(ctx context.Context, queries []EpochQuery) []LeaderEpochEndOffset {
	const api = "OffsetForLeaderEpoch"
	out := make([]LeaderEpochEndOffset, len(queries))
	keys := make([]int, len(queries))
	for i, q := range queries {
		keys[i], out[i] = i, LeaderEpochEndOffset{EpochQuery: q, FoundEpoch: kafka.NoLeaderEpoch, EndOffset: -1}
	}
	tp := func(i int) kafka.TopicPartition {
		return kafka.TopicPartition{Topic: queries[i].Topic, Partition: queries[i].Partition}
	}
	failed := fanOut(ctx, c, keys, 4000, func(ctx context.Context, keys []int, try int) (map[int32][]int, map[int]error) {
		return routeByLeader(ctx, c, keys, tp, try)
	}, func(ctx context.Context, n node, part []int) map[int]error {
		bad := map[int]error{}
		for len(part) > 0 { // a request may contain each partition only once
			at := map[kafka.TopicPartition]int{}
			var later []int
			req := kmsg.NewPtrOffsetForLeaderEpochRequest()
			req.ReplicaID = -1
			for _, i := range part {
				if _, twice := at[tp(i)]; twice {
					later = append(later, i)
					continue
				}
				at[tp(i)] = i
				t := kmsg.OffsetForLeaderEpochRequestTopic{Topic: queries[i].Topic}
				p := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
				p.Partition, p.CurrentLeaderEpoch, p.LeaderEpoch = queries[i].Partition, -1, queries[i].Epoch
				t.Partitions = append(t.Partitions, p)
				if k := len(req.Topics); k > 0 && req.Topics[k-1].Topic == t.Topic {
					req.Topics[k-1].Partitions = append(req.Topics[k-1].Partitions, p)
				} else {
					req.Topics = append(req.Topics, t)
				}
			}
			part = later
			r, err := c.request(ctx, n, req)
			if err == nil {
				for _, t := range r.(*kmsg.OffsetForLeaderEpochResponse).Topics {
					for _, p := range t.Partitions {
						k := kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}
						i, ok := at[k]
						if !ok {
							continue
						}
						delete(at, k)
						if e := c.codeError(api, n, p.ErrorCode, nil); e != nil {
							bad[i] = e
							continue
						}
						out[i].FoundEpoch, out[i].EndOffset = p.LeaderEpoch, p.EndOffset
					}
				}
			}
			for k, i := range at {
				if bad[i] = c.wrapError(api, n, err); err == nil {
					bad[i] = c.wrapError(api, n, missingEntryError(k.String()))
				}
			}
		}
		return bad
	})
	for i, err := range failed {
		out[i].Err = withResource(err, tp(i).String())
	}
	return out
}
