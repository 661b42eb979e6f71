package lint

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Each text is appended to head, so its line numbers start at 6.
func TestSeverityFollowsHarm(t *testing.T) {
	const (
		latest, override = "east.consumer.auto.offset.reset = latest", "east->west.producer.override."
		inFlight         = "west.producer.max.in.flight.requests.per.connection = 5\n"
		large            = "east->west.producer.max.request.size = 8000000\n"
		committed        = "east.consumer.isolation.level = read_committed\n"
		exactlyOnce      = "west.exactly.once.source.support = enabled\n" + committed
		skips, drops     = "6 warning mirrored-from-the-middle", "6 warning errors-tolerated"
		fails            = "6 warning malformed-value"
	)
	for text, want := range map[string]string{
		latest: skips,
		"east->west.consumer.auto.offset.reset = latest":                     skips,
		"east->west.source.consumer.auto.offset.reset = by_duration:PT1H":    skips,
		"east->west.consumer.request.timeout.ms = 1":                         "6 warning replication-stalled",
		"east->west.consumer.auto.offset.reset = none":                       "6 warning replication-stalled",
		latest + "\neast->west.source.consumer.auto.offset.reset = earliest": "",
		"west.consumer.auto.offset.reset = latest":                           "",
		"east.auto.offset.reset = latest":                                    "6 warning wrong-prefix",
		"consumer.auto.offset.reset = earliest":                              "6 info wrong-prefix",

		"source.cluster.consumer.max.poll.records = 500":        "6 info wrong-prefix",
		"east->west.consumer.override.max.poll.records = 500":   "6 info wrong-prefix",
		"east->west.consumer.override.max.poll.records = 20000": "6 warning wrong-prefix",
		"east.receive.buffer.bytes = 16777216":                  "6 warning wrong-prefix",

		"west.producer.acks = 1":                             drops,
		override + "acks = 0":                                drops,
		"west.producer.acks = 1\n" + override + "acks = all": "",
		"east.producer.acks = 1":                             "",
		"west.producer.acks = 1\n" + exactlyOnce:             "6 error malformed-value",
		inFlight:                                             drops,
		inFlight + override + "enable.idempotence = true":    "",
		inFlight + exactlyOnce:                               "",

		"west.producer.retries = 3":                   fails,
		"west.producer.retries = 2147483647":          "",
		override + "delivery.timeout.ms = 60000":      fails,
		override + "delivery.timeout.ms = 120000":     "",
		"west.producer.max.block.ms = 1000":           fails,
		"west.producer.max.request.size = 100000":     fails,
		"west.producer.buffer.memory = 100000":        fails,
		large:                                         "6 warning no-effect-key",
		large + override + "max.request.size=8000000": "6 info no-effect-key",

		"east->west.consumer.override.isolation.level = read_committed": "6 warning wrong-prefix",
		"east->west.exactly.once.source.support = enabled":              "6 warning no-effect-key",
		"exactly.once.source.support = disabled":                        "6 info no-effect-key",
		"west.replication.factor = 2":                                   "6 info wrong-prefix",
		"west.replication.factor = 3":                                   "6 warning wrong-prefix",

		override + "key.serializer = org.apache.kafka.common.serialization.StringSerializer": "6 error malformed-value",
	} {
		if got := strings.Join(check("f", head+text, mm2.V(4, 1, 1)), "; "); got != want {
			t.Errorf("%s\n got %q, want %q", text, got, want)
		}
	}
}

func TestHarmDependsOnReleaseAndFlow(t *testing.T) {
	const (
		middle, low, byDefault = "mirrored-from-the-middle", "replication-factor-low", "replication-factor-default"
		latest                 = oneFlow + "a->b.consumer.auto.offset.reset = latest"
		recordsOnly            = "a->b.sync.group.offsets.enabled = false\na->b.emit.checkpoints.enabled = false\n"
		noRefresh              = oneFlow + "refresh.groups.enabled = false\n"
		override               = "        producer.override.linger.ms: 5\n        offset-syncs"
		policy                 = "      connector.client.config.override.policy: None\n      offset.storage"
	)
	threeBrokers := strings.Replace(oneFlow, "b:9092", "b1:9092,b2:9092,b3:9092", 1)
	overriding := strings.Replace(resourceV1beta2, "        offset-syncs", override, 1)
	withPolicy := func(name string) string {
		return strings.Replace(overriding, "      offset.storage", strings.Replace(policy, "None", name, 1), 1)
	}
	excluding := strings.Replace(resourceV1beta2, "        sync.group.offsets.enabled",
		"        topics.exclude: orders.*\n        sync.group.offsets.enabled", 1)
	for _, c := range []slugCase{
		{"always earliest", latest, middle, mm2.V(2, 7, 2), "", ""},
		{"seeks to 0", latest, middle, mm2.V(3, 6, 1), "5:warning", "whose first records are deleted"},
		{"does not seek", latest, middle, mm2.V(3, 6, 2), "5:warning", "in a new partition, or a partition whose"},
		{name: "no advice to apply a harmful value", file: oneFlow + "a->b.producer.acks = 1", slug: "no-effect-key",
			want: "5:info", text: "If you want that, use b.producer.acks instead."},
		{name: "one replica", file: threeBrokers + "replication.factor = 1", slug: low, want: "5:warning"},
		{name: "one replica of the records alone", slug: low, want: "5:warning",
			file: oneFlow + "replication.factor = 1\ncheckpoints.topic.replication.factor = 3"},
		{name: "storage topics", file: oneFlow + "replication.factor = 1\noffset.storage.replication.factor = 1",
			slug: byDefault, want: "4:warning 4:warning 4:warning 4:warning",
			text: "set each of these to 1: config.storage.replication.factor, status.storage.replication.factor"},
		{name: "no offsets wanted", file: noRefresh + recordsOnly, slug: "refresh-disabled", want: "5:info"},
		{name: "another flow wants them", file: noRefresh + recordsOnly + "b->a.enabled = true",
			slug: "refresh-disabled", want: "5:warning"},
		{name: "overrides allowed", file: overriding, slug: "malformed-value"},
		{name: "overrides forbidden", file: strings.Replace(overriding, "      offset.storage", policy, 1),
			slug: "malformed-value", want: "23:error", text: "allows no overrides"},
		{name: "only logins", file: withPolicy("Principal"), slug: "malformed-value", want: "23:error", text: "no override of linger.ms"},
		{name: "an empty allowlist", file: withPolicy("Allowlist"), slug: "malformed-value", want: "23:error", text: "Add linger.ms to"},
		{name: "on the allowlist", file: withPolicy("Allowlist\n      " + keyOverrideAllowlist + ": acks, linger.ms"), slug: "malformed-value"},
		{name: "a topic without checkpoints", file: excluding, slug: "filter-not-shared", want: "26:warning"},
	} {
		c.run(t)
	}
}
