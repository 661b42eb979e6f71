package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

var clientPrefixes = []struct {
	prefix string
	of     conf.KafkaComponentSet
	what   string
}{
	{"source.consumer.", conf.ForConsumer, "consumer"}, {"target.consumer.", conf.ForConsumer, "consumer"},
	{"consumer.", conf.ForConsumer, "consumer"},
	{"source.producer.", conf.ForProducer, "producer"}, {"target.producer.", conf.ForProducer, "producer"},
	{"producer.", conf.ForProducer, "producer"},
	{"source.admin.", conf.ForAdmin, "admin client"}, {"target.admin.", conf.ForAdmin, "admin client"},
	{"admin.", conf.ForAdmin, "admin client"},
}

var overridePrefixes = []struct {
	prefix string
	of     conf.KafkaComponentSet
	what   string
}{{"producer.override.", conf.ForProducer, "producer"}, {"consumer.override.", conf.ForConsumer, "consumer"},
	{"admin.override.", conf.ForAdmin, "admin client"}}

// classifySideKey classifies a key under source.cluster. or target.cluster., where only address and security settings take effect.
func classifySideKey(key, side string, at keyContext) keyVerdict {
	kind, name := "", key
	for _, c := range []string{"consumer.", "producer.", "admin."} {
		if rest, ok := strings.CutPrefix(key, c); ok {
			kind, name = c, rest
		}
	}
	k, known := conf.LookupKafkaKey(name)
	ofClient := known && k.ReadBy&(conf.ForProducer|conf.ForConsumer|conf.ForAdmin) != 0
	switch {
	case key == "alias":
		return knownKey(key, conf.String)
	case conf.IsClusterConnectionKey(key, at.version):
		return knownKey(key, k.Type)
	case conf.IsClusterConnectionKey(key, mm2.Version{}):
		return knownKey(key, k.Type).withFinding(slugs.VersionTooOldForKey, finding.Warning, "",
			"MirrorMaker 2 %s does not pass %s on to its clients yet.", at.version, key)
	case isWorkerKey(name) && name != "group.id":
		return keyVerdict{name: key}.withFinding(slugs.NoEffectKey, finding.Info, at.workerKeyHint(name),
			"%s is a Connect worker setting and belongs in the worker's properties file; connectors do not read it.", name)
	case slices.Contains(groupMembershipKeys, name):
		return groupMembershipVerdict(keyVerdict{name: name}, name)
	case ofClient:
		if kind == "" {
			kind = clientPrefix(k.ReadBy)
		}
		return knownKey(name, k.Type).withFinding(slugs.WrongPrefix, finding.Warning, at.sideClientKey(side, kind, name),
			"Only address and security settings are read under the prefix %s, so %s has no effect.", side, key)
	}
	if _, ok := conf.LookupMM2Key(key); ok {
		return keyVerdict{name: key}.withFinding(slugs.WrongPrefix, finding.Warning, at.prefix+key,
			"%s is a connector setting; it has no effect under the prefix %s.", key, side)
	}
	v := classifyUnknownKey(key, at, clientNames)
	if v.suggestion != "" {
		v.suggestion = at.prefix + side + v.suggestion
	}
	return v
}

// sideClientKey returns the full key for a setting of a source or target client, such as source.consumer.KEY.
func (at keyContext) sideClientKey(side, kind, key string) string {
	if side == "target.cluster." && kind == "producer." {
		return at.recordProducerKey(key)
	}
	if kind == "consumer." && at.component == conf.SourceConnector {
		side = "source.cluster." // the source connector consumes nothing from the target
	}
	return at.prefix + strings.TrimSuffix(side, "cluster.") + kind + key
}

// recordProducerKey returns the correct key for a setting of the producer that writes replicated records.
func (at keyContext) recordProducerKey(key string) string {
	if _, target, ok := strings.Cut(at.flow, "->"); ok && at.mode == mm2.ModeDedicated {
		return target + ".producer." + key
	}
	return at.prefix + "producer.override." + key
}

func classifyClientKey(key string, of conf.KafkaComponentSet, what, prefix string, at keyContext) keyVerdict {
	k, known := conf.LookupKafkaKey(key)
	switch {
	case key == "transactional.id" && of == conf.ForProducer:
		return keyVerdict{name: key, advice: "Remove the line.",
			consequence: "Records are not written, and without offset syncs no offsets are translated."}.withFinding(slugs.MalformedValue, finding.Error, "",
			"A producer with a transactional.id rejects every record until a transaction has begun, "+
				"and MirrorMaker 2 never begins one on this producer, so all of its writes fail. "+
				"Exactly-once is configured on the worker (exactly.once.source.support).")
	case known && !conf.IsKeySupported(key, at.version):
		return keyVerdict{name: key}.withFinding(slugs.VersionTooOldForKey, finding.Warning, "",
			"The clients of MirrorMaker 2 %s have no setting %s.",
			at.version, key)
	case known && k.ReadBy&of != 0:
		return knownKey(key, k.Type)
	case known:
		return knownKey(key, k.Type).withFinding(slugs.UnknownKey, finding.Info, "", "The %s has no setting %s.", what, key)
	}
	near := suggestName(key, clientNames())
	switch {
	case near == "transactional.id":
		return keyVerdict{name: key}.withFinding(slugs.UnknownKey, finding.Warning, "",
			"The %s has no setting %s, and must not use transactions of its own: "+
				"exactly-once is configured on the worker (exactly.once.source.support).", what, key)
	case near != "":
		return keyVerdict{name: key}.withFinding(slugs.MisspeltKey, finding.Warning, at.prefix+prefix+near,
			"The %s has no setting %s; did you mean %s?", what, key, near)
	case at.hasCustomClasses:
		return pluginKey(key).withFinding(slugs.UnknownKey, finding.Info, "",
			"The %s has no built-in setting %s; a custom class configured for it could read it.", what, key)
	}
	return pluginKey(key).withFinding(slugs.UnknownKey, finding.Warning, "",
		"The %s has no setting %s. It is silently ignored.", what, key)
}

// producerTuningKeys lists the producer settings that users typically tune for the replicated records.
var producerTuningKeys = []string{"acks", "batch.size", "linger.ms", "compression.type", "enable.idempotence",
	"buffer.memory", "max.request.size", "max.in.flight.requests.per.connection", "retries", "delivery.timeout.ms", "connections.max.idle.ms", "metadata.max.age.ms"}

// groupMembershipKeys lists the settings that matter only to consumers that join a group or subscribe by pattern.
var groupMembershipKeys = []string{"group.id", "group.instance.id", "group.protocol", "group.remote.assignor",
	"partition.assignment.strategy", "session.timeout.ms", "heartbeat.interval.ms", "exclude.internal.topics"}

func groupMembershipVerdict(v keyVerdict, key string) keyVerdict {
	return v.withFinding(slugs.NoEffectKey, finding.Info, "",
		"MirrorMaker 2 assigns partitions to its consumers directly: they do not join a group or subscribe, so %s has no effect.", key)
}

// classifyMirrorClientKey classifies a setting of the Kafka clients that the connectors create themselves. Their producer writes only
// offset syncs; records and checkpoints are written by the worker's producer (KAFKA-13365).
func classifyMirrorClientKey(key string, of conf.KafkaComponentSet, what, prefix string, at keyContext) keyVerdict {
	v := classifyClientKey(key, of, what, prefix, at)
	switch {
	case v.slug != "":
		return v
	case of == conf.ForConsumer && slices.Contains(groupMembershipKeys, key):
		return groupMembershipVerdict(v, key)
	case of == conf.ForProducer && slices.Contains(producerTuningKeys, key):
		return v.withFinding(slugs.NoEffectKey, finding.Info, at.recordProducerKey(key),
			"%s%s applies only to the offset sync producer; replicated records are written by the worker's producer.",
			prefix, key)
	}
	return v
}
