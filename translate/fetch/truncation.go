package fetch

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// validateEpochs finds committed offsets that a log truncation has invalidated, and replaces each with the offset at which a consumer would
// resume (KIP-320). Otherwise, once the log has regrown, records that the group never saw would count as consumed.
func (l *locator) validateEpochs(ctx context.Context) {
	byCluster := map[string][]int{}
	for i := range l.positions {
		if p := &l.positions[i]; p.LeaderEpoch != nil && p.Offset > 0 {
			byCluster[p.From.Cluster] = append(byCluster[p.From.Cluster], i)
		}
	}
	isCloned := false
	for alias, indices := range byCluster {
		queries := make([]wire.EpochQuery, len(indices))
		for n, i := range indices {
			p := &l.positions[i]
			queries[n] = wire.EpochQuery{Topic: p.From.Topic, Partition: p.From.Partition, Epoch: *p.LeaderEpoch}
		}
		limits := epochLimits(ctx, l.clusters[alias].Client, queries)
		ends := map[int]int64{} // by index into l.positions, for the commits beyond the end of their epoch
		for n, i := range indices {
			limit, isKnown := limits[queries[n]]
			l.answers[i].EpochUnchecked = !isKnown
			if isKnown && limit < l.positions[i].Offset {
				ends[i], l.answers[i].HasStaleEpoch = limit, l.positions[i].HasStaleEpoch
			}
		}
		l.watchForStaleEpochs(ctx, l.clusters[alias].Client, slices.Collect(maps.Keys(ends)))
		for i, limit := range ends {
			if l.answers[i].HasStaleEpoch {
				continue
			}
			if !isCloned { // do not modify the caller's slice
				l.positions, isCloned = slices.Clone(l.positions), true
			}
			l.consumedLost[i] = l.positions[i].Offset - limit
			l.positions[i].Offset, l.answers[i].ResumeAt = limit, new(limit)
		}
	}
}

// noLimit is the end offset used for a leader epoch that is still current.
const noLimit = math.MaxInt64

// epochLimits returns, for each leader epoch, the highest offset at which a consumer can resume. Epochs that could not be queried are
// omitted.
func epochLimits(ctx context.Context, c *wire.Client, queries []wire.EpochQuery) map[wire.EpochQuery]int64 {
	topics := lists.Map(queries, func(q wire.EpochQuery) string { return q.Topic })
	leaders := leaderEpochs(ctx, c, topics)
	limits, isAsked := map[wire.EpochQuery]int64{}, map[wire.EpochQuery]bool{}
	var ended []wire.EpochQuery
	for _, q := range queries {
		switch current, hasLeader := leaders[kafka.TopicPartition{Topic: q.Topic, Partition: q.Partition}]; {
		case !hasLeader || isAsked[q]:
		// A leader never truncates its current epoch. If the leader's epoch is unknown, consumers do not check for truncation either.
		case current == q.Epoch, current == kafka.NoLeaderEpoch:
			limits[q] = noLimit
		default:
			ended, isAsked[q] = append(ended, q), true
		}
	}
	var undefined []wire.EpochQuery
	var starts []wire.ListOffsetsQuery
	for _, a := range c.OffsetForLeaderEpoch(ctx, ended) {
		switch {
		case a.Err != nil:
		case a.EndOffset >= 0 && a.FoundEpoch != kafka.NoLeaderEpoch:
			limits[a.EpochQuery] = a.EndOffset
		default:
			undefined = append(undefined, a.EpochQuery)
			starts = append(starts, wire.ListOffsetsQuery{Topic: a.Topic, Partition: a.Partition, Timestamp: wire.EarliestTimestamp})
		}
	}
	// If the leader does not know the commit's epoch, consumers use auto.offset.reset. Assume "earliest": any other may skip records.
	for n, a := range c.ListOffsets(ctx, starts) {
		if a.Err == nil {
			limits[undefined[n]] = a.Offset
		}
	}
	return limits
}

func leaderEpochs(ctx context.Context, c *wire.Client, topics []string) map[kafka.TopicPartition]int32 {
	slices.Sort(topics)
	md, err := c.Metadata(ctx, slices.Compact(topics))
	if err != nil {
		return nil
	}
	epochs := map[kafka.TopicPartition]int32{}
	for _, t := range md.Topics {
		for _, p := range t.Partitions {
			if p.Leader >= 0 {
				epochs[kafka.TopicPartition{Topic: t.Name, Partition: p.ID}] = p.Epoch
			}
		}
	}
	return epochs
}
