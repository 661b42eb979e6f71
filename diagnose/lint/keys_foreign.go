package lint

import (
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// pluginScope says which keys the classes of a configuration that are not Kafka's own may read.
type pluginScope int

const (
	noPlugin pluginScope = iota
	// clientPlugin is a class of a client or worker, such as a metrics reporter. It has no say in what is replicated.
	clientPlugin
	// mirrorPlugin is a class that is given a connector's whole configuration, such as a replication policy.
	mirrorPlugin
	// filterPlugin is a mirrorPlugin that selects topics, groups or topic settings.
	filterPlugin
)

// pluginScopeOf returns the scope of the class that a setting names.
func pluginScopeOf(key, value string) pluginScope {
	isCustom := func(class string) bool { return class != "" && !strings.HasPrefix(class, "org.apache.kafka.") }
	switch {
	case strings.HasSuffix(key, "connector.class"), !slices.ContainsFunc(mm2.SplitList(value), isCustom):
		return noPlugin
	case strings.HasSuffix(key, ".filter.class"):
		return filterPlugin
	case strings.HasSuffix(key, ".class") && !strings.Contains(key, "sasl.") && !strings.Contains(key, "config.providers."):
		return mirrorPlugin
	case strings.HasSuffix(key, ".class"), strings.HasSuffix(key, ".classes"), isWrittenAs(key, "metric.reporters"), isWrittenAs(key, "security.providers"):
		return clientPlugin
	}
	return noPlugin
}

// mayRead reports whether a key that Kafka does not know can be meant for a class of this scope.
func (s pluginScope) mayRead(key string) bool {
	if s == clientPlugin {
		return !startsLikeMirrorSetting(key) && (clientPluginKind.MatchString(key) || !resemblesSetting(key))
	}
	return s == filterPlugin || s == mirrorPlugin && !filterLikeKey.MatchString(key)
}

// clientPluginKind matches a key with a word for a kind of client plug-in, which may have a Kafka client of its own.
var clientPluginKind = lazy.MustCompile(`\b(?:metric|reporter|interceptor)s?\b`)

// settingSubjects are the first words of the settings of Kafka and MirrorMaker 2, in the singular.
var settingSubjects = sync.OnceValue(func() (words []string) {
	for _, name := range slices.Concat(conf.KafkaKeyNames(), mm2Names()) {
		word, _, _ := strings.Cut(normalizeKey(name), ".")
		words = append(words, strings.TrimSuffix(word, "s"))
	}
	return sorted.Set(words)
})

// resemblesSetting reports whether any word of a key is like the first word of a setting, as in prod.security.protocol.
func resemblesSetting(key string) bool {
	const longWord = 6 // a shorter word resembles too many others
	for word := range strings.SplitSeq(normalizeKey(key), ".") {
		isLike := func(subject string) bool {
			isClose := len(subject) >= longWord && (strings.HasPrefix(word, subject) || editDistance(word, subject, 1) <= 1)
			return isClose || strings.TrimSuffix(word, "s") == subject
		}
		if slices.ContainsFunc(settingSubjects(), isLike) {
			return true
		}
	}
	return false
}

// filterLikeKey matches a key that starts like a filter setting. It leaves a key such as topic.prefix to a replication policy.
var filterLikeKey = lazy.MustCompile(`^(?:topics|groups|config\.propert)|^(?:topic|group)\W.*(?:filter|list|clude)`)

// startsLikeMirrorSetting reports whether a key has the first word of one of MirrorMaker 2's settings, in the singular or plural.
func startsLikeMirrorSetting(key string) bool {
	firstWord := func(name string) string {
		word, _, _ := strings.Cut(name, ".")
		return strings.TrimSuffix(word, "s")
	}
	return slices.ContainsFunc(conf.MM2Keys(), func(k conf.MM2Key) bool {
		return !strings.HasPrefix(k.Name, "metric") && firstWord(k.Name) == firstWord(key)
	})
}

// foreignPrefixes are the namespaces of vendors' builds, schema registries, login libraries, monitoring and logging.
var foreignPrefixes = []string{
	"confluent.", "strimzi.", "aws.", "cruise.control.", "schema.registry.", "schemas.", "basic.auth.", "apicurio.", "oauth.",
	"prometheus.", "otel.", "jmx.", "metrics.jmx.", "log4j.",
}

// isForeignKey reports whether a key's name shows that it is for other software, whose class may be configured outside the file.
func isForeignKey(key string) bool {
	if _, isKnown := conf.LookupKafkaKey(key); isKnown {
		return false
	}
	return hasAnyPrefix(key, foreignPrefixes...) && !hasSettingAfterVendor(key) || namesPluginKind(key)
}

func namesPluginKind(key string) bool {
	return strings.Contains(key, ".reporter.") || strings.Contains(key, ".interceptor.")
}

// hasSettingAfterVendor reports whether a vendor's name stands before a setting of MirrorMaker 2 or its clients, as in aws.groups.
// Clusters are often named after their vendors. Any software may have a key that ends in "enabled" or "name".
func hasSettingAfterVendor(key string) bool {
	_, rest, _ := strings.Cut(key, ".")
	_, name, isOfClient := cutClient(rest)
	_, isKnown := conf.LookupKafkaKey(name)
	isSetting := isOfClient && isKnown || conf.IsMirrorConnectorKey(rest) && rest != "enabled" && rest != "name"
	return isSetting && hasAnyPrefix(key, foreignPrefixes...)
}

// startsLikeAlias reports whether the first word of a key is that of a listed alias, or a misspelling of an alias.
func startsLikeAlias(key string, aliases []string) bool {
	firstWord := func(name string) string {
		word, _, _ := strings.Cut(strings.NewReplacer("-", ".", "_", ".").Replace(name), ".")
		return strings.ToLower(word)
	}
	prefix, _, hasPrefix := strings.Cut(key, ".")
	hasSameWord := func(alias string) bool { return firstWord(alias) == firstWord(key) }
	return hasPrefix && !namesPluginKind(key) && (slices.ContainsFunc(aliases, hasSameWord) || suggestName(prefix, aliases) != "")
}

// isOfPlugin reports whether a key that looks like the setting of an unlisted cluster is rather that of a plug-in's own client, as
// confluent.metrics.reporter.bootstrap.servers is. Aliases seldom have several words.
func (s *setup) isOfPlugin(key, alias string, listed []string) bool {
	hasListedAlias := s.Deployment != nil && s.withoutWordsBeforeAlias(key) != "" || startsLikeAlias(key, listed)
	return strings.Contains(alias, ".") && !hasListedAlias && (isForeignKey(key) || s.plugins.mayRead(key) && !startsLikeMirrorSetting(key))
}

// harmlessUnknownFault returns the fault of a key that asks nothing of MirrorMaker 2, or noKeyFault for any other.
func harmlessUnknownFault(key, value string) keyFault {
	switch {
	case hasAnyPrefix(key, "internal.key.converter", "internal.value.converter"):
		return internalConverterKey
	case key == "config.storage.partitions" && strings.TrimSpace(value) == "1":
		return configPartitionsKey
	case isForeignKey(key):
		return foreignKey
	}
	return noKeyFault
}

// brokerTopicDefaults are the broker settings with which an author may mean to keep the records of the target topics safe.
var brokerTopicDefaults = []string{"default.replication.factor", "min.insync.replicas", "log.retention.hours", "log.retention.ms"}

// isBrokerKey reports whether key is a broker setting that users commonly copy from server.properties.
func isBrokerKey(key string) bool {
	return hasAnyPrefix(key, "transaction.state.log.", "offsets.topic.", "log.cleaner.", "zookeeper.") ||
		slices.Contains(brokerTopicDefaults, key) ||
		slices.Contains([]string{
			"auto.create.topics.enable", "num.partitions", "ssl.client.auth", "log.dirs", "inter.broker.protocol.version",
			"unclean.leader.election.enable", "delete.topic.enable", "authorizer.class.name", "super.users", "advertised.listeners",
			"broker.id", "num.network.threads", "num.io.threads", "security.inter.broker.protocol", "sasl.enabled.mechanisms",
			"sasl.mechanism.inter.broker.protocol",
		}, key)
}

// classifyBrokerKey gives a warning only for a setting that would protect records. The others concern the broker alone.
func classifyBrokerKey(key string) keyVerdict {
	if slices.Contains(brokerTopicDefaults, key) {
		return untypedKey(key).withFault(brokerTopicDefault)
	}
	return untypedKey(key).withFault(brokerKey)
}
