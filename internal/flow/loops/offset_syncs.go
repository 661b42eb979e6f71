package loops

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// topicsSyncedBothWays returns the topics that the offset syncs show to be replicated in both directions now. It may
// repeat a topic.
func topicsSyncedBothWays(f *flow.Flow) (topics []string) {
	sinceMs := f.Model.SnapshotStartMs - f.OffsetFlushDeadlineMs()
	for _, d := range directions(f) { // what a flow did with earlier settings says nothing about the present
		sinceMs = max(sinceMs, f.Model.WriteTime(d.RunningConfig.OrZero().Time))
	}
	for _, back := range f.OppositeSyncSummary().OrZero().Partitions {
		own := f.PartitionSyncSummary(back.Topic, back.Partition)
		if own == nil || !canLoop(f, back.Topic) || isExcludedNow(f, back.Topic) || !f.MayLeadToSourceTopic(&back) {
			continue
		}
		if alternate(syncTimes(f, own, sinceMs), syncTimes(f, &back, sinceMs)) {
			topics = append(topics, back.Topic)
		}
	}
	return topics
}

// isExcludedNow reports whether either direction is known to run without the topic. A file may be stale.
func isExcludedNow(f *flow.Flow, topic string) bool {
	return slices.ContainsFunc(directions(f), func(d *flow.Flow) bool {
		return d.RunningConfig.Known() && d.SourceTopicFilterDecision(topic).IsExcluded()
	})
}

// syncTimes returns the times, after sinceMs, of the offset syncs that a partition's summary holds.
func syncTimes(f *flow.Flow, p *snapshot.PartitionSyncs, sinceMs int64) []int64 {
	times := []int64{p.Oldest.Time, p.Newest.Time}
	for _, slot := range slices.Concat(p.GreedySlots, p.TwoPointerSlots) {
		times = append(times, slot.Sync.Time)
	}
	return slices.DeleteFunc(times, func(at int64) bool { return f.Model.WriteTime(at) <= sinceMs })
}

// alternate reports whether each direction has written an offset sync between two of the other's. Recent ones of both
// are not enough: a change of direction leaves those too, but one after the other.
func alternate(there, back []int64) bool { return encloses(there, back) && encloses(back, there) }

func encloses(outer, inner []int64) bool {
	if len(outer) == 0 {
		return false
	}
	first, last := slices.Min(outer), slices.Max(outer)
	return slices.ContainsFunc(inner, func(at int64) bool { return first < at && at < last })
}
