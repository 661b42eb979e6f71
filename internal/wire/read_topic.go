package wire

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

type PartitionReadResult struct {
	Partition  int32
	Start, End int64
	Err        error
}

const (
	maxParallelPartitions = 8
	minFirstFetch         = 64 << 10 // in bytes per partition
)

// ReadWholePartitions calls fn for each record of the partitions, from the log start offset to the current high watermark (for
// read_committed, the last stable offset). Partitions are read concurrently, but fn is never called concurrently. Results are in input
// order. A partition's read fails if retention deletes unread records after fn has received some.
//
// ListOffsets is skipped for a log that starts at offset 0, as compacted logs do: the first Fetch response has the log's bounds.
func (c *Client) ReadWholePartitions(ctx context.Context, topic string, partitions []int32, o ReadOptions, fn func(*kafka.Record) error) []PartitionReadResult {
	return c.ReadPartitionsFrom(ctx, topic, partitions, nil, o, fn)
}

// ReadPartitionsFrom is like ReadWholePartitions, but skips the records below each partition's offset in from. The results still hold the
// bounds of the whole log; an offset outside them is no error.
func (c *Client) ReadPartitionsFrom(ctx context.Context, topic string, partitions []int32, from map[int32]int64, o ReadOptions,
	fn func(*kafka.Record) error) []PartitionReadResult {
	out := make([]PartitionReadResult, len(partitions))
	ahead := c.fetchFirst(ctx, topic, partitions, from, o)
	var asks []ListOffsetsQuery
	var open []int
	for i, p := range partitions {
		out[i].Partition = p
		if f, ok := ahead[p]; ok {
			out[i].Start, out[i].End = f.logStartOffset, f.end(o.ReadCommitted)
			continue
		}
		open = append(open, i)
		asks = append(asks, ListOffsetsQuery{topic, p, EarliestTimestamp, false}, ListOffsetsQuery{topic, p, LatestTimestamp, o.ReadCommitted})
	}
	as := c.ListOffsets(ctx, asks)
	for n, i := range open {
		start, end := as[2*n], as[2*n+1]
		out[i].Start, out[i].End, out[i].Err = start.Offset, end.Offset, cmp.Or(start.Err, end.Err)
	}
	var turn sync.Mutex
	one := func(r *kafka.Record) error {
		turn.Lock()
		defer turn.Unlock()
		return fn(r)
	}
	if len(partitions) == 1 {
		one = fn
	}
	var readers task.ErrGroup
	readers.SetLimit(maxParallelPartitions)
	for i := range out {
		l := &out[i]
		first, deliver := max(l.Start, from[l.Partition]), one
		if _, wasFetched := ahead[l.Partition]; !wasFetched && first == l.End && l.Start < l.End {
			// There are no new records, but the first Fetch failed. Fetch the last record again and discard it, so that
			// a persistent error is still reported.
			first, deliver = l.End-1, func(*kafka.Record) error { return nil }
		}
		if l.Err != nil || first >= l.End {
			continue
		}
		readers.Go(func() error {
			r := c.newRead(topic, l.Partition, first, l.End, o, deliver)
			r.prefetches = len(partitions) == 1 // concurrent partition reads already keep the network busy
			if f, ok := ahead[l.Partition]; ok {
				r.first = &f
			}
			r.failOnDeletion = true
			read, err := r.run(ctx)
			if l.Err = err; read.DeletedOffsets > 0 { // retention moved the log start offset before the first record was read
				l.Start = min(read.LogStartOffset, l.End)
			}
			return nil
		})
	}
	_ = readers.Wait() // each partition has its own error
	return out
}

func (p partitionData) end(committed bool) int64 {
	if committed {
		return p.lastStableOffset
	}
	return p.highWatermark
}

// fetchFirst fetches all partitions at their offset in from, by default 0, with one request per leader. It omits partitions that fail or
// whose log starts above that offset. ReadPartitionsFrom reads those separately and reports their errors.
func (c *Client) fetchFirst(ctx context.Context, topic string, partitions []int32, from map[int32]int64, o ReadOptions) map[int32]partitionData {
	each := max(minFirstFetch, min(defaultFetch, 1<<30)/max(1, len(partitions)))
	if o.MaxBytes >= minFetch {
		each = min(each, o.MaxBytes)
	}
	qs := make([]PageQuery, len(partitions))
	keys := make([]int, len(partitions))
	for i, p := range partitions {
		qs[i], keys[i] = PageQuery{Topic: topic, Partition: p, From: from[p], MaxBytes: int32(each), ReadCommitted: o.ReadCommitted}, i
	}
	parts, _ := routeByLeader(ctx, c, keys, func(i int) kafka.TopicPartition {
		return kafka.TopicPartition{Topic: topic, Partition: qs[i].Partition}
	}, 0)
	out := map[int32]partitionData{}
	var mu sync.Mutex
	var wg task.Group
	for id, part := range parts {
		n, ok := c.nodeOf(id)
		if !ok {
			continue
		}
		wg.Go(func() {
			req := multiFetchRequest(qs, part, 0)
			body, _, err := c.fetchInternal(ctx, n, firstInternalFetch, req, nil)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			_, _, _ = walkFetch(body, req.Version, func(t []byte, p int32, f partitionData) error {
				tellsExtent := f.code == 0 && f.logStartOffset >= 0 && f.logStartOffset <= from[p] && f.end(o.ReadCommitted) >= 0
				if string(t) == topic && slices.Contains(partitions, p) && tellsExtent {
					out[p] = f
				}
				return nil
			})
		})
	}
	wg.Wait()
	return out
}
