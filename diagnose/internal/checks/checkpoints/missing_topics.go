package checkpoints

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// missingTopic is a topic that checkpoints refer to, but that does not exist on the target.
type missingTopic struct {
	topic       string // name in the checkpoints
	upstream    string // name on the source
	checkpoints []*snapshot.Checkpoint
}

// missingTopics returns the topics named in checkpoints that do not exist on the target.
// Checkpoints written while the snapshot was taken are ignored, because their topic may have been created after the
// topics were listed.
func missingTopics(f *flow.Flow) (out []missingTopic) {
	c, st := f.CheckpointSummary.Get()
	if st != snapshot.Known {
		return nil
	}
	at := map[string]int{}
	for i := range c.Newest {
		n := &c.Newest[i]
		j, seen := at[n.Topic]
		if !seen {
			j = -1
			if f.Dst.LookupTopic(n.Topic).Absent() && n.Time < f.Model.SnapshotStartMs-flow.DeadlineMarginMs {
				j = len(out)
				out = append(out, missingTopic{topic: n.Topic, upstream: guessSourceTopic(f, n.Topic)})
			}
			at[n.Topic] = j
		}
		if j >= 0 {
			out[j].checkpoints = append(out[j].checkpoints, n)
		}
	}
	return out
}

// separators lists common values of replication.policy.separator, for parsing a topic name when the policy is unknown.
var separators = []string{".", "_", "-"}

// guessSourceTopic returns the source topic for a checkpoint's topic name, trying the common separators and then the flow's
// policy.
func guessSourceTopic(f *flow.Flow, topic string) string {
	for _, sep := range separators {
		if rest, ok := strings.CutPrefix(topic, f.Source+sep); ok && f.Src.Topic(rest) != nil {
			return rest
		}
	}
	if up, ok := f.SourceTopicOf(topic); ok {
		return up
	}
	return topic
}

// findTargetUnderOtherPolicy looks for a source topic's target topic under the names that other replication policies
// would give it.
func findTargetUnderOtherPolicy(f *flow.Flow, upstream, missingName string) (string, bool) {
	names := []string{upstream}
	for _, sep := range separators {
		names = append(names, f.Source+sep+upstream)
	}
	for _, name := range names {
		if t := f.Dst.Topic(name); t != nil && name != missingName && fitsOffsetSyncs(f, upstream, t) {
			return name, true
		}
	}
	return "", false
}

// fitsOffsetSyncs reports whether candidate may be the target topic of the source topic upstream, judging by the offset
// syncs. Since its newest offset sync, each partition of candidate must have grown, by at most about twice as much as
// the source partition. The factor of two allows for transaction markers.
func fitsOffsetSyncs(f *flow.Flow, upstream string, candidate *snapshot.Topic) bool {
	fits := false
	for _, p := range candidate.Partitions {
		syncs := f.PartitionSyncSummary(upstream, p.ID)
		source := flow.LookupPartition(f.Src.LookupTopic(upstream), p.ID).OrZero()
		sourceEnd, hasSourceEnd := source.End.Value()
		end, hasEnd := p.End.Value()
		if syncs == nil || !hasEnd || !hasSourceEnd || syncs.Newest.Downstream == 0 {
			continue
		}
		growth, sourceGrowth := end-syncs.Newest.Downstream, sourceEnd-syncs.Newest.Upstream
		if growth <= 0 || growth > 2*sourceGrowth+2 {
			return false
		}
		fits = true
	}
	return fits
}

// targetTopicsUnknownReason returns a reason if it is unknown whether a topic named in a checkpoint exists on the
// target, or if such a topic is missing and the request for the connectors' settings failed. Otherwise it returns nil.
func targetTopicsUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	c, st := f.CheckpointSummary.Get()
	if st != snapshot.Known {
		return nil
	}
	if missing := missingTopics(f); len(missing) > 0 && f.Settings().UnknownReason.IsRequestFailure() {
		return f.Settings().UnknownReason // the check needs each connector's policy and sync.group.offsets.enabled
	}
	for i := range c.Newest {
		if t := f.Dst.LookupTopic(c.Newest[i].Topic); t.Unknown() && t.Reason() != nil {
			return t.Reason()
		}
	}
	return nil
}

func topicsOf(missing []missingTopic) []string {
	out := make([]string, len(missing))
	for i := range missing {
		out[i] = missing[i].topic
	}
	return out
}
