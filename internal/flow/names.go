package flow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// EffectiveReplicationPolicy returns the flow's replication policy as the running release implements it.
func (f *Flow) EffectiveReplicationPolicy() mm2.Policy {
	if f.naming == nil { // not cached yet: inferring the release itself needs topic names
		return f.ReplicationPolicy(f.PossibleReleases().Version)
	}
	return *f.naming
}

// TargetTopicName returns the target topic name for a source topic, or the source name if the replication policy yields none.
func (f *Flow) TargetTopicName(topic string) string {
	return f.EffectiveReplicationPolicy().TargetTopicName(f.Source, topic)
}

// SourceTopicOf returns the source topic name for a target topic, and false if this flow does not produce such a name.
func (f *Flow) SourceTopicOf(topic string) (string, bool) {
	release := f.PossibleReleases().Version
	u, asked := f.upstreams[topic]
	if !asked {
		u.topic, u.isReplicated = f.SourceTopicNameOf(topic, release)
		if releaseIsFound := f.upstreams != nil; releaseIsFound {
			f.upstreams[topic] = u
		}
	}
	return u.topic, u.isReplicated
}

// TopicsReplicatedToTarget returns the source's topics as far as the target shows them. If the replication policy keeps
// names, the target's own topics are among them.
func (f *Flow) TopicsReplicatedToTarget() (topics []string) {
	for _, t := range f.Dst.Topics.OrZero() {
		origin, isRenamed := f.EffectiveReplicationPolicy().OriginOn(f.Source, t.Name)
		if !isRenamed {
			origin = t.Name
		}
		isInternal := f.IsKafkaOrMM2InternalTopic(origin) || f.IsNeverReplicatedTopic(origin)
		if f.TargetTopicName(origin) == t.Name && !isInternal && !f.SourceTopicFilterDecision(origin).IsExcluded() {
			topics = append(topics, origin)
		}
	}
	return topics
}

// sourceTopicName is a cached result of Flow.SourceTopicOf.
type sourceTopicName struct {
	topic        string
	isReplicated bool
}

// IsReplicatedFromTarget reports whether a source topic was itself replicated from the target, so that replicating it would form a cycle.
func (f *Flow) IsReplicatedFromTarget(topic string) bool {
	cycle, known := f.EffectiveReplicationPolicy().IsCycle(topic, f.Target)
	return known && cycle
}

// IsNeverReplicatedTopic reports whether the source connector treats the topic as internal and never replicates it, regardless of its filters.
func (f *Flow) IsNeverReplicatedTopic(topic string) bool {
	v := cmp.Or(f.PossibleReleases().Version, mm2.V(3, 9, 1)) // if the release is unknown, assume 3.9, which treats more topics as internal
	yes, known := f.EffectiveReplicationPolicy().IsInternal(topic, v)
	return known && yes
}

// IsKafkaOrMM2InternalTopic reports whether the name looks like an internal topic of Kafka (__*) or of MirrorMaker 2, including heartbeats.
func (f *Flow) IsKafkaOrMM2InternalTopic(topic string) bool {
	return strings.HasPrefix(topic, "__") || strings.HasPrefix(topic, "mm2-") && strings.HasSuffix(topic, "internal") ||
		strings.HasSuffix(topic, "checkpoints.internal") || topic == mm2.HeartbeatsTopic || strings.HasSuffix(topic, "."+mm2.HeartbeatsTopic)
}

var groupMatcherCache Cache[func(string) bool]

func (f *Flow) IsGroupSelected(group string) bool {
	if len(f.GroupPatterns) == 0 {
		return f.IgnoredGroups[group] == ""
	}
	return groupMatcherCache.PerFlow(f, groupMatcher)(group)
}

func groupMatcher(f *Flow) func(string) bool { return MatcherOfAny(f.GroupPatterns) }

// FindFlowWithMismatchedAliases detects a source and a checkpoint connector on Kafka Connect that link the same clusters under different aliases, and so
// appear as two incomplete flows. It returns the other flow and the connector that f lacks.
func (f *Flow) FindFlowWithMismatchedAliases() (other *Flow, lacks string) {
	run, st := f.RunningConfig.Get()
	if st != snapshot.Known || !f.RunsOnConnect() || !hasSourceXorCheckpoint(&run) {
		return nil, ""
	}
	lacks = CheckpointConnectorClass
	if len(run.Source) == 0 {
		lacks = SourceConnectorClass
	}
	for _, o := range f.OtherFlows() {
		or, st := o.RunningConfig.Get()
		fills := st == snapshot.Known && hasSourceXorCheckpoint(&or) && len(ConnectorConfig(&or, lacks)) > 0
		if !fills || o.ConnectURL != f.ConnectURL {
			continue
		}
		if SameCluster(f.Src, o.Src) && SameCluster(f.Dst, o.Dst) {
			return o, lacks
		}
	}
	return nil, ""
}

// hasSourceXorCheckpoint reports whether either the source connector or the checkpoint connector is configured, but not both.
func hasSourceXorCheckpoint(c *snapshot.ConnectorConfigs) bool {
	return len(c.Source) > 0 != (len(c.Checkpoint) > 0)
}

func SameCluster(a, b *Cluster) bool {
	x, xst := a.ID.Get()
	y, yst := b.ID.Get()
	return xst == snapshot.Known && yst == snapshot.Known && x == y
}

// UnsupportedGroupIDReason returns why MirrorMaker 2 can never translate a group with this ID, or "". The checkpoint connector passes group
// IDs to its tasks in a comma-separated list, so an ID with a comma or surrounding whitespace does not arrive intact.
func UnsupportedGroupIDReason(id string) string {
	switch {
	case strings.Contains(id, ","):
		return "it contains a comma"
	case id != strings.TrimSpace(id):
		return "it begins or ends with whitespace"
	case id == "":
		return "it is empty"
	}
	return ""
}

const ConsumerOffsetsTopic = "__consumer_offsets"

type InternalTopic struct {
	Cluster *Cluster
	Name    string
}

// OffsetTranslationTopics returns the internal topics that offset translation depends on: offset syncs, checkpoints,
// and __consumer_offsets of both clusters.
func (f *Flow) OffsetTranslationTopics() []InternalTopic {
	return []InternalTopic{{f.OffsetSyncsCluster(), f.SyncsTopic}, {f.Dst, f.CheckpointsTopic}, {f.Src, ConsumerOffsetsTopic}, {f.Dst, ConsumerOffsetsTopic}}
}

// HasRecordsFromTarget reports whether the source has a remote topic of the target, which only an opposite flow
// creates.
func (f *Flow) HasRecordsFromTarget() bool {
	return slices.ContainsFunc(f.Src.Topics.OrZero(), func(t snapshot.Topic) bool {
		return f.IsReplicatedFromTarget(t.Name) && !f.IsKafkaOrMM2InternalTopic(t.Name)
	})
}
