package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// clientKind is a kind of Kafka client: producer, consumer or admin client.
type clientKind struct {
	prefix string // the prefix of its settings, such as "consumer."
	name   string
	reads  conf.KafkaComponentSet
}

var (
	consumerClient = clientKind{prefix: "consumer.", name: "consumer", reads: conf.ForConsumer}
	producerClient = clientKind{prefix: "producer.", name: "producer", reads: conf.ForProducer}
	adminClient    = clientKind{prefix: "admin.", name: "admin client", reads: conf.ForAdmin}
	allClients     = []clientKind{consumerClient, producerClient, adminClient}
)

const anyClient = conf.ForProducer | conf.ForConsumer | conf.ForAdmin

// The prefixes of a connector's settings for its two clusters.
const (
	sourceSide = "source.cluster."
	targetSide = "target.cluster."
)

// cutClient splits a key such as consumer.max.poll.records into the client and its setting.
func cutClient(key string) (client clientKind, name string, ok bool) {
	for _, client := range allClients {
		if name, ok := strings.CutPrefix(key, client.prefix); ok {
			return client, name, true
		}
	}
	return clientKind{}, key, false
}

// cutConnectorClient is like cutClient, but also accepts the prefixes source. and target., as the connectors do.
func cutConnectorClient(key string) (client clientKind, name string, ok bool) {
	if side, rest, _ := strings.Cut(key, "."); side == "source" || side == "target" {
		key = rest
	}
	return cutClient(key)
}

// cutOverride splits a key such as producer.override.acks, which Connect passes to the clients it creates (KIP-458).
func cutOverride(key string) (client clientKind, name string, ok bool) {
	client, rest, isOfClient := cutClient(key)
	name, isOverride := strings.CutPrefix(rest, "override.")
	return client, name, isOfClient && isOverride
}

// isOfOtherComponent reports whether a known setting, such as value.converter, is none of this client, so that no prefix would
// put it into effect there.
func isOfOtherComponent(name string, client clientKind) bool {
	k, isKnown := conf.LookupKafkaKey(name)
	return isKnown && k.ReadBy&client.reads == 0
}

// cutSide splits a key that starts with source.cluster. or target.cluster.
func cutSide(key string) (side, rest string, ok bool) {
	for _, side := range []string{sourceSide, targetSide} {
		if rest, ok := strings.CutPrefix(key, side); ok {
			return side, rest, true
		}
	}
	return "", key, false
}

// clientOf returns the client that a setting was most likely meant for.
func clientOf(k conf.KafkaKey) clientKind {
	for _, client := range allClients {
		if k.ReadBy&client.reads != 0 {
			return client
		}
	}
	return adminClient
}

// autoCommitKeys have no effect, because MirrorConnectorConfig sets enable.auto.commit to false last (KIP-382, 2.4.0).
var autoCommitKeys = []string{keyAutoCommit, "auto.commit.interval.ms"}

const keyAutoCommit = "enable.auto.commit"

// isGroupMembershipKey reports whether a setting matters only to consumers that join a group, commit for it, or subscribe by pattern.
// MirrorMaker 2 assigns partitions to its consumers directly.
func isGroupMembershipKey(key string) bool {
	return slices.Contains(autoCommitKeys, key) || slices.Contains([]string{
		"group.id", "group.instance.id", "group.protocol", "group.remote.assignor", "partition.assignment.strategy",
		"session.timeout.ms", "heartbeat.interval.ms", "max.poll.interval.ms", "exclude.internal.topics",
	}, key)
}

// producerTuningKeys lists the producer settings that users typically tune for the replicated records.
var producerTuningKeys = []string{
	"acks", "batch.size", "linger.ms", "compression.type", "enable.idempotence", "buffer.memory", "max.request.size",
	"max.in.flight.requests.per.connection", "retries", "delivery.timeout.ms", "connections.max.idle.ms",
	"metadata.max.age.ms",
}

// classifyPrefixedClientKey classifies a connector's key that is meant for a Kafka client. It returns false for other keys.
func classifyPrefixedClientKey(key string, at keyContext) (keyVerdict, bool) {
	if side, rest, ok := cutSide(key); ok {
		return classifySideKey(rest, side, at), true
	}
	if client, name, ok := cutOverride(key); ok {
		if client != consumerClient || isOfOtherComponent(name, client) {
			return classifyClientKey(name, client, client.prefix+"override.", at), true
		}
		return untypedKey(key).withReplacement(consumerOverride, at.prefix+"source.consumer."+name), true
	}
	if client, name, ok := cutConnectorClient(key); ok {
		return classifyMirrorClientKey(name, client, strings.TrimSuffix(key, name), at), true
	}
	side, name, _ := strings.Cut(key, ".")
	if isSide := side == "source" || side == "target"; isSide && conf.IsClusterConnectionKey(name, at.version) {
		facts := keyFacts{key: key, replacement: at.prefix + side + ".cluster." + name}
		return untypedKey(name).with(sideWithoutCluster, facts), true
	}
	return keyVerdict{}, false
}

// classifySideKey classifies a key under source.cluster. or target.cluster., where only address and security settings
// take effect.
func classifySideKey(key, side string, at keyContext) keyVerdict {
	client, name, namesClient := cutClient(key)
	k, isKnown := conf.LookupKafkaKey(name)
	switch {
	case key == "alias":
		return typedKey(key, conf.String)
	case conf.IsClusterConnectionKey(key, at.version):
		return typedKey(key, k.Type)
	case conf.IsClusterConnectionKey(key, mm2.Version{}):
		return typedKey(key, k.Type).withFault(connectionKeyTooNew)
	case isWorkerKey(name) && name != "group.id":
		return untypedKey(key).with(workerKeyUnderSide, keyFacts{key: name, replacement: at.asWorkerKey(name)})
	case isGroupMembershipKey(name):
		return untypedKey(name).withFault(groupMembershipKey)
	case isKnown && k.ReadBy&anyClient != 0:
		if !namesClient {
			client = clientOf(k)
		}
		facts := keyFacts{key: key, prefix: side, replacement: at.asSideClientKey(side, client, name)}
		return typedKey(name, k.Type).with(clientKeyUnderSide, facts)
	}
	if _, ok := conf.LookupMM2Key(key); ok {
		return untypedKey(key).with(connectorKeyUnderSide, keyFacts{prefix: side, replacement: at.prefix + key})
	}
	v := classifyUnknownKey(key, at, func() []string { return slices.Concat(clientNames(), []string{"alias"}) })
	if v.replacement != "" {
		v.replacement = at.prefix + side + v.replacement
	}
	return v
}

// asSideClientKey returns the full key for a setting of a source or target client, such as source.consumer.KEY.
func (at keyContext) asSideClientKey(side string, client clientKind, key string) string {
	if side == targetSide && client == producerClient {
		return at.asRecordProducerKey(key)
	}
	if client == consumerClient && at.component == conf.SourceConnector {
		side = sourceSide // the source connector consumes nothing from the target
	}
	return at.prefix + strings.TrimSuffix(side, "cluster.") + client.prefix + key
}

// asRecordProducerKey returns the correct key for a setting of the producer that writes replicated records.
func (at keyContext) asRecordProducerKey(key string) string {
	if target := at.dedicatedTarget(); target != "" {
		return target + ".producer." + key
	}
	return at.prefix + "producer.override." + key
}

// classifyClientKey classifies a setting that is passed to a Kafka producer, consumer or admin client. key is the name
// that the client sees, and prefix is what precedes it in the file, such as "consumer.".
func classifyClientKey(key string, client clientKind, prefix string, at keyContext) keyVerdict {
	facts := keyFacts{client: client}
	k, isKnown := conf.LookupKafkaKey(key)
	switch {
	case key == "transactional.id" && client == producerClient:
		return untypedKey(key).withFault(transactionalProducer)
	case isKnown && !conf.IsKeySupported(key, at.version):
		return untypedKey(key).withFault(clientKeyNotInRelease)
	case isKnown && k.ReadBy&client.reads != 0:
		return typedKey(key, k.Type)
	case isKnown:
		return typedKey(key, k.Type).with(keyOfOtherClient, facts)
	case isForeignKey(key):
		return untypedKey(key).withFault(foreignKey)
	}

	facts.similar = suggestName(key, clientNames())
	switch {
	case facts.similar == "transactional.id": // correcting it would break the producer
		return untypedKey(key).with(misspeltTransactionalID, facts)
	case facts.similar != "":
		facts.replacement, facts.canRename = at.prefix+prefix+facts.similar, isUnambiguous(key, facts.similar, clientNames())
		return untypedKey(key).with(misspeltClientKey, facts)
	case at.plugins.mayRead(key):
		return untypedKey(key).with(clientKeyOfCustomClass, facts)
	}
	return untypedKey(key).with(unknownClientKey, facts)
}

// classifyMirrorClientKey classifies a setting of the clients that the connectors create themselves. Their producer
// writes only offset syncs; records and checkpoints are written by the worker's producer (KAFKA-13365).
func classifyMirrorClientKey(key string, client clientKind, prefix string, at keyContext) keyVerdict {
	v := classifyClientKey(key, client, prefix, at)
	switch {
	case !v.takesEffect():
		return v
	case client == consumerClient && isGroupMembershipKey(key):
		return v.withFault(groupMembershipKey)
	case client == producerClient && slices.Contains(producerTuningKeys, key):
		return v.with(offsetSyncProducerOnly, keyFacts{prefix: prefix, replacement: at.asRecordProducerKey(key)})
	}
	return v
}
