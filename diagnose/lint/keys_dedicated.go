package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// classifyEntry classifies a key of mm2.properties by its prefix: a flow, a cluster alias, or none. If the prefix has an
// alias that is not listed in "clusters", it returns that problem instead.
func classifyEntry(s *setup, e confdoc.PropertyEntry) (keyVerdict, problem) {
	aliases := s.listedAliases()
	if source, rest, ok := strings.Cut(e.Key, "->"); ok {
		target := longestAliasPrefix(rest, aliases)
		if slices.Contains(aliases, source) && target != "" && source != target {
			return classifyConnectorKey(strings.TrimPrefix(rest, target+"."), s.contextFor(e, source+"->"+target)), nil
		}
		return keyVerdict{}, newUnknownFlow(s, e, aliases)
	}

	at := s.contextFor(e, s.soleEnabledFlowName())
	if v, ok := classifyUnprefixedKey(e.Key, at); ok {
		return v, nil
	}
	if alias := longestAliasPrefix(e.Key, aliases); alias != "" {
		at.prefix = alias + "."
		return classifyWorkerKey(strings.TrimPrefix(e.Key, at.prefix), at), nil
	}
	if alias, rest, ok := cutLikelyAlias(e.Key); ok && !s.isOfPlugin(e.Key, alias, aliases) {
		if s.Deployment == nil { // "clusters" is missing or invalid, so the alias cannot be checked
			return classifyWorkerKey(rest, at), nil
		}
		meant := s.withoutWordsBeforeAlias(e.Key)
		return keyVerdict{}, unknownAlias{setup: s, at: s.entryLocation(e), alias: alias, listed: aliases, meant: meant}
	}
	at.startsLikeAlias = startsLikeAlias(e.Key, aliases)
	return classifyDroppedKey(e.Key, at), nil
}

// arrowLike matches what users write between two aliases in place of "->". It has no "<", which may mean the other direction.
var arrowLike = lazy.MustCompile(`(?i)^(?:[-_.>~]{1,3}|[-_.]?(?:to|2)[-_.]?)$`)

// withArrow returns a->b.enabled for a key such as a-b.enabled, if a and b are listed aliases. It returns "" for other keys.
func (s *setup) withArrow(e confdoc.PropertyEntry) string {
	if s.Deployment == nil {
		return ""
	}
	for _, source := range s.Clusters {
		rest, hasSource := strings.CutPrefix(e.Key, source.Alias)
		if !hasSource {
			continue
		}
		for _, target := range s.Clusters {
			arrow, name, hasTarget := strings.Cut(rest, target.Alias+".")
			flow := source.Alias + "->" + target.Alias
			if hasTarget && arrowLike.MatchString(arrow) && source.Alias != target.Alias && classifyConnectorKey(name, s.contextFor(e, flow)).takesEffect() {
				return flow + "." + name
			}
		}
	}
	return ""
}

// longestAliasPrefix returns the alias with which a key starts, or "". Aliases may contain dots.
func longestAliasPrefix(key string, aliases []string) (longest string) {
	for _, alias := range aliases {
		if strings.HasPrefix(key, alias+".") && len(alias) > len(longest) {
			longest = alias
		}
	}
	return longest
}

// contextFor returns the keyContext of a line of mm2.properties. flow is the flow that the line is taken to be for, or
// "".
func (s *setup) contextFor(e confdoc.PropertyEntry, flow string) keyContext {
	at := keyContext{
		component:   anyConnector,
		version:     s.version,
		mode:        s.mode,
		flow:        flow,
		value:       e.Value,
		plugins:     s.plugins,
		likelyFlows: s.likelyFlows,
	}
	if flow != "" && strings.HasPrefix(e.Key, flow+".") {
		at.prefix = flow + "."
	}
	at.siblings = func(key string) bool {
		_, ok := s.props.Lookup(at.prefix + key)
		return ok
	}
	return at
}

func (s *setup) soleEnabledFlowName() (name string) {
	for _, f := range s.flows {
		if !f.Enabled {
			continue
		}
		if name != "" {
			return ""
		}
		name = f.Name()
	}
	return name
}

// Worker settings that start with one of these prefixes need no cluster alias in front: connect-mirror-maker passes
// them to every worker.
var (
	storagePrefixes    = []string{"offset.storage.", "config.storage.", "status.storage."}
	converterPrefixes  = []string{"key.converter", "value.converter", "header.converter"}
	restServerPrefixes = []string{"listeners", "rest.", "admin.listeners", "access.control.", "response.http."} // KIP-710
)

// classifyUnprefixedKey classifies a known setting that has no cluster or flow prefix. It returns false for other keys.
func classifyUnprefixedKey(key string, at keyContext) (keyVerdict, bool) {
	k, isKnown := conf.LookupKafkaKey(key)
	if conf.IsClusterConnectionKey(key, at.version) { // without a prefix, it applies to all clusters
		return typedKey(key, k.Type), true
	}
	if key == "connector.class" {
		return classifyConnectorKey(key, at), true
	}
	if v, ok := classifyUnprefixedMM2Key(key, at); ok {
		return v, true
	}
	isSharedByWorkers := hasAnyPrefix(key, storagePrefixes...) || hasAnyPrefix(key, converterPrefixes...) || hasAnyPrefix(key, "task.", "worker.")
	switch {
	case conf.IsConnectorKey(key, at.version):
		return typedKey(key, k.Type), true
	case strings.HasPrefix(key, "config.providers."):
		return untypedKey(key), true
	case isKnown && isSharedByWorkers:
		return typedKey(key, k.Type), true
	case hasAnyPrefix(key, "key.converter.", "value.converter.", "header.converter."):
		return untypedKey(key), true
	case k.ReadBy == conf.ForWorker && hasAnyPrefix(key, restServerPrefixes...),
		hasAnyPrefix(key, "listeners.https.", "admin.listeners.https.", "rest."):
		return typedKey(key, k.Type), true
	}
	return keyVerdict{}, false
}

func classifyUnprefixedMM2Key(key string, at keyContext) (keyVerdict, bool) {
	k, ok := conf.LookupMM2Key(key)
	if !ok {
		return keyVerdict{}, false
	}
	isOfConnector := k.ReadBy&anyConnector != 0
	_, afterSide, hasSide := cutSide(key)
	switch {
	case key == "clusters", k.ReadBy&conf.DedicatedLauncher != 0 && !isOfConnector:
		return typedKey(key, k.Type), true
	case hasSide && afterSide != "alias":
		return untypedKey(key).withReplacement(addressUnderSide, at.asClusterKey(aliasOfSide(key, bothAliases), afterSide)), true
	case isOfConnector:
		v := classifyConnectorKey(key, at)
		if v.takesEffect() && needsFlowPrefix(key, at.version) {
			v = v.withReplacement(mirrorKeyWithoutFlow, at.asConnectorKey(key))
		}
		return v, true
	case hasAnyPrefix(key, storagePrefixes...):
		return typedKey(key, k.Type), true
	}
	return keyVerdict{}, false
}

// classifyDroppedKey classifies a key without a cluster or flow prefix that connect-mirror-maker passes to nothing.
func classifyDroppedKey(key string, at keyContext) keyVerdict {
	if v, ok := classifyDroppedClientKey(key, at); ok {
		return v
	}
	v, forWorker := untypedKey(key), at.withPrefixes(aliasOfTarget, "TARGET", key, "and")
	k, isKnown := conf.LookupKafkaKey(key)
	switch {
	case hasAnyPrefix(key, "transforms.", "predicates.", "topic.creation."):
		return v.withReplacement(pluginKeyWithoutFlow, at.asConnectorKey(key))
	case key == mm2.KeyExactlyOnce:
		return v.withReplacement(workerKeyNeedsAlias, forWorker)
	case sinkOnlyFault(key) != noKeyFault:
		return v.withFault(sinkOnlyFault(key))
	case strings.HasPrefix(key, "metrics.context."):
		return v.withReplacement(workerKeyNeedsAlias, forWorker)
	case key == "auto.include.jmx.reporter":
		return v.withFault(jmxReporterSwitch)
	case isWorkerKey(key):
		return v.withReplacement(workerKeyWithoutAlias, forWorker)
	case isGroupMembershipKey(key):
		return v.withFault(groupMembershipKey)
	case key == "client.id":
		return v.withFault(clientIDWithoutPrefix)
	case isKnown && k.ReadBy&anyClient != 0:
		return typedKey(key, k.Type).withReplacement(clientKeyWithoutPrefix, at.asClientKey(key, clientOf(k), key))
	case isBrokerKey(key):
		return classifyBrokerKey(key)
	}
	return classifyUnknownKey(key, at, unprefixedNames)
}

// classifyDroppedClientKey classifies a Kafka client setting in mm2.properties that lacks a cluster or flow prefix,
// because it is written as in a connector's configuration, such as consumer.max.poll.records. connect-mirror-maker
// ignores such a line. It returns false for other keys.
func classifyDroppedClientKey(key string, at keyContext) (keyVerdict, bool) {
	if client, name, ok := cutConnectorClient(key); ok {
		if k, isKnown := conf.LookupKafkaKey(name); isKnown {
			fault := clientKeyWithoutAlias
			if isGroupMembershipKey(name) {
				fault = groupKeyWithoutAlias
			}
			if isOfOtherComponent(name, client) && fault == clientKeyWithoutAlias {
				return classifyClientKey(name, client, client.prefix, at), true // no prefix would put it into effect
			}
			return typedKey(name, k.Type).with(fault, keyFacts{key: key, replacement: at.asClientKey(key, client, name)}), true
		}
	}
	if client, name, ok := cutOverride(key); ok {
		if v := classifyClientKey(name, client, client.prefix+"override.", at); v.fault == keyOfOtherClient || v.fault == unknownClientKey {
			return v, true // no prefix would put it into effect
		}
		return untypedKey(key).withReplacement(overrideWithoutFlow, at.asConnectorKey(key)), true
	}
	if _, rest, ok := cutSide(key); ok {
		_, name, isOfClient := cutClient(rest)
		_, isKnown := conf.LookupKafkaKey(name)
		if conf.IsClusterConnectionKey(rest, mm2.Version{}) || isOfClient && isKnown {
			return untypedKey(rest).with(clusterKeyUnderSide, keyFacts{key: key, replacement: at.asClusterKey(aliasOfSide(key, bothAliases), rest)}), true
		}
	}
	return keyVerdict{}, false
}
