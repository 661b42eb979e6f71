package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// workerPluginPrefixes lists the worker key prefixes under which arbitrary keys are accepted.
var workerPluginPrefixes = []string{
	"key.converter.", "value.converter.", "header.converter.", "internal.key.converter.", "internal.value.converter.",
	"config.providers.", "metrics.context.", "listeners.https.", "admin.listeners.https.", "rest.", "client.",
	"confluent.",
}

// socketBufferClients has the client whose records pass through each buffer. The worker reads these settings too, but only for its
// own few messages.
var socketBufferClients = map[string]clientKind{"receive.buffer.bytes": consumerClient, "send.buffer.bytes": producerClient}

// isWorkerKey reports whether only the Connect worker reads a setting. group.id counts as one, because it names the
// workers' group; MirrorMaker 2's consumers join no group.
func isWorkerKey(key string) bool {
	if k, ok := conf.LookupKafkaKey(key); ok && k.ReadBy&conf.ForWorker != 0 && !isOfProducerOrConsumer(k) {
		return true
	}
	if k, ok := conf.LookupMM2Key(key); ok && k.ReadBy&conf.Worker != 0 && k.ReadBy&anyConnector == 0 {
		return true
	}
	return key == "group.id"
}

func isOfProducerOrConsumer(k conf.KafkaKey) bool {
	return k.ReadBy&(conf.ForProducer|conf.ForConsumer) != 0
}

// classifyWorkerKey classifies a key that has a cluster alias as its prefix, or is in a Strimzi cluster's config. Such
// keys configure the worker that writes to that cluster. Client settings are also passed to the connectors.
func classifyWorkerKey(key string, at keyContext) keyVerdict {
	if v, ok := classifyWorkerClientKey(key, at); ok {
		return v
	}
	if rest, ok := strings.CutPrefix(key, "cluster."); ok && at.isDedicated() && conf.IsClusterConnectionKey(rest, mm2.Version{}) {
		return untypedKey(rest).with(clusterAfterAlias, keyFacts{key: at.prefix + key, replacement: at.prefix + rest})
	}

	k, isKnown := conf.LookupKafkaKey(key)
	isForWorker := conf.IsClusterConnectionKey(key, at.version) || isWorkerKey(key)
	isPluginClass := slices.Contains([]string{"key.converter", "value.converter", "header.converter", "config.providers"}, key)
	switch {
	case at.isDedicated() && socketBufferClients[key] != clientKind{}:
		client := socketBufferClients[key]
		return typedKey(key, k.Type).with(clientKeyUnderAlias, keyFacts{client: client, replacement: at.prefix + client.prefix + key})
	case isForWorker && !isKnown:
		ofMM2, _ := conf.LookupMM2Key(key)
		return typedKey(key, ofMM2.Type)
	case isForWorker, isPluginClass, isKnown && k.ReadBy&conf.ForWorker != 0:
		return typedKey(key, k.Type)
	case conf.IsMirrorConnectorKey(key):
		return classifyMirrorKeyUnderAlias(key, at)
	case hasAnyPrefix(key, workerPluginPrefixes...):
		return untypedKey(key)
	case isGroupMembershipKey(key):
		return untypedKey(key).withFault(groupMembershipKey)
	case isKnown && isOfProducerOrConsumer(k):
		client := clientOf(k)
		return typedKey(key, k.Type).with(clientKeyUnderAlias, keyFacts{client: client, replacement: at.prefix + client.prefix + key})
	case isKnown && k.ReadBy == conf.ForConnector:
		return untypedKey(key).withReplacement(connectorKeyUnderAlias, at.asConnectorKey(key))
	case isBrokerKey(key):
		return classifyBrokerKey(key)
	case harmlessUnknownFault(key, at.value) != noKeyFault:
		return untypedKey(key).withFault(harmlessUnknownFault(key, at.value))
	}
	if similar := suggestName(key, mm2Names()); similar != "" {
		return untypedKey(key).with(misspeltKeyUnderAlias, keyFacts{similar: similar, replacement: at.asConnectorKey(similar)})
	}
	v := classifyUnknownKey(key, at, workerNames)
	if v.fault == misspeltKey || v.fault == misspeltOldName {
		v.replacement = at.prefix + v.replacement
	}
	return v
}

// classifyWorkerClientKey classifies a cluster's key that has a client prefix. It returns false for other keys.
func classifyWorkerClientKey(key string, at keyContext) (keyVerdict, bool) {
	if client, name, ok := cutOverride(key); ok && at.isDedicated() {
		if v := classifyClientKey(name, client, client.prefix, at); !v.takesEffect() {
			return v, true // a fault in the client setting takes priority over the wrong prefix
		}
		facts := keyFacts{similar: name, replacement: at.prefix + client.prefix + name}
		return untypedKey(key).with(overrideUnderAlias, facts), true
	}
	client, name, ok := cutClient(key)
	if !ok || conf.IsMirrorConnectorKey(key) {
		return keyVerdict{}, false
	}
	v := classifyClientKey(name, client, client.prefix, at)
	switch {
	case !v.takesEffect():
		return v, true
	case at.dropsClientKeysOfClusters() && client != producerClient:
		return v.with(clientKeyNotPassedOn, keyFacts{key: key, replacement: at.asFlowKey(key)}), true
	case client == consumerClient && isGroupMembershipKey(name):
		return v.withFault(groupMembershipKey), true
	}
	return v, true
}

func classifyMirrorKeyUnderAlias(key string, at keyContext) keyVerdict {
	alias := strings.TrimSuffix(at.prefix, ".")
	source, target, _ := strings.Cut(at.flow, "->")
	if at.prefix == source+"." && key == "heartbeats.topic.replication.factor" {
		at.flow = target + "->" + source // the reverse flow writes that topic on the source, even if it is disabled
	}
	isTargetOfFlow := alias != "" && at.dedicatedTarget() == alias
	return untypedKey(key).with(mirrorKeyUnderAlias, keyFacts{replacement: at.asConnectorKey(key), canRename: isTargetOfFlow})
}
