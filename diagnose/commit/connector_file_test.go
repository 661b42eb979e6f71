package commit

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func copyOfSource(in Inputs) finding.ConnectorFile {
	created := finding.Deployed{Name: "c->b/source", Flow: "c->b", Class: source.Class}
	creation := set(created, "topics", "__no-topic")
	creation.ConfigChange.Copies = []finding.SettingsCopy{{From: source, Except: "^name$"}}
	return Of([]finding.FixStep{creation, set(created, "topics", "orders")}, in).Created[0]
}

func TestNewConnectorHasPlaceholdersForSecrets(t *testing.T) {
	const plain = `org.apache.kafka.common.security.plain.PlainLoginModule required username="mm2" password=`
	secrets := map[string]string{
		"source.cluster.sasl.jaas.config":     plain + `"hunter2";`,
		"target.cluster.sasl.jaas.config":     `Broken hunter2`,
		"source.cluster.ssl.key.password":     "changeme",
		"target.cluster.ssl.key.password":     "${KEY:-hunter2}",
		"producer.override.bootstrap.servers": "mm2:hunter2@b:9092",
		"schema.registry.url":                 "https://mm2:hunter2@registry",
		"custom.pem":                          "-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----",
	}
	settings := map[string]string{
		"producer.override.sasl.jaas.config":     plain + `"${file:/secrets:password}";`,
		"consumer.sasl.jaas.config":              "software.amazon.msk.auth.iam.IAMLoginModule required;",
		"source.cluster.ssl.keystore.password":   "${vault:mm2:keystore}",
		"source.cluster.ssl.truststore.location": "/etc/kafka/truststore.jks",
		"topics.exclude":                         strings.Repeat("orders", 8),
	}
	want := map[string]string{"topics": "orders"}
	for key, value := range settings {
		want[key] = value
	}
	for key, value := range secrets {
		settings[key], want[key] = value, "${file:/etc/kafka/secrets/c-b-source.properties:"+key+"}"
	}

	in := inputs("stale.json", jsonConnector)
	in.Running = []RunningConnector{{source, settings}}
	file := copyOfSource(in)
	var got struct {
		Name   string
		Config map[string]string
	}
	if err := json.Unmarshal([]byte(file.JSON), &got); err != nil || got.Name != "c->b/source" || len(got.Config) != len(want) {
		t.Fatalf("%v: %s", err, file.JSON)
	}
	for key := range want {
		if got.Config[key] != want[key] {
			t.Errorf("%s: got %q, want %q", key, got.Config[key], want[key])
		}
	}
	if len(file.Secrets) != len(secrets) {
		t.Errorf("the secrets are %q", file.Secrets)
	}
}

func TestNewConnectorIsCopiedFromAFile(t *testing.T) {
	if file := copyOfSource(inputs("f", jsonConnector)); !strings.Contains(file.JSON, source.Class) || strings.Contains(file.JSON, "hunter2") {
		t.Error(file.JSON)
	}
	if file := copyOfSource(Inputs{}); file.JSON != "" || file.Connector != "c->b/source" {
		t.Errorf("nothing can be copied, but got %+v", file)
	}
}
