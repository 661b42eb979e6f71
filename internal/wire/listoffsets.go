package wire

import (
	"context"
	"errors"
	"maps"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

const (
	FirstRecordTimestamp   int64 = 0  // first record, with its timestamp
	LatestTimestamp        int64 = -1 // log end offset; for read_committed, the last stable offset
	EarliestTimestamp      int64 = -2 // log start offset
	MaxTimestamp           int64 = -3 // record with the greatest timestamp; Kafka 3.0 (KIP-734)
	EarliestLocalTimestamp int64 = -4 // first offset on the broker's own disk; Kafka 3.5 (KIP-405)
)

// ListOffsetsQuery requests a partition's offset for a timestamp in ms, or for one of the special timestamps.
type ListOffsetsQuery struct {
	Topic         string
	Partition     int32
	Timestamp     int64
	ReadCommitted bool
}

// ListedOffset is the result of one ListOffsets query. Offset is -1 if no record matches, as for a time after the last record. Timestamp
// (ms) and the leader Epoch are -1 if the broker reports none.
type ListedOffset struct {
	Topic     string
	Partition int32
	Offset    int64
	Timestamp int64
	Epoch     int32
	Err       error
}

// ListOffsets sends the queries to the partition leaders and returns the results in query order.
func (c *Client) ListOffsets(ctx context.Context, queries []ListOffsetsQuery) []ListedOffset {
	out := make([]ListedOffset, len(queries))
	keys := make([]int, len(queries))
	for i, q := range queries {
		keys[i] = i
		out[i] = ListedOffset{Topic: q.Topic, Partition: q.Partition, Offset: -1, Timestamp: -1, Epoch: kafka.NoLeaderEpoch}
	}
	tp := func(i int) kafka.TopicPartition {
		return kafka.TopicPartition{Topic: queries[i].Topic, Partition: queries[i].Partition}
	}
	failed := fanOut(ctx, c, keys, max(1, len(keys)), func(ctx context.Context, keys []int, try int) (map[int32][]int, map[int]error) {
		return routeByLeader(ctx, c, keys, tp, try)
	}, func(ctx context.Context, n node, part []int) map[int]error {
		bad := map[int]error{}
		var mu sync.Mutex
		forEachParallel(splitOffsetQueries(queries, part), func(wave []int) error {
			failed := c.listOffsetsInTurns(ctx, n, queries, out, wave)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(bad, failed)
			return nil
		})
		return bad
	})
	for i, err := range failed {
		out[i].Err = withResource(err, tp(i).String())
	}
	return out
}

func routeByLeader[K comparable](ctx context.Context, c *Client, keys []K, tp func(K) kafka.TopicPartition, try int) (map[int32][]K, map[K]error) {
	tps := lists.Map(keys, tp)
	led, missed := c.leadersOf(ctx, tps, try > 0)
	parts, bad := map[int32][]K{}, map[K]error{}
	for i, k := range keys {
		if err, ok := missed[tps[i]]; ok {
			bad[k] = err
			continue
		}
		parts[led[i]] = append(parts[led[i]], k)
	}
	return parts, bad
}

const maxPartitionsPerListOffsets = 4000

// splitOffsetQueries divides queries among ListOffsets requests. The queries in one request have the same isolation level and need the same
// API version. A partition occurs only once per request, as brokers reject duplicates.
func splitOffsetQueries(queries []ListOffsetsQuery, part []int) [][]int {
	type kind struct {
		committed bool
		lo        int16
		turn      int
	}
	type partitionKind struct {
		partition int32
		lo        int16
		committed bool
	}
	turnsByTopic := map[string]map[partitionKind]int{} // one map for all partitions would outgrow the CPU's cache
	var out [][]int
	index := map[kind]int{}
	for _, i := range part {
		q := queries[i]
		k := kind{committed: q.ReadCommitted, lo: minListOffsetsVersion(q)}
		turns := turnsByTopic[q.Topic]
		if turns == nil {
			turns = map[partitionKind]int{}
			turnsByTopic[q.Topic] = turns
		}
		at := partitionKind{partition: q.Partition, lo: k.lo, committed: k.committed}
		k.turn = turns[at]
		turns[at]++
		w, ok := index[k]
		if !ok || len(out[w]) == maxPartitionsPerListOffsets {
			w = len(out)
			index[k] = w
			out = append(out, nil)
		}
		out[w] = append(out[w], i)
	}
	return out
}

func minListOffsetsVersion(q ListOffsetsQuery) int16 {
	switch {
	case q.Timestamp == EarliestLocalTimestamp:
		return 8
	case q.Timestamp == MaxTimestamp:
		return 7
	case q.ReadCommitted:
		return 2
	}
	return 1
}

func (q ListOffsetsQuery) access() logAccess {
	a := logAccess{TopicPartition: kafka.TopicPartition{Topic: q.Topic, Partition: q.Partition}, kind: boundLookup}
	if q.Timestamp >= 0 || q.Timestamp == MaxTimestamp {
		a.kind = timeLookup
	}
	return a
}

// listOffsetsInTurns sends the queries of wave in one request, or in several if many of them need tiered storage.
func (c *Client) listOffsetsInTurns(ctx context.Context, n node, queries []ListOffsetsQuery, out []ListedOffset, wave []int) map[int]error {
	access := func(i int) logAccess { return queries[i].access() }
	bad := map[int]error{}
	for len(wave) > 0 {
		admitted, err := c.admitRemoteReads(ctx, n, wave, access)
		if err != nil {
			maps.Copy(bad, failAll(wave, c.wrapError("ListOffsets", n, err)))
			break
		}
		maps.Copy(bad, c.listOffsets(ctx, n, queries, out, admitted.now))
		admitted.release()
		wave = admitted.later
	}
	c.markFullQueue(ctx, n, bad, access)
	return bad
}

func (c *Client) listOffsets(ctx context.Context, n node, queries []ListOffsetsQuery, out []ListedOffset, wave []int) map[int]error {
	const api = "ListOffsets"
	bad := map[int]error{}
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	if queries[wave[0]].ReadCommitted {
		req.IsolationLevel = 1
	}
	at := make(map[kafka.TopicPartition]int, len(wave))
	topics := map[string]int{}
	for _, i := range wave {
		q := queries[i]
		at[kafka.TopicPartition{Topic: q.Topic, Partition: q.Partition}] = i
		t, ok := topics[q.Topic]
		if !ok {
			t = len(req.Topics)
			topics[q.Topic] = t
			rt := kmsg.ListOffsetsRequestTopic{Topic: q.Topic}
			req.Topics = append(req.Topics, rt)
		}
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp, p.CurrentLeaderEpoch = q.Partition, q.Timestamp, -1
		req.Topics[t].Partitions = append(req.Topics[t].Partitions, p)
	}
	r, err := c.requestInRange(ctx, n, req, minListOffsetsVersion(queries[wave[0]]), versionRangeOf(2).hi)
	if err != nil {
		return failAll(wave, c.wrapError(api, n, err))
	}
	for _, t := range r.(*kmsg.ListOffsetsResponse).Topics {
		for _, p := range t.Partitions {
			tp := kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}
			i, ok := at[tp]
			if !ok {
				continue
			}
			delete(at, tp)
			if err := c.codeError(api, n, p.ErrorCode, nil); err != nil {
				bad[i] = err
				continue
			}
			if ts := queries[i].Timestamp; p.Offset < 0 && (ts == LatestTimestamp || ts == EarliestTimestamp) {
				bad[i] = c.wrapError(api, n, errors.New("the broker returned no offset"))
				continue
			}
			out[i].Offset, out[i].Timestamp, out[i].Epoch = p.Offset, p.Timestamp, p.LeaderEpoch
		}
	}
	for tp, i := range at {
		bad[i] = c.wrapError(api, n, missingEntryError(tp.String()))
	}
	return bad
}
