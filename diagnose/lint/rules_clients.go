package lint

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// clientRule is a combination of settings with which a Kafka client does not start.
type clientRule struct {
	key      string // the setting to report
	isBroken func(c client) bool
	cause    string // {value} stands for the setting's value, and a leading {key} for key
	fix      clientFix
	// consequence is empty if it is that the client does not start.
	consequence string
}

const (
	defaultRequestTimeoutMs = 30000
	defaultAPITimeoutMs     = 60000
	maxIdempotentInFlight   = 5
	defaultLingerMsFrom4    = 5 // KIP-1030
)

// clientFix returns the advice for the setting of a client that breaks a clientRule.
type clientFix func(client, setting) []remedy

func removeSetting(_ client, s setting) []remedy { return s.removeFix("Remove the line.") }

func setOnSameClient(key, value string) clientFix {
	return func(c client, s setting) []remedy {
		if c.has(key) {
			return c.setting(key).changeFix(value)
		}
		line := newLine(s.File, s.writtenPrefix()+key, value)
		return c.flow.setup.plainFix(line, "Set %s = %s", line.key, value)
	}
}

func raiseTo(minimum func(client) int) clientFix {
	return func(c client, s setting) []remedy {
		fix := s.changeFix(strconv.Itoa(minimum(c)))
		fix[0].text += " or more, or lower " + s.writtenPrefix() + "request.timeout.ms."
		return fix
	}
}

// clientRules lists, for each kind of client, the combinations of settings that it rejects. Those that it rejects on
// creation were verified on Kafka 2.8.2, 3.4.0, 3.9.1 and 4.3.1.
var clientRules = map[clientKind][]clientRule{
	producerClient: {
		{
			key: "acks",
			isBroken: func(c client) bool {
				return c.isIdempotent() && !slices.Contains([]string{"", "all", "-1"}, c.text("acks"))
			},
			cause: "A producer with enable.idempotence = true or exactly-once rejects acks = {value}.",
			fix:   setOnSameClient("acks", "all"),
		},
		{
			key:      "retries",
			isBroken: func(c client) bool { return c.isIdempotent() && c.number("retries", 1) == 0 },
			cause:    "A producer with enable.idempotence = true or exactly-once rejects retries = 0.",
			fix:      removeSetting,
		},
		{
			key:      "max.in.flight.requests.per.connection",
			isBroken: hasTooManyInFlight,
			cause:    "An idempotent producer (the default) rejects more than 5 in-flight requests.",
			fix:      setOnSameClient("max.in.flight.requests.per.connection", strconv.Itoa(maxIdempotentInFlight)),
		},
		{
			key:      "delivery.timeout.ms",
			isBroken: hasShortDeliveryTimeout,
			cause: "The producer rejects a delivery.timeout.ms lower than the sum of request.timeout.ms (default 30000) " +
				"and linger.ms (default 5 from 4.0 on).",
			fix: raiseTo(func(c client) int { return c.requestTimeoutMs() + c.number("linger.ms", defaultLingerMsFrom4) }),
		},
		serializerRule("key.serializer"),
		serializerRule("value.serializer"),
	},
	adminClient: {{
		key: "default.api.timeout.ms",
		isBroken: func(c client) bool {
			return c.number("default.api.timeout.ms", defaultAPITimeoutMs) < c.requestTimeoutMs()
		},
		cause: "The admin client rejects a default.api.timeout.ms lower than request.timeout.ms (default 30000).",
		fix:   raiseTo(client.requestTimeoutMs),
	}},
	consumerClient: {{
		key:      "group.remote.assignor",
		isBroken: hasAssignorWithClassicProtocol,
		cause:    "The consumer rejects group.remote.assignor unless group.protocol is consumer.",
		fix:      removeSetting,
	}},
}

// findClientConflicts reports combinations of settings that Kafka clients reject.
func findClientConflicts(f *flow) (found problems) {
	for _, c := range clientsOf(f) {
		for _, rule := range slices.Concat(clientRules[c.kind], tlsRulesFor(c)) {
			if s := c.setting(rule.key); s.isGiven() && rule.isBroken(c) {
				found = append(found, clientConflict{c, s, rule})
			}
		}
		// Since Kafka 4.0, the token endpoint URL must be listed in a JVM property (CVE-2025-27817). The files do not
		// show that property, so the user only gets a reminder.
		if url := c.setting("sasl.oauthbearer.token.endpoint.url"); !url.IsDefault() && c.isKnownToBeAtLeast4() {
			found = append(found, tokenURLReminder{url})
		}
	}
	return found
}

// isIdempotent is also true for the producers of a worker with exactly-once, whatever their own setting (KIP-618).
func (c client) isIdempotent() bool {
	exactlyOnce, _ := c.flow.StringSetting(conf.Worker, mm2.KeyExactlyOnce)
	isForced := c.isOfWorker() && strings.EqualFold(exactlyOnce, "enabled")
	return isForced || strings.EqualFold(c.text("enable.idempotence"), "true")
}

// serializerRule rejects Kafka's serializers for other types than bytes, which is all that Connect gives its producers.
func serializerRule(key string) clientRule {
	return clientRule{
		key: key,
		isBroken: func(c client) bool {
			name, isOfKafka := strings.CutPrefix(c.text(key), "org.apache.kafka.common.serialization.")
			return c.isOfWorker() && isOfKafka && name != "ByteArraySerializer"
		},
		cause:       "Connect passes byte arrays to its producer, and {value} cannot serialize them.",
		consequence: "The task fails at its first record.",
		fix:         removeSetting,
	}
}

func (c client) requestTimeoutMs() int {
	return c.number("request.timeout.ms", defaultRequestTimeoutMs)
}

func hasTooManyInFlight(c client) bool {
	// The worker disables idempotence for its own producers (KAFKA-13759).
	isIdempotentByDefault := c.text("enable.idempotence") == "" && c.writesOffsetSyncs() && c.isKnownToBeAtLeast4()
	return c.number("max.in.flight.requests.per.connection", 1) > maxIdempotentInFlight && (c.isIdempotent() || isIdempotentByDefault)
}

func hasShortDeliveryTimeout(c client) bool {
	defaultLingerMs := 0
	if c.isKnownToBeAtLeast4() {
		defaultLingerMs = defaultLingerMsFrom4
	}
	return c.number("delivery.timeout.ms", math.MaxInt32) < c.requestTimeoutMs()+c.number("linger.ms", defaultLingerMs)
}

func hasAssignorWithClassicProtocol(c client) bool {
	const key = "group.remote.assignor"
	hasAssignor := c.text(key) != "" && conf.IsKeySupported(key, c.flow.setup.version)
	return hasAssignor && !strings.EqualFold(c.text("group.protocol"), "consumer")
}

type clientConflict struct {
	client  client
	setting setting
	rule    clientRule
}

func (p clientConflict) describe() draft {
	f := p.setting.flow
	about, cause := splitWording(p.rule.cause)
	return draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Error,
		at:          p.setting.location(),
		flow:        f.Name(),
		about:       strings.ReplaceAll(about, "{key}", p.rule.key),
		cause:       strings.ReplaceAll(cause, "{value}", printable(strings.TrimSpace(p.setting.Value))),
		consequence: cmp.Or(p.rule.consequence, "The client does not start, nor does anything that depends on it."),
		fixes:       p.rule.fix(p.client, p.setting),
	}
}

type tokenURLReminder struct{ url setting }

func (p tokenURLReminder) describe() draft {
	f := p.url.flow
	return draft{
		slug:     slugs.CredentialsMissing,
		severity: finding.Info,
		at:       p.url.location(),
		flow:     f.Name(),
		cause: "From 4.0 on, Kafka clients do not start with this URL unless it is listed in the JVM property " +
			"org.apache.kafka.sasl.oauthbearer.allowed.urls.",
		fixes: f.setup.textOnlyFix("Add -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls= followed by the URL to KAFKA_OPTS."),
	}
}
