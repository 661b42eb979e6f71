package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// OffsetCommitRecord is an offset commit record from __consumer_offsets. Tombstone means that the offset expired, or that the offset or its
// group was deleted. Time is the commit time in ms by the broker's clock; for a tombstone, the record timestamp.
type OffsetCommitRecord struct {
	Group     string
	Topic     string
	Partition int32
	Offset    int64
	Time      int64
	Expires   int64 // expiry time in ms, set by OffsetCommit before version 5; otherwise 0
	Tombstone bool
	// ProducerID is that of the transaction in which the offset was committed (KIP-98), or -1.
	ProducerID int64
}

// GroupStateRecord is a classic group's metadata record from __consumer_offsets: when the group entered its current state (ms, broker clock) and
// whether it has no members.
type GroupStateRecord struct {
	Group string
	Time  int64
	Empty bool
}

// ConsumerOffsetsHandlers holds callbacks that ReadConsumerOffsetsTopic calls one at a time, in offset order within each partition.
type ConsumerOffsetsHandlers struct {
	OnCommit     func(OffsetCommitRecord)
	OnGroupState func(GroupStateRecord)
}

type ByteLimitExceededError struct{ MaxBytes int64 }

func (b *ByteLimitExceededError) Error() string {
	return fmt.Sprintf("more than %d bytes would have to be read", b.MaxBytes)
}

// ReadConsumerOffsetsTopic reads the __consumer_offsets partitions of the given groups from start to end and passes the groups' records to the
// callbacks. It stops after maxBytes of keys and values. The result has an error for each group whose partition was not read completely.
func (c *Client) ReadConsumerOffsetsTopic(ctx context.Context, groups []string, maxBytes int64, to ConsumerOffsetsHandlers) map[string]error {
	return c.ReadConsumerOffsetsTopicFrom(ctx, groups, maxBytes, func(p ConsumerOffsetsPartition) int64 { return p.Start }, to)
}

// ConsumerOffsetsPartition describes a partition of __consumer_offsets that is about to be read. Start is its log start
// offset, and End the last stable offset, at which the read ends.
type ConsumerOffsetsPartition struct {
	TopicID         string
	ID, LeaderEpoch int32
	Start, End      int64
	Groups          []string // those of the requested groups that the partition holds
}

// ReadConsumerOffsetsTopicFrom is like ReadConsumerOffsetsTopic, but reads each partition from the offset that from returns. from is called
// like the other callbacks, before the partition's first record.
func (c *Client) ReadConsumerOffsetsTopicFrom(ctx context.Context, groups []string, maxBytes int64, from func(ConsumerOffsetsPartition) int64,
	to ConsumerOffsetsHandlers) map[string]error {
	md, err := c.Metadata(ctx, []string{offsetsTopic})
	if err != nil {
		return failAll(groups, err)
	}
	t, _ := md.Topic(offsetsTopic)
	switch {
	case ErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition:
		return nil
	case t.Err != nil:
		return failAll(groups, t.Err)
	case !kafka.HashesGroupsLikeKafka(md.ClusterID):
		return failAll(groups, errors.New("the cluster is Redpanda, which assigns groups to this topic's partitions differently from Kafka"))
	}
	held := map[int32][]string{}
	wanted := map[string]bool{}
	var qs []ListOffsetsQuery
	for _, g := range groups {
		p := kafka.ConsumerOffsetsPartitionFor(g, int32(max(len(t.Partitions), 1)))
		if held[p] == nil {
			qs = append(qs, ListOffsetsQuery{Topic: offsetsTopic, Partition: p, Timestamp: EarliestTimestamp}, ListOffsetsQuery{Topic: offsetsTopic, Partition: p, Timestamp: LatestTimestamp, ReadCommitted: true})
		}
		held[p], wanted[g] = append(held[p], g), true
	}
	bad := map[string]error{}
	var mu sync.Mutex
	var read int64
	as := c.ListOffsets(ctx, qs)
	forEachParallel(slices.Collect(slices.Chunk(as, 2)), func(ext []ListedOffset) error {
		p := ext[0].Partition
		err := cmp.Or(ext[0].Err, ext[1].Err)
		var first int64
		if err == nil {
			epoch := int32(kafka.NoLeaderEpoch)
			if i := slices.IndexFunc(t.Partitions, func(x Partition) bool { return x.ID == p }); i >= 0 {
				epoch = t.Partitions[i].Epoch
			}
			mu.Lock()
			first = from(ConsumerOffsetsPartition{t.ID, p, epoch, ext[0].Offset, ext[1].Offset, held[p]})
			mu.Unlock()
		}
		if err == nil && first < ext[1].Offset {
			o := ReadOptions{ReadCommitted: true, MaxBytes: 2 * defaultFetch / maxParallel} // each concurrent read holds a response
			_, err = c.ReadPartition(ctx, offsetsTopic, p, first, ext[1].Offset, o, func(r *kafka.Record) error {
				mu.Lock()
				defer mu.Unlock()
				if read += int64(len(r.Key) + len(r.Value)); read > maxBytes {
					return &ByteLimitExceededError{maxBytes}
				}
				if cm, ok := decodeCommit(r); ok && wanted[cm.Group] {
					to.OnCommit(cm)
				} else if e, ok := decodeGroupState(r); ok && wanted[e.Group] {
					to.OnGroupState(e)
				}
				return nil
			})
		}
		if err != nil {
			mu.Lock()
			defer mu.Unlock()
			for _, g := range held[p] {
				bad[g] = err
			}
		}
		return nil
	})
	return bad
}

// decodeCommit decodes an offset commit record (key version 0 or 1). It returns false for other records.
func decodeCommit(r *kafka.Record) (OffsetCommitRecord, bool) {
	if len(r.Key) < 2 || r.Key[0] != 0 || r.Key[1] > 1 {
		return OffsetCommitRecord{}, false
	}
	var k kmsg.OffsetCommitKey
	if k.ReadFrom(r.Key) != nil {
		return OffsetCommitRecord{}, false
	}
	out := OffsetCommitRecord{Group: k.Group, Topic: k.Topic, Partition: k.Partition, Time: r.Timestamp, Tombstone: r.Value == nil}
	out.ProducerID = r.ProducerID
	if out.Tombstone {
		return out, true
	}
	var v kmsg.OffsetCommitValue
	if v.ReadFrom(r.Value) != nil || v.Version > 4 {
		return OffsetCommitRecord{}, false
	}
	out.Offset, out.Time = v.Offset, v.CommitTimestamp
	if v.ExpireTimestamp > 0 {
		out.Expires = v.ExpireTimestamp
	}
	return out, true
}

// decodeGroupState decodes a group metadata record (key version 2) with value version 2 or later (Kafka 2.1+).
func decodeGroupState(r *kafka.Record) (GroupStateRecord, bool) {
	if len(r.Key) < 2 || r.Key[0] != 0 || r.Key[1] != 2 || r.Value == nil {
		return GroupStateRecord{}, false
	}
	var k kmsg.GroupMetadataKey
	var v kmsg.GroupMetadataValue
	if k.ReadFrom(r.Key) != nil || v.ReadFrom(r.Value) != nil || v.Version < 2 || v.CurrentStateTimestamp <= 0 {
		return GroupStateRecord{}, false
	}
	return GroupStateRecord{Group: k.Group, Time: v.CurrentStateTimestamp, Empty: len(v.Members) == 0}, true
}
