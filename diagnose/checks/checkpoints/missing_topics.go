package checkpoints

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type missingTopic struct {
	topic       string // name in the checkpoints
	upstream    string // name on the source
	checkpoints []*snapshot.Checkpoint
}

// missingTopics returns the topics named in checkpoints that do not exist on the target; others counts those that do. Checkpoints written
// while the snapshot was taken are ignored, because their topic may have been created after the topics were listed.
func missingTopics(f *flow.Flow) (out []missingTopic, others int) {
	c, st := f.CheckpointTopicSummary().Get()
	if st != snapshot.Known {
		return nil, 0
	}
	at := map[string]int{}
	for i := range c.Newest {
		n := &c.Newest[i]
		j, seen := at[n.Topic]
		if !seen {
			j = -1
			switch t := f.Model.LookupTopic(f.Dst, n.Topic); {
			case t.Absent() && n.Time < f.Model.Snap.StartedAt-flow.DeadlineMarginMs:
				j = len(out)
				out = append(out, missingTopic{topic: n.Topic, upstream: upstreamOf(f, n.Topic)})
			case t.Known():
				others++
			}
			at[n.Topic] = j
		}
		if j >= 0 {
			out[j].checkpoints = append(out[j].checkpoints, n)
		}
	}
	return out, others
}

// separators lists common values of replication.policy.separator, for parsing a topic name when the policy is unknown.
var separators = []string{".", "_", "-"}

// upstreamOf returns the source topic for a checkpoint's topic name, trying the common separators and then the flow's policy.
func upstreamOf(f *flow.Flow, topic string) string {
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

// findTargetUnderOtherPolicy looks for a source topic's target topic under the names that other replication policies would give it. Since
// the newest offset sync, a match may have grown at most about twice as much as the source, which allows for transaction markers.
func findTargetUnderOtherPolicy(f *flow.Flow, upstream, not string) (string, bool) {
	names := []string{upstream}
	for _, sep := range separators {
		names = append(names, f.Source+sep+upstream)
	}
	for _, name := range names {
		t := f.Dst.Topic(name)
		if t == nil || name == not {
			continue
		}
		fits, against := 0, 0
		for _, p := range t.Partitions {
			ps := f.PartitionSyncSummary(upstream, p.ID)
			end, known := p.End.Get()
			src, sst := flow.LookupPartition(f.Model.LookupTopic(f.Src, upstream), p.ID).Get()
			srcEnd, est := src.End.Get()
			if ps == nil || known != snapshot.Known || sst != snapshot.Known || est != snapshot.Known || ps.Newest.Downstream == 0 {
				continue
			}
			if after := end - ps.Newest.Downstream; after > 0 && after <= 2*(srcEnd-ps.Newest.Upstream)+2 {
				fits++
			} else {
				against++
			}
		}
		if fits > 0 && against == 0 {
			return name, true
		}
	}
	return "", false
}

// targetTopicsUnknown returns a reason if the relevant settings could not be read, or a checkpointed topic's existence is unknown.
func targetTopicsUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	c, st := f.CheckpointTopicSummary().Get()
	if st != snapshot.Known {
		return nil
	}
	if missing, _ := missingTopics(f); len(missing) > 0 && f.Settings().UnknownReason.IsRequestFailure() {
		return f.Settings().UnknownReason // the check needs each connector's policy and sync.group.offsets.enabled
	}
	for i := range c.Newest {
		if t := f.Model.LookupTopic(f.Dst, c.Newest[i].Topic); t.Unknown() && t.Reason() != nil {
			return t.Reason()
		}
	}
	return nil
}

// checkpointsMisnamed reports whether the checkpoints use the wrong names for the target topics, according to the connectors' settings or
// the target's topic list. copied is the real name of one such topic, if it was found.
func checkpointsMisnamed(f *flow.Flow) (n namingConflict, missing []missingTopic, copied string, yes bool) {
	missing, others := missingTopics(f)
	n = namingMismatch(f)
	for i := range missing {
		if name, ok := findTargetUnderOtherPolicy(f, missing[i].upstream, missing[i].topic); ok {
			missing[0], missing[i], copied = missing[i], missing[0], name // move it to the front, because the finding quotes missing[0]
			break
		}
	}
	switch {
	case n.proved:
		return n, missing, copied, true
	case len(missing) == 0 || others > 0:
		return n, missing, copied, false // the names are right, at least for some topics
	case n.maybe:
		return n, missing, copied, true
	}
	// If both connectors are known to use the same policy, the target topics were deleted (MM2D-218).
	_, src := policyOf(f, flow.SourceConnectorClass)
	_, chk := policyOf(f, flow.CheckpointConnectorClass)
	return n, missing, copied, copied != "" && f.Mode != mm2.ModeDedicated && !(src && chk) && !f.Settings().UnknownReason.IsRequestFailure()
}

func topicsOf(missing []missingTopic) []string {
	out := make([]string, len(missing))
	for i := range missing {
		out[i] = missing[i].topic
	}
	return out
}
