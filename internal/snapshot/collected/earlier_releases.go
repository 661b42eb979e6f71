package collected

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// earlierRelease holds the keys that a release added, from the time when snapshots did not record them.
type earlierRelease struct {
	connector, worker, connectorAndWorker, topic, broker []string
	// hasNewField reports whether a snapshot has a field that the releases before this one did not write.
	hasNewField func(*snapshot.Snapshot) bool
}

// earlierReleases describes files that exist, oldest first. A new key does not belong here.
var earlierReleases = []earlierRelease{
	{ // 6f3c8e5 and d471e32
		connector: []string{
			"enabled", "source.cluster.alias", "target.cluster.alias", "source.cluster.isolation.level",
			"consumer.isolation.level", "source.consumer.isolation.level", "source.cluster.auto.offset.reset", "topics",
			"topics.exclude", "groups", "groups.exclude", "topics.blacklist", "groups.blacklist", "replication.policy.class",
			"replication.policy.separator", "replication.policy.internal.topic.separator.enabled",
			"offset-syncs.topic.location", "emit.offset-syncs.enabled", "offset.lag.max", "emit.checkpoints.enabled",
			"emit.checkpoints.interval.seconds", "sync.group.offsets.enabled", "sync.group.offsets.interval.seconds",
			"refresh.groups.enabled", "refresh.groups.interval.seconds", "refresh.topics.enabled",
			"refresh.topics.interval.seconds", "emit.heartbeats.enabled", "emit.heartbeats.interval.seconds", "tasks.max",
			"replication.factor", "offset-syncs.topic.replication.factor", "checkpoints.topic.replication.factor",
			"heartbeats.topic.replication.factor", "sync.topic.acls.enabled", "sync.topic.configs.enabled", "use.defaults.from",
			"add.source.alias.to.metrics", "config.action.reload", "transaction.boundary", "source.cluster.fetch.max.wait.ms",
			"consumer.fetch.max.wait.ms", "source.consumer.fetch.max.wait.ms", "consumer.auto.offset.reset",
			"source.consumer.auto.offset.reset", "producer.acks", "target.producer.acks", "producer.override.acks", "state",
		},
		worker: []string{
			"group.id", "config.storage.topic", "status.storage.topic", "offset.storage.topic", "offset.flush.interval.ms",
			"offset.flush.timeout.ms", "exactly.once.source.support", "producer.acks", "consumer.auto.offset.reset",
		},
		connectorAndWorker: []string{
			"key.converter", "value.converter", "header.converter", "producer.override.bootstrap.servers",
		},
		topic: []string{
			"cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms", "min.insync.replicas",
			"message.timestamp.type", "segment.ms", "max.message.bytes",
		},
		broker: []string{
			"offsets.retention.minutes", "offsets.retention.check.interval.ms", "offset.metadata.max.bytes",
			"offsets.topic.replication.factor", "auto.create.topics.enable", "default.replication.factor",
			"min.insync.replicas", "log.retention.hours", "log.retention.minutes", "log.retention.ms", "log.retention.bytes",
			"log.retention.check.interval.ms", "group.min.session.timeout.ms", "group.max.session.timeout.ms",
			"group.coordinator.rebalance.protocols", "group.coordinator.new.enable", "group.share.enable",
			"authorizer.class.name", "allow.everyone.if.no.acl.found", "super.users",
		},
	},
	{ // bddac3c
		connectorAndWorker: []string{
			"errors.tolerance", "transforms",
		},
		hasNewField: func(s *snapshot.Snapshot) bool {
			return slices.ContainsFunc(s.Flows, func(f snapshot.Flow) bool { return !f.AssignedPartitions.IsZero() })
		},
	},
	{ // 08cb39d6
		connectorAndWorker: []string{
			"config.properties.exclude", "producer.max.request.size", "producer.override.max.request.size",
		},
		topic: []string{
			"message.timestamp.after.max.ms", "message.timestamp.before.max.ms", "message.timestamp.difference.max.ms",
			"min.compaction.lag.ms",
		},
		hasNewField: func(s *snapshot.Snapshot) bool { return s.Inputs != nil },
	},
	{ // 33928ee0
		connectorAndWorker: []string{
			"config.properties.blacklist", "config.property.filter.class", "producer.buffer.memory",
			"producer.override.buffer.memory",
		},
		topic: []string{
			"remote.storage.enable",
		},
		broker: []string{
			"message.max.bytes", "log.message.timestamp.before.max.ms", "log.message.timestamp.after.max.ms",
			"log.message.timestamp.difference.max.ms", "transaction.state.log.replication.factor", "transaction.max.timeout.ms",
			"remote.log.storage.system.enable", "create.topic.policy.class.name",
		},
		hasNewField: func(s *snapshot.Snapshot) bool {
			return slices.ContainsFunc(s.Flows, func(f snapshot.Flow) bool { return len(f.Workers) > 0 })
		},
	},
}

// inferCoverage returns the keys of the oldest release that can have written s. Snapshot.Tool does not tell, because
// every build from source has the version "dev".
func inferCoverage(s *snapshot.Snapshot) Coverage {
	newest := len(earlierReleases) - 1
	for newest > 0 && !earlierReleases[newest].hasLeftTraceIn(s) {
		newest--
	}
	isPasted := s.PastedInputs != nil && s.PastedInputs.Offline
	c := Coverage{}
	for _, r := range earlierReleases[:newest+1] {
		c[Connector] = slices.Concat(c[Connector], r.connector, r.connectorAndWorker)
		c[Worker] = slices.Concat(c[Worker], r.worker, r.connectorAndWorker)
		if !isPasted { // see RecordOfPaste
			c[Topic], c[Broker] = append(c[Topic], r.topic...), append(c[Broker], r.broker...)
		}
	}
	return c
}

// hasLeftTraceIn also looks for the release's topic and broker keys, which a broker reports even if they are not set.
func (r earlierRelease) hasLeftTraceIn(s *snapshot.Snapshot) bool {
	return r.hasNewField(s) || slices.ContainsFunc(s.Clusters, func(c snapshot.Cluster) bool {
		return hasAnyKey(c.Settings.OrZero(), r.broker) || hasAnyKey(firstTopicSettings(c), r.topic)
	})
}

func firstTopicSettings(c snapshot.Cluster) []snapshot.ConfigEntry {
	for _, topic := range c.Topics.OrZero() {
		if settings, isKnown := topic.Config.Value(); isKnown {
			return settings
		}
	}
	return nil
}

func hasAnyKey(entries []snapshot.ConfigEntry, keys []string) bool {
	return slices.ContainsFunc(entries, func(e snapshot.ConfigEntry) bool { return slices.Contains(keys, e.Key) })
}
