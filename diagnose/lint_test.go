package diagnose

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
)

// TestLintRunningConnectors: connectors of a Connect cluster are linted like their JSON, with the connector as the location.
func TestLintRunningConnectors(t *testing.T) {
	ms := []collect.MirrorConnector{{Name: "cp", Class: "MirrorCheckpointConnector", Properties: map[string]string{
		"connector.class": "org.apache.kafka.connect.mirror.MirrorCheckpointConnector", "source.cluster.alias": "a", "target.cluster.alias": "b",
		"source.cluster.bootstrap.servers": "a:9092", "target.cluster.bootstrap.servers": "b:9092", "groups": ".*", "sync.group.offset.enabled": "true",
		"source.cluster.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="geheim";`}}}
	got := Linter{}.LintConnectors(ms, collect.ConnectWorker{Version: "3.9.1"}, &input.LoadedFiles{})
	found := false
	for _, r := range got {
		found = found || r.Slug == "misspelt-key" && r.Connector == "cp" && r.File == "" && r.Line == 0 && r.Setting == "sync.group.offsets.enabled" && r.Flow == "a->b"
		if text := fmt.Sprint(r); strings.Contains(text, "geheim") || strings.Contains(text, "jaas") {
			t.Errorf("a secret: %s", text)
		}
	}
	if !found {
		t.Errorf("%+v", got)
	}
}
