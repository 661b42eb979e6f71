package lint

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// Each text is appended to head, so its line numbers start at 6.
func TestIgnoredLineIsAWarningOnlyIfItWouldChangeSomething(t *testing.T) {
	const (
		harmless, unknown = "6 info unknown-key", "6 warning unknown-key"
		reporter          = "metric.reporters = com.example.Reporter\n"
		handler           = "west.sasl.login.callback.handler.class = com.example.Handler\n"
	)
	for text, want := range map[string]string{
		"offset.syncs.topic.replication.factor = 3":               "6 info misspelt-key",
		"offset.syncs.topic.replication.factor = 5":               "6 warning misspelt-key",
		"east->west.emit.checkpoints.interval.ms = 60000":         "6 info misspelt-key",
		"east->west.emit.checkpoints.interval.ms = 60":            "6 warning misspelt-key",
		"west.producer.compresion.type = none":                    "6 info misspelt-key",
		"west.producer.compresion.type = lz4":                     "6 warning misspelt-key",
		"max.poll.records = 500":                                  "6 info wrong-prefix",
		"max.poll.records = 50":                                   "6 warning wrong-prefix",
		"groups.blacklist = __.*, connect-.*,console-consumer-.*": "6 info removed-key",
		"groups.blacklist = __.*":                                 "6 warning removed-key",
		"topics.blacklist = x\ntopics.exclude = x":                "6 info removed-key",
		"topics.blacklist = y\ntopics.exclude = x":                "6 warning removed-key",
		"source.cluster.bootstrap.servers = east-1:9092":          "6 info wrong-prefix",
		"source.cluster.bootstrap.servers = west-1:9092":          "6 warning wrong-prefix",

		"west->east.topcs = x\nwest->east.enabled = false":               "6 info misspelt-key",
		"west->east.emit.heartbeats = false\nwest->east.enabled = false": "6 warning misspelt-key",
		"west->east.enabeld = false":                                     "6 info misspelt-key",
		"west->east.enabeld = false\nwest->east.topics = x":              "6 info misspelt-key",
		"east->west.enabeld = false":                                     "6 error misspelt-key",
		"A->B.enabled = false":                                           "6 info unknown-alias-in-flow",
		"A->B.enabled = true":                                            "6 error unknown-alias-in-flow",

		"internal.key.converter.schemas.enable = false": harmless,
		"west.config.storage.partitions = 1":            harmless,
		"west.config.storage.partitions = 3":            unknown,
		"transaction.state.log.min.isr = 1":             harmless,
		"default.replication.factor = 2":                harmless,
		"default.replication.factor = 3":                unknown,
		"min.insync.replicas = 2":                       unknown,

		"kafka.acme.metrics.reporter.host = h":                               harmless,
		"confluent.metrics.reporter.bootstrap.servers = h:9092":              harmless,
		"west.producer.confluent.monitoring.interceptor.sasl.mechanism = X":  harmless,
		"confluent.bootstrap.servers = h:9092":                               "6 warning unknown-alias-in-flow",
		"acme.endpoint = h":                                                  unknown,
		"acme.endpoint = h\n" + reporter:                                     harmless,
		"acme.metrics.bootstrap.servers = h:9092\n" + reporter:               harmless,
		"west.acme.tenant = t\n" + handler:                                   harmless,
		"west.producer.audit.app = x\nwest.producer.interceptor.classes=a.B": harmless,
		"heartbeats.topic.retention.ms = 1\n" + reporter:                     unknown,
		"heartbeats.topic.retention.ms = 1\n" + handler:                      unknown,

		"east.consumer.isolation = read_committed\n" + handler: unknown,
		"enable.exactly.once = true\n" + handler:               unknown,
		"isolation.levl = read_committed\n" + reporter:         unknown,
		"isolaton.levl = read_committed\n" + reporter:          unknown,
		"prod.eu.security.protocol = SSL\n" + reporter:         "6 warning unknown-alias-in-flow",

		"west.security.protocol = SASL_SSL\nwest.sasl.mechanism = PLAIN": "6 info credentials-missing",
	} {
		if got := strings.Join(check("f", head+text, mm2.Version{}), "; "); got != want {
			t.Errorf("%s\n got %q, want %q", text, got, want)
		}
	}
}

func TestIgnoredLinesOfReleasesAndConnectors(t *testing.T) {
	const tooNew, prefix = "version-too-old-for-key", "wrong-prefix"
	source := func(settings string) string { return connectorJSON("MirrorSourceConnector", settings) }
	const secured = `"security.protocol": "SSL", "source.cluster.security.protocol": "SSL"`
	for _, c := range []slugCase{
		{"too new, default", oneFlow + "offset-syncs.topic.location = source", tooNew, mm2.V(2, 8, 2), "5:info", ""},
		{"too new, other value", oneFlow + "offset-syncs.topic.location = target", tooNew, mm2.V(2, 8, 2), "5:error", ""},
		{name: "both sides have it", file: source(secured + `, "target.cluster.security.protocol": "SSL"`), slug: prefix, want: "1:info"},
		{name: "the default protocol", file: source(`"security.protocol": "PLAINTEXT"`), slug: prefix, want: "1:info"},
		{name: "one side lacks it", file: source(secured), slug: prefix, want: "1:warning"},
		{name: "repeated for a client", file: source(`"source.cluster.security.protocol": "SSL", "source.cluster.admin.security.protocol": "SSL"`),
			slug: prefix, want: "1:info"},
		{name: "repeated under the alias", file: source(`"source.cluster.bootstrap.servers": "a:1", "a.bootstrap.servers": "a:1"`),
			slug: prefix, want: "1:info"},
		{name: "another under the alias", file: source(`"source.cluster.bootstrap.servers": "a:1", "a.bootstrap.servers": "a:2"`),
			slug: prefix, want: "1:warning"},
		{name: "another flow is off", file: source(`"b->a.enabled": "false"`), slug: prefix, want: "1:info"},
		{name: "this flow is off", file: source(`"a->b.enabled": "false"`), slug: prefix, want: "1:warning"},
		{name: "default of another connector", file: source(`"refresh.groups.enabled": "true"`), slug: "key-on-wrong-connector", want: "1:info"},
		{name: "asks for checkpoints", file: source(`"emit.checkpoints.enabled": "true"`), slug: "key-on-wrong-connector", want: "1:warning"},
		{name: "repeated value", file: source(`"topics": "x", "topics": "x"`), slug: "duplicate-key", want: "1:info"},
		{name: "another value", file: source(`"topics": "x", "topics": "y"`), slug: "duplicate-key", want: "1:warning"},
		{name: "right spelling", file: oneFlow + "offset.syncs.topic.replication.factor = 3", slug: "misspelt-key", want: "5:info",
			text: "Use offset-syncs.topic.replication.factor instead"},
	} {
		c.run(t)
	}
}

func TestAutoCommitHasNoEffectWithAnyPrefix(t *testing.T) {
	for _, prefix := range []string{"", "consumer.", "source.cluster.", "source.consumer.", "consumer.override."} {
		file := connectorJSON("MirrorSourceConnector", `"`+prefix+`enable.auto.commit": "true"`)
		slugCase{name: prefix, file: file, slug: "no-effect-key", want: "1:info", text: "Connect's offsets topic. Remove the line"}.run(t)
	}
	file := loader.File{Name: "f", Bytes: []byte(connectorJSON("MirrorSourceConnector", `"source.consumer.enable.auto.commit": "true"`))}
	got := ""
	for _, s := range EffectiveSettings([]loader.File{file}, Options{})[0].Components[0].Settings {
		if s.Key == "source.consumer.enable.auto.commit" {
			got = s.Value
		}
	}
	if got != "false" {
		t.Errorf("the effective value is %q, want false", got)
	}
}

func TestIgnoredCheckpointSettingInFlowForRecords(t *testing.T) {
	files := []loader.File{{Name: "f", Bytes: []byte(oneFlow + "a.refresh.groups.interval.seconds = 5")}}
	got := summarize(Run(files, Options{Purposes: mm2.DeclaredPurposes{"a->b": mm2.RecordsOnly}}))
	if strings.Join(got, "; ") != "5 info wrong-prefix" {
		t.Errorf("got %q", got)
	}
}

func TestMistypedAliasOrFilterIsNotPutDownToOtherSoftware(t *testing.T) {
	const (
		harmless, unknown = "6 info unknown-key", "6 warning unknown-key"
		policy            = "\nreplication.policy.class = com.example.Policy"
	)
	vendors := strings.NewReplacer("east", "confluent-prod", "west", "aws-dr").Replace(head)
	for _, c := range []struct{ head, text, want string }{
		{vendors, "aws.dr.security.protocol = SSL", "6 warning unknown-alias-in-flow"},
		{vendors, "aws.securty.protocol = SSL", unknown},
		{vendors, "aws.groups = billing\nmetric.reporters = com.example.Reporter", unknown},
		{vendors, "confluent.metrics.reporter.bootstrap.servers = h:9092", harmless},
		{head, "confluent.topics.exclude = pii", unknown},
		{head, "confluent.consumer.isolation.level = read_committed", unknown},
		{head, "aws.region = r", harmless},
		{head, "prometheus.enabled = true", harmless},
		{head, "east->west.topics.denylist = pii" + policy, unknown + "; 7 info custom-policy"},
		{head, "east->west.topic.prefix = p" + policy, harmless + "; 7 info custom-policy"},
		{head, "east->west.topics.denylist = pii\ntopic.filter.class = com.example.Filter", harmless},
	} {
		if got := strings.Join(check("f", c.head+c.text, mm2.Version{}), "; "); got != c.want {
			t.Errorf("%s\n got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestIgnoredSwitchIsAnErrorIfTheFlowThatWasMeantRuns(t *testing.T) {
	for line, want := range map[string]string{
		"A->b.enabled = false":                               "5:error",
		"A->B.enabled = false":                               "5:error",
		"a->bb.enabled = false":                              "5:error",
		"B->a.enabled = false":                               "5:info",
		"bb->a.enabled = false":                              "5:info",
		"B->a.enabled = false\nenabled = true":               "5:error",
		"x->y.enabled = false":                               "5:info",
		"x->y.enabled = false\nenabled = true":               "5:error",
		"a->c.enabled = false\nc.bootstrap.servers = c:9092": "5:info 6:warning",
	} {
		slugCase{name: line, file: oneFlow + line, slug: "unknown-alias-in-flow", want: want}.run(t)
	}
}

func TestOverrideThatNoClientReadsIsNotMoved(t *testing.T) {
	for _, prefix := range []string{"", "a->b."} {
		for _, client := range []string{"producer", "consumer"} {
			line := prefix + client + ".override.value.converter = org.apache.kafka.connect.json.JsonConverter"
			text := "The Kafka " + client + " has no setting value.converter. Keep the line if a custom class reads it; otherwise remove it."
			slugCase{name: line, file: oneFlow + line, slug: "unknown-key", want: "5:info", text: text}.run(t)
		}
	}
	slugCase{file: oneFlow + "producer.override.speed = 1", slug: "unknown-key", want: "5:warning", text: "Remove the line"}.run(t)
	slugCase{file: oneFlow + "producer.override.linger.ms = 1", slug: "wrong-prefix", want: "5:warning", text: "a->b.producer.override"}.run(t)
}
