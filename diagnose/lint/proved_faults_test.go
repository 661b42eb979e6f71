package lint

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestConnectorLacksSecurityOfItsSibling(t *testing.T) {
	const (
		address = `"source.cluster.bootstrap.servers": "a:9093"`
		tls     = `, "source.cluster.security.protocol": "SSL", "source.cluster.ssl.truststore.location": "/t"`
		plain   = `, "source.cluster.security.protocol": "PLAINTEXT"`
		sasl    = `, "source.cluster.security.protocol": "SASL_SSL", "source.cluster.sasl.mechanism": "PLAIN", "source.cluster.sasl.jaas.config": "${file:/s:j}"`
	)
	named := func(name, settings string) string {
		return `{"name": "` + name + `", "config": ` + connectorJSON("MirrorSourceConnector", settings) + "}\n"
	}
	pair := func(source, checkpoint string) string {
		return connectorJSON("MirrorSourceConnector", source) + "\n" + connectorJSON("MirrorCheckpointConnector", checkpoint)
	}
	for _, c := range []slugCase{
		{name: "checkpoint connector", file: pair(address+tls, address), want: "2:error",
			text: "to the MirrorCheckpointConnector: source.cluster.security.protocol, source.cluster.ssl.truststore.location."},
		{name: "source connector", file: pair(address, address+tls), want: "1:error"},
		{name: "an override is for the worker", file: pair(address+tls, address+`, "admin.override.security.protocol": "SSL"`), want: "2:error"},
		{name: "explicit PLAINTEXT", file: pair(address+tls, address+plain), want: "2:error", text: "uses PLAINTEXT, but the MirrorSourceConnector uses SSL"},
		{name: "two secure protocols", file: pair(address+tls, address+sasl), want: "1:error", text: "Find out which protocol"},
		{name: "PLAINTEXT is the default", file: pair(address, address+plain)},
		{name: "an alternative agrees", file: pair(address+tls, address) + "\n" + connectorJSON("MirrorSourceConnector", address)},
		{name: "an alternative of the same name", file: named("s", address) + named("s", address+tls) + connectorJSON("MirrorCheckpointConnector", address+tls)},
		{name: "a second connector", file: named("s", address) + named("t", address+tls) + connectorJSON("MirrorCheckpointConnector", address+tls),
			want: "1:error"},
		{name: "both", file: pair(address+tls, address+tls)},
		{name: "neither", file: pair(address, address)},
		{name: "another listener", file: pair(address+tls, strings.Replace(address, "9093", "9092", 1))},
		{name: "set for the client", file: pair(address+tls, address+`, "source.admin.security.protocol": "SSL"`)},
		{name: "an admin client of its own", file: pair(address+tls, address+`, "forwarding.admin.class": "com.example.Admin"`)},
		{name: "unknown protocol", file: pair(address+strings.Replace(tls, "SSL", "${PROTOCOL}", 1), address)},
		{name: "unknown address", file: strings.ReplaceAll(pair(address+tls, address), "a:9093", "${SOURCE}")},
	} {
		c.slug = "credentials-missing"
		c.run(t)
	}
}

func TestGroupsSeparatedBySpaces(t *testing.T) {
	for _, c := range []slugCase{
		{name: "names", file: oneFlow + "groups = billing analytics", want: "5:warning", text: "Set groups = billing, analytics"},
		{name: "excludes", file: oneFlow + "groups.exclude = a, test-.* tmp-.*", want: "5:warning", text: "= a, test-.*, tmp-.*"},
		{name: "commas", file: oneFlow + "groups = billing , analytics"},
		{name: "a space on purpose", file: oneFlow + "groups = billing[ ]analytics"},
	} {
		c.slug = "filter-too-narrow"
		c.run(t)
	}
}

func TestRouterThatNeverMatches(t *testing.T) {
	const (
		identity = "replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy\n"
		earlier  = "a->b.transforms = first, r\na->b.transforms.first.type = com.example.Rename\n"
	)
	for _, c := range []struct {
		topics, regex, more string
		isIdle              bool
	}{
		{"orders", "orders", "", true},
		{"orders, refunds", "a.ord", "", true},
		{".*", "orders(.*)", "", true},
		{"orders", "a[.]orders", identity, true},
		{"orders", "a.orders", "", false},
		{"orders", "a.heartbeats", "", false},
		{".*", "a.(.*)", "", false},
		{".*", "orders|a.orders", "", false},
		{".*", "x?a.orders", "", false},
		{".*", "orders", identity, false},
		{"orders", "${REGEX}", "", false},
		{"orders", "orders", "replication.policy.class = com.example.Policy\n", false},
		{"orders", "orders", earlier, false},
	} {
		file := oneFlow + "a->b.transforms.r.regex = " + c.regex + "\na->b.transforms.r.type = RegexRouter\na->b.topics = " + c.topics +
			"\na->b.transforms = r\n" + c.more
		got := strings.Join(check("f", file, mm2.Version{}), "; ")
		if strings.Contains(got, "5 warning no-effect-key") != c.isIdle || strings.Contains(got, "records-rerouted") == c.isIdle {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestFactorsOnTargetWithOneBroker(t *testing.T) {
	file := strings.Replace(oneFlow, "a:9092", "a1:9092,a2:9092,a3:9092", 1) +
		"heartbeats.topic.replication.factor = 3\nreplication.factor = 1\noffset.storage.replication.factor = 1\n"
	const high = "replication-factor-too-high"
	for _, c := range []slugCase{
		{name: "heartbeats", file: file, slug: high, want: "5:warning", text: "Set a->b.heartbeats.topic.replication.factor = 1"},
		{name: "no heartbeats", file: file + "emit.heartbeats.enabled = false", slug: high},
		{name: "no warning to the contrary", file: file, slug: "replication-factor-low", want: "6:info 7:info"},
	} {
		c.run(t)
	}
}

func TestRouterThatRenamesNoListedTopic(t *testing.T) {
	const file = oneFlow + "sync.group.offsets.enabled = true\ntopics = orders\na->b.transforms = r\na->b.transforms.r.type = RegexRouter\n" +
		"a->b.transforms.r.replacement = $1\na->b.transforms.r.regex = "
	for regex, want := range map[string]string{
		"a(.*":     "10 error malformed-value",
		"(.*)":     "10 info no-effect-key",
		"a[.](.*)": "8 warning records-rerouted",
		"a[.](.*)\nreplication.policy.class = " + mm2.IdentityPolicyClass: "8 info records-rerouted",
	} {
		if got := strings.Join(check("f", file+regex, mm2.Version{}), "; "); got != want {
			t.Errorf("%s: got %q, want %q", regex, got, want)
		}
	}
}

func TestFactorsOfTargetSayNothingAboutRemoteSource(t *testing.T) {
	const low = "replication.factor = 1\ncheckpoints.topic.replication.factor = 1\noffset.storage.replication.factor = 1\n" +
		"config.storage.replication.factor = 1\nstatus.storage.replication.factor = 1\nheartbeats.topic.replication.factor = 1\n"
	remote := strings.Replace(oneFlow, "a:9092", "192.0.2.7:9092", 1) + low
	for _, c := range []slugCase{
		{name: "remote", file: remote, want: "4:info", text: "How many brokers does a have? With 3 or more, change nothing."},
		{name: "a factor for the source", file: remote + "a.offset.storage.replication.factor = 1", want: "4:warning"},
		{name: "one network", file: strings.Replace(remote, "b:9092", "192.0.2.18:9092", 1), want: "4:warning"},
		{name: "bare host names", file: oneFlow + low, want: "4:warning"},
	} {
		c.slug = "replication-factor-default"
		c.run(t)
	}
}

func TestAdviceOnLegacyPolicyAndRefresh(t *testing.T) {
	const legacy = `"replication.policy.class": "` + mm2.StrimziIdentityPolicyClass + `"`
	pair := func(source, checkpoint string) string {
		return connectorJSON("MirrorSourceConnector", source) + "\n" + connectorJSON("MirrorCheckpointConnector", checkpoint)
	}
	const blank, off = legacy + `, "replication.policy.separator": ""`, oneFlow + "refresh.topics.enabled = false"
	for _, c := range []slugCase{
		{name: "mismatch", file: pair(blank, legacy), slug: "separator-mismatch", want: "1:error"},
		{name: "not repeated", file: pair(blank, legacy), slug: "blank-separator"},
		{name: "blank on both", file: pair(blank, blank), slug: "blank-separator", want: "1:warning 2:warning"},
		{name: "one fix", file: pair(legacy, legacy), slug: "legacy-policy-class", want: "1:warning 2:warning", text: "on each connector of a->b"},
		{name: "same short name", file: pair(legacy, `"replication.policy.class": "`+mm2.IdentityPolicyClass+`"`), slug: "policy-mismatch",
			want: "2:error", text: "names topics with " + mm2.StrimziIdentityPolicyClass},
		{name: "note", file: off, slug: "refresh-disabled", want: "5:warning", text: "will then create and replicate every matching topic"},
		{name: "comment", file: off, slug: "refresh-disabled", want: "5:warning", text: "`# mm2doctor:ignore MM2D-517 REASON`"},
		{name: "JSON has no comments", file: connectorJSON("MirrorSourceConnector", `"refresh.topics.enabled": "false"`), slug: "refresh-disabled",
			want: "1:warning", text: "under `ignore` in .mm2doctor.yaml"},
	} {
		c.run(t)
	}
}
