package lint

import (
	"strings"
	"testing"
)

const identityResource = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: m}
spec:
  connectCluster: TO
  clusters: [{alias: a, bootstrapServers: "a:9092"}, {alias: b, bootstrapServers: "b:9092"}]
  mirrors:
    - sourceCluster: FROM
      targetCluster: TO
      groups: billing
      sourceConnector: {config: {replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy}}
      checkpointConnector: {}
`

func connectorJSON(class, settings string) string {
	return `{"connector.class": "` + class + `", "source.cluster.alias": "a", "target.cluster.alias": "b", ` + settings + `}`
}

func TestTemplatesAndPastedText(t *testing.T) {
	forward := strings.NewReplacer("FROM", "a", "TO", "b").Replace(identityResource)
	backward := strings.NewReplacer("FROM", "b", "TO", "a").Replace(identityResource)
	branches := "{{- if .Values.forward }}\n" + forward + "{{- else }}\n" + backward + "{{- end }}\n"
	configMap := "apiVersion: v1\nkind: ConfigMap\ndata:\n  mm2.properties: |\n    " + strings.ReplaceAll(oneFlow, "\n", "\n    ")
	const loop = "{{- range $k, $v := .Values.more }}\n    {{ $k }} = {{ $v }}\n    {{- end }}\n"
	for _, c := range []slugCase{
		{name: "a resource in each branch", file: branches, slug: "policy-mismatch", want: "12:error 25:error"},
		{name: "branches do not run together", file: branches, slug: "two-way-flows"},
		{name: "documents do", file: forward + "---\n" + backward, slug: "two-way-flows", want: "24:info"},
		{name: "a loop may add the setting", file: configMap + loop, slug: "group-offset-sync-disabled"},
		{name: "a loop in another file", file: configMap + "\n  other: |\n    " + loop, slug: "group-offset-sync-disabled", want: "8:error"},
		{name: "fence", file: "```json\n" + connectorJSON("MirrorSourceConnector", `"topics": "x"`) + "\n```\n", slug: "syntax-error",
			want: "1:error", text: "Markdown code fence"},
		{name: "no-break space", file: oneFlow + "topics\u00a0= x", slug: "malformed-line", want: "5:warning", text: "U+00A0"},
		{name: "no-break space in an alias", file: strings.Replace(oneFlow, ", b", ",\u00a0b", 1), slug: "malformed-value",
			want: "1:error", text: "Set clusters = a, b"},
		{name: "name of a filter", file: forward, slug: "strimzi-unknown-field", want: "10:error", text: "Use groupsPattern"},
	} {
		c.run(t)
	}
}

func TestAdviceFitsTheRestOfTheFile(t *testing.T) {
	const factor = "replication-factor-default"
	twoBrokers := strings.Replace(oneFlow, "b:9092", "b:9092, b2:9092", 1)
	for _, c := range []slugCase{
		{name: "factor on the source", file: oneFlow + "offset-syncs.topic.replication.factor = 1", slug: factor},
		{name: "two brokers", file: twoBrokers + "replication.factor = 1", slug: factor, want: "4:warning 4:warning 4:warning",
			text: "checkpoints.topic.replication.factor = 2"},
		{name: "neither flow syncs", file: oneFlow + "b->a.enabled = true", slug: "group-offset-sync-disabled", want: "4:error"},
		{name: "consumer of the target", file: connectorJSON("MirrorSourceConnector", `"target.cluster.fetch.min.bytes": "9"`),
			slug: "wrong-prefix", want: "1:warning", text: "Use source.consumer.fetch.min.bytes"},
		{name: "old and new name", file: connectorJSON("MirrorSourceConnector", `"topics.blacklist": "x", "topics.exclude": "y"`),
			slug: "removed-key", want: "1:warning", text: "still need from this line to topics.exclude"},
		{name: "narrower checkpoints", slug: "filter-not-shared", want: "2:warning", text: "yard[.]one",
			file: "[" + connectorJSON("MirrorSourceConnector", `"topics": "yard[.].*"`) + ",\n" +
				connectorJSON("MirrorCheckpointConnector", `"topics": "yard[.]one"`) + "]"},
	} {
		c.run(t)
	}
}
