package repair

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// In Connect mode, only the affected connectors are restarted.
func TestRestartNamesTheConnector(t *testing.T) {
	connect := func(f *snapshot.Flow) {
		f.ConnectURL, f.SourceConnector, f.CheckpointConnector, f.WorkerVersion = "http://c:8083", "msc", "mcc", "3.9.1"
	}
	f := flowIn("connect", connect)
	for _, c := range []struct {
		name, version string
		what          RestartStep
		want          []string
	}{
		{"checkpoint connector", "3.9.1", RestartStep{flow.CheckpointConnectorClass}, []string{"http://c:8083/connectors/mcc/restart?includeTasks=true"}},
		{"source connector", "3.9.1", RestartStep{flow.SourceConnectorClass}, []string{"http://c:8083/connectors/msc/restart?includeTasks=true"}},
		{"both", "3.9.1", RestartStep{flow.SourceConnectorClass, flow.CheckpointConnectorClass}, []string{"/msc/restart", "/mcc/restart"}},
	} {
		steps := RenderSteps(f, c.what)
		if len(steps) != len(c.want) {
			t.Fatalf("%s: %d steps", c.name, len(steps))
		}
		for i, w := range c.want {
			if !strings.Contains(steps[i].Command, w) {
				t.Errorf("%s: %s, want %s", c.name, steps[i].Command, w)
			}
		}
	}
	f = flowIn("connect", func(f *snapshot.Flow) {
		connect(f)
		f.WorkerVersion = "2.8.2" // no includeTasks before KIP-745
		f.Tasks = snapshot.KnownFact([]snapshot.TaskStatus{
			{Connector: flow.SourceConnectorClass, Task: -1}, {Connector: flow.SourceConnectorClass, Task: 0}, {Connector: flow.CheckpointConnectorClass, Task: 0},
		})
	})
	want := "curl -fsS -m 120 -o /dev/null -X POST http://c:8083/connectors/msc/restart && curl -fsS -m 120 -o /dev/null -X POST http://c:8083/connectors/msc/tasks/0/restart"
	if got := withoutWait(RenderSteps(f, RestartStep{flow.SourceConnectorClass})[0].Command); got != want {
		t.Errorf("2.8.2: %s", got)
	}
}

func TestConnectorNameIsEscapedInURL(t *testing.T) {
	for name, escaped := range map[string]string{
		"a->b.MirrorSourceConnector": "a-%3Eb.MirrorSourceConnector",
		"mm2 source":                 "mm2%20source",
		"dr/50%?[a]#":                "dr%2F50%25%3F%5Ba%5D%23",
	} {
		f := flowIn("connect", func(f *snapshot.Flow) { f.ConnectURL, f.SourceConnector = "http://c:8083", name })
		want := "curl -fsS -m 120 -X PUT http://c:8083/connectors/" + escaped + "/resume"
		if got := withoutWait(RenderSteps(f, ResumeStep(flow.SourceConnectorClass))[0].Command); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// The state set in the Strimzi resource explains a matching connector status. If the status is unknown, that state is assumed unless there
// is evidence against it.
func TestConnectorStateFromStrimziResource(t *testing.T) {
	for _, c := range []struct {
		name, mode, state, version string
		status                     string // connector status; empty is unknown
		fresh                      bool   // a checkpoint was just written
		because                    string
	}{
		{name: "stopped, and is", mode: "strimzi", state: "stopped", status: "STOPPED", because: "the connector is STOPPED, as set in the resource (mm2.yaml:17)"},
		{name: "nobody asked", mode: "strimzi", state: "running", status: "PAUSED", because: "the connector is PAUSED"},
		{name: "stopped, and runs", mode: "strimzi", state: "stopped", status: "RUNNING"},
		{name: "stopped, status not known", mode: "strimzi", state: "stopped", because: "the resource sets the connector to STOPPED (mm2.yaml:17)"},
		{name: "stopped, status not known, and it writes", mode: "strimzi", state: "stopped", fresh: true},
		{name: "stopped, by an operator that ignores it", mode: "strimzi", state: "stopped", version: "3.4.0"},
		{name: "not a resource", mode: "connect", state: "stopped"},
	} {
		f := flowIn(c.mode, func(f *snapshot.Flow) {
			f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Checkpoint: []snapshot.ConfigEntry{{Key: "state", Value: c.state, File: "mm2.yaml", Line: 17}}})
			if c.status != "" {
				statuses := []snapshot.TaskStatus{{Connector: flow.CheckpointConnectorClass, Task: -1, State: snapshot.ConnectorState(c.status)}}
				if c.status == "RUNNING" {
					statuses = append(statuses, snapshot.TaskStatus{Connector: flow.CheckpointConnectorClass, Task: 0, State: snapshot.ConnectorState(c.status)})
				}
				f.Tasks = snapshot.KnownFact(statuses)
			}
			if c.fresh {
				f.CheckpointSummary = snapshot.KnownFact(snapshot.CheckpointSummary{LastRecordTime: 999})
			}
		})
		if c.fresh {
			f.Model.SnapshotEndMs = 1000
		}
		if c.version != "" {
			f.PossibleReleases().Version, _ = mm2.ParseVersion(c.version)
		}
		if got := activity.ConnectorDownReason(f, flow.CheckpointConnectorClass); got != c.because {
			t.Errorf("%s: %q, want %q", c.name, got, c.because)
		}
	}
}
