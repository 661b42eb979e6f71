package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type TopicPair struct {
	Topic, TargetTopic           string
	Partitions, TargetPartitions int // 0 if the topic does not exist
	SkipReason                   string
}

type TopicSelection struct {
	SourceTopics, TargetTopics []string
	Flow                       *snapshot.Flow    // nil if no MirrorMaker 2 flow is known
	TopicFilter                func(string) bool // --topic; nil selects all
	ExplicitTopics             []string          // topics named explicitly, which bypass the flow's filters
	TopicMap                   map[string]string // --topic-map
	// FindTargetsByContent finds target topics by comparing records, for source topics whose names give no unique match.
	FindTargetsByContent func(topics []string) (planner.TargetCandidates, error)
}

func (t TopicSelection) ResolveTargetTopics(ctx context.Context, source, target Cluster) []TopicPair {
	view := t.flowModel()
	names := search.NewTopicNameIndex(t.SourceTopics, t.TargetTopics, t.TopicMap)
	var pairs []TopicPair
	var unclear []string
	for _, topic := range sorted.Set(slices.Concat(t.SourceTopics, t.ExplicitTopics)) {
		if !t.selects(view, topic) {
			continue
		}
		pair := TopicPair{Topic: topic, TargetTopic: cmp.Or(t.TopicMap[topic], t.targetTopicByPolicy(view, topic))}
		if candidates := names.TargetCandidates(topic); pair.TargetTopic == "" && len(candidates) == 1 {
			pair.TargetTopic = candidates[0].Topic
		}
		if pairs = append(pairs, pair); pair.TargetTopic == "" {
			unclear = append(unclear, topic)
		}
	}
	var found planner.TargetCandidates
	var searchErr error
	if len(unclear) > 0 {
		found, searchErr = t.FindTargetsByContent(unclear)
	}
	var named []*TopicPair
	for i := range pairs {
		p := &pairs[i]
		if p.TargetTopic = cmp.Or(p.TargetTopic, onlyMatch(found[p.Topic])); p.TargetTopic == "" {
			p.SkipReason = noMatchMessage(p.Topic, found[p.Topic], searchErr)
		} else {
			named = append(named, p)
		}
	}
	const maxDescribes = 16 // each may need a connection of its own
	inParallel(newCapacity(maxDescribes), named, unitWeight, func(p *TopicPair) { p.describe(ctx, source, target) })
	return pairs
}

// ExcludedReplicas returns the topics that the flow's filters leave out, although the target has a topic of the same name and
// the flow keeps names. The way back from a failover excludes its topics so.
func (t TopicSelection) ExcludedReplicas() (topics []string) {
	if t.Flow == nil {
		return nil
	}
	view := t.flowModel()
	for _, topic := range t.SourceTopics {
		isOfApplications := !view.IsKafkaOrMM2InternalTopic(topic) && !view.IsNeverReplicatedTopic(topic)
		isExcluded := isOfApplications && view.SourceTopicFilterDecision(topic).Excluded && !t.selects(view, topic)
		if isExcluded && view.TargetTopicName(topic) == topic && slices.Contains(t.TargetTopics, topic) {
			topics = append(topics, topic)
		}
	}
	return topics
}

// flowModel returns the model of the flow, which is empty if none is known.
func (t TopicSelection) flowModel() *flow.Flow {
	return flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{*cmp.Or(t.Flow, &snapshot.Flow{})}}).Flows[0]
}

func (t TopicSelection) selects(view *flow.Flow, topic string) bool {
	switch {
	case t.TopicFilter != nil && !t.TopicFilter(topic):
		return false
	case slices.Contains(t.ExplicitTopics, topic) || t.TopicMap[topic] != "":
		return true
	case view.IsKafkaOrMM2InternalTopic(topic):
		return false
	case t.Flow == nil:
		return true
	}
	filter := view.SourceTopicFilterDecision(topic)
	isLeftOut := filter.Known && !filter.Passes || view.IsNeverReplicatedTopic(topic)
	// MirrorMaker 2 releases differ in which topics they skip as internal (KIP-1074). Compare such a topic if it exists on the target.
	isMirroredAnyway := view.IsNeverReplicatedTopic(topic) && slices.Contains(t.TargetTopics, view.TargetTopicName(topic))
	return !view.IsReplicatedFromTarget(topic) && (!isLeftOut || isMirroredAnyway)
}

// targetTopicByPolicy returns the target topic's name under the replication policy, or "" if it is unknown whether the flow replicates the topic.
func (t TopicSelection) targetTopicByPolicy(view *flow.Flow, topic string) string {
	if t.Flow == nil {
		return ""
	}
	name, known := view.EffectiveReplicationPolicy().FormatRemoteTopic(t.Flow.Source, topic)
	if known && (view.SourceTopicFilterDecision(topic).Known || slices.Contains(t.TargetTopics, name)) {
		return name
	}
	return ""
}

// onlyMatch returns the one candidate whose sampled records match the source topic. It returns "" for none, several, or any failed read.
func onlyMatch(candidates []planner.SampledTargetTopic) string {
	possible := slices.DeleteFunc(slices.Clone(candidates), func(c planner.SampledTargetTopic) bool { return c.Failure == nil && !c.IsReplica() })
	if len(possible) != 1 || possible[0].Failure != nil {
		return ""
	}
	return possible[0].Topic
}

func noMatchMessage(topic string, candidates []planner.SampledTargetTopic, searchErr error) string {
	const failed = "the search for the target topic failed: "
	nameIt := "; specify it with --topic-map " + topic + "=TARGET_TOPIC"
	switch {
	case searchErr != nil:
		return failed + searchErr.Error() + nameIt
	case len(candidates) == 0:
		return "no target topic was found" + nameIt + ", or select the replicated topics with --topic"
	}
	var names []string
	for _, c := range candidates {
		switch {
		case c.Failure != nil:
			return failed + c.Failure.Reason + nameIt
		case len(c.UnreadableTopics) > 0:
			return failed + "some topics could not be read, such as " + c.UnreadableTopics[0] + nameIt
		}
		names = append(names, c.Topic)
	}
	return "the target topic may be " + strings.Join(names, " or ") + nameIt
}

func (p *TopicPair) describe(ctx context.Context, source, target Cluster) {
	var from, to string
	var err error
	if from, p.Partitions, err = source.Describe(ctx, p.Topic); err == nil {
		to, p.TargetPartitions, err = target.Describe(ctx, p.TargetTopic)
	}
	switch isItself := from != "" && from == to && p.Topic == p.TargetTopic; {
	case err != nil:
		p.SkipReason = err.Error()
	case p.Partitions == 0:
		p.SkipReason = "the topic no longer exists on the source"
	case isItself:
		p.SkipReason = fmt.Sprintf("source and target have the same cluster ID, %s, so the topic would be compared with itself; check the addresses", from)
	}
}
