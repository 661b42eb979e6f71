package activity

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

func TestConnectorThatTheResourceStopsIsStoppedOnceItHasNoTask(t *testing.T) {
	connector := snapshot.TaskStatus{Connector: flow.SourceConnectorClass, Task: -1, State: "RUNNING"}
	task := snapshot.TaskStatus{Connector: flow.SourceConnectorClass, Task: 0, State: "RUNNING"}
	for _, c := range []struct {
		asked    string
		statuses []snapshot.TaskStatus
		want     snapshot.ConnectorState
	}{
		{"stopped", []snapshot.TaskStatus{connector}, "STOPPED"},
		{"stopped", []snapshot.TaskStatus{connector, task}, ""},
		{"running", []snapshot.TaskStatus{connector}, ""},
		{"paused", []snapshot.TaskStatus{connector}, ""},
	} {
		config := snapshot.ConnectorConfigs{Enabled: true, Source: []snapshot.ConfigEntry{{Key: collected.KeyState, Value: c.asked}}}
		f := snapshot.Flow{Source: "a", Target: "b", Mode: mm2.ModeStrimzi, FileConfig: snapshot.KnownFact(config), Tasks: snapshot.KnownFact(c.statuses)}
		model := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{f}})
		if got := PausedOrStoppedState(model.Flows[0], flow.SourceConnectorClass); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
