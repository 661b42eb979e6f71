package fetch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

// translateRepartitioned translates offsets for topics that the replicator repartitioned. It handles one topic at a time, because a topic's
// unconsumed records are held in memory.
func (l *locator) translateRepartitioned(ctx context.Context) {
	topics := map[string][]int{}
	for i := range l.positions {
		if p := &l.positions[i]; p.AllPartitionOffsets != nil {
			topics[p.From.Topic] = append(topics[p.From.Topic], i)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		l.opts.Progress("records of " + topic + " in all partitions of its target topic")
		failure := l.failureOf(l.locateRepartitioned(ctx, topics[topic]))
		for _, i := range topics[topic] {
			a := &l.answers[i]
			// Clear errors from the earlier partition-by-partition attempt: partition numbers do not correspond in a repartitioned topic.
			a.Reason, a.SourceError = "", nil
			if failure != nil {
				a.Reason = "the record comparison is incomplete: " + failure.Reason
			}
			if failure != nil && !failure.OverBudget {
				a.Failure = failure
			}
		}
	}
}

func (l *locator) locateRepartitioned(ctx context.Context, at []int) error {
	var readers [][]int64
	numbers, readerOf, partitions := map[string]int{}, map[int]int{}, 0
	for _, i := range at {
		key := fmt.Sprint(l.positions[i].AllPartitionOffsets)
		if _, known := numbers[key]; !known {
			numbers[key], readers = len(readers), append(readers, l.positions[i].AllPartitionOffsets)
		}
		readerOf[i], partitions = numbers[key], max(partitions, int(l.positions[i].To.Partition)+1)
	}
	p := &l.positions[at[0]]
	dst, dstErr := l.topicReaders(ctx, p.To.Cluster, p.To.Topic, partitions, nil)
	src, srcErr := l.topicReaders(ctx, p.From.Cluster, p.From.Topic, len(p.AllPartitionOffsets), nil)
	if err := cmp.Or(dstErr, srcErr); err != nil {
		return err
	}
	answers, err := search.TranslateRepartitioned(src, dst, p.Syncs.Replication.PreservedFields, readers)
	if err != nil {
		return err
	}
	for _, i := range at {
		part := l.positions[i].To.Partition
		l.answers[i].RecordMatch, l.answers[i].Target = &answers[readerOf[i]][part], new(dst[part].Bounds())
	}
	return nil
}
