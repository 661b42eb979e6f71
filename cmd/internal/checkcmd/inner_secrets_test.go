package checkcmd

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
)

// These are the parts of a setting with a secret inside its value. %s stands for the part that is nested in each.
var (
	plantedPasswords = []string{"HIDDEN", "HIDDEN-0123456789", "a@HIDDEN", "HIDDEN,HIDDEN2", "HIDDEN/x+y=", "p:HIDDEN", "%40HIDDEN"}
	plantedSettings  = []struct{ key, value string }{
		{"bootstrap.servers", "u:%s@host:9092"},
		{"bootstrap.servers", "u:%s@host"},
		{"bootstrap.servers", "u:x %s@host"},
		{"bootstrap.servers", "SASL_SSL://u:%s@host:9092"},
		{"bootstrap.servers", "first:9092,u:%[1]s@second:9092,u:%[1]s@third"},
		{"consumer.bootstrap.servers", "u:%s@host"},
		{"sasl.oauthbearer.token.endpoint.url", "https://idp.invalid/token?client_secret=%s"},
		{"sasl.oauthbearer.jwks.endpoint.url", "https://u:%s@idp.invalid/keys"},
		{"ssl.truststore.location", "https://vault.invalid/ca?token=%s"},
		{"ssl.engine.factory.class", "https://u:%s@host"},
		{"request.timeout.ms", "5000;password=%s"},
		{"schema.registry.url", "u:%s@registry.invalid"},
	}
	plantedMistakes = []string{"%s", "%s # in production", "%s ", `"%s"`, "'%s'", "= %s", "%s,", "%s;", `%s\d`, "%[1]s,%[1]s"}
)

// plantedFiles write one setting of cluster "a". They also give it to "b", or repeat it, so that rules compare the two.
var plantedFiles = []func(key, value string) (name, text string){
	func(key, value string) (string, string) {
		return "mm2.properties", fmt.Sprintf("%sa.%s = %s\n", soundConfig, key, value)
	},
	func(key, value string) (string, string) {
		return "mm2.properties", fmt.Sprintf("%sa.%s = %s\nb.%[2]s = %[3]s\n%[2]s = %[3]s\na->b.producer.override.%[2]s = %[3]s\n", soundConfig, key, value)
	},
	func(key, value string) (string, string) {
		return "deploy.sh", fmt.Sprintf("#!/bin/sh\ncat > f <<'E'\n%sa.%s = %s\na.%[2]s = other\nE\n", soundConfig, key, value)
	},
	func(key, value string) (string, string) {
		return "c.json", fmt.Sprintf("%s\n\"source.cluster.%s\":\n%q,\n\"target.cluster.%[2]s\": %[3]q}\n", openConnector, key, value)
	},
	func(key, value string) (string, string) {
		config := fmt.Sprintf("%s\n\"source.cluster.%s\" = %q\n\"producer.override.%[2]s\" = %[3]q\n}", openConnector, key, value)
		return "main.tf", "resource \"x\" \"m\" {\n  config = " + config + "\n}\n"
	},
	func(key, value string) (string, string) {
		servers := "a:9092"
		if key == "bootstrap.servers" {
			servers = value
		}
		return "mm2.yaml", fmt.Sprintf(`apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: m}
spec:
  connectCluster: b
  clusters:
    - alias: a
      bootstrapServers: %q
      config:
        %s: %q
    - alias: b
      bootstrapServers: %[1]q
  mirrors:
    - {sourceCluster: a, targetCluster: b, sourceConnector: {}, checkpointConnector: {}}
`, servers, key, value)
	},
}

func TestSecretInsideAValueIsInNoOutput(t *testing.T) {
	testfiles.ChdirWithFiles(t, nil)
	formats := []string{"-v", "-o", "text"}
	for _, format := range output.FindingFormats {
		formats = append(formats, "-o", format+"=out."+format)
	}
	for seed := range pace.Size[uint64](150, 3000) {
		random := rand.New(rand.NewPCG(seed, 0))
		setting := pick(random, plantedSettings)
		value := fmt.Sprintf(pick(random, plantedMistakes), fmt.Sprintf(setting.value, pick(random, plantedPasswords)))
		name, text := pick(random, plantedFiles)(setting.key, value)
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		all := outputOf(append([]string{name}, formats...)...)
		for _, format := range output.FindingFormats {
			written, err := os.ReadFile("out." + format)
			if err != nil {
				t.Fatalf("seed %d: %v after\n%s", seed, err, all)
			}
			all += string(written)
		}
		for _, flags := range [][]string{{"--diff"}, {"--effective", "-v"}, {"--upgrade-to", "4.1.1", "--mm2-version", "3.4.0"}, {"--fix"}} {
			all += outputOf(append([]string{name}, flags...)...)
		}
		for line := range strings.Lines(all) {
			if strings.Contains(strings.ToUpper(line), "HIDDEN") {
				t.Errorf("seed %d: %s = %s in %s is shown in\n%s", seed, setting.key, value, name, line)
				break
			}
		}
		if fixed, _ := os.ReadFile(name); strings.Contains(string(fixed), "[removed]") {
			t.Errorf("seed %d: --fix has written a mask:\n%s", seed, fixed)
		}
	}
}

func pick[T any](random *rand.Rand, choices []T) T { return choices[random.IntN(len(choices))] }

func TestFixWithASecretHasNoLineToPaste(t *testing.T) {
	const setting = "a.sasl.oauthbearer.token.endpoint.url = https://idp.invalid/t?client_secret="
	expectHidden(t, "f", soundConfig+setting+"HIDDEN-0123 # in production\n",
		"fix [removed] stands for a secret in your file. Set "+setting+"[removed] docs")
}
