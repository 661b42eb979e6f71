package session

import (
	"bytes"
	"fmt"
	"os"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

// Without the opposite flow's filter, nothing would stop a fix that starts a loop.
func TestSelectionKeepsTheOppositeFlowsSettings(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name, text string) { must(t, os.WriteFile(name, []byte(text), 0o600)) }
	take := func(options input.Options) *snapshot.Snapshot {
		snap, err := mustOpen(t, Config{Options: options}).TakeSnapshot(t.Context())
		must(t, err)
		return snap
	}
	a, b, selection := startCluster(t), startCluster(t), []string{"a:b"}
	const connector = `{"name": "from-%[1]s", "config": {"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
		"source.cluster.alias": %[1]q, "target.cluster.alias": %q,
		"source.cluster.bootstrap.servers": %q, "target.cluster.bootstrap.servers": %q, "topics": %q}}`
	write("there.json", fmt.Sprintf(connector, "a", "b", a, b, "orders"))
	write("back.json", fmt.Sprintf(connector, "b", "a", b, a, "payments"))
	write("mm2.properties", "clusters=a,b\na.bootstrap.servers="+a+"\nb.bootstrap.servers="+b+
		"\na->b.enabled=true\na->b.topics=orders\nb->a.enabled=true\nb->a.topics=payments\n")
	write("ends.txt", "orders:0:5\n")
	for name, flows := range map[string][]string{"whole.json": nil, "selected.json": selection} {
		var text bytes.Buffer
		must(t, snapshotfile.WriteJSON(&text, take(input.Options{Files: []string{"mm2.properties"}, Flows: flows})))
		write(name, text.String())
	}

	for _, options := range []input.Options{
		{Files: []string{"mm2.properties"}, Flows: selection},
		{Files: []string{"there.json", "back.json"}, Flows: selection},
		{Files: []string{"mm2.properties", "a:ends.txt"}, Flows: selection, Offline: true},
		{Files: []string{"there.json", "back.json", "a:ends.txt"}, Flows: selection, Offline: true},
		{Files: []string{"whole.json"}, Flows: selection},
		{Files: []string{"selected.json"}},
	} {
		flows := flow.NewModel(take(options)).Flows
		if len(flows) != 1 || flows[0].ReverseFlow() == nil {
			t.Errorf("%v: %d flows are selected, or the opposite one is lost", options.Files, len(flows))
		} else if got := flows[0].ReverseFlow().Setting(flow.SourceConnectorClass, mm2.KeyTopics).OrZero().Value; got != "payments" {
			t.Errorf("%v: b->a replicates %q, want payments", options.Files, got)
		}
	}
}
