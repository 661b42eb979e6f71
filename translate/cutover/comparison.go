package cutover

import (
	"context"
	"math/rand/v2"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/match"
)

// A wave of up to fullComparisonOffsets is compared in full, which takes seconds. A larger one is sampled, with sampleBlocks for each topic.
const (
	fullComparisonOffsets = 2_000_000
	sampleBlocks          = 100
	comparisonTempBytes   = 1 << 30
)

// pausedLog shows a cluster's logs as they were during the pause, so that they can be compared while the applications run again.
type pausedLog struct {
	*fetch.LogReader
	ends map[string][]int64
}

func (l pausedLog) end(p kafka.TopicPartition) int64 {
	if ends := l.ends[p.Topic]; int(p.Partition) < len(ends) {
		return ends[p.Partition]
	}
	return 0
}

func (l pausedLog) Bounds(ctx context.Context, p kafka.TopicPartition) (match.Bounds, error) {
	b, err := l.LogReader.Bounds(ctx, p)
	end := max(b.Start, l.end(p))
	return match.Bounds{Start: b.Start, LastStable: min(b.LastStable, end), End: min(b.End, end)}, err
}

func (l pausedLog) OffsetAt(ctx context.Context, p kafka.TopicPartition, ms int64) (int64, error) {
	offset, err := l.LogReader.OffsetAt(ctx, p, ms)
	if offset >= l.end(p) {
		offset = kafka.NoOffset
	}
	return offset, err
}

func endsOf(topics []TopicMove, ofSource bool) map[string][]int64 {
	ends := map[string][]int64{}
	for _, t := range topics {
		if ofSource {
			ends[t.Topic] = t.SourceEnds
		} else {
			ends[t.TargetTopic] = t.TargetEnds
		}
	}
	return ends
}

func compareEnds(ctx context.Context, from, to *cluster, topics []TopicMove) *Comparison {
	source := pausedLog{&fetch.LogReader{Client: from.client}, endsOf(topics, true)}
	target := pausedLog{&fetch.LogReader{Client: to.client}, endsOf(topics, false)}
	o := compare.Options{Seed: rand.Uint64(), MaxTempBytes: comparisonTempBytes}
	var pairs []compare.TopicPair
	var offsets int64
	for _, t := range topics {
		pairs = append(pairs, compare.TopicPair{Topic: t.Topic, TargetTopic: t.TargetTopic, Partitions: len(t.SourceEnds), TargetPartitions: len(t.TargetEnds)})
		for _, end := range t.SourceEnds {
			offsets += end
		}
	}
	if offsets > fullComparisonOffsets {
		o.SampleBlocks = sampleBlocks
	}
	report := compare.Run(ctx, source, target, pairs, o)
	c := &Comparison{Verdict: report.Verdict, Counts: report.Counts}
	for _, t := range report.Topics {
		c.Topics = append(c.Topics, TopicComparison{t.Topic, t.Verdict, t.Sample != nil, t.Counts, t.InconclusiveReasons})
	}
	return c
}
