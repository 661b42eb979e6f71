package wire

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// LogRead tells how one partition was read: from where to where, and what hindered it.
type LogRead struct {
	Partition  int32
	Start, End int64
	Err        error
}

const (
	partsAtOnce = 8
	leastAhead  = 64 << 10 // of each partition, however many are asked for at once
)

// ReadLogs gives fn each record of a topic's partitions, each from its log start to its end as it is now (with Committed: the last
// stable offset), like ReadPartition. Partitions are read side by side; fn is never called twice at once. Results have the order of the
// partitions. Where retention overtakes a read that has given records, it ends with an error.
//
// A log that nothing was ever removed from, as compacted ones are, costs one round trip: the answer to a fetch at offset 0 tells its
// extent beside the records.
func (c *Client) ReadLogs(ctx context.Context, topic string, partitions []int32, o ReadOptions, fn func(*kafka.Record) error) []LogRead {
	out := make([]LogRead, len(partitions))
	ahead := c.firstOf(ctx, topic, partitions, o)
	var asks []OffsetQuery
	var open []int
	for i, p := range partitions {
		out[i].Partition = p
		if f, ok := ahead[p]; ok {
			out[i].Start, out[i].End = f.start, f.end(o.Committed)
			continue
		}
		open = append(open, i)
		asks = append(asks, OffsetQuery{topic, p, AtStart, false}, OffsetQuery{topic, p, AtEnd, o.Committed})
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
	var wg sync.WaitGroup
	slots := make(chan struct{}, partsAtOnce)
	for i := range out {
		l := &out[i]
		if l.Err != nil || l.Start >= l.End {
			continue
		}
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			r := c.newRead(topic, l.Partition, l.Start, l.End, o, one)
			r.readsAhead = len(partitions) == 1 // several keep the network busy by themselves
			if f, ok := ahead[l.Partition]; ok {
				r.first = &f
			}
			r.isWhole = true
			read, err := r.run(ctx)
			if l.Err = err; read.Gone > 0 { // before the first record
				l.Start = min(read.Start, l.End)
			}
		})
	}
	wg.Wait()
	return out
}

// end is where reading ends.
func (f fetched) end(committed bool) int64 {
	if committed {
		return f.stable
	}
	return f.highWatermark
}

// firstOf asks for the records at offset 0 of all partitions, one request a leader. A partition whose log begins later, or that fails,
// has no entry: whatever was wrong is asked again, and told, by the read itself.
func (c *Client) firstOf(ctx context.Context, topic string, partitions []int32, o ReadOptions) map[int32]fetched {
	each := max(leastAhead, min(defaultFetch, 1<<30)/max(1, len(partitions)))
	if o.MaxBytes >= minFetch {
		each = min(each, o.MaxBytes)
	}
	qs := make([]PageQuery, len(partitions))
	keys := make([]int, len(partitions))
	for i, p := range partitions {
		qs[i], keys[i] = PageQuery{Topic: topic, Partition: p, MaxBytes: int32(each), Committed: o.Committed}, i
	}
	parts, _ := placeByLeader(ctx, c, keys, func(i int) kafka.TopicPartition {
		return kafka.TopicPartition{Topic: topic, Partition: qs[i].Partition}
	}, 0)
	out := map[int32]fetched{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for id, part := range parts {
		n, ok := c.nodeOf(id)
		if !ok {
			continue
		}
		wg.Go(func() {
			req := fetchesRequest(qs, part, 0)
			s := spanOf(req.Key())
			if c.negotiate(ctx, n, req, s.lo, s.hi) != nil {
				return
			}
			body, err := c.send(ctx, n, req, nil, nil)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			_, _, _ = walkFetch(body, req.Version, func(t []byte, p int32, f fetched) error {
				tellsExtent := f.code == 0 && f.start == 0 && f.end(o.Committed) >= 0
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
