package collect

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// translationKeys lists the connector settings that affect offset translation. Snapshots store only listed keys, because other settings,
// especially client settings, may contain secrets.
var translationKeys = []string{
	"enabled", "source.cluster.alias", "target.cluster.alias",
	"source.cluster.isolation.level", "consumer.isolation.level", "source.consumer.isolation.level", "source.cluster.auto.offset.reset",
	"topics", "topics.exclude", "groups", "groups.exclude", "topics.blacklist", "groups.blacklist",
	"replication.policy.class", "replication.policy.separator", "replication.policy.internal.topic.separator.enabled",
	"offset-syncs.topic.location", "emit.offset-syncs.enabled", "offset.lag.max",
	"emit.checkpoints.enabled", "emit.checkpoints.interval.seconds",
	"sync.group.offsets.enabled", "sync.group.offsets.interval.seconds",
	"refresh.groups.enabled", "refresh.groups.interval.seconds", "refresh.topics.enabled", "refresh.topics.interval.seconds",
	"emit.heartbeats.enabled", "emit.heartbeats.interval.seconds", "tasks.max",
}

// perConnectorKeys lists settings that snapshots store only for the connectors that use them.
var perConnectorKeys = []string{
	"replication.factor", "offset-syncs.topic.replication.factor", "checkpoints.topic.replication.factor", "heartbeats.topic.replication.factor",
	"sync.topic.acls.enabled", "sync.topic.configs.enabled", "use.defaults.from", "add.source.alias.to.metrics",
	"config.action.reload", "transaction.boundary",
	"source.cluster.fetch.max.wait.ms", "consumer.fetch.max.wait.ms", "source.consumer.fetch.max.wait.ms",
	"consumer.auto.offset.reset", "source.consumer.auto.offset.reset", "producer.acks", "target.producer.acks", "producer.override.acks",
}

// isUsedBy reports whether component uses key. Keys unknown to conf.LookupMM2Key, such as client settings, count as used by all.
func isUsedBy(key string, component conf.Component) bool {
	k, ok := conf.LookupMM2Key(key)
	return !ok || k.ReadBy&component != 0
}

// explicitOnlyKeys are connector settings that a snapshot stores only if the user set them.
// producer.override.bootstrap.servers shows that a connector writes to a cluster other than the worker's.
var explicitOnlyKeys = []string{"key.converter", "value.converter", "header.converter", "producer.override.bootstrap.servers",
	"errors.tolerance", "transforms", "config.properties.exclude", "config.properties.blacklist", "config.property.filter.class",
	"producer.override.max.request.size", "producer.max.request.size", "producer.override.buffer.memory", "producer.buffer.memory"}

// workerKeys lists the Connect worker settings that affect offset translation.
var workerKeys = []string{"group.id", "config.storage.topic", "status.storage.topic", "offset.storage.topic", "offset.flush.interval.ms", "offset.flush.timeout.ms", "exactly.once.source.support",
	"producer.acks", "consumer.auto.offset.reset"}

// defaultOf returns the default of key in release v, and false if that release lacks the key. A zero v means the newest release. Only the
// defaultOf of topics.exclude differs between releases (KIP-1074, 4.0).
func defaultOf(key string, v mm2.Version) (string, bool) {
	k, ok := conf.LookupMM2Key(key)
	if !ok || !v.IsZero() && !k.IsSupportedIn(v) {
		return "", false
	}
	return k.Default(v)
}

// ConnectorConfigsFromFile returns the flow's connector and worker settings from the configuration file, limited to the keys that snapshots store.
func ConnectorConfigsFromFile(f *conf.Flow) snapshot.ConnectorConfigs {
	pick := func(component conf.Component, keys []string) []snapshot.ConfigEntry {
		var out []snapshot.ConfigEntry
		for _, k := range slices.Concat(keys, explicitOnlyKeys) {
			if e, ok := f.SettingOrDefault(component, k); ok && (e.File != "" || !slices.Contains(explicitOnlyKeys, k)) {
				out = append(out, snapshot.ConfigEntry{
					Key:     k,
					Value:   e.Value,
					Default: e.IsDefault(),
					File:    e.File,
					Line:    e.Line,
					Column:  e.Column,
					Rule:    string(e.Rule),
				})
			}
		}
		if e, ok := f.RequestedState(component); ok {
			out = append(out, snapshot.ConfigEntry{
				Key:    stateKey,
				Value:  e.Value,
				File:   e.File,
				Line:   e.Line,
				Column: e.Column,
				Rule:   string(e.Rule),
			})
		}
		slices.SortFunc(out, func(a, b snapshot.ConfigEntry) int { return cmp.Compare(a.Key, b.Key) })
		return out
	}
	connector := func(component conf.Component) []snapshot.ConfigEntry {
		own := slices.DeleteFunc(slices.Clone(perConnectorKeys), func(k string) bool { return !isUsedBy(k, component) })
		return pick(component, slices.Concat(translationKeys, own))
	}
	return snapshot.ConnectorConfigs{
		Enabled:    f.Enabled,
		Source:     connector(conf.SourceConnector),
		Checkpoint: connector(conf.CheckpointConnector),
		Heartbeat:  connector(conf.HeartbeatConnector),
		Worker:     pick(conf.Worker, workerKeys),
	}
}

// stateKey is not a Kafka setting. Snapshots use it to store the connector state, such as paused, that a Strimzi resource requests.
const stateKey = "state"

func FlowFromConfig(f *conf.Flow, file string) snapshot.Flow {
	out := dedicatedFlowFromConfig(f, file)
	if m := f.StrimziMirror; m != nil {
		out.Mode = mm2.ModeStrimzi
		out.Resource = &snapshot.StrimziResource{
			APIVersion:    m.APIVersion,
			Namespace:     m.Namespace,
			Name:          m.Name,
			MirrorIndex:   m.Index,
			Sections:      m.ExistingPaths,
			WorkerCluster: m.ConnectClusterAlias,
			WorkerPath:    m.ConnectClusterPath,
			Owner:         ownerOf(m.Marks),
		}
		out.SourceConnector, out.CheckpointConnector = storedConnectorName(&out, "MirrorSourceConnector"), storedConnectorName(&out, "MirrorCheckpointConnector")
	}
	return out
}

func dedicatedFlowFromConfig(f *conf.Flow, file string) snapshot.Flow {
	p, n := f.Policy(), f.InternalTopicNames()
	return snapshot.Flow{
		Source:           f.Source,
		Target:           f.Target,
		Mode:             mm2.ModeDedicated,
		File:             file,
		FileConfig:       snapshot.KnownFact(ConnectorConfigsFromFile(f)),
		SyncsTopic:       n.OffsetSyncs,
		SyncsCluster:     n.OffsetSyncsCluster,
		CheckpointsTopic: n.Checkpoints,
		HeartbeatsTopic:  n.Heartbeats,
		Policy:           snapshot.Policy{Class: p.Class, Separator: p.Separator, InternalSeparator: p.InternalSeparator},
	}
}

// WorkerSettings returns the settings that snapshots store from a Connect worker file (connect-distributed.properties).
func WorkerSettings(file string, text []byte) []snapshot.ConfigEntry {
	p, _ := conf.ParseSettings(file, text)
	var out []snapshot.ConfigEntry
	for _, k := range slices.Concat(workerKeys, explicitOnlyKeys) { // connectors inherit the worker's converters
		if e, ok := p.Lookup(k); ok {
			out = append(out, snapshot.ConfigEntry{Key: k, Value: e.Value, File: file, Line: e.Line, Column: e.Column})
		}
	}
	slices.SortFunc(out, func(a, b snapshot.ConfigEntry) int { return cmp.Compare(a.Key, b.Key) })
	return out
}
