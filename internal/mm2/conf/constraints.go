package conf

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ValueConstraint describes the values that Kafka's validator accepts in the releases Since <= v < Before. A zero version leaves that end unbounded.
type ValueConstraint struct {
	Since, Before mm2.Version
	// Min and Max bound a numeric value; a Max of 0 means no upper bound.
	Min, Max float64
	// AllowedValues lists the allowed strings; if empty, any string is allowed. Strings that match AllowedPattern are allowed too.
	AllowedValues  []string
	IgnoreCase     bool
	AllowedPattern *regexp.Regexp
}

func (c ValueConstraint) Allows(value string) bool {
	if len(c.AllowedValues) == 0 || c.AllowedPattern != nil && c.AllowedPattern.MatchString(value) {
		return true
	}
	return slices.ContainsFunc(c.AllowedValues, func(a string) bool {
		return a == value ||
			c.IgnoreCase && strings.EqualFold(a, value)
	})
}

// InRange reports whether n is within the bounds. As in Java, NaN passes.
func (c ValueConstraint) InRange(n float64) bool { return !(n < c.Min) && !(c.Max != 0 && n > c.Max) }

// ValueConstraints returns the value constraints of a setting in release v, or in all releases since 2.7.0 for the zero version.
func ValueConstraints(key string, v mm2.Version) []ValueConstraint {
	return lists.Filter(constraintsByKey()[key], func(c ValueConstraint) bool {
		return v.IsZero() || inVersionRange(v, c.Since, c.Before)
	})
}

// constraintsByKey holds the ConfigDef validators of 2.8.2, 3.4.0, 3.6.2, 3.9.1, 4.1.1 and 4.3.1, extracted by reflection. In 2.8.2, compression.type
// is validated by the client's constructor instead.
var constraintsByKey = sync.OnceValue(func() map[string][]ValueConstraint {
	out := map[string][]ValueConstraint{
		"bootstrap.resolve.timeout.ms":                 {{Since: mm2.V(4, 4, 0), Min: 0}},
		"acks":                                         {{AllowedValues: []string{"all", "-1", "0", "1"}}},
		"compression.type":                             {{AllowedValues: []string{"none", "gzip", "snappy", "lz4", "zstd"}}},
		"isolation.level":                              {{AllowedValues: []string{"read_committed", "read_uncommitted"}}},
		"metrics.recording.level":                      {{AllowedValues: []string{"INFO", "DEBUG", "TRACE"}}},
		"config.action.reload":                         {{AllowedValues: []string{"none", "restart"}}},
		"errors.tolerance":                             {{AllowedValues: []string{"none", "all"}}},
		"group.protocol":                               {{AllowedValues: []string{"classic", "consumer"}, IgnoreCase: true}},
		"metadata.recovery.strategy":                   {{AllowedValues: []string{"none", "rebootstrap"}, IgnoreCase: true}},
		"offset-syncs.topic.location":                  {{AllowedValues: []string{"source", "target"}}},
		"use.incremental.alter.configs":                {{AllowedValues: []string{"requested", "required", "never"}}},
		"sasl.oauthbearer.assertion.algorithm":         {{AllowedValues: []string{"RS256", "ES256"}, IgnoreCase: true}},
		"sasl.oauthbearer.assertion.claim.exp.seconds": {{Max: 86400}},
		"sasl.oauthbearer.assertion.claim.nbf.seconds": {{Max: 3600}},
		"share.acknowledgement.mode":                   {{AllowedValues: []string{"implicit", "explicit"}}},
		"share.acquire.mode":                           {{AllowedValues: []string{"batch_optimized", "record_limit"}}},
		"metric.names.formats":                         {{AllowedValues: []string{"legacy", "new"}}},
		"auto.offset.reset": { // KIP-1106 added by_duration
			{Before: mm2.V(4, 0, 0), AllowedValues: []string{"latest", "earliest", "none"}},
			{Since: mm2.V(4, 0, 0), AllowedValues: []string{"latest", "earliest", "none"}, AllowedPattern: byDurationPattern()},
		},
		"client.dns.lookup": {
			{Before: mm2.V(3, 0, 0),
				AllowedValues: []string{"default", "use_all_dns_ips", "resolve_canonical_bootstrap_servers_only"}},
			{Since: mm2.V(3, 0, 0), AllowedValues: []string{"use_all_dns_ips", "resolve_canonical_bootstrap_servers_only"}},
		},
		"security.protocol": { // KAFKA-13793 made the value case-sensitive until 3.5.1
			{Before: mm2.V(3, 3, 0), AllowedValues: protocols, IgnoreCase: true},
			{Since: mm2.V(3, 3, 0), Before: mm2.V(3, 5, 1), AllowedValues: protocols},
			{Since: mm2.V(3, 5, 1), AllowedValues: protocols, IgnoreCase: true},
		},
		"sasl.login.refresh.buffer.seconds":     {{Max: 3600}},
		"sasl.login.refresh.min.period.seconds": {{Max: 900}},
		"sasl.login.refresh.window.factor":      {{Min: 0.5, Max: 1}},
		"sasl.login.refresh.window.jitter":      {{Max: 0.25}},
		"compression.gzip.level": {{Min: -1, Max: 9,
			AllowedValues: []string{"-1", "1", "2", "3", "4", "5", "6", "7", "8", "9"}}},
		"compression.lz4.level":  {{Min: 1, Max: 17}},
		"compression.zstd.level": {{Min: -131072, Max: 22}},
		"metadata.max.idle.ms":   {{Min: 5000}},
	}
	for min, names := range map[float64]string{
		-1: "receive.buffer.bytes send.buffer.bytes",
		0: `auto.commit.interval.ms batch.size buffer.memory default.api.timeout.ms delivery.timeout.ms fetch.max.bytes fetch.max.wait.ms
			fetch.min.bytes linger.ms max.block.ms max.partition.fetch.bytes max.request.size metadata.max.age.ms
			metadata.recovery.rebootstrap.trigger.ms metrics.sample.window.ms partitioner.availability.timeout.ms reconnect.backoff.max.ms
			reconnect.backoff.ms request.timeout.ms retries retry.backoff.max.ms retry.backoff.ms`,
		1: "max.in.flight.requests.per.connection max.poll.interval.ms max.poll.records metrics.num.samples tasks.max",
	} {
		for name := range strings.FieldsSeq(names) {
			out[name] = []ValueConstraint{{Min: min}}
		}
	}
	return out
})

var protocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// byDurationPattern matches auto.offset.reset=by_duration: followed by a java.time.Duration of days, hours, minutes or seconds.
func byDurationPattern() *regexp.Regexp {
	const seconds = `\d+(?:[.,]\d{0,9})?S`
	const clock = `T(?:\d+H(?:\d+M)?(?:` + seconds + `)?|\d+M(?:` + seconds + `)?|` + seconds + `)`
	return regexp.MustCompile(`^by_duration:(?i:P(?:\d+D(?:` + clock + `)?|` + clock + `))$`)
}
