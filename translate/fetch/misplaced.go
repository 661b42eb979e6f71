package fetch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// checkMisplaced looks for unconsumed records that the replicator wrote to a different partition of the target topic. A consumer could skip
// such records even if each partition's offset is translated exactly.
func (l *locator) checkMisplaced(ctx context.Context) {
	lacking, topics := map[int][]proof.Record{}, map[string]map[string][]int{}
	for _, p := range l.pairs {
		if maps.Copy(lacking, p.missing); len(p.missing) > 0 {
			topics[p.from.Topic] = map[string][]int{}
		}
	}
	for i := range l.positions {
		if p := &l.positions[i]; topics[p.From.Topic] != nil && p.Offset >= 0 {
			topics[p.From.Topic][p.Group] = append(topics[p.From.Topic][p.Group], i)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		groups := slices.Collect(maps.Values(topics[topic]))
		var readers []search.GroupMissingRecords
		var inDoubt []int
		for _, at := range groups {
			if r := l.groupOffsets(at, lacking); len(r.MissingRecords) > 0 {
				readers, inDoubt = append(readers, r), append(inDoubt, at...)
			}
		}
		p, found := &l.positions[inDoubt[0]], false
		dst, err := l.allPartitions(ctx, p.To)
		if err == nil {
			found, err = search.HasRecordsInOtherPartition(dst, p.Syncs.Replication.PreservedFields, readers)
		}
		if found {
			inDoubt, err = slices.Concat(groups...), l.translateMisplaced(ctx, groups, dst)
		}
		if err != nil {
			l.markUnverified(inDoubt, err)
		}
	}
}

func (p *partitionPair) noteMissing(position int, rs []proof.Record) {
	if len(rs) == 0 {
		return
	}
	if p.missing == nil {
		p.missing = map[int][]proof.Record{}
	}
	p.missing[position] = rs
}

func (l *locator) groupOffsets(at []int, lacking map[int][]proof.Record) search.GroupMissingRecords {
	r := search.GroupMissingRecords{TargetOffsets: map[int]int64{}, MissingRecords: map[int][]proof.Record{}}
	for _, i := range at {
		part := int(l.positions[i].To.Partition)
		if found := l.answers[i].RecordMatch; found != nil {
			r.TargetOffsets[part] = found.Offset
		}
		if rs := lacking[i]; len(rs) > 0 {
			r.MissingRecords[part] = rs
		}
	}
	return r
}

func (l *locator) allPartitions(ctx context.Context, at planner.ClusterPartition) ([]search.PartitionReader, error) {
	md, err := l.clusters[at.Cluster].Client.Metadata(ctx, []string{at.Topic})
	if err != nil {
		return nil, err
	}
	topic, _ := md.Topic(at.Topic)
	if topic.Err != nil {
		return nil, topic.Err
	}
	return l.topicReaders(ctx, at.Cluster, at.Topic, len(topic.Partitions), nil)
}

// translateMisplaced translates a topic's offsets again as if it were repartitioned. groups holds indexes into l.positions, per group.
func (l *locator) translateMisplaced(ctx context.Context, groups [][]int, dst []search.PartitionReader) error {
	p := &l.positions[groups[0][0]]
	src, err := l.allPartitions(ctx, p.From)
	if err != nil {
		return err
	}
	readers := make([][]int64, len(groups))
	for n, at := range groups {
		readers[n] = slices.Repeat([]int64{-1}, len(src))
		for _, i := range at {
			part := int(l.positions[i].From.Partition)
			if part >= min(len(src), len(dst)) {
				return errors.New("a partition with a committed offset no longer exists")
			}
			readers[n][part] = l.positions[i].Offset
		}
	}
	answers, err := search.TranslateRepartitioned(src, dst, p.Syncs.Replication.PreservedFields, readers)
	if err != nil {
		return err
	}
	for n, at := range groups {
		for _, i := range at {
			a, part := &l.answers[i], l.positions[i].To.Partition
			a.RecordMatch, a.Target, a.Impacts = &answers[n][part], new(dst[part].Bounds()), nil
			a.RecordMatch.Misplaced = search.FoundInOtherPartition
		}
	}
	return nil
}

// markUnverified marks translations as unverified, because the search for missing records in other partitions did not finish.
func (l *locator) markUnverified(at []int, err error) {
	failure := l.failureOf(err)
	for _, i := range at {
		a := &l.answers[i]
		if !failure.OverBudget && !errors.Is(err, search.ErrSearchTooLong) {
			a.Failure = cmp.Or(a.Failure, failure)
		}
		if a.RecordMatch == nil || a.RecordMatch.Verdict == search.Unverified {
			continue
		}
		a.Impacts, a.RecordMatch.Verdict, a.RecordMatch.Misplaced = nil, search.Unverified, search.MaybeInOtherPartition
		a.RecordMatch.Reason = "unconsumed records of the topic are missing at the expected offsets, and it is unknown whether they would be skipped in other partitions: " + failure.Reason
	}
}
