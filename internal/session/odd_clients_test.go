package session

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestOddClients(t *testing.T) {
	const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="x";`
	own := []security.Property{{Key: "security.protocol", Value: "SASL_SSL"}, {Key: "sasl.mechanism", Value: "PLAIN"}}
	s := &Session{connections: map[string]connection{"a": ownConnection([]string{"a:1"}, own), "b": ownConnection([]string{"tunnel:1"}, own)}}
	for setting, want := range map[string]string{
		"source.consumer.bootstrap.servers=a:2,a:1":                     "[]",
		"target.cluster.security.protocol=SSL":                          "[]",
		"source.consumer.bootstrap.servers=${env:A}":                    "[]",
		"producer.override.bootstrap.servers=c:1":                       "[{b producer address }]",
		"source.cluster.sasl.mechanism=GSSAPI":                          "[{a admin mechanism } {a consumer mechanism } {a producer mechanism }]",
		"source.consumer.sasl.jaas.config=" + fmt.Sprintf(login, "app"): "[{a consumer login User:app}]",
	} {
		connector := map[string]string{
			"source.cluster.bootstrap.servers": "a:1",
			"source.cluster.security.protocol": "SASL_SSL",
			"source.cluster.sasl.mechanism":    "PLAIN",
			"source.cluster.sasl.jaas.config":  fmt.Sprintf(login, "mm2"),
			"target.cluster.bootstrap.servers": "b:1",
		}
		key, value, _ := strings.Cut(setting, "=")
		connector[key] = value
		f := &snapshot.Flow{Source: "a", Target: "b"}
		if s.addOddClients(f, connector, nil); fmt.Sprint(f.OddClients) != want {
			t.Errorf("%s: got %v, want %s", setting, f.OddClients, want)
		}
	}
}
