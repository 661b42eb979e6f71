package mm2

import "strings"

// HeartbeatsTopic is the name of the heartbeats topic under all of Kafka's built-in replication policies.
const HeartbeatsTopic = "heartbeats"

// OffsetSyncsLocation is a value of offset-syncs.topic.location, which selects the cluster that holds the offset-syncs topic.
type OffsetSyncsLocation string

// The location is configurable since 3.0.0 (KIP-716). Earlier versions always use the source.
const (
	OnSource OffsetSyncsLocation = "source"
	OnTarget OffsetSyncsLocation = "target"
)

// InternalTopics holds the names of a flow's internal topics. The three Connect topics are those that dedicated mode creates on the target.
type InternalTopics struct {
	OffsetSyncs        string
	OffsetSyncsCluster string // alias of the cluster that holds the offset-syncs topic
	Checkpoints        string // on the target
	Heartbeats         string // on the cluster that the heartbeat connector writes to
	ConnectOffsets     string
	ConnectStatus      string
	ConnectConfigs     string
	Certain            bool // false if a custom policy may override MirrorMaker 2's topic names (3.1.0+)
}

// InternalTopicsOf returns a flow's internal topic names, such as a.checkpoints.internal and mm2-offset-syncs.b.internal for a->b.
func InternalTopicsOf(p Policy, source, target string, location OffsetSyncsLocation, v Version) InternalTopics {
	n := InternalTopics{
		OffsetSyncs:        OffsetSyncsTopic(target, p.InternalSeparator),
		OffsetSyncsCluster: source,
		Checkpoints:        CheckpointsTopic(source, p.InternalSeparator),
		Heartbeats:         HeartbeatsTopic,
		ConnectOffsets:     OffsetStorageTopic.DedicatedDefault(source),
		ConnectStatus:      StatusStorageTopic.DedicatedDefault(source),
		ConnectConfigs:     ConfigStorageTopic.DedicatedDefault(source),
		Certain:            p.Kind != PolicyUnknown || v.Lacks(SeparatorInInternalNames),
	}
	if location == OnTarget && !v.Lacks(OffsetSyncsOnTarget) {
		n.OffsetSyncs, n.OffsetSyncsCluster = OffsetSyncsTopic(source, p.InternalSeparator), target
	}
	return n
}

// OffsetSyncsTopic returns the name of an offset-syncs topic. alias is that of the cluster that does not hold the topic.
func OffsetSyncsTopic(alias, internalSeparator string) string {
	return "mm2-offset-syncs" + internalSeparator + alias + internalSeparator + "internal"
}

func CheckpointsTopic(source, internalSeparator string) string {
	return source + internalSeparator + "checkpoints" + internalSeparator + "internal"
}

// IsInternal reports whether a topic is internal and so never replicated. Since 4.0 (KIP-1074) only Kafka's and MirrorMaker 2's own topics
// are internal; before, so was any name ending in ".internal" or "-internal". known is false for a custom policy on 3.1.0+.
func (p Policy) IsInternal(topic string, v Version) (yes, known bool) {
	known = p.Kind != PolicyUnknown || v.Lacks(SeparatorInInternalNames)
	if strings.HasPrefix(topic, "__") || strings.HasPrefix(topic, ".") {
		return true, known
	}
	suffix := p.InternalSeparator + "internal"
	if !v.Lacks(NarrowInternalNames) {
		return strings.HasPrefix(topic, "mm2") && strings.HasSuffix(topic, suffix) ||
			strings.HasSuffix(topic, p.InternalSeparator+"checkpoints"+suffix), known
	}
	return strings.HasSuffix(topic, suffix) || strings.HasSuffix(topic, ".internal") || strings.HasSuffix(topic, "-internal"), known
}
