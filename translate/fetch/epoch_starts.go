package fetch

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// readEpochStarts finds where the leader epochs begin in the logs that the records were produced to. The log start
// counts as such an offset if the topic may have been recreated. Epochs that a broker withholds are left out.
func (l *locator) readEpochStarts(ctx context.Context, pairs []*partitionPair) {
	byCluster := map[string][]*partitionPair{}
	for _, p := range pairs {
		if at, _ := p.origin(); p.epochStarts == nil {
			p.epochStarts, byCluster[at.Cluster] = []int64{}, append(byCluster[at.Cluster], p)
		}
	}
	for alias, pairs := range byCluster {
		var onSource, onTarget []wire.ListedOffset
		var requests task.Group
		requests.Go(func() {
			onSource = l.firstRecords(ctx, pairs, func(p *partitionPair) planner.ClusterPartition { return p.from })
		})
		requests.Go(func() {
			onTarget = l.firstRecords(ctx, pairs, func(p *partitionPair) planner.ClusterPartition { return p.to })
		})
		walkEpochs(ctx, l.clusters[alias].Client, pairs)
		requests.Wait()
		for i, p := range pairs {
			// Timestamps cost far less than records, and show that most young topics begin with the same one.
			beginAlike := onSource[i].Err == nil && onTarget[i].Err == nil && onSource[i].Timestamp == onTarget[i].Timestamp
			if _, log := p.origin(); !beginAlike {
				p.epochStarts = append(p.epochStarts, log.Start)
			}
			slices.Sort(p.epochStarts)
			if p.epochStarts = slices.Compact(p.epochStarts); p.lacksEpochs {
				p.verified = nil // the next round must ask again
			} else if p.verified != nil {
				p.verified.EpochStarts = p.epochStarts
			}
		}
	}
}

// firstRecords looks up the first record on one side of each pair. The result is zero for topics with remote storage,
// where a lookup blocks one of the broker's request handlers before Kafka 4.0 (KIP-1075).
func (l *locator) firstRecords(ctx context.Context, pairs []*partitionPair, side func(*partitionPair) planner.ClusterPartition) []wire.ListedOffset {
	queries, indexes := map[string][]wire.ListOffsetsQuery{}, map[string][]int{}
	for i, p := range pairs {
		if at := side(p); !p.isTiered() {
			query := wire.ListOffsetsQuery{Topic: at.Topic, Partition: at.Partition, Timestamp: wire.FirstRecordTimestamp}
			queries[at.Cluster] = append(queries[at.Cluster], query)
			indexes[at.Cluster] = append(indexes[at.Cluster], i)
		}
	}
	first := make([]wire.ListedOffset, len(pairs))
	for alias := range queries {
		for n, answer := range l.clusters[alias].Client.ListOffsets(ctx, queries[alias]) {
			first[indexes[alias][n]] = answer
		}
	}
	return first
}

// walkEpochs asks for the end of one earlier epoch after another, for all partitions at once, down to the log starts.
func walkEpochs(ctx context.Context, c *wire.Client, pairs []*partitionPair) {
	var queries []wire.EpochQuery
	var asked []*partitionPair
	askBelow := func(p *partitionPair, epoch int32) {
		if at, _ := p.origin(); epoch > 0 {
			queries, asked = append(queries, wire.EpochQuery{Topic: at.Topic, Partition: at.Partition, Epoch: epoch - 1}), append(asked, p)
		}
	}
	var topics []string
	for _, p := range pairs {
		at, _ := p.origin()
		topics = append(topics, at.Topic)
	}
	current := leaderEpochs(ctx, c, topics)
	for _, p := range pairs {
		at, _ := p.origin()
		epoch, hasLeader := current[at.TopicPartition]
		p.lacksEpochs = !hasLeader
		askBelow(p, epoch)
	}
	for len(queries) > 0 {
		answers, pairs := c.OffsetForLeaderEpoch(ctx, queries), asked
		queries, asked = nil, nil
		for i, a := range answers {
			pairs[i].lacksEpochs = a.Err != nil && !wire.ErrorCodeOf(a.Err).IsAuthorizationFailure()
			if _, log := pairs[i].origin(); a.Err == nil && a.EndOffset > log.Start {
				pairs[i].epochStarts = append(pairs[i].epochStarts, a.EndOffset)
				askBelow(pairs[i], min(a.FoundEpoch, a.Epoch))
			}
		}
	}
}

// origin returns the partition that the records were produced to.
func (p *partitionPair) origin() (planner.ClusterPartition, logOffsets) {
	if p.syncs.IsFailback {
		return p.to, p.dst
	}
	return p.from, p.src
}
