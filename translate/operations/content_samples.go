package operations

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

const (
	// maxSampledPartitions is for each flow. Converters and transforms act on whole topics, so the first partition of
	// every topic is sampled before any second one.
	maxSampledPartitions = 200
	samplesAtOnce        = 8
)

// AddContentSamples compares the newest records of the diagnosed partitions with their replicas, and stores the results
// in each flow's ContentSamples. Offsets cannot show that records arrive changed.
func AddContentSamples(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	logs := map[string]*fetch.LogReader{}
	for _, c := range s.Request.Clusters {
		logs[c.Alias] = &fetch.LogReader{Client: c.Client}
	}
	model := flow.NewModel(snap)
	standing.SelectGroups(model) // the diagnosis reports a pattern that is not valid
	for i, f := range model.Flows {
		rows := partitionsToSample(f)
		samples := make([]snapshot.ContentSample, len(rows))
		var reads task.ErrGroup
		reads.SetLimit(samplesAtOnce)
		for n, row := range rows {
			sync, _ := offsetbounds.ContentSampleStart(row)
			anchor := compare.Anchor{
				Source:           kafka.TopicPartition{Topic: row.Topic, Partition: row.Part},
				Target:           kafka.TopicPartition{Topic: row.TargetTopicName, Partition: row.Part},
				SourceOffset:     sync.Upstream,
				TargetOffset:     sync.Downstream,
				AreBothCompacted: row.IsSourceCompacted() == tristate.Yes && row.IsTargetCompacted() == tristate.Yes,
			}
			sourceEnd, targetEnd := stableEnd(row.SourcePartition()), stableEnd(row.TargetPartition())
			reads.Go(func() error {
				samples[n] = compare.CompareFrom(reading, logs[f.Source], logs[f.Target], anchor, sourceEnd, targetEnd)
				return nil
			})
		}
		_ = reads.Wait() // a failed read is in its sample
		snap.Flows[i].ContentSamples = samples
	}
	return ctx.Err()
}

func stableEnd(partition snapshot.Fact[snapshot.Partition]) int64 {
	p := partition.OrZero()
	return p.LastStable.ValueOr(p.End.OrZero())
}

func partitionsToSample(f *flow.Flow) (rows []flow.GroupPartition) {
	for _, subject := range f.Model.CheckSubjects(finding.PerPartition) {
		if _, hasStart := offsetbounds.ContentSampleStart(subject.Row); hasStart && subject.Flow == f {
			rows = append(rows, subject.Row)
		}
	}
	slices.SortStableFunc(rows, func(a, b flow.GroupPartition) int { return cmp.Compare(a.Part, b.Part) })
	return rows[:min(len(rows), maxSampledPartitions)]
}
