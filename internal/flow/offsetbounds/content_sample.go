package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// contentSampleOffsets is how far before the newest offset sync a sample should begin.
const contentSampleOffsets = 500

// ContentSampleStart returns the offset sync at which --records begins to compare the partition's content. ok is false
// if no offset sync of the current replication pass lies within both logs.
func ContentSampleStart(row flow.GroupPartition) (start syncstore.Sync, ok bool) {
	summary := row.SyncSummary().OrZero()
	source, isSourceKnown := logRange(row.SourcePartition())
	target, isTargetKnown := logRange(row.TargetPartition())
	if summary == nil || !isSourceKnown || !isTargetKnown {
		return start, false
	}
	for _, sync := range flow.SyncsSinceLastRewind(summary) {
		isInLogs := source.Contains(sync.Upstream) && target.Contains(sync.Downstream)
		if isInLogs && (!ok || sync.Upstream <= summary.Newest.Upstream-contentSampleOffsets) {
			start, ok = sync, true
		}
	}
	return start, ok
}

type contentSampleIndex map[kafka.TopicPartition]*snapshot.ContentSample

var contentSamplesCache flow.Cache[contentSampleIndex]

// ContentSample returns what --records found in the partition's newest records, or nil if it was not sampled.
func ContentSample(row flow.GroupPartition) *snapshot.ContentSample {
	if len(row.Flow.ContentSamples) == 0 {
		return nil
	}
	samples := contentSamplesCache.PerFlow(row.Flow, func(f *flow.Flow) contentSampleIndex {
		out := contentSampleIndex{}
		for i, s := range f.ContentSamples {
			out[kafka.TopicPartition{Topic: s.Topic, Partition: s.Partition}] = &f.ContentSamples[i]
		}
		return out
	})
	return samples[kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}]
}
