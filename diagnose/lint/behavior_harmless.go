package lint

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// These are parts of the names of settings whose effect no behavior shows.
var (
	// recordSettings decide which records and topics arrive, in which form, and how well they are kept. No replication factor is
	// harmless: a low one can lose records, and one above the number of brokers fails.
	recordSettings = []string{
		"replication.factor", "topic.creation", "auto.create", "use.defaults.from", "use.incremental.alter.configs", "forwarding.admin",
		"converter", "serializer", "transforms", "predicates", "interceptor", "partitioner", "config.providers", "errors.",
		"auto.offset.reset", "auto.commit", "isolation.level", "exactly.once", "transaction", "idempotence", "acks", "retries",
		"max.in.flight", "delivery.timeout", "replication.policy", "max.request.size", "buffer.memory", "max.block", "check.crcs",
	}
	// pluginSettings load code, which can stop MirrorMaker 2 if it is missing or does not fit.
	pluginSettings = []string{"plugin.path", "metric.reporters", "extension.classes"}
	// loginSettings can start a flow that could not connect, and stop one that could.
	loginSettings = []string{"security.", "sasl.", "ssl."}
	// rateSettings decide how often MirrorMaker 2 writes offset syncs, checkpoints, commits and heartbeats.
	rateSettings = []string{".interval.seconds", "offset.lag.max"}
)

// isRisky reports whether a change could lose data, slow MirrorMaker 2 or make it write more, although the behavior stays the same.
func (r remedy) isRisky(c change) bool {
	isRespelling := c.kind == setValue && c.isCertain
	switch {
	case c.isFieldOfResource(r.mode): // a section has no value of its own, and may bring any settings with it
		return c.value == "" || slices.Contains([]string{"spec.version", "spec.image", "spec.replicas"}, c.key)
	case mm2.ContainsAny(c.key, recordSettings), mm2.ContainsAny(c.key, pluginSettings):
		return true
	case mm2.ContainsAny(c.key, loginSettings):
		return !isRespelling
	case strings.HasSuffix(c.key, ".interval.seconds") && (isOffOrZero(c.value) || r.setup.turnsOff(settingNameOf(c.key))):
		return true
	case mm2.ContainsAny(c.key, rateSettings) && c.kind == renameKey:
		return changesPace(settingNameOf(c.key), c.value)
	case mm2.ContainsAny(c.key, rateSettings):
		return !isRespelling
	}
	return false
}

// changesPace reports whether a value of one of the rateSettings makes MirrorMaker 2 slower than its default does, or makes it write
// more. The jobs that refresh topics and groups only read.
func changesPace(name, value string) bool {
	key, _ := conf.LookupMM2Key(name)
	text, _ := key.Default(mm2.Version{})
	byDefault, _ := strconv.Atoi(text)
	wanted, err := strconv.Atoi(strings.TrimSpace(value))
	isSlower := wanted > byDefault && strings.HasSuffix(name, ".interval.seconds")
	writesMore := wanted < byDefault && !strings.HasPrefix(name, "refresh.")
	return err != nil || isSlower || writesMore
}

// isOffOrZero reports whether an interval turns its task off, which a negative one does, or leaves it no pause.
func isOffOrZero(interval string) bool {
	return strings.HasPrefix(interval, "-") || strings.TrimSpace(interval) == "0"
}

// turnsOff reports whether a line of mm2.properties turns a task off by its interval, so that another line could turn it on again.
func (s *setup) turnsOff(intervalKey string) bool {
	return s != nil && s.props != nil && slices.ContainsFunc(s.props.EffectiveEntries(), func(e confdoc.PropertyEntry) bool {
		return isWrittenAs(e.Key, intervalKey) && isOffOrZero(e.Value)
	})
}

func (c change) isFieldOfResource(mode mm2.DeploymentMode) bool {
	return mode == mm2.ModeStrimzi && c.kind != addKey && !strings.Contains(c.at.key, ".config.")
}

// changesHarmlesslyTo reports whether the flows keep their state where it is, and replicate the same records and offsets.
func (b behavior) changesHarmlesslyTo(after behavior) bool {
	matters := func(id settingID) bool { return id.key != "sync.topic.acls.enabled" || after.values[id] != "false" }
	return !slices.ContainsFunc(b.changesTo(after), matters)
}
