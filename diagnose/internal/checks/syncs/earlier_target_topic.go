package syncs

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var lastCheckpointsCache flow.Cache[map[string]int64]

// earlierTargetTopic returns the name that the target topic had under the other built-in replication policy, if that topic
// still exists, and the flow wrote its last checkpoint for it while the offset syncs before the rewind were current.
func (r syncRewind) earlierTargetTopic() string {
	f, other := r.row.Flow, r.row.Topic
	if r.row.TargetTopicName == other {
		other = f.Source + mm2.DefaultSeparator + other
	}
	last := lastCheckpointsCache.PerFlow(f, lastCheckpointByTopic)[other]
	wasInUse := last >= r.before.Time-f.CheckpointDeadlineMs() && last < r.After.Time
	if last == 0 || !wasInUse || f.Dst.Topic(other) == nil {
		return ""
	}
	return other
}

func lastCheckpointByTopic(f *flow.Flow) map[string]int64 {
	times := map[string]int64{}
	for _, c := range f.CheckpointSummary.OrZero().Newest {
		times[c.Topic] = max(times[c.Topic], c.Time)
	}
	return times
}
