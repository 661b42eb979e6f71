package lint

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// deliveryRule is a value with which the consumer or the producer of the replicated records loses them, or stops.
type deliveryRule struct {
	key       string
	slug      finding.Slug
	isHarmful func(value string) bool
	applies   func(c client) bool // nil if the value is harmful in every release and with any other settings
	cause     string              // continues "KEY is VALUE, so"
	harm      string
	safeValue string // empty if the line is best removed
}

// The producer's own defaults. Connect waits and retries without end instead.
const (
	defaultMaxRequestSize    = 1 << 20
	defaultDeliveryTimeoutMs = 120000
	defaultMaxBlockMs        = 60000
)

const (
	keyRequestTimeout     = "request.timeout.ms"
	defaultFetchMaxWaitMs = 500
)

// fewRetries are used up in about ten seconds at the default retry.backoff.ms, which a leader election can outlast.
const fewRetries = 100

// oneMegabyte is the brokers' default limit for a record, as users round it.
const oneMegabyte = 1_000_000

const taskFails = "The source task then fails until it is restarted; with errors.tolerance = all, it drops the records."

var deliveryRules = []deliveryRule{
	{
		key:       mm2.KeyOffsetReset,
		slug:      slugs.ReplicatedFromTheMiddle,
		isHarmful: func(value string) bool { return value == "latest" || strings.HasPrefix(value, "by_duration:") },
		applies:   acceptsOffsetReset,
		cause:     "the source connector skips existing records in {unpositioned}",
		harm:      "The skipped records never reach the target, while the connector shows no replication lag.",
		safeValue: "earliest",
	},
	{
		key:       mm2.KeyOffsetReset,
		slug:      slugs.ReplicationStalled,
		isHarmful: equals("none"),
		applies:   acceptsOffsetReset,
		cause:     "the source connector cannot start to read {unpositioned}",
		harm:      "Replication stops, while the task stays RUNNING and logs `Failure during poll`.",
		safeValue: "earliest",
	},
	{
		key:       keyRequestTimeout,
		slug:      slugs.ReplicationStalled,
		isHarmful: isBelow(defaultFetchMaxWaitMs),
		applies: func(c client) bool {
			return c.requestTimeoutMs() < c.number("fetch.max.wait.ms", defaultFetchMaxWaitMs)
		},
		cause: "the consumer gives up on a fetch that the broker may still hold for fetch.max.wait.ms",
		harm:  "The consumer keeps disconnecting, and replication can stall while the task stays RUNNING.",
	},
	{
		key:       "acks",
		slug:      slugs.ErrorsTolerated,
		isHarmful: equals("0"),
		applies:   isPlainProducer,
		cause:     "a record counts as replicated once it is sent, and its target offset is never known",
		harm:      "Records that the target does not store are lost, and no offset syncs are written.",
		safeValue: "all",
	},
	{
		key:       "acks",
		slug:      slugs.ErrorsTolerated,
		isHarmful: equals("1"),
		applies:   isPlainProducer,
		cause:     "a record counts as replicated while only the partition's leader has it",
		harm:      "If that broker fails, the record is lost, and MirrorMaker 2 does not replicate it again.",
		safeValue: "all",
	},
	{
		key:       "max.in.flight.requests.per.connection",
		slug:      slugs.ErrorsTolerated,
		isHarmful: isAbove(1),
		applies:   isPlainProducer,
		cause:     "a retry can reorder records, unless the producer also has enable.idempotence = true",
		harm:      "A translated offset can then skip records, and compaction can keep an older value of a key.",
		safeValue: "1",
	},
	{
		key:       "retries",
		slug:      slugs.MalformedValue,
		isHarmful: isBelow(fewRetries),
		cause:     "the producer can give up during a leader election on the target",
		harm:      taskFails,
	},
	{
		key:       "delivery.timeout.ms",
		slug:      slugs.MalformedValue,
		isHarmful: isBelow(defaultDeliveryTimeoutMs),
		cause:     "the producer gives up during a short outage of the target",
		harm:      taskFails,
	},
	{
		key:       "max.block.ms",
		slug:      slugs.MalformedValue,
		isHarmful: isBelow(defaultMaxBlockMs),
		cause:     "the producer gives up if the target is slow, or a new topic does not exist there yet",
		harm:      taskFails,
	},
	{
		key:       "max.request.size",
		slug:      slugs.MalformedValue,
		isHarmful: isBelow(oneMegabyte),
		cause:     "the producer rejects large records that brokers accept by default",
		harm:      taskFails,
	},
	{
		key:       "buffer.memory",
		slug:      slugs.MalformedValue,
		isHarmful: isBelow(oneMegabyte),
		cause:     "the producer rejects large records that brokers accept by default",
		harm:      taskFails,
	},
}

func equals(harmful string) func(string) bool {
	return func(value string) bool { return value == harmful }
}

func isAbove(limit int) func(string) bool {
	return func(value string) bool {
		n, err := strconv.Atoi(value)
		return err == nil && n > limit
	}
}

func isBelow(limit int) func(string) bool {
	return func(value string) bool {
		n, err := strconv.Atoi(value)
		return err == nil && n < limit
	}
}

// acceptsOffsetReset is false before 2.8.0, where MirrorMaker 2 always uses earliest.
func acceptsOffsetReset(c client) bool { return c.flow.setup.mayBeAtLeast(2, 8, 0) }

// isPlainProducer reports whether the producer is not idempotent. An idempotent one keeps the order of records, and
// rejects fewer acks. Connect disables idempotence by default (KAFKA-13759).
func isPlainProducer(c client) bool {
	return c.setting("enable.idempotence").isValid && !c.isIdempotent()
}

// findUnsafeDelivery reports settings of the two clients that carry the records, which Kafka accepts but which lose
// records or stop replication.
func findUnsafeDelivery(f *flow) (found problems) {
	if !f.HasComponent(conf.SourceConnector) {
		return nil
	}
	for _, rule := range deliveryRules {
		c := f.recordProducer()
		if rule.key == mm2.KeyOffsetReset || rule.key == keyRequestTimeout {
			c = f.recordConsumer()
		}
		s := c.setting(rule.key)
		if s.isGiven() && rule.isHarmful(c.text(rule.key)) && (rule.applies == nil || rule.applies(c)) {
			found = append(found, unsafeDelivery{s, rule})
		}
	}
	return found
}

// harmOfValue says what a value would do to records where it takes effect. It is empty for a harmless one.
func harmOfValue(key, value string) string {
	for _, rule := range deliveryRules {
		if rule.key == key && rule.isHarmful(value) {
			return strings.ReplaceAll(rule.cause, "{unpositioned}", "a partition without a stored offset")
		}
	}
	return ""
}

type unsafeDelivery struct {
	setting setting
	rule    deliveryRule
}

func (p unsafeDelivery) describe() draft {
	f := p.setting.flow
	unpositioned := "a new partition, or a partition whose stored offset is out of range"
	if !f.setup.mayBeAtLeast(3, 6, 2) { // the source task seeks to offset 0 if none is stored (KAFKA-13988)
		unpositioned = "a new partition whose first records are deleted, or one whose stored offset is out of range"
	}
	fixes := p.setting.removeFix("Remove the line.")
	if p.rule.safeValue != "" {
		fixes = p.setting.changeFix(p.rule.safeValue)
	}
	if p.rule.key == mm2.KeyOffsetReset {
		for fix := range fixes[0].withFallbacks {
			fix.note = "A partition without a stored offset is then replicated from its beginning."
		}
	}
	return draft{
		slug:     p.rule.slug,
		severity: finding.Warning,
		at:       p.setting.location(),
		flow:     f.Name(),
		about:    p.rule.key,
		cause: fmt.Sprintf(" is set to %q, so %s.", printable(strings.TrimSpace(p.setting.Value)),
			strings.ReplaceAll(p.rule.cause, "{unpositioned}", unpositioned)),
		consequence: p.rule.harm,
		fixes:       fixes,
	}
}
