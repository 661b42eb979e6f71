package fetch

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// readEpochStarts finds where the leader epochs begin in the logs that the records were produced to. The log start
// counts as such an offset, since the topic may have been recreated. Where a broker withholds the epochs, it is the
// only one.
func (l *locator) readEpochStarts(ctx context.Context, pairs []*partitionPair) {
	byCluster := map[string][]*partitionPair{}
	for _, p := range pairs {
		if at, log := p.origin(); p.epochStarts == nil {
			p.epochStarts, byCluster[at.Cluster] = []int64{log.Start}, append(byCluster[at.Cluster], p)
		}
	}
	for alias, pairs := range byCluster {
		walkEpochs(ctx, l.clusters[alias].Client, pairs)
		for _, p := range pairs {
			slices.Sort(p.epochStarts)
			if p.epochStarts = slices.Compact(p.epochStarts); p.verified != nil && ctx.Err() == nil {
				p.verified.EpochStarts = p.epochStarts
			}
		}
	}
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
		askBelow(p, current[at.TopicPartition])
	}
	for len(queries) > 0 {
		answers, pairs := c.OffsetForLeaderEpoch(ctx, queries), asked
		queries, asked = nil, nil
		for i, a := range answers {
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
