package mm2

// Settings of MirrorMaker 2's connectors that decide what is replicated.
const (
	KeyTopics               = "topics"
	KeyTopicsExclude        = "topics.exclude"
	KeyGroups               = "groups"
	KeyGroupsExclude        = "groups.exclude"
	KeyRefreshTopics        = "refresh.topics.interval.seconds"
	KeySyncTopicConfigs     = "sync.topic.configs.enabled"
	KeyRefreshGroups        = "refresh.groups.interval.seconds"
	KeyRefreshGroupsEnabled = "refresh.groups.enabled"
)

// Settings of offset translation.
const (
	KeyEmitOffsetSyncsEnabled   = "emit.offset-syncs.enabled"
	KeyOffsetLagMax             = "offset.lag.max"
	KeyEmitCheckpointsEnabled   = "emit.checkpoints.enabled"
	KeyEmitCheckpointsInterval  = "emit.checkpoints.interval.seconds"
	KeySyncGroupOffsetsEnabled  = "sync.group.offsets.enabled"
	KeySyncGroupOffsetsInterval = "sync.group.offsets.interval.seconds"
	KeyEmitHeartbeatsEnabled    = "emit.heartbeats.enabled"
)

// Settings that decide the names and the location of topics.
const (
	KeySourceAlias         = "source.cluster.alias"
	KeyTargetAlias         = "target.cluster.alias"
	KeyPolicyClass         = "replication.policy.class"
	KeySeparator           = "replication.policy.separator"
	KeyInternalSeparator   = "replication.policy.internal.topic.separator.enabled"
	KeyOffsetSyncsLocation = "offset-syncs.topic.location"
)

// Settings of Connect.
const (
	KeyTasksMax        = "tasks.max"
	KeyErrorsTolerance = "errors.tolerance"
	KeyTransforms      = "transforms"
	KeyKeyConverter    = "key.converter"
	KeyValueConverter  = "value.converter"
	KeyHeaderConverter = "header.converter"
	KeyFlushInterval   = "offset.flush.interval.ms"
	KeyExactlyOnce     = "exactly.once.source.support"
	// KeyProducerOverrideBootstrap sends a connector's records to another cluster than its worker's, so that the worker
	// need not be attached to the target.
	KeyProducerOverrideBootstrap = "producer.override.bootstrap.servers"
)

// Settings of the source connector's consumer, without their prefix.
const (
	KeyOffsetReset  = "auto.offset.reset"
	KeyIsolation    = "isolation.level"
	KeyFetchMaxWait = "fetch.max.wait.ms"
)

// PolicyKeys are the settings of the replication policy.
var PolicyKeys = []string{KeyPolicyClass, KeySeparator, KeyInternalSeparator}

// NamingKeys are the settings that, like the cluster aliases, must be equal on a flow's source and checkpoint
// connectors. Each connector reads its own configuration, and MirrorMaker 2 does not compare the two (MM2D-102,
// MM2D-209).
var NamingKeys = []string{KeyPolicyClass, KeySeparator, KeyInternalSeparator, KeyOffsetSyncsLocation}

// RecommendedReplicationFactor is the advice for internal topics, if the cluster has that many brokers (MM2D-116).
const RecommendedReplicationFactor = 3
