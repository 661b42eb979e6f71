package lint

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestTemplateTextDisablesOnlyAffectedRules(t *testing.T) {
	const resource = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata:\n  name: m\nspec:\n  version: 3.9.1\n" +
		"  replicas: 1\n  connectCluster: b\n  clusters:\n    - {alias: a, bootstrapServers: 'a:9092'}\n    - {alias: b, bootstrapServers: 'b:9092'}\n" +
		"  mirrors:\n    - sourceCluster: a\n      targetCluster: b\n      sourceConnector: {}\n" // 15 lines
	const file = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"
	const template, off = "info placeholder-unresolved", "error group-offset-sync-disabled"
	for _, c := range []struct{ name, text, want string }{
		{"a condition around all", "{% if x %}\n" + file + "{% endif %}\n", "1 " + template + "; 5 " + off},
		{"a condition around the switch", file + "{% if x %}\nsync.group.offsets.enabled = true\n{% endif %}\n", "5 " + template},
		{"either of two values", file + "{% if x %}\ntopics = a\n{% else %}\ntopics = b\n{% endif %}\n", "4 " + off + "; 5 " + template},
		{"either on or off", file + "<% if x %>\nsync.group.offsets.enabled = true\n<% else %>\nsync.group.offsets.enabled = false\n<% end %>\n", "5 " + template},
		{"keys that are filled in", file + "a->b.{{ k }} = {{ v }}\ntopics.blacklist = x\n", "5 " + template + "; 6 warning removed-key"},
		{"a text that is put in", file + "{{ more }}\n", "5 " + template},
		{"aliases that are filled in", strings.NewReplacer("a, b", "${A}, ${B}", "a->b", "${A}->${B}", "a.boot", "${A}.boot", "b.boot", "${B}.boot").Replace(file),
			"4 " + off},
		{"a condition elsewhere in a resource", resource + "  {{- with .Values.r }}\n  resources: {{ toYaml . | nindent 4 }}\n  {{- end }}\n",
			"13 warning checkpoint-connector-missing; 16 " + template},
		{"a mirror that may get more", resource + "      {{- toYaml .Values.more | nindent 6 }}\n", "16 " + template},
		{"settings that are put in", resource + "      checkpointConnector:\n        config:\n          {{- toYaml .Values.c | nindent 10 }}\n", "18 " + template},
		{"settings that are put in beside others", resource + "      checkpointConnector:\n        config:\n          {{- include \"c\" . | nindent 10 }}\n          groups: x\n",
			"18 " + template + "; 19 info operator-managed-key"},
		{"settings of the other connector", strings.Replace(resource, "sourceConnector: {}", "sourceConnector: {{ toYaml .Values.s | nindent 8 }}", 1) +
			"      checkpointConnector: {}\n", "15 " + template + "; 16 " + off},
	} {
		if got := strings.Join(check("f", c.text, mm2.Version{}), "; "); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestConfigInTerraformScriptsAndCommentedJSON(t *testing.T) {
	const connector = `"connector.class": "org.apache.kafka.connect.mirror.MirrorCheckpointConnector",
"source.cluster.alias": "a", "target.cluster.alias": "b",
"source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092",
"key.converter": "org.apache.kafka.connect.converters.ByteArrayConverter",
"value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter"`
	const off = "error group-offset-sync-disabled"
	terraform := "resource \"aws_mskconnect_connector\" \"c\" {\n  connector_configuration = {\n    " +
		strings.NewReplacer("\",\n", "\"\n    ", "\": ", "\" = ", "\", ", "\"\n    ").Replace(connector) + "\n  }\n}\n"
	for _, c := range []struct{ name, text, want string }{
		{"Terraform", terraform, "3 " + off},
		{"Terraform with expressions", strings.Replace(terraform, `"a:9092"`, "join(\",\", var.a)", 1), "3 " + off + "; 6 info placeholder-unresolved"},
		{"a script", "#!/bin/sh\ncat > x <<'E'\nclusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\nE\nexec x\n", "6 " + off},
		{"a script that calls Connect", "#!/bin/sh\ncurl -d @- x <<E\n{" + connector + "}\nE\n", "3 " + off},
		{"a curl command", "curl -X PUT x \\\n  -d '{" + connector + "}'\n", "2 " + off},
		{"a curl command with a variable", "#!/bin/sh\ncurl x --data '{" + strings.Replace(connector, "a:9092", `'"$A"'`, 1) + "}'\n",
			"2 " + off + "; 4 info placeholder-unresolved"},
		{"a comment before JSON", "/* two\nlines */\n{" + connector + "}", "1 error syntax-error; 3 " + off},
		{"a comment within JSON", "{" + connector + " // \"x\"\n}", "1 " + off + "; 5 error syntax-error"},
		{"an address is no comment", "{" + connector + ", \"source.cluster.sasl.oauthbearer.token.endpoint.url\": \"http://x/y\"}", "1 " + off},
	} {
		if got := strings.Join(check("f", c.text, mm2.Version{}), "; "); got != c.want || !loader.MentionsMM2Config([]byte(c.text)) {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}
