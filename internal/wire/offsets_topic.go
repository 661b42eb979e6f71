package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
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
	// LeaderEpoch is negative if none was committed (KIP-320).
	LeaderEpoch int32
}

// GroupStateRecord is a classic group's metadata record from __consumer_offsets: when the group entered its current state (ms, broker clock) and
// whether it has no members.
type GroupStateRecord struct {
	Group string
	Time  int64
	Empty bool
	// SessionTimeoutMs is the longest of its members. No request to a broker returns that.
	SessionTimeoutMs int64
}

// ConsumerOffsetsHandlers holds callbacks that get the records of a partition one at a time, in offset order.
type ConsumerOffsetsHandlers struct {
	OnCommit     func(OffsetCommitRecord)
	OnGroupState func(GroupStateRecord)
}

type ByteLimitExceededError struct{ MaxBytes int64 }

func (b *ByteLimitExceededError) Error() string {
	return fmt.Sprintf("more than %d bytes would have to be read", b.MaxBytes)
}

// ConsumerOffsetsPartition describes a partition of __consumer_offsets. Start is its log start offset, and End its last
// stable offset.
type ConsumerOffsetsPartition struct {
	TopicID         string
	ID, LeaderEpoch int32
	Start, End      int64
	Groups          []string // those of the requested groups that the partition holds, sorted
}

// ConsumerOffsetsPartitions returns the partitions of __consumer_offsets that hold the groups, and an error for each group
// whose partition is unknown. Both are empty if the topic does not exist.
func (c *Client) ConsumerOffsetsPartitions(ctx context.Context, groups []string) ([]ConsumerOffsetsPartition, map[string]error) {
	failed := map[string]error{}
	md, err := c.Metadata(ctx, []string{offsetsTopic})
	if err != nil {
		return nil, failAll(groups, err)
	}
	t, _ := md.Topic(offsetsTopic)
	switch {
	case ErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition:
		return nil, failed
	case t.Err != nil:
		return nil, failAll(groups, t.Err)
	case !kafka.HashesGroupsLikeKafka(md.ClusterID):
		return nil, failAll(groups, errors.New("the cluster is Redpanda, which assigns groups to this topic's partitions differently from Kafka"))
	}
	held := map[int32][]string{}
	var queries []ListOffsetsQuery
	for _, g := range slices.Sorted(slices.Values(groups)) {
		id := kafka.ConsumerOffsetsPartitionFor(g, int32(max(len(t.Partitions), 1)))
		if held[id] == nil {
			queries = append(queries, ListOffsetsQuery{Topic: offsetsTopic, Partition: id, Timestamp: EarliestTimestamp},
				ListOffsetsQuery{Topic: offsetsTopic, Partition: id, Timestamp: LatestTimestamp, ReadCommitted: true})
		}
		held[id] = append(held[id], g)
	}
	var partitions []ConsumerOffsetsPartition
	for bounds := range slices.Chunk(c.ListOffsets(ctx, queries), 2) {
		start, end, id := bounds[0], bounds[1], bounds[0].Partition
		if err := cmp.Or(start.Err, end.Err); err != nil {
			maps.Copy(failed, failAll(held[id], err))
			continue
		}
		epoch := int32(kafka.NoLeaderEpoch)
		if i := slices.IndexFunc(t.Partitions, func(p Partition) bool { return p.ID == id }); i >= 0 {
			epoch = t.Partitions[i].Epoch
		}
		partitions = append(partitions, ConsumerOffsetsPartition{t.ID, id, epoch, start.Offset, end.Offset, held[id]})
	}
	return partitions, failed
}

// Deliver passes a record of the partition to its handler, if it belongs to one of p.Groups.
func (p ConsumerOffsetsPartition) Deliver(r *kafka.Record, to ConsumerOffsetsHandlers) {
	// The keys of commits and of group metadata both begin with a version and the group. Most records are of other groups,
	// and are not decoded any further.
	key := kbin.Reader{Src: r.Key}
	key.Int16()
	if _, isWanted := slices.BinarySearch(p.Groups, key.UnsafeString()); !isWanted {
		return
	}
	if commit, ok := decodeCommit(r); ok {
		to.OnCommit(commit)
	} else if state, ok := decodeGroupState(r); ok {
		to.OnGroupState(state)
	}
}

// recentOffsets is how much of the end of a partition of __consumer_offsets holds the commits of running applications.
const recentOffsets = 10_000

// ReadRecentCommits passes the groups' records at the end of __consumer_offsets to the handlers, one at a time. It stops
// after maxBytes of keys and values. The result has an error for each group whose records were not all read.
func (c *Client) ReadRecentCommits(ctx context.Context, groups []string, maxBytes int64, to ConsumerOffsetsHandlers) map[string]error {
	partitions, failed := c.ConsumerOffsetsPartitions(ctx, groups)
	var mu sync.Mutex
	var read int64
	forEachParallel(partitions, func(p ConsumerOffsetsPartition) error {
		o := ReadOptions{ReadCommitted: true, MaxBytes: 2 * defaultFetch / maxParallel} // each concurrent read holds a response
		_, err := c.ReadPartition(ctx, offsetsTopic, p.ID, max(p.Start, p.End-recentOffsets), p.End, o, func(r *kafka.Record) error {
			mu.Lock()
			defer mu.Unlock()
			if read += int64(len(r.Key) + len(r.Value)); read > maxBytes {
				return &ByteLimitExceededError{maxBytes}
			}
			p.Deliver(r, to)
			return nil
		})
		if err != nil {
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(failed, failAll(p.Groups, err))
		}
		return nil
	})
	return failed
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
	out.ProducerID, out.LeaderEpoch = r.ProducerID, kafka.NoLeaderEpoch
	if out.Tombstone {
		return out, true
	}
	var v kmsg.OffsetCommitValue
	if v.ReadFrom(r.Value) != nil || v.Version > 4 {
		return OffsetCommitRecord{}, false
	}
	out.Offset, out.Time = v.Offset, v.CommitTimestamp
	if v.Version >= 3 {
		out.LeaderEpoch = v.LeaderEpoch
	}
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
	timeout := lists.Max(v.Members, func(m kmsg.GroupMetadataValueMember) int64 { return int64(m.SessionTimeoutMillis) })
	return GroupStateRecord{Group: k.Group, Time: v.CurrentStateTimestamp, Empty: len(v.Members) == 0, SessionTimeoutMs: timeout}, true
}
