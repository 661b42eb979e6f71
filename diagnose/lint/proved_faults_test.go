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
	)
	pair := func(source, checkpoint string) string {
		return connectorJSON("MirrorSourceConnector", source) + "\n" + connectorJSON("MirrorCheckpointConnector", checkpoint)
	}
	for _, c := range []slugCase{
		{name: "checkpoint connector", file: pair(address+tls, address), want: "2:error",
			text: "to the MirrorCheckpointConnector: source.cluster.security.protocol, source.cluster.ssl.truststore.location."},
		{name: "source connector", file: pair(address, address+tls), want: "1:error"},
		{name: "an override is for the worker", file: pair(address+tls, address+`, "admin.override.security.protocol": "SSL"`), want: "2:error"},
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
