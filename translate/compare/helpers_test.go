package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"sync"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type records = []search.Record

const epoch = 1_700_000_000_000

// numbers returns records [from, to). Each has a unique key and value, and every three share a timestamp.
func numbers(from, to int) (out records) {
	for n := from; n < to; n++ {
		out = append(out, search.Record{Key: mixHashes(1, uint64(n)), Value: mixHashes(2, uint64(n)), Time: epoch + int64(n/3)})
	}
	return out
}

func each(rs records, change func(*search.Record)) records {
	rs = slices.Clone(rs)
	for i := range rs {
		change(&rs[i])
	}
	return rs
}

func flagged(f search.RecordFlags, rs records) records {
	return each(rs, func(r *search.Record) { r.Flags |= f })
}

// keyed parses records such as "a1 b1 a-": a key and a value each, with - for a tombstone. Equal words give equal records.
func keyed(words string) (out records) {
	for w := range strings.FieldsSeq(words) {
		r := search.Record{Key: mixHashes(3, uint64(w[0])), Value: mixHashes(mixHashes(4, uint64(w[0])), uint64(w[1])), Time: epoch + int64(w[1])}
		if w[1] == '-' {
			r.Value, r.Flags = 0, search.NullValue
		}
		out = append(out, r)
	}
	return out
}

// fakeLog is a partition in memory.
type fakeLog struct {
	search.Bounds
	records records
	failsAt int64   // the offset at which reads fail; 0 for never
	ends    []int64 // log end offsets returned by the first polls of a growing log
}

func logOf(parts ...records) *fakeLog {
	l := &fakeLog{records: slices.Concat(parts...)}
	for i := range l.records {
		l.records[i].Offset = int64(i)
	}
	l.LastStable, l.End = int64(len(l.records)), int64(len(l.records))
	return l
}

func (l *fakeLog) without(gone func(search.Record) bool) *fakeLog {
	l.records = slices.DeleteFunc(l.records, gone)
	return l
}

func (l *fakeLog) cut(start int64) *fakeLog {
	l.Start = start
	return l.without(func(r search.Record) bool { return r.Offset < start })
}

func (l *fakeLog) holes(at ...int64) *fakeLog {
	return l.without(func(r search.Record) bool { return slices.Contains(at, r.Offset) })
}

// compact compacts the log below an offset, treating all tombstones as expired.
func (l *fakeLog) compact(below int64) *fakeLog {
	newest := map[uint64]int64{}
	for _, r := range l.records {
		if r.Offset < below {
			newest[r.Key] = r.Offset
		}
	}
	return l.without(func(r search.Record) bool {
		return r.Offset < below && (newest[r.Key] > r.Offset || r.HasFlags(search.NullValue))
	})
}

func (l *fakeLog) openAt(offset int64) *fakeLog   { l.LastStable = offset; return l }
func (l *fakeLog) failing(offset int64) *fakeLog  { l.failsAt = offset; return l }
func (l *fakeLog) growing(ends ...int64) *fakeLog { l.ends = ends; return l }

type logs = []*fakeLog

type fakeCluster struct {
	logs
	id    string
	mu    sync.Mutex
	polls map[int32]int
}

func (c *fakeCluster) Describe(context.Context, string) (string, int, error) {
	return c.id, len(c.logs), nil
}

func (c *fakeCluster) Bounds(_ context.Context, p kafka.TopicPartition) (search.Bounds, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	l, look := c.logs[p.Partition], c.polls[p.Partition]
	if c.polls[p.Partition]++; look < len(l.ends) {
		return search.Bounds{Start: l.Start, LastStable: l.ends[look], End: l.ends[look]}, nil
	}
	return l.Bounds, nil
}

func (c *fakeCluster) OffsetAt(_ context.Context, p kafka.TopicPartition, ms int64) (int64, error) {
	for _, r := range c.logs[p.Partition].records {
		if r.Time >= ms {
			return r.Offset, nil
		}
	}
	return none, nil
}

func (c *fakeCluster) Page(ctx context.Context, p kafka.TopicPartition, from int64, _ int, committed bool, buf records) (records, int64, int64, error) {
	l := c.logs[p.Partition]
	next := min(from+97, l.End)
	if committed {
		next = min(next, l.LastStable)
	}
	if l.failsAt > 0 && next > l.failsAt || from < l.Start {
		return nil, from, 0, errors.New("the broker is gone")
	}
	at := func(offset int64) int {
		return sort.Search(len(l.records), func(i int) bool { return l.records[i].Offset >= offset })
	}
	fetched := l.records[at(from):at(next)]
	return append(buf, fetched[:min(len(fetched), cap(buf))]...), next, 100, ctx.Err()
}

// runCompare uses a window and a memory limit so small that a few hundred records exceed them.
func runCompare(t *testing.T, source, target logs, o Options) TopicResult {
	o.window, o.rowsInMemory, o.MaxTempBytes = cmp.Or(o.window, 64), cmp.Or(o.rowsInMemory, 50), cmp.Or(o.MaxTempBytes, 1<<30)
	pair := TopicPair{Topic: "orders", TargetTopic: "a.orders", Partitions: len(source), TargetPartitions: len(target)}
	cluster := func(l logs) Cluster { return &fakeCluster{logs: l, polls: map[int32]int{}} }
	return Run(t.Context(), cluster(source), cluster(target), []TopicPair{pair}, o).Topics[0]
}

func formatCounts(t TopicResult) string {
	return string(t.Verdict) + " " + strings.TrimPrefix(fmt.Sprint(t.Counts), "map")
}

func formatRanges(t TopicResult) string {
	var out []string
	for _, s := range t.RecordRanges {
		text := string(s.Status)
		for _, r := range []*OffsetRange{s.Source, s.Target} {
			switch {
			case r != nil:
				text += fmt.Sprintf(" %d-%d", r.First, r.Last)
			case s.AfterOffset != nil:
				text += fmt.Sprintf(" >%d", *s.AfterOffset)
			default:
				text += " ."
			}
		}
		out = append(out, strings.TrimSpace(text+" "+s.ModifiedFields))
	}
	return strings.Join(out, "; ")
}

// topicCluster is a cluster with several topics.
type topicCluster map[string]*fakeCluster

func (c topicCluster) Describe(ctx context.Context, topic string) (string, int, error) {
	return c[topic].Describe(ctx, topic)
}

func (c topicCluster) Bounds(ctx context.Context, p kafka.TopicPartition) (search.Bounds, error) {
	return c[p.Topic].Bounds(ctx, p)
}

func (c topicCluster) OffsetAt(ctx context.Context, p kafka.TopicPartition, ms int64) (int64, error) {
	return c[p.Topic].OffsetAt(ctx, p, ms)
}

func (c topicCluster) Page(ctx context.Context, p kafka.TopicPartition, from int64, bytes int, committed bool, buf records) (records, int64, int64, error) {
	return c[p.Topic].Page(ctx, p, from, bytes, committed, buf)
}
