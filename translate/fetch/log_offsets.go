package fetch

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// logOffsets holds a partition's log start, last stable and log end offsets, or the error from listing them.
type logOffsets struct {
	search.Bounds
	err error
}

// readLogOffsets lists the log start, last stable and log end offsets of each source and target partition. It reads the cluster that
// MirrorMaker 2 writes to first, so that every replicated record is also within the offsets read from the other cluster.
func (l *locator) readLogOffsets(ctx context.Context, ps []*partitionPair) {
	copies, originals := map[string][]planner.ClusterPartition{}, map[string][]planner.ClusterPartition{}
	for _, p := range ps {
		c, o := p.to, p.from
		if p.syncs.IsFailback {
			c, o = o, c
		}
		copies[c.Cluster] = append(copies[c.Cluster], c)
		originals[o.Cluster] = append(originals[o.Cluster], o)
	}
	cs := l.logOffsetsByPartition(ctx, copies)
	os := l.logOffsetsByPartition(ctx, originals)
	for _, p := range ps {
		p.src, p.dst = os[p.from], cs[p.to]
		if p.syncs.IsFailback {
			p.src, p.dst = cs[p.from], os[p.to]
		}
	}
}

func (l *locator) logOffsetsByPartition(ctx context.Context, by map[string][]planner.ClusterPartition) map[planner.ClusterPartition]logOffsets {
	out := map[planner.ClusterPartition]logOffsets{}
	var mu sync.Mutex
	var wg task.Group
	for alias, places := range by {
		slices.SortFunc(places, comparePartitions)
		places = slices.Compact(places)
		if !l.clusters[alias].Client.IsLost() {
			l.opts.Progress(fmt.Sprintf("log offsets of %d partitions on %s", len(places), alias))
		}
		wg.Go(func() {
			es := l.logOffsetsOn(ctx, alias, places)
			mu.Lock()
			defer mu.Unlock()
			for i, p := range places {
				out[p] = es[i]
			}
		})
	}
	wg.Wait()
	return out
}

func (l *locator) logOffsetsOn(ctx context.Context, alias string, places []planner.ClusterPartition) []logOffsets {
	out := make([]logOffsets, len(places))
	cl := l.clusters[alias]
	if cl.Client.IsLost() {
		for i := range out {
			out[i].err = &wire.LostError{Alias: alias}
		}
		return out
	}
	qs := make([]wire.ListOffsetsQuery, 0, 3*len(places))
	for _, p := range places {
		q := wire.ListOffsetsQuery{Topic: p.Topic, Partition: p.Partition, Timestamp: wire.EarliestTimestamp}
		qs = append(qs, q)
		q.Timestamp, q.ReadCommitted = wire.LatestTimestamp, true
		qs = append(qs, q)
		q.ReadCommitted = false
		qs = append(qs, q)
	}
	as := cl.Client.ListOffsetsBatched(ctx, qs...)
	for i := range out {
		e := &out[i]
		for _, a := range as[3*i : 3*i+3] {
			if a.Err != nil && e.err == nil {
				e.err = a.Err
			}
		}
		e.Start, e.LastStable, e.End = as[3*i].Offset, as[3*i+1].Offset, as[3*i+2].Offset
		// Enforce Start <= LastStable <= End: separate requests read them while the log was changing.
		e.LastStable = min(e.LastStable, e.End)
		e.Start = min(e.Start, e.LastStable)
	}
	return out
}

func describeReadError(what string, p planner.ClusterPartition, err error) string {
	if wire.ErrorCodeOf(err) == kafka.UnknownTopicOrPartition {
		return fmt.Sprintf("%s: %v does not exist on cluster %s (UNKNOWN_TOPIC_OR_PARTITION)", what, p.TopicPartition, p.Cluster)
	}
	return what + ": " + err.Error()
}
