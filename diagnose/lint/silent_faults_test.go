package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func runCases(t *testing.T, slug string, cases []slugCase) {
	t.Helper()
	for _, c := range cases {
		c.slug = slug
		c.run(t)
	}
}

func TestRedirectedProducerNeedsItsOwnLogin(t *testing.T) {
	const (
		target = `"target.cluster.bootstrap.servers": "b:9093", "target.cluster.security.protocol": "SSL", `
		worker = "bootstrap.servers = a:9092\ngroup.id = g\noffset.storage.topic = o\nconfig.storage.topic = c\nstatus.storage.topic = s\n"
		toB    = `"producer.override.bootstrap.servers": "b:9093"`
	)
	for _, c := range []struct{ settings, worker, want string }{
		{toB, worker, "error: Give these settings the values that they have under target.cluster.: producer.override.security.protocol."},
		{toB, worker + "security.protocol = SSL\n", "error"},
		{toB + `, "producer.override.security.protocol": "SASL_SSL"`, "", "error"},
		{toB, "", "info"},
		{toB, worker + "producer.security.protocol = SSL\n", ""},
		{toB + `, "producer.override.security.protocol": "SSL"`, worker, ""},
		{`"producer.override.bootstrap.servers": "b:9092"`, worker, ""},
	} {
		files := []string{connectorJSON("MirrorSourceConnector", target+c.settings)}
		if c.worker != "" {
			files = append(files, c.worker)
		}
		got := strings.Join(severitiesAndAdvice(slugs.CredentialsMissing, files...), "\n")
		if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s with %q: got %q, want %q", c.settings, c.worker, got, c.want)
		}
	}
}

func TestNullIsNoAbsentValue(t *testing.T) {
	const null = "      sourceConnector:\n        config:\n          replication.policy.separator:\n"
	runCases(t, "malformed-value", []slugCase{
		{name: "connector of a resource", file: mirrorOfAToB + null, want: "12:error", text: "replication.policy.separator is null"},
		{name: "cluster of a resource", file: strings.Replace(mirrorOfAToB, `"b:9092"`, `"b:9092", config: {group.id: ~}`, 1) + bothConnectors,
			want: "6:error"},
		{name: "JSON", file: connectorJSON("MirrorSourceConnector", `"topics": null`), want: "1:error"},
		{name: "patch", file: strings.Replace(mirrorOfAToB, "  clusters:", "  #", 1) + null},
		{name: "template", file: mirrorOfAToB + null + "{{ toYaml .Values.separator | indent 12 }}\n"},
	})
}

func TestListOverSeveralLinesIsJoined(t *testing.T) {
	runCases(t, "malformed-line", []slugCase{
		{name: "comments", file: oneFlow + "topics.exclude = __.*, # own\n  .*\\.internal, # more\n  _schemas # registry\ntasks.max = 2",
			want: "5:error", text: `remove lines 6 to 7: topics.exclude = __.*, .*\\.internal, _schemas`},
		{name: "comment behind the backslash", file: oneFlow + "topics = x, \\ # why\r\n  y\r\n", want: "5:error", text: "topics = x, y"},
		{name: "leading commas", file: oneFlow + "groups = x\n  , y\n  , z", want: "5:error", text: "groups = x, y, z"},
		{name: "addresses", file: "b.bootstrap.servers = b1:9092,\n  b2:9092\nclusters = a, b\n", want: "1:error", text: "= b1:9092, b2:9092"},
		{name: "a setting follows", file: oneFlow + "topics = x,\ntasks.max = 2\ngroups = y,\noffset.lag.max:2"},
		{name: "an empty setting follows", file: oneFlow + "topics = x,\na->b.groups.exclude"},
		{name: "a setting follows addresses", file: "b.bootstrap.servers = b1:9092,\ntasks.max:2\nclusters = a, b\n"},
		{name: "continued", file: oneFlow + "topics = x, \\\n  y"},
	})
	for _, f := range Run(asFiles(oneFlow+"a.ssl.key.password = abc,\nSEKRET\n"), Options{}) {
		if strings.Contains(f.Cause+f.Fixes[0].Text, "SEKRET") {
			t.Errorf("the rest of a secret is shown: %+v", f)
		}
	}
}

func TestDefaultFactorOfHeartbeats(t *testing.T) {
	small := oneFlow
	for topic := range strings.FieldsSeq("checkpoints.topic offset-syncs.topic config.storage offset.storage status.storage") {
		small += topic + ".replication.factor = 1\n"
	}
	small += "replication.factor = 1\n"
	runCases(t, "replication-factor-default", []slugCase{
		{name: "default", file: small, want: "4:warning", text: "Set heartbeats.topic.replication.factor = 1"},
		{name: "set", file: small + "heartbeats.topic.replication.factor = 1"},
		{name: "no heartbeats", file: small + "emit.heartbeats.enabled = false"},
	})
}

func TestPodsOfDedicatedMode(t *testing.T) {
	pods := func(settings, replicas, mounted string) string {
		return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata:\n  mm2.properties: |\n    " +
			strings.ReplaceAll(oneFlow+settings, "\n", "\n    ") + "\n---\napiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: w}\n" +
			"spec: {replicas: " + replicas + ", template: {spec: {volumes: [{configMap: {name: " + mounted + "}}]}}}\n"
	}
	runCases(t, "nodes-cannot-communicate", []slugCase{
		{name: "unset", file: pods("", "2", "m"), want: "6:warning", text: "2 pods of w"},
		{name: "off", file: pods(keyInternalREST+" = false", "2", "m"), want: "10:warning"},
		{name: "too old", file: pods(keyInternalREST+" = true", "2", "m"), version: mm2.V(3, 4, 1), want: "10:warning", text: "Run one pod."},
		{name: "on", file: pods(keyInternalREST+" = true", "2", "m")},
		{name: "one pod", file: pods("", "1", "m")},
		{name: "another workload", file: pods("", "2", "other")},
	})
}

func TestVariableClustersAreUnread(t *testing.T) {
	with := func(value string) string { return strings.Replace(oneFlow, "a, b", value, 1) }
	runCases(t, "configuration-unreadable", []slugCase{
		{name: "provider", file: with("${env:C}"), want: "1:error", text: "no flow can be checked"},
		{name: "one alias from a provider", file: with("a, ${env:C}"), want: "1:error"},
		{name: "variable", file: with("${CLUSTERS}"), want: "1:error"},
		{name: "variables that no key has", file: with("${A}, ${B}"), want: "1:error"},
		{name: "a placeholder for each alias", file: "clusters = {{a}}, {{b}}\n{{a}}->{{b}}.enabled = true\n"},
	})
	for _, value := range []string{"${CLUSTERS}", "a, b, ${MORE}", "<CLUSTERS>", "@CLUSTERS@", "%CLUSTERS%"} {
		if got := check("f", with(value), mm2.Version{}); !slices.Contains(got, "1 error configuration-unreadable") || len(got) > 2 {
			t.Errorf("%s: %q", value, got)
		}
	}
}

func TestPartsOfTopicNames(t *testing.T) {
	const flow = "clusters = eu/1, b\neu/1.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\neu/1->b.enabled = true\n"
	const identity = `, "replication.policy.class": "` + mm2.IdentityPolicyClass + `"`
	source := func(more string) string {
		return `{"connector.class": "MirrorSourceConnector", "source.cluster.alias": "data centre"` + more + "}"
	}
	runCases(t, "malformed-value", []slugCase{
		{name: "dedicated", file: flow, want: "4:error", text: `The alias "eu/1" becomes a part of topic names, which cannot contain "/"`},
		{name: "connector", file: source(""), want: "1:error"},
		{name: "in no name", file: source(identity)},
		{name: "in the name of the offset syncs", file: source(identity + `, "offset-syncs.topic.location": "target"`), want: "1:error"},
		{name: "separator", file: oneFlow + "replication.policy.separator = /", want: "5:error", text: "The separator"},
		{name: "custom policy", file: flow + "replication.policy.class = com.example.Policy"},
	})
}

func TestValueThatOnlySomeReleasesReject(t *testing.T) {
	const lowerCase, byDuration = oneFlow + "a.security.protocol = ssl", oneFlow + "a.consumer.auto.offset.reset = by_duration:P1D"
	runCases(t, "malformed-value", []slugCase{
		{name: "some in between", file: lowerCase, want: "5:warning", text: "from 3.3 and before 3.5.1"},
		{name: "one of them", file: lowerCase, version: mm2.V(3, 4, 0), want: "5:error"},
		{name: "a later one", file: lowerCase, version: mm2.V(3, 5, 1)},
		{name: "older ones", file: byDuration, want: "5:warning", text: "In the releases before 4.0"},
		{name: "newer ones", file: oneFlow + "b.group.id =", want: "5:warning", text: "From 4.0 on"},
	})
}
