package read

import (
	"context"
	"math/rand/v2"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// If the topics being moved have up to fullComparisonOffsets offsets in total, all records are compared, which takes
// seconds. Otherwise sampleBlocks blocks of each topic are sampled.
const (
	fullComparisonOffsets = 2_000_000
	sampleBlocks          = 100
	comparisonTempBytes   = 1 << 30
)

// pausedLog limits a cluster's logs to the end offsets that they had while the applications were stopped for the
// cutover. The records can then be compared while the applications run again.
type pausedLog struct {
	*fetch.LogReader
	starts, ends map[string][]int64
}

// offsetIn returns a partition's entry in offsets, which is indexed by topic and partition, or 0 if it has none.
func offsetIn(offsets map[string][]int64, p kafka.TopicPartition) int64 {
	if ofTopic := offsets[p.Topic]; int(p.Partition) < len(ofTopic) {
		return ofTopic[p.Partition]
	}
	return 0
}

// Bounds returns a partition's offset range, narrowed to l.starts and l.ends. For example, a log that now spans offsets
// 0 to 150, with a recorded start of 40 and end of 100, is reported as spanning 40 to 100.
func (l pausedLog) Bounds(ctx context.Context, p kafka.TopicPartition) (search.Bounds, error) {
	b, err := l.LogReader.Bounds(ctx, p)
	b.Start = max(b.Start, min(b.End, offsetIn(l.starts, p)))
	end := max(b.Start, offsetIn(l.ends, p))
	return search.Bounds{Start: b.Start, LastStable: min(b.LastStable, end), End: min(b.End, end)}, err
}

// OffsetAt looks up the offset for a timestamp. It returns kafka.NoOffset if that is at or past the recorded end.
func (l pausedLog) OffsetAt(ctx context.Context, p kafka.TopicPartition, ms int64) (int64, error) {
	offset, err := l.LogReader.OffsetAt(ctx, p, ms)
	if offset >= offsetIn(l.ends, p) {
		offset = kafka.NoOffset
	}
	return offset, err
}

// mayHaveExpired reports whether retention may have deleted records of the topic that were to be compared.
func (l pausedLog) mayHaveExpired(ctx context.Context, topic string) bool {
	var queries []wire.ListOffsetsQuery
	for id := range l.ends[topic] {
		queries = append(queries, wire.ListOffsetsQuery{
			Topic:     topic,
			Partition: int32(id),
			Timestamp: wire.EarliestTimestamp,
		})
	}
	return slices.ContainsFunc(l.Client.ListOffsets(ctx, queries), func(start wire.ListedOffset) bool {
		tp := kafka.TopicPartition{Topic: topic, Partition: start.Partition}
		return start.Err != nil || start.Offset > offsetIn(l.starts, tp)
	})
}

// ComparePausedLogs compares the records of both clusters up to the log end offsets that were recorded while the
// applications were stopped. It returns nil if there is nothing to compare.
//
// If the topics have moved before, it compares only the records produced since. Older records were replicated in the
// other direction, so their duplicates and aborted records would now look like missing records.
func ComparePausedLogs(ctx context.Context, from, to *Cluster, topics, previous []history.TopicMove) *history.Comparison {
	// The previous move went the other way, so its target is this move's source.
	source := pausedLog{&fetch.LogReader{Client: from.client}, targetEnds(previous), SourceEnds(topics)}
	target := pausedLog{&fetch.LogReader{Client: to.client}, SourceEnds(previous), targetEnds(topics)}
	pairs, offsets := pairsWithRecords(topics, source)
	if len(pairs) == 0 {
		return nil
	}

	options := compare.Options{Seed: rand.Uint64(), MaxTempBytes: comparisonTempBytes}
	if offsets > fullComparisonOffsets {
		options.SampleBlocks = sampleBlocks
	}
	report := compare.Run(ctx, source, target, pairs, options)

	result := &history.Comparison{Verdict: report.Verdict, Counts: report.Counts}
	for _, t := range report.Topics {
		topic := history.TopicComparison{
			Topic:               t.Topic,
			Verdict:             t.Verdict,
			IsSample:            t.Sample != nil,
			Counts:              t.Counts,
			InconclusiveReasons: t.InconclusiveReasons,
		}
		// After a previous move, pausedLog reports a raised log start offset. Package compare mistakes that for
		// retention, and counts the first records of the other log as expired.
		if previous != nil && t.Counts[compare.ExpiredOnTarget] > 0 {
			addDoubt(result, &topic, "the first records are not on the target, and may never have been replicated")
		}
		if earlier := t.Counts[compare.ExpiredOnSource]; earlier > 0 && !source.mayHaveExpired(ctx, t.Topic) {
			delete(topic.Counts, compare.ExpiredOnSource)
			result.Counts[compare.ExpiredOnSource] -= earlier
			// A failover cannot record where the lost cluster's logs ended, so these then include all older records.
			isStartRecorded := target.starts[t.TargetTopic] != nil
			if isStartRecorded {
				const doubt = "since the previous move, the target got other records before the first replicated one"
				addDoubt(result, &topic, doubt)
			}
		}
		result.Topics = append(result.Topics, topic)
	}
	return result
}

// pairsWithRecords returns the topics that have something to compare, and the number of their source offsets.
func pairsWithRecords(topics []history.TopicMove, source pausedLog) (pairs []compare.TopicPair, total int64) {
	for _, t := range topics {
		var offsets int64
		for id, end := range t.SourceEnds {
			start := offsetIn(source.starts, kafka.TopicPartition{Topic: t.Topic, Partition: int32(id)})
			offsets += max(0, end-start)
		}
		if offsets == 0 {
			continue
		}
		total += offsets
		pairs = append(pairs, compare.TopicPair{
			Topic:            t.Topic,
			TargetTopic:      t.TargetTopic,
			Partitions:       len(t.SourceEnds),
			TargetPartitions: len(t.TargetEnds),
		})
	}
	return pairs, total
}

// addDoubt makes the verdicts on a topic and on the whole comparison unknown, unless they are worse already.
func addDoubt(all *history.Comparison, topic *history.TopicComparison, reason string) {
	topic.InconclusiveReasons = append(topic.InconclusiveReasons, reason)
	if topic.Verdict != compare.VerdictDifferent {
		topic.Verdict = compare.VerdictUnknown
	}
	if topic.Verdict.Rank() > all.Verdict.Rank() {
		all.Verdict = topic.Verdict
	}
}

// SourceEnds returns the source's log end offsets that a move has recorded, by source topic and partition.
func SourceEnds(topics []history.TopicMove) map[string][]int64 {
	ends := map[string][]int64{}
	for _, t := range topics {
		ends[t.Topic] = t.SourceEnds
	}
	return ends
}

// targetEnds returns the target's log end offsets that a move has recorded, by target topic and partition.
func targetEnds(topics []history.TopicMove) map[string][]int64 {
	ends := map[string][]int64{}
	for _, t := range topics {
		ends[t.TargetTopic] = t.TargetEnds
	}
	return ends
}
