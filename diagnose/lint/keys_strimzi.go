package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// patternFields maps a connector's filter settings to the fields of a mirror that set them for both connectors.
var patternFields = map[string]string{
	"topics":         "topicsPattern",
	"topics.exclude": "topicsExcludePattern",
	"groups":         "groupsPattern",
	"groups.exclude": "groupsExcludePattern",
}

// v1WorkerFields maps worker settings to the spec.target fields that replace them in API version v1.
var v1WorkerFields = map[string]string{
	"group.id":             "spec.target.groupId",
	"config.storage.topic": "spec.target.configStorageTopic",
	"offset.storage.topic": "spec.target.offsetStorageTopic",
	"status.storage.topic": "spec.target.statusStorageTopic",
}

// The key prefixes that Strimzi forbids in a cluster's config, and the exceptions.
var (
	forbiddenPrefixes = []string{
		"ssl.", "sasl.", "security.", "listeners", "plugin.path", "rest.", "bootstrap.servers",
		"consumer.interceptor.classes", "producer.interceptor.classes",
	}
	forbiddenPrefixExceptions = []string{
		"ssl.endpoint.identification.algorithm", "ssl.cipher.suites", "ssl.protocol", "ssl.enabled.protocols",
		"rest.extension.classes", // from Strimzi 1.3 on
	}
)

// checkResourceKeys checks the Kafka settings in a KafkaMirrorMaker2 resource.
func checkResourceKeys(s *setup) (found problems) {
	for _, f := range s.flows {
		mirror, path := s.mirrors()[f.StrimziMirror.Index], mirrorPathOf(f.StrimziMirror.Index)
		for _, component := range allConnectors {
			if !f.HasComponent(component) {
				continue // the mirror has no such connector, or defines it in a field that Kubernetes drops
			}
			section := strimziSectionOf(component)
			config := connectorConfig{
				setup:     s,
				node:      mirror.AtPath(section, "config"),
				path:      path + section + ".config.",
				component: component,
				mirror:    f,
			}
			found = append(found, config.check()...)
		}
		found = append(found, checkPatternFields(s, mirror, path)...)
	}

	workerAlias := s.spec().AtPath("connectCluster").ScalarText()
	for i, cluster := range s.spec().AtPath("clusters").ListItems() {
		isOfWorker := s.isV1() || workerAlias == "" || cluster.AtPath("alias").ScalarText() == workerAlias
		found = append(found, checkClusterConfig(s, cluster, clusterPathOf(i), isOfWorker)...)
	}
	found = append(found, checkClusterConfig(s, s.spec().AtPath("target"), "spec.target.", true)...)
	for i, mirror := range s.mirrors() {
		found = append(found, checkClusterConfig(s, mirror.AtPath("source"), mirrorPathOf(i)+"source.", false)...)
	}
	return found
}

// classifyOperatorKey overrides the verdict on a connector's key that the Strimzi operator sets itself.
func classifyOperatorKey(key string, v keyVerdict, component conf.Component) keyVerdict {
	_, afterSide, hasSide := cutSide(key)
	switch {
	case key == "name", key == "connector.class":
		return v.with(setByOperator, keyFacts{key: key})
	case key == "tasks.max":
		return v.with(setByOperator, keyFacts{key: key, replacement: strimziSectionOf(component) + ".tasksMax"})
	case key == "connector.plugin.version":
		return v.with(setFromConnectorVersion, keyFacts{key: key, replacement: strimziSectionOf(component) + ".version"})
	case hasSide && slices.Contains([]string{"alias", "bootstrap.servers", "security.protocol"}, afterSide):
		return v.with(setFromClusterSection, keyFacts{key: key})
	case patternFields[key] != "" && v.takesEffect():
		return v.with(filterOnConnector, keyFacts{similar: patternFields[key], replacement: patternFields[key] + " of the mirror"})
	case v.fault == renamedKey && patternFields[v.similar] != "":
		v.replacement, v.canRename = patternFields[v.similar]+" of the mirror", false
	}
	return v
}

func checkPatternFields(s *setup, mirror *confdoc.Node, path string) (found problems) {
	for _, key := range []string{"topics", "topics.exclude", "groups", "groups.exclude"} {
		name := patternFields[key]
		found = append(found, checkPatternField(s, mirror.Field(name), path, key)...)

		oldName := strings.Replace(name, "Exclude", "Blacklist", 1)
		old := mirror.Field(oldName)
		if oldName == name || old == nil || !old.Value.IsScalar() || s.isV1() { // v1 drops the old name
			continue
		}
		found = append(found, checkPatternField(s, old, path, key)...)
		verdict := untypedKey(oldName).with(renamedField, keyFacts{similar: name, replacement: path + name, canRename: true})
		found = append(found, verdict.problems(writtenValue{setup: s, at: s.fieldLocation(old, path+oldName), raw: old.Value.ScalarText()})...)
	}
	return found
}

func checkPatternField(s *setup, f *confdoc.Field, path, key string) problems {
	if f == nil || !f.Value.IsScalar() {
		return nil
	}
	written := writtenValue{setup: s, at: s.fieldLocation(f, path+f.Key), raw: f.Value.ScalarText()}
	return checkKeyAndValue(written, typedKey(key, conf.List))
}

// checkClusterConfig checks a cluster's address and config. isOfWorker is true for the cluster that the worker uses.
func checkClusterConfig(s *setup, cluster *confdoc.Node, path string, isOfWorker bool) (found problems) {
	if address := cluster.AtPath("bootstrapServers"); address.IsScalar() {
		written := writtenValue{setup: s, at: s.nodeLocation(address, path+"bootstrapServers"), raw: address.ScalarText()}
		found = checkKeyAndValue(written, typedKey("bootstrap.servers", conf.List))
	}
	for _, f := range cluster.AtPath("config").EffectiveFields() {
		at := s.fieldLocation(&f, path+"config."+f.Key)
		if loader.FindPlaceholder(f.Key) != "" {
			found = append(found, placeholder{at: at})
			continue
		}
		if s.rejectsAsNull(f.Value) {
			found = append(found, nullSetting{s, at, f.Key})
			continue
		}
		verdict := classifyClusterConfigKey(s, f, isOfWorker)
		if verdict.isTyped && f.Value.IsScalar() {
			written := writtenValue{setup: s, at: at, raw: conf.KubernetesScalarValue(f.Value)}
			found = append(found, checkKeyAndValue(written, verdict)...)
		} else {
			found = append(found, verdict.problems(writtenValue{setup: s, at: at, raw: f.Value.ScalarText()})...)
		}
	}
	return found
}

func classifyClusterConfigKey(s *setup, f confdoc.Field, isOfWorker bool) keyVerdict {
	key := f.Key
	v := classifyWorkerKey(key, keyContext{component: conf.Worker, version: s.version, mode: s.mode, value: f.Value.ScalarText()})
	isForbidden := hasAnyPrefix(key, forbiddenPrefixes...)

	// The connectors ignore a cluster's client settings, because the operator prefixes them with source.cluster. or
	// target.cluster. The worker does apply producer and admin settings, but only those of the cluster it runs against.
	client, name, isForClient := intendedClient(key, v)
	if isApplied := isOfWorker && client != consumerClient; isForClient && !isApplied && !isForbidden {
		v = v.with(clientKeyInClusterConfig, keyFacts{key: key, replacement: client.prefix + name + " under " + strimziPlaceOf[client]})
	}

	k, _ := conf.LookupKafkaKey(key)
	isOnlyOfWorker := key == "group.id" || isWorkerKey(key) && k.ReadBy&anyClient == 0
	switch {
	case isOfWorker && s.isV1() && v1WorkerFields[key] != "":
		return v.with(replacedByField, keyFacts{key: key, similar: v1WorkerFields[key], replacement: v1WorkerFields[key]})
	case isOfWorker && isForbidden && !slices.Contains(forbiddenPrefixExceptions, key):
		return v.with(forbiddenByOperator, keyFacts{key: key})
	case !isOfWorker && v.takesEffect() && isOnlyOfWorker:
		return v.with(workerKeyOnOtherCluster, keyFacts{key: key})
	}
	return v
}

// strimziPlaceOf names, for each kind of client, the section of a KafkaMirrorMaker2 resource in which its settings take
// effect.
var strimziPlaceOf = map[clientKind]string{
	consumerClient: "sourceConnector.config",
	producerClient: "the config of the target cluster",
	adminClient:    "the connectors' config",
}

// intendedClient returns the client that a key in a cluster's config was meant for, and the setting's name.
func intendedClient(key string, v keyVerdict) (client clientKind, name string, ok bool) {
	if client, name, ok := cutClient(key); ok && !conf.IsMirrorConnectorKey(key) {
		return client, name, true
	}
	if k, isKnown := conf.LookupKafkaKey(key); isKnown && v.slug() == slugs.WrongPrefix && isOfProducerOrConsumer(k) {
		return clientOf(k), key, true
	}
	return clientKind{}, "", false
}
