package steps

import (
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// StorageTopics are the topics in which a worker keeps its state, in the order in which it creates them.
var StorageTopics = []Resource{OffsetsTopic, StatusTopic, ConfigTopic}

// Creation says how MirrorMaker 2 creates a topic.
type Creation struct {
	FactorKey  string // sets the replication factor
	Partitions int32  // by default; a target topic gets those of its source topic
	// Prefix begins the worker's settings for a storage topic. It passes those that it does not know to the topic
	// (KIP-605, 2.6).
	Prefix string
}

// Creations has the topics that MirrorMaker 2 creates.
var Creations = map[Resource]Creation{
	OffsetsTopic:     {FactorKey: "offset.storage.replication.factor", Partitions: 25, Prefix: "offset.storage."},
	StatusTopic:      {FactorKey: "status.storage.replication.factor", Partitions: 5, Prefix: "status.storage."},
	ConfigTopic:      {FactorKey: "config.storage.replication.factor", Partitions: 1, Prefix: "config.storage."},
	TargetTopic:      {FactorKey: "replication.factor"},
	SyncsTopic:       {FactorKey: "offset-syncs.topic.replication.factor", Partitions: 1},
	CheckpointsTopic: {FactorKey: "checkpoints.topic.replication.factor", Partitions: 1},
	HeartbeatsTopic:  {FactorKey: "heartbeats.topic.replication.factor", Partitions: 1},
}

// Settings of a worker that the brokers limit.
const (
	KeySessionTimeout     = "session.timeout.ms"
	KeyTransactionTimeout = "transaction.timeout.ms"
)

// WorkerDefaults has the defaults of the worker's settings that the needs ask for.
var WorkerDefaults = map[string]string{
	"offset.storage.replication.factor": "3",
	"status.storage.replication.factor": "3",
	"config.storage.replication.factor": "3",
	KeySessionTimeout:                   "10000",
	KeyTransactionTimeout:               "60000",
}

// MaxTopicNameLength is the limit of Kafka's Topic.validate.
const MaxTopicNameLength = 249

// SmallestBatch returns a size in bytes that every batch for the topic exceeds. The headers of a batch and a record
// take 68 bytes (KIP-98), an offset sync or checkpoint holds two offsets and a name, and a configuration class names.
func SmallestBatch(topic Resource) int64 {
	switch topic {
	case TargetTopic:
		return 67
	case ConfigTopic:
		return 300
	}
	return 90
}

// topicSettings has the topic settings that only some releases of the brokers know.
var topicSettings = map[string]struct{ since, until mm2.Version }{
	"message.format.version":              {until: mm2.V(4, 0, 0)}, // KIP-724
	"message.downconversion.enable":       {until: mm2.V(4, 0, 0)}, // KIP-896
	"message.timestamp.difference.max.ms": {until: mm2.V(4, 0, 0)}, // KIP-937
	"message.timestamp.before.max.ms":     {since: mm2.V(3, 6, 0)},
	"message.timestamp.after.max.ms":      {since: mm2.V(3, 6, 0)},
	"compression.gzip.level":              {since: mm2.V(3, 8, 0)}, // KIP-390
	"compression.lz4.level":               {since: mm2.V(3, 8, 0)},
	"compression.zstd.level":              {since: mm2.V(3, 8, 0)},
	"remote.log.copy.disable":             {since: mm2.V(3, 9, 0)}, // KIP-950
	"remote.log.delete.on.disable":        {since: mm2.V(3, 9, 0)},
}

// RefusesSetting reports whether brokers of a release are known to refuse a topic with this setting.
func RefusesSetting(brokers mm2.Version, key, value string) bool {
	if brokers.IsZero() {
		return false
	}
	if bytes, err := strconv.Atoi(value); key == "segment.bytes" && err == nil {
		return bytes < 1<<20 && brokers.AtLeast(4, 1, 0) // KIP-1030
	}
	known := topicSettings[key]
	return brokers.Compare(known.since) < 0 || !known.until.IsZero() && brokers.Compare(known.until) >= 0
}

// Refusal is an error with which a broker refuses to create a topic.
type Refusal struct {
	Code, Exception string // in a response, and in MirrorMaker 2's log
	Unmet           Kind
}

// Refusals says which need each error of CreateTopics shows to be unmet.
var Refusals = []Refusal{
	{"TOPIC_AUTHORIZATION_FAILED", "TopicAuthorizationException", ACL},
	{"CLUSTER_AUTHORIZATION_FAILED", "ClusterAuthorizationException", ACL},
	{"INVALID_TOPIC_EXCEPTION", "InvalidTopicException", FreeName},
	{"INVALID_REPLICATION_FACTOR", "InvalidReplicationFactorException", Replicas},
	{"INVALID_CONFIG", "InvalidConfigurationException", ValidSettings},
	{"INVALID_PARTITIONS", "InvalidPartitionsException", PolicyConsent},
	{"POLICY_VIOLATION", "PolicyViolationException", PolicyConsent},
}
