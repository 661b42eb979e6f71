package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// keyVerdict is the classification of a configuration key: whether it takes effect and, if not, why and how to fix it.
type keyVerdict struct {
	slug           finding.Slug // slug of the finding; "" if the key takes effect
	severity       finding.Severity
	why            string
	suggestion     string
	scope          string // prefix, such as "a->b.", that the replacement must keep
	name           string // the setting's name without prefixes
	typ            conf.Type
	typed          bool   // typ is known, so the value can be checked
	autoFixable    bool   // the replacement is unambiguous and can be applied automatically
	enablesFeature bool   // the replacement would enable a feature that is off by default
	value          string // converted value, if the replacement uses another unit
	advice         string // fix text, if the fix is neither to rename nor to remove the key
	consequence    string // impact text of the finding; empty if the only impact is that the default applies
}

func knownKey(name string, typ conf.Type) keyVerdict {
	return keyVerdict{name: name, typ: typ, typed: true}
}
func pluginKey(name string) keyVerdict { return keyVerdict{name: name} }

func (v keyVerdict) withFinding(slug finding.Slug, sev finding.Severity, meant, format string, args ...any) keyVerdict {
	v.slug, v.severity, v.suggestion, v.why = slug, sev, meant, fmt.Sprintf(format, args...)
	return v
}

func (at keyContext) has(key string) bool { return at.isSet != nil && at.isSet(key) }

const anyConnector = conf.SourceConnector | conf.CheckpointConnector | conf.HeartbeatConnector

type keyContext struct {
	component conf.Component // the connector whose configuration holds the key; anyConnector in dedicated mode
	version   mm2.Version
	mode      mm2.DeploymentMode
	flow      string // "a->b" in dedicated mode
	prefix    string // the key's prefix as written, for suggestions
	// otherConnector reports whether the given connector of the flow sets key, and whether that connector is in the linted files.
	otherConnector   func(component conf.Component, key string) (has, given bool)
	value            string
	isSet            func(key string) bool // reports whether the file sets prefix+key
	hasCustomClasses bool                  // custom classes are configured, which may read unknown keys
}

// connectorPluginPrefixes lists the connector key prefixes under which Connect plugins accept arbitrary keys.
var connectorPluginPrefixes = []string{"transforms.", "predicates.", "topic.creation.", "key.converter.", "value.converter.",
	"header.converter.", "config.providers.", "metrics.context."}

// workerPluginPrefixes lists the worker key prefixes under which arbitrary keys are accepted.
var workerPluginPrefixes = []string{"key.converter.", "value.converter.", "header.converter.", "internal.key.converter.",
	"internal.value.converter.", "config.providers.", "metrics.context.", "listeners.https.",
	"admin.listeners.https.", "rest.", "client.", "confluent.", "offset.storage.", "status.storage.", "config.storage."}

func hasAnyPrefix(key string, list []string) bool {
	return slices.ContainsFunc(list, func(p string) bool { return strings.HasPrefix(key, p) })
}

func classifyConnectorKey(key string, at keyContext) keyVerdict {
	if key == "connector.class" && at.mode == mm2.ModeDedicated {
		return keyVerdict{name: key, consequence: "Either no group offsets are replicated, or nothing is replicated at all.",
			advice: "Remove the line."}.withFinding(slugs.CheckpointConnectorMissing, finding.Error,
			"", "connect-mirror-maker sets the class of each of its three connectors unless it is set here. "+
				"With this line all three use the same class, so either nothing is replicated or no checkpoints are emitted.")
	}
	if k, ok := conf.LookupMM2Key(key); ok && k.ReadBy&anyConnector != 0 && !(key == "security.protocol") {
		v := knownKey(key, k.Type)
		if aged := classifyByVersion(v, k, at); aged.slug != "" && k.ReadBy&at.component != 0 {
			return aged
		}
		if k.ReadBy&at.component == 0 && key != "tasks.max" &&
			key != "exactly.once.support" { // Connect itself reads tasks.max and exactly.once.support, for any connector
			return wrongConnectorVerdict(v, k, at)
		}
		return v
	}
	if key == "clusters" {
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Info, "",
			"Only connect-mirror-maker reads the clusters setting; connectors do not.")
	}
	if _, rest, ok := strings.Cut(key, "->"); ok && at.mode != mm2.ModeDedicated {
		if _, k, ok := strings.Cut(rest, "."); ok {
			v := keyVerdict{name: k, advice: fmt.Sprintf("If the line is for this connector's flow, use %s instead of %s; otherwise remove it.", k, printable(key))}
			if k == "enabled" || classifyConnectorKey(k, at).slug != "" {
				v.advice, k = "", ""
			}
			if home, ok := conf.LookupMM2Key(v.name); ok && home.ReadBy&at.component == 0 && home.ReadBy&anyConnector != 0 {
				v.advice = moveAdvice(home)
			}
			return v.withFinding(slugs.WrongPrefix, finding.Warning, k,
				"Flow prefixes work only in the mm2.properties of dedicated mode; a connector does not recognize %s.",
				printable(key))
		}
	}
	for _, side := range []string{"source.cluster.", "target.cluster."} {
		if rest, ok := strings.CutPrefix(key, side); ok {
			return classifySideKey(rest, side, at)
		}
	}
	for _, p := range overridePrefixes {
		rest, ok := strings.CutPrefix(key, p.prefix)
		if ok && p.of == conf.ForConsumer && at.component&^anyConnector == 0 {
			meant := at.prefix + "source.consumer." + rest
			sev := finding.Info
			if at.mode == mm2.ModeDedicated {
				sev = finding.Warning
			}
			return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, sev, meant,
				"%s has no effect: Connect passes it only to the consumers of sink connectors. "+
					"MirrorMaker 2's consumers use the prefix consumer. or source.consumer. instead.", key)
		}
		if ok {
			return classifyClientKey(rest, p.of, p.what, p.prefix, at)
		}
	}
	for _, p := range clientPrefixes {
		if rest, ok := strings.CutPrefix(key, p.prefix); ok {
			return classifyMirrorClientKey(rest, p.of, p.what, p.prefix, at)
		}
	}
	if hasAnyPrefix(key, connectorPluginPrefixes) {
		return pluginKey(key)
	}
	if isSinkOnlyKey(key) {
		return sinkOnlyVerdict(key)
	}
	k, known := conf.LookupKafkaKey(key)
	switch {
	case known && k.ReadBy&conf.ForConnector != 0:
		return knownKey(key, k.Type)
	case known && conf.IsClusterConnectionKey(key, at.version):
		return knownKey(key, k.Type).withFinding(slugs.WrongPrefix, finding.Warning,
			"source.cluster."+key+" and target.cluster."+key,
			"A connector's clients read %s only with the prefix source.cluster. or target.cluster.; without a prefix it has no effect.", key)
	case isWorkerKey(key):
		if key == "group.id" {
			return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Warning, "",
				"The connector has no consumer group: it assigns partitions itself and stores its offsets in Connect's offsets "+
					"topic. group.id is a worker setting.")
		}
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, ignoredWorkerKeySeverity(key), at.workerKeyHint(key),
			"%s is a Connect worker setting; it has no effect in a connector's configuration.", key)
	case slices.Contains(groupMembershipKeys, key):
		return groupMembershipVerdict(keyVerdict{name: key}, key)
	case known:
		return knownKey(key, k.Type).withFinding(slugs.WrongPrefix, finding.Warning, at.prefix+withClientPrefix(key, k.ReadBy),
			"%s is a Kafka client setting; without a client prefix (%s) it has no effect.", key,
			withClientPrefix(key, k.ReadBy))
	}
	return classifyUnknownKey(key, at, connectorNames)
}

func isSinkOnlyKey(key string) bool {
	return strings.HasPrefix(key, "errors.deadletterqueue.") || key == "topics.regex"
}

func sinkOnlyVerdict(key string) keyVerdict {
	if key == "topics.regex" {
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Warning, "",
			"Only sink connectors have topics.regex; MirrorMaker 2 accepts regular expressions in topics.")
	}
	return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Info, "",
		"Only sink connectors have a dead letter queue; MirrorMaker 2 uses source connectors.")
}

func isWorkerKey(key string) bool {
	if k, ok := conf.LookupKafkaKey(key); ok && k.ReadBy&conf.ForWorker != 0 && k.ReadBy&(conf.ForProducer|conf.ForConsumer) == 0 {
		return true
	}
	if k, ok := conf.LookupMM2Key(key); ok && k.ReadBy&conf.Worker != 0 && k.ReadBy&anyConnector == 0 {
		return true
	}
	return key == "group.id"
}

// classifyWorkerKey classifies a key that has a cluster alias as its prefix, or is in a Strimzi cluster's config. Such keys configure the
// worker that writes to that cluster. Client settings are also passed to the connectors.
func classifyWorkerKey(key string, at keyContext) keyVerdict {
	for _, p := range overridePrefixes {
		if rest, ok := strings.CutPrefix(key, p.prefix); ok && at.mode == mm2.ModeDedicated {
			short := strings.TrimSuffix(p.prefix, "override.")
			if v := classifyClientKey(rest, p.of, p.what, short, at); v.slug != "" {
				return v // a fault in the client setting takes priority over the wrong prefix
			}
			return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, at.prefix+short+rest,
				"%s is read only with a flow prefix; with a cluster prefix the client receives override.%s, which is not a setting.", key, rest)
		}
	}
	for _, p := range clientPrefixes[2:] {
		if rest, ok := strings.CutPrefix(key, p.prefix); ok &&
			(p.prefix == "consumer." || p.prefix == "producer." || p.prefix == "admin.") && !conf.IsMirrorConnectorKey(key) {
			v := classifyClientKey(rest, p.of, p.what, p.prefix, at)
			before28 := !at.version.IsZero() && at.version.Before(2, 8, 0)
			if v.slug == "" && p.of != conf.ForProducer && at.mode == mm2.ModeDedicated && before28 {
				return v.withFinding(slugs.NoEffectKey, finding.Warning, "SOURCE->TARGET."+key,
					"MirrorMaker 2 %s does not pass %s on to its connectors; from 2.8 on it does.", at.version, key)
			}
			if v.slug == "" && p.of == conf.ForConsumer && slices.Contains(groupMembershipKeys, rest) {
				return groupMembershipVerdict(v, rest)
			}
			return v
		}
	}
	if rest, ok := strings.CutPrefix(key, "cluster."); ok && at.mode == mm2.ModeDedicated &&
		conf.IsClusterConnectionKey(rest, mm2.Version{}) {
		return keyVerdict{name: rest}.withFinding(slugs.WrongPrefix, finding.Warning, at.prefix+rest,
			"Do not put cluster. after a cluster alias: %s has no effect.", at.prefix+key)
	}
	k, known := conf.LookupKafkaKey(key)
	switch {
	case conf.IsClusterConnectionKey(key, at.version) || isWorkerKey(key):
		if !known {
			t, _ := conf.LookupMM2Key(key)
			return knownKey(key, t.Type)
		}
		return knownKey(key, k.Type)
	case slices.Contains([]string{"key.converter", "value.converter", "header.converter", "config.providers"}, key):
		return knownKey(key, k.Type)
	case known && k.ReadBy&conf.ForWorker != 0:
		return knownKey(key, k.Type)
	case conf.IsMirrorConnectorKey(key):
		if source, target, _ := strings.Cut(at.flow, "->"); at.prefix == source+"." && key == "heartbeats.topic.replication.factor" {
			at.flow = target + "->" + source // the reverse flow writes the heartbeats topic on the source, even if that flow is disabled
		}
		return keyVerdict{name: key, autoFixable: at.flow != "" && at.mode == mm2.ModeDedicated &&
			strings.HasSuffix(at.flow, "->"+strings.TrimSuffix(at.prefix, "."))}.withFinding(slugs.WrongPrefix, finding.Warning,
			at.connectorKeyHint(key), "%s is a MirrorMaker 2 connector setting; it has no effect with a cluster prefix.", key)
	case hasAnyPrefix(key, workerPluginPrefixes) && !strings.HasPrefix(key, "offset.storage.") &&
		!strings.HasPrefix(key, "config.storage.") && !strings.HasPrefix(key, "status.storage."):
		return pluginKey(key)
	case slices.Contains(groupMembershipKeys, key):
		return groupMembershipVerdict(keyVerdict{name: key}, key)
	case known && k.ReadBy&(conf.ForProducer|conf.ForConsumer) != 0:
		return knownKey(key, k.Type).withFinding(slugs.WrongPrefix, finding.Warning, at.prefix+withClientPrefix(key, k.ReadBy),
			"%s is a Kafka client setting; after a cluster prefix it is read only as %s.", key, withClientPrefix(key, k.ReadBy))
	case known && k.ReadBy == conf.ForConnector:
		return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, at.connectorKeyHint(key),
			"%s is a connector setting; it has no effect with a cluster prefix.", key)
	case isBrokerKey(key):
		return keyVerdict{name: key}.withFinding(slugs.UnknownKey, finding.Warning, "",
			"%s is a broker setting; MirrorMaker 2 does not read it.", key)
	}
	if near := suggestName(key, mm2Names()); near != "" {
		return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, at.connectorKeyHint(near),
			"Unknown setting %s. It looks like %s, which is a MirrorMaker 2 connector setting and has no effect with a cluster prefix.", key, near)
	}
	v := classifyUnknownKey(key, at, workerNames)
	if v.slug == slugs.MisspeltKey {
		v.suggestion = at.prefix + v.suggestion
	}
	return v
}

// connectorKeyHint returns the correct way to write a connector setting here, such as "a->b.topics" in mm2.properties.
func (at keyContext) connectorKeyHint(key string) string {
	if at.mode == mm2.ModeStrimzi {
		return key + " under the config of the connector"
	}
	if at.flow != "" {
		return at.flow + "." + key
	}
	return "SOURCE->TARGET." + key + ", or " + key + " for all flows"
}

// workerKeyHint returns the correct key for a worker setting that was written with a flow prefix, or "" outside dedicated mode.
func (at keyContext) workerKeyHint(key string) string {
	if _, target, ok := strings.Cut(at.flow, "->"); ok && at.mode == mm2.ModeDedicated {
		return target + "." + key
	}
	return ""
}

// ignoredWorkerKeySeverity rates a worker setting that has no effect. Only exactly-once gets a warning, because users rely on it.
func ignoredWorkerKeySeverity(key string) finding.Severity {
	if key == "exactly.once.source.support" {
		return finding.Warning
	}
	return finding.Info
}

// isBrokerKey reports whether key is a broker setting that users commonly copy from server.properties.
func isBrokerKey(key string) bool {
	return slices.Contains([]string{"default.replication.factor", "auto.create.topics.enable", "num.partitions",
		"min.insync.replicas", "ssl.client.auth", "log.retention.hours", "log.retention.ms", "log.dirs",
		"inter.broker.protocol.version", "unclean.leader.election.enable", "delete.topic.enable",
		"authorizer.class.name", "super.users", "advertised.listeners", "zookeeper.connect"}, key) ||
		hasAnyPrefix(key, []string{"transaction.state.log.", "offsets.topic.", "log.cleaner.", "zookeeper."})
}

func clientPrefix(of conf.KafkaComponentSet) string {
	switch {
	case of&conf.ForConsumer != 0:
		return "consumer."
	case of&conf.ForProducer != 0:
		return "producer."
	}
	return "admin."
}

func withClientPrefix(key string, of conf.KafkaComponentSet) string { return clientPrefix(of) + key }

func ownerOf(k conf.MM2Key) conf.Component {
	for _, component := range []conf.Component{conf.CheckpointConnector, conf.SourceConnector, conf.HeartbeatConnector} {
		if k.ReadBy&component != 0 {
			return component
		}
	}
	return conf.SourceConnector
}

func moveAdvice(k conf.MM2Key) string {
	return fmt.Sprintf("Move it to the %s, as %s.", ownerOf(k), k.Name)
}

func wrongConnectorVerdict(v keyVerdict, k conf.MM2Key, at keyContext) keyVerdict {
	owner := ownerOf(k)
	readers := owner.String() + " only"
	if both := conf.SourceConnector | conf.CheckpointConnector; k.ReadBy&both == both {
		readers = conf.SourceConnector.String() + " and the " + conf.CheckpointConnector.String()
	}
	v = v.withFinding(slugs.KeyOnWrongConnector, finding.Info, "", "%s is read by the %s; the %s ignores it.", k.Name,
		readers, at.component)
	if owner != conf.CheckpointConnector || at.component != conf.SourceConnector {
		return v
	}
	// A checkpoint connector setting is on the source connector. Warn, unless it is a default group filter or both connectors set it.
	if def, ok := k.Default(at.version); ok && strings.ReplaceAll(def, " ",
		"") == strings.ReplaceAll(strings.TrimSpace(at.value), " ", "") && strings.HasPrefix(k.Name, "groups") {
		return v
	}
	if at.otherConnector != nil {
		if has, given := at.otherConnector(owner, k.Name); has && given {
			return v
		}
	}
	v.severity, v.advice = finding.Warning, moveAdvice(k)
	return v
}

// classifyByVersion flags a key that is deprecated, removed or not yet available in the MirrorMaker 2 release being checked.
func classifyByVersion(v keyVerdict, k conf.MM2Key, at keyContext) keyVerdict {
	switch ver := at.version; {
	case !k.Removed.IsZero() && (ver.IsZero() ||
		!ver.Before(k.Deprecated.Major, k.Deprecated.Minor, k.Deprecated.Patch)):
		meant := conf.CurrentKeyName(k.Name)
		if meant != "" && at.has(meant) {
			v.advice = "Add any missing values to " + at.prefix + meant + ", and remove the line."
			return v.withFinding(slugs.RemovedKey, finding.Warning, "",
				"%s is the old name of %s, which is also set and takes precedence, so this line has no effect.", k.Name, meant)
		}
		text := fmt.Sprintf("%s is deprecated since %s and ignored from %s on", k.Name, shortVersion(k.Deprecated),
			shortVersion(k.Removed))
		if meant != "" {
			text += ", where the default of " + meant + " applies instead"
		}
		v.autoFixable, v.scope = meant != "", at.prefix
		return v.withFinding(slugs.RemovedKey, finding.Warning, meant, "%s.", text)
	case !ver.IsZero() && ver.Compare(k.Since) < 0:
		sev := finding.Warning
		if strings.HasPrefix(k.Name, "sync.group.offsets.") || k.Name == "offset-syncs.topic.location" {
			sev = finding.Error
		}
		was := ""
		if k.FormerName != "" {
			was = "; it was previously called " + k.FormerName
		}
		v.scope = at.prefix
		return v.withFinding(slugs.VersionTooOldForKey, sev, k.FormerName, "%s was added in %s%s. MirrorMaker 2 %s ignores it.",
			k.Name, shortVersion(k.Since), was, ver)
	}
	return v
}

func shortVersion(v mm2.Version) string {
	if v.Patch == 0 {
		return fmt.Sprintf("%d.%d", v.Major, v.Minor)
	}
	return v.String()
}

// enablesFeature reports whether name=value enables a feature that is off by default. mm2doctor never corrects a misspelling of such a key
// automatically: the correction could, for example, make two opposite flows both commit group offsets.
func enablesFeature(name, value string) bool {
	k, known := conf.LookupMM2Key(name)
	byDefault, _ := k.Default(mm2.Version{})
	off := name == "enabled" || byDefault != "true" // in dedicated mode, flows are disabled by default
	return known && k.Type == conf.Boolean && off && strings.EqualFold(strings.TrimSpace(value), "true")
}

func inMillis(key string) bool { return strings.HasSuffix(normalizeKey(key), ".ms") }

func classifyUnknownKey(key string, at keyContext, names func() []string) keyVerdict {
	v := keyVerdict{name: key}
	if near := suggestName(key, names()); near != "" {
		sev := finding.Warning
		if k, ok := conf.LookupMM2Key(near); ok && k.Type == conf.Boolean {
			if def, _ := k.Default(at.version); !strings.EqualFold(strings.TrimSpace(at.value), def) &&
				k.ReadBy&(conf.SourceConnector|conf.CheckpointConnector) != 0 {
				sev = finding.Error // the misspelled key is ignored, so the boolean keeps its default, the opposite of what was meant
			}
		}
		k, _ := conf.LookupMM2Key(near)
		v.enablesFeature = enablesFeature(near, at.value) && k.ReadBy&at.component != 0
		v.autoFixable, v.scope = isUnambiguous(key, near, names()) && !enablesFeature(near, at.value), at.prefix
		if n, err := strconv.Atoi(strings.TrimSpace(at.value)); err == nil && inMillis(key) &&
			strings.HasSuffix(near, ".seconds") {
			v.autoFixable, v.value = false, strconv.Itoa(max(n/1000, 1))
		}
		return v.withFinding(slugs.MisspeltKey, sev, near,
			"Unknown setting %s; did you mean %s? MirrorMaker 2 silently ignores unknown settings, so the default applies.", printable(key), near)
	}
	if k, ok := conf.LookupMM2Key(key); ok && k.ReadBy&conf.DedicatedLauncher != 0 && at.mode == mm2.ModeDedicated {
		return v.withFinding(slugs.WrongPrefix, finding.Warning, key,
			"connect-mirror-maker reads %s itself, and only without a prefix; it has no effect here.", key)
	}
	if prefix, rest, _ := strings.Cut(key, "."); strings.Count(rest, ".") > 1 && conf.IsMirrorConnectorKey(rest) && at.mode != mm2.ModeDedicated {
		k, _ := conf.LookupMM2Key(rest)
		if k.ReadBy&at.component == 0 {
			v.advice = moveAdvice(k)
		}
		return v.withFinding(slugs.WrongPrefix, finding.Warning, rest, "A connector reads %s without a prefix; with the prefix %s. it has no effect.",
			rest, printable(prefix))
	}
	if meant := conf.CurrentKeyName(suggestName(key, oldNames())); meant != "" {
		v.scope = at.prefix
		return v.withFinding(slugs.MisspeltKey, finding.Warning, meant, "Unknown setting %s; it looks like the old name of %s. "+
			"It is silently ignored.", printable(key), meant)
	}
	if at.hasCustomClasses {
		return v.withFinding(slugs.UnknownKey, finding.Info, "",
			"Kafka has no setting %s; only the custom class configured here can read it.", printable(key))
	}
	return v.withFinding(slugs.UnknownKey, finding.Warning, "",
		"%s is not a setting of MirrorMaker 2, Connect or the Kafka clients. It is silently ignored.",
		printable(key))
}
