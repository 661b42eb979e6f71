package lint

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// connectorPluginPrefixes lists the connector key prefixes under which Connect plugins accept arbitrary keys.
var connectorPluginPrefixes = []string{
	"transforms.", "predicates.", "topic.creation.", "key.converter.", "value.converter.", "header.converter.",
	"config.providers.", "metrics.context.",
}

// classifyConnectorKey classifies a key of a connector's configuration. In mm2.properties, that is a key after a flow prefix.
func classifyConnectorKey(key string, at keyContext) keyVerdict {
	if key == "connector.class" && at.isDedicated() {
		return untypedKey(key).withFault(classOfAllConnectors)
	}
	if k, ok := conf.LookupMM2Key(key); ok && k.ReadBy&anyConnector != 0 && key != "security.protocol" {
		return classifyMirrorKey(k, at)
	}
	if key == "clusters" {
		return untypedKey(key).withFault(clustersOnConnector)
	}
	if _, afterArrow, ok := strings.Cut(key, "->"); ok && !at.isDedicated() {
		if _, name, ok := strings.Cut(afterArrow, "."); ok {
			return classifyFlowPrefixOnConnector(key, name, at)
		}
	}
	if v, ok := classifyPrefixedClientKey(key, at); ok {
		return v
	}
	if hasAnyPrefix(key, connectorPluginPrefixes...) {
		return untypedKey(key)
	}
	if fault := sinkOnlyFault(key); fault == sinkTopicsRegex && !at.alsoSets(mm2.KeyTopics) && at.mirror == nil {
		return untypedKey(key).withReplacement(fault, at.prefix+mm2.KeyTopics)
	} else if fault != noKeyFault {
		return untypedKey(key).withFault(fault)
	}

	k, isKnown := conf.LookupKafkaKey(key)
	switch {
	case isKnown && k.ReadBy&conf.ForConnector != 0:
		return typedKey(key, k.Type)
	case isKnown && conf.IsClusterConnectionKey(key, at.version):
		return typedKey(key, k.Type).withReplacement(connectionKeyWithoutSide, sourceSide+key+" and "+targetSide+key)
	case key == "group.id":
		return untypedKey(key).withFault(groupOnConnector)
	case isWorkerKey(key):
		return untypedKey(key).withReplacement(workerKeyOnConnector, at.asWorkerKey(key))
	case isGroupMembershipKey(key):
		return untypedKey(key).withFault(groupMembershipKey)
	case isKnown:
		client := clientOf(k)
		return typedKey(key, k.Type).with(clientKeyOnConnector, keyFacts{client: client, replacement: at.prefix + client.prefix + key})
	case isBrokerKey(key):
		return classifyBrokerKey(key)
	}
	return classifyUnknownKey(key, at, connectorNames)
}

// classifyMirrorKey classifies a setting that at least one of MirrorMaker 2's connectors reads.
func classifyMirrorKey(k conf.MM2Key, at keyContext) keyVerdict {
	if k.ReadBy&at.component != 0 {
		return classifyByVersion(k, at)
	}
	v := typedKey(k.Name, k.Type)
	if !isOfOtherConnector(k, at.component) {
		return v
	}
	v = v.with(keyOnWrongConnector, keyFacts{definition: k, connector: at.component})
	if isMisplacedCheckpointKey(k, at) {
		v.severity, v.belongsTo = finding.Warning, conf.CheckpointConnector
	}
	return v
}

// isOfOtherConnector reports whether a setting is read by some connector, but not by the given one.
func isOfOtherConnector(k conf.MM2Key, connector conf.Component) bool {
	isReadByConnect := k.Name == "tasks.max" || k.Name == "exactly.once.support"
	return connector&anyConnector != 0 && k.ReadBy&anyConnector != 0 && k.ReadBy&connector == 0 && !isReadByConnect
}

// isMisplacedCheckpointKey reports whether a setting of the checkpoint connector fails to take effect because it is
// written on the source connector. That does no harm if both connectors have it, or if it is a group filter with its
// default value.
func isMisplacedCheckpointKey(k conf.MM2Key, at keyContext) bool {
	if ownerOf(k) != conf.CheckpointConnector || at.component != conf.SourceConnector {
		return false
	}
	byDefault, hasDefault := k.Default(at.version)
	isDefault := hasDefault && strings.ReplaceAll(byDefault, " ", "") == strings.ReplaceAll(strings.TrimSpace(at.value), " ", "")
	if isDefault && strings.HasPrefix(k.Name, "groups") {
		return false
	}
	return !at.otherConnectorSets(conf.CheckpointConnector, k.Name)
}

// classifyByVersion flags a key that is deprecated, removed or not yet available in the release being checked.
func classifyByVersion(k conf.MM2Key, at keyContext) keyVerdict {
	v, isVersionKnown := typedKey(k.Name, k.Type), !at.version.IsZero()
	mayBeDeprecated := !isVersionKnown || at.version.Compare(k.Deprecated) >= 0
	switch {
	case !k.Removed.IsZero() && mayBeDeprecated:
		current := conf.CurrentKeyName(k.Name)
		if current == "" {
			return v.with(removedKey, keyFacts{definition: k})
		}
		if at.alsoSets(current) {
			return v.with(oldNameBesideNew, keyFacts{similar: current, prefix: at.prefix})
		}
		return v.with(renamedKey, keyFacts{definition: k, similar: current, replacement: current, scope: at.prefix, canRename: true})

	case isVersionKnown && at.version.Compare(k.Since) < 0:
		fault := keyTooNew
		if k.FormerName != "" {
			fault = nameTooNew
		}
		v = v.with(fault, keyFacts{definition: k, similar: k.FormerName, replacement: k.FormerName, scope: at.prefix})
		if affectsGroupOffsets := strings.HasPrefix(k.Name, "sync.group.offsets.") || k.Name == mm2.KeyOffsetSyncsLocation; affectsGroupOffsets {
			return v.withSeverity(finding.Error)
		}
	}
	return v
}

// classifyFlowPrefixOnConnector classifies a line of mm2.properties, such as a->b.topics, in a connector's configuration.
func classifyFlowPrefixOnConnector(key, name string, at keyContext) keyVerdict {
	fault, facts := flowPrefixOnValidKey, keyFacts{key: key, similar: name, replacement: name}
	if name == "enabled" || !classifyConnectorKey(name, at).takesEffect() {
		fault, facts.replacement = flowPrefixOnConnector, ""
	}
	if k, ok := conf.LookupMM2Key(name); ok && k.ReadBy&at.component == 0 && k.ReadBy&anyConnector != 0 {
		facts.belongsTo = ownerOf(k)
	}
	return untypedKey(name).with(fault, facts)
}

// sinkOnlyFault returns the fault of a key that only sink connectors have. MirrorMaker 2 uses source connectors.
func sinkOnlyFault(key string) keyFault {
	switch {
	case key == "topics.regex":
		return sinkTopicsRegex
	case strings.HasPrefix(key, "errors.deadletterqueue."):
		return sinkDeadLetterQueue
	}
	return noKeyFault
}

// ownerOf returns the connector that a setting belongs on.
func ownerOf(k conf.MM2Key) conf.Component {
	for _, component := range []conf.Component{conf.CheckpointConnector, conf.SourceConnector, conf.HeartbeatConnector} {
		if k.ReadBy&component != 0 {
			return component
		}
	}
	return conf.SourceConnector
}
