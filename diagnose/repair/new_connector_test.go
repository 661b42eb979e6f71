package repair

import (
	"encoding/json"
	"os/exec"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/commit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// jq applies the rules of a newConnector in the script, and Go for the file to commit.
func TestFileOfANewConnectorIsWhatItsCommandSends(t *testing.T) {
	host.Need(t, host.Shell("bash", "jq"))
	const class = flow.SourceConnectorClass
	var running []commit.RunningConnector
	stub := `curl() { case ${*: -1} in `
	onConnect := func(source, target string) *flow.Flow {
		name := source + "-" + target
		f := snapshot.Flow{Source: source, Target: target, Mode: mm2.ModeConnect, ConnectURL: "http://worker", SourceConnector: name}
		settings := map[string]string{"name": name, "tasks.max": name, "source.consumer.ssl.protocol": name, "source.consumer.isolation.level": name}
		for _, key := range []string{"alias", "bootstrap.servers", "alias.other"} {
			settings["source.cluster."+key], settings["target.cluster."+key] = source, target
		}
		own := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{f}}).Flows[0]
		running = append(running, commit.RunningConnector{Deployed: connectorOf{own, class}.deployed(), Settings: settings})
		stub += "*/" + name + "/config) echo " + shell.Quote(finding.JSONText(settings)) + ";; "
		return own
	}
	toDR, toNew, back := onConnect("old", "dr"), onConnect("old", "new"), onConnect("new", "old")
	feed := NewFeed(onConnect("new", "dr"), nil, toDR)
	feed.Neighbor = toNew

	for name, created := range map[string]newConnector{
		"return flow": connect{newModel().of(back)}.returnConnector(toNew, finding.NamedValues{{Name: "replication.factor", Value: "3"}}),
		"feed":        feed.connectorCopy(class, map[string]any{mm2.KeyTopics: noTopic}),
	} {
		out, err := exec.CommandContext(t.Context(), "bash", "-c", stub+"*) cat;; esac; }; "+shell.Inline(created.command())).CombinedOutput()
		file := commit.Of([]finding.FixStep{{ConfigChange: created.creation()}}, commit.Inputs{Running: running}).Created[0]
		var sent, written map[string]any
		if err != nil || json.Unmarshal(out, &sent) != nil || json.Unmarshal([]byte(file.JSON), &written) != nil {
			t.Fatalf("%s: %v\n%s\n%s", name, err, out, file.JSON)
		}
		if diff := cmp.Diff(sent, written); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}
