package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// markUnknownProducers makes an offset suspect if it passes unread ranges, and the partition's leader remembers a
// producer that cannot be MirrorMaker 2. Producers without an id are not listed, so an empty list or an error clears nothing.
func (l *locator) markUnknownProducers(ctx context.Context) {
	offsets := map[planner.ClusterPartition][]*search.Translation{}
	partitions := map[string][]kafka.TopicPartition{}
	for i := range l.answers {
		found, to := l.answers[i].RecordMatch, l.positions[i].To
		if found == nil || found.Unread.Target == 0 || !found.ExpectsNoProducerID || found.Safe.Grade().Level != proof.Assumed {
			continue
		}
		if offsets[to] = append(offsets[to], found); len(offsets[to]) == 1 {
			partitions[to.Cluster] = append(partitions[to.Cluster], to.TopicPartition)
		}
	}
	for alias, asked := range partitions {
		for _, producers := range l.clusters[alias].Client.DescribeProducers(ctx, asked) {
			if len(producers.IDs) == 0 {
				continue
			}
			for _, found := range offsets[planner.ClusterPartition{Cluster: alias, TopicPartition: producers.TopicPartition}] {
				found.Safe = found.Safe.Assuming(proof.AssumeUnknownProducerIsLater)
			}
		}
	}
}
