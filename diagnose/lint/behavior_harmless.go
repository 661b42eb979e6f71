package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// These are parts of the names of settings whose effect no behavior shows.
var (
	// recordSettings decide which records and topics arrive, in which form, and how well they are kept. No replication factor is
	// harmless: a low one can lose records, and one above the number of brokers fails.
	recordSettings = []string{
		"replication.factor", "topic.creation", "auto.create", "use.defaults.from", "use.incremental.alter.configs", "forwarding.admin",
		"converter", "serializer", "transforms", "predicates", "interceptor", "partitioner", "config.providers", "errors.",
		"auto.offset.reset", "auto.commit", "isolation.level", "exactly.once", "transaction", "idempotence", "acks", "retries",
		"max.in.flight", "delivery.timeout", "replication.policy",
	}
	// loginSettings can start a flow that could not connect, and stop one that could.
	loginSettings = []string{"security.", "sasl.", "ssl."}
	// rateSettings decide how often MirrorMaker 2 writes offset syncs, checkpoints, commits and heartbeats.
	rateSettings = []string{".interval.seconds", "offset.lag.max"}
)

// isRisky reports whether a change could lose data or make MirrorMaker 2 write more, although the behavior stays the same.
func (c change) isRisky(mode mm2.DeploymentMode) bool {
	isRespelling := c.kind == setValue && c.isCertain
	switch {
	case c.isFieldOfResource(mode): // a section has no value of its own, and may bring any settings with it
		return c.value == "" || slices.Contains([]string{"spec.version", "spec.image", "spec.replicas"}, c.key)
	case mm2.ContainsAny(c.key, recordSettings):
		return true
	case mm2.ContainsAny(c.key, loginSettings):
		return !isRespelling
	case mm2.ContainsAny(c.key, rateSettings): // a negative interval turns its task off
		return strings.HasPrefix(c.value, "-") || !isRespelling && c.kind != renameKey
	}
	return false
}

func (c change) isFieldOfResource(mode mm2.DeploymentMode) bool {
	return mode == mm2.ModeStrimzi && c.kind != addKey && !strings.Contains(c.at.key, ".config.")
}

// changesHarmlesslyTo reports whether the flows keep their state where it is, and replicate the same records and offsets.
func (b behavior) changesHarmlesslyTo(after behavior) bool {
	matters := func(id settingID) bool { return id.key != "sync.topic.acls.enabled" || after.values[id] != "false" }
	return !slices.ContainsFunc(b.changesTo(after), matters)
}
