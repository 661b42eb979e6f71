package wire

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// DeliveryState is the delivery state of records in a share group (KIP-932). Acquired records count as available, because they are redelivered
// when the member leaves.
type DeliveryState int8

// Delivery states as the broker stores them.
const (
	DeliveryAvailable    DeliveryState = 0
	DeliveryAcknowledged DeliveryState = 2 // accepted
	DeliveryArchived     DeliveryState = 4 // rejected, or the delivery count limit was reached
)

// ShareStateBatch is an inclusive offset range with one delivery state.
type ShareStateBatch struct {
	First, Last   int64
	State         DeliveryState
	DeliveryCount int16
}

// ShareState is a share group's acknowledgement state in one partition. If Known is false and Err is nil, UnknownReason says why the state
// is unavailable: an ACL, an old broker, or a partition that the group has not started to consume.
type ShareState struct {
	Known         bool
	UnknownReason string
	StartOffset   int64
	Batches       []ShareStateBatch // offset ranges beyond the start offset, in ascending order
	Err           error
}

// FirstUnfinishedOffset returns the first offset that is neither acknowledged nor archived.
func (s ShareState) FirstUnfinishedOffset() int64 {
	at := s.StartOffset
	for _, b := range s.Batches {
		if b.First > at || b.Last >= at && b.State == DeliveryAvailable {
			break
		}
		at = max(at, b.Last+1)
	}
	return at
}

type sharePartition struct {
	group     string
	topic     [16]byte
	partition int32
}

// shareEpoch returns the stored leader epoch of a share partition, as last read by DescribeShareOffsets.
func (c *Client) shareEpoch(group string, topic [16]byte, partition int32) (int32, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.shareEpochs[sharePartition{group, topic, partition}]
	return e, ok
}

// ReadShareState reads a share group's acknowledgement state for partitions returned by DescribeShareOffsets. Results are in input order.
// It requires ClusterAction on the cluster.
//
// The share coordinator persists any higher leader epoch that this request carries, which would fence the partition's real leader. So the
// first attempt has no epoch, which works on Kafka 4.3. Kafka 4.1 and 4.2 answer FENCED_LEADER_EPOCH; the retry then has the epoch that
// DescribeShareOffsets read. The RequestGuard blocks higher epochs.
func (c *Client) ReadShareState(ctx context.Context, group string, parts []ShareOffset) []ShareState {
	const api = "ReadShareGroupState"
	out := make([]ShareState, len(parts))
	ids := make([][16]byte, len(parts))
	var keys []int
	for i, p := range parts {
		b, err := base64.RawURLEncoding.DecodeString(p.TopicID)
		switch {
		case err != nil || len(b) != 16:
			out[i].Err = &RequestError{
				Alias:    c.alias,
				API:      api,
				Broker:   -1,
				Resource: shareResourceName(group, p),
				Err:      fmt.Errorf("%q is not a valid Kafka topic ID", p.TopicID),
			}
		case p.StartOffset < 0:
			out[i].UnknownReason = "the group has not started consuming " + p.Topic
		default:
			copy(ids[i][:], b)
			keys = append(keys, i)
		}
	}
	failed := fanOut(ctx, c, keys, groupsPerRequest, func(ctx context.Context, keys []int, try int) (map[int32][]int, map[int]error) {
		return c.routeSharePartitions(ctx, group, parts, keys, try)
	}, func(ctx context.Context, n node, part []int) map[int]error {
		bad := c.requestShareStates(ctx, n, group, part, ids, parts, out, func(int) int32 { return -1 })
		var fenced []int
		for i, err := range bad {
			if e, ok := c.shareEpoch(group, ids[i], parts[i].Partition); ErrorCodeOf(err) == kafka.FencedLeaderEpoch && ok && e >= 0 {
				fenced = append(fenced, i)
				delete(bad, i)
			}
		}
		slices.Sort(fenced)
		if len(fenced) > 0 {
			maps.Copy(bad, c.requestShareStates(ctx, n, group, fenced, ids, parts, out, func(i int) int32 {
				e, _ := c.shareEpoch(group, ids[i], parts[i].Partition)
				return e
			}))
		}
		for i, err := range bad {
			if ErrorCodeOf(err) == kafka.FencedLeaderEpoch { // do not retry: the same epoch would fail again, and a higher one would fence the partition's leader
				out[i] = ShareState{UnknownReason: withResource(err, shareResourceName(group, parts[i])).Error()}
				delete(bad, i)
			}
		}
		return bad
	})
	for i, err := range failed {
		err = withResource(c.wrapError(api, node{id: -1}, err), shareResourceName(group, parts[i]))
		var refused *BlockedRequestError
		code := ErrorCodeOf(err)
		if code.IsAuthorizationFailure() || code == kafka.UnsupportedVersion || code == kafka.InvalidRequest || errors.As(err, &refused) {
			out[i] = ShareState{UnknownReason: err.Error()}
			continue
		}
		out[i] = ShareState{Err: err}
	}
	return out
}

func shareResourceName(group string, p ShareOffset) string {
	return fmt.Sprintf("group %s, %s-%d", group, p.Topic, p.Partition)
}

// routeSharePartitions assigns share partitions to their share coordinators, looked up by group, topic id and partition.
func (c *Client) routeSharePartitions(ctx context.Context, group string, parts []ShareOffset, keys []int, try int) (map[int32][]int, map[int]error) {
	const api = "FindCoordinator"
	if ex, err := c.shareTopicExists(ctx); ex != present {
		if err == nil {
			err = &RequestError{Alias: c.alias, API: api, Broker: -1, Err: errors.New("the cluster has no " + shareTopic)}
		}
		return nil, failAll(keys, err)
	}
	n := c.anyNode(try)
	placed, bad := map[int32][]int{}, map[int]error{}
	for part := range slices.Chunk(keys, groupsPerRequest) {
		at := map[string]int{}
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorType = 2
		for _, i := range part {
			k := fmt.Sprintf("%s:%s:%d", group, parts[i].TopicID, parts[i].Partition)
			at[k] = i
			req.CoordinatorKeys = append(req.CoordinatorKeys, k)
		}
		r, err := c.requestInRange(ctx, n, req, 6, 6) // FindCoordinator v6 is the first that finds share coordinators
		if err != nil {
			maps.Copy(bad, failAll(part, c.wrapError(api, n, err)))
			continue
		}
		for _, co := range r.(*kmsg.FindCoordinatorResponse).Coordinators {
			i, ok := at[co.Key]
			if !ok {
				continue
			}
			delete(at, co.Key)
			if err := c.codeError(api, n, co.ErrorCode, co.ErrorMessage); err != nil {
				bad[i] = err
				continue
			}
			placed[co.NodeID] = append(placed[co.NodeID], i)
		}
		for k, i := range at {
			bad[i] = c.wrapError(api, n, missingEntryError(k))
		}
	}
	return placed, bad
}

func (c *Client) requestShareStates(ctx context.Context, n node, group string, part []int, ids [][16]byte, parts []ShareOffset, out []ShareState, epoch func(i int) int32) map[int]error {
	const api = "ReadShareGroupState"
	type key struct {
		topic     [16]byte
		partition int32
	}
	req := kmsg.NewPtrReadShareGroupStateRequest()
	req.GroupID = group
	at := map[key]int{}
	for _, i := range part {
		t := slices.IndexFunc(req.Topics, func(t kmsg.ReadShareGroupStateRequestTopic) bool { return t.TopicID == ids[i] })
		if t < 0 {
			rt := kmsg.ReadShareGroupStateRequestTopic{TopicID: ids[i]}
			t, req.Topics = len(req.Topics), append(req.Topics, rt)
		}
		rp := kmsg.NewReadShareGroupStateRequestTopicPartition()
		rp.Partition, rp.LeaderEpoch = parts[i].Partition, epoch(i)
		req.Topics[t].Partitions = append(req.Topics[t].Partitions, rp)
		at[key{ids[i], rp.Partition}] = i
	}
	r, err := c.request(ctx, n, req)
	if err != nil {
		return failAll(part, c.wrapError(api, n, err))
	}
	a := entryErrors[int]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
	for _, t := range r.(*kmsg.ReadShareGroupStateResponse).Topics {
		for _, p := range t.Partitions {
			i, ok := at[key{t.TopicID, p.Partition}]
			if !ok {
				continue
			}
			if p.ErrorCode == 0 {
				s := ShareState{Known: true, StartOffset: p.StartOffset}
				for _, b := range p.StateBatches {
					s.Batches = append(s.Batches, ShareStateBatch{b.FirstOffset, b.LastOffset, DeliveryState(b.DeliveryState), b.DeliveryCount})
				}
				slices.SortFunc(s.Batches, func(a, b ShareStateBatch) int { return cmp.Compare(a.First, b.First) })
				out[i] = s
			}
			a.add(i, p.ErrorCode, p.ErrorMessage)
		}
	}
	return a.failures()
}
