package cutover

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestAFailedTaskCountsWhileGroupsDependOnItsFlow(t *testing.T) {
	s := flows.JustStarted(t, 60*flows.Minute)
	s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: flow.SourceConnectorClass, State: "FAILED", Trace: "denied"}})
	r := &route{Request: &Request{}, history: history.New(history.Store{}, nil, mm2.ParseFlowID("a->b"))}
	tasksWithGroupOn := func(alias string) []Task {
		state := history.PairState{
			Clusters: map[string]history.ClusterState{"a": {IsConnected: true}, "b": {IsConnected: true}},
			Flows:    history.FlowsBySource{"a": flow.NewModel(s).Flows[0]},
			Groups:   []history.GroupStatus{{Cluster: alias}},
		}
		return r.withInstructions(r.history.RemainingTasks(state), state.Flows)
	}
	r.DiagnoseCommand = func(flags ...string) string { return strings.Join(flags, " ") }

	status := Status{Tasks: tasksWithGroupOn("a")}
	if !status.NeedsAttention() || status.Tasks[0].Failure != "MirrorSourceConnector: task 0 failed: denied" || status.Tasks[0].Command != "--flow a:b" {
		t.Errorf("with a group on a: %+v", status.Tasks)
	}
	if tasks := tasksWithGroupOn("b"); tasks != nil {
		t.Errorf("after all have left a: %+v", tasks)
	}
}
