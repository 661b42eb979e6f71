package advice

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestExportCoversGroupsWhosePlaceIsInDoubt(t *testing.T) {
	store := history.Store{Dir: "../../../../fixtures/recorded/formats/2"}
	waves, err := store.Waves()
	if err != nil {
		t.Fatal(err)
	}
	id := mm2.ParseFlowID(waves[0].Flow)
	s := &situation.Situation{History: history.New(store, waves, id)}
	s.CompareCommand = func(flags ...string) string { return strings.Join(flags, " ") }
	state := history.PairState{Clusters: map[string]history.ClusterState{id.Source: {IsRead: true}, id.Target: {IsRead: true}}}
	exportTask := func() cutover.Task {
		tasks := s.History.RemainingTasks(state)
		return Tasks(s, slices.DeleteFunc(tasks, func(t history.Task) bool { return t.Kind != history.TaskExportLost }), nil)[0]
	}

	state.Groups = []history.GroupStatus{{Group: "nightly", Flow: id.String(), Cluster: id.Target}}
	if got := exportTask().Topics; !slices.Equal(got, []string{"invoices"}) {
		t.Errorf("the topics of nightly are %v", got)
	}
	for _, g := range s.History.RecordedStatus() {
		if g.Group != "nightly" {
			g.State = history.ActiveOnBoth
			state.Groups = append(state.Groups, g)
		}
	}
	if got := exportTask(); len(got.Topics) != 12 || strings.Contains(got.Command, "--topic") {
		t.Errorf("the export of all 12 topics is %s", got.Command)
	}
}

func TestOnlyTheConnectorsOfALostWorkerAreStopped(t *testing.T) {
	f := snapshot.Flow{
		Source:          "b",
		Target:          "a",
		Mode:            mm2.ModeConnect,
		ConnectURL:      "http://worker",
		WorkerVersion:   "4.1.1",
		SourceConnector: "back",
	}
	f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{
		Enabled: true,
		Source:  []snapshot.ConfigEntry{{Key: "topics", Value: "orders"}},
	})
	steps := StopFix(situation.ModelOf(f)).Steps
	if len(steps) != 1 || steps[0].Text != "stop the connector back" || history.MaySyncOffsets(situation.ModelOf(f)) {
		t.Errorf("as saved from the worker: %+v", steps)
	}
	if f.File = "back.json"; len(StopFix(situation.ModelOf(f)).Steps) != 2 {
		t.Error("a file does not show that there is no checkpoint connector")
	}
}

func TestOneFixAtATimeEditsGroupsExclude(t *testing.T) {
	fix := finding.Fix{Steps: []finding.FixStep{{Text: "set groups.exclude"}}}
	tasks := []cutover.Task{
		{Kind: history.TaskIncludeGroups, From: "a", Fix: fix},
		{Kind: history.TaskExcludeGroups, From: "a", Fix: fix},
		{Kind: history.TaskIncludeGroups, From: "b", Fix: fix},
	}
	deferSecondGroupsExcludeEdit(tasks)
	for i, want := range []int{0, 1, 1} {
		if got := len(tasks[i].Fix.Steps); got != want {
			t.Errorf("task %d has %d steps, want %d", i, got, want)
		}
	}
}

func TestAFailedTaskCountsWhileGroupsDependOnItsFlow(t *testing.T) {
	snap := flows.JustStarted(t, 60*flows.Minute)
	snap.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: flow.SourceConnectorClass, State: "FAILED", Trace: "denied"}})
	s := &situation.Situation{History: history.New(history.Store{}, nil, mm2.ParseFlowID("a->b"))}
	tasksWithGroupOn := func(alias string) []cutover.Task {
		state := history.PairState{
			Clusters: map[string]history.ClusterState{"a": {IsConnected: true}, "b": {IsConnected: true}},
			Flows:    history.FlowsBySource{"a": flow.NewModel(snap).Flows[0]},
			Groups:   []history.GroupStatus{{Cluster: alias}},
		}
		return Tasks(s, s.History.RemainingTasks(state), state.Flows)
	}
	s.DiagnoseCommand = func(flags ...string) string { return strings.Join(flags, " ") }

	status := cutover.Status{Tasks: tasksWithGroupOn("a")}
	const failure = "MirrorSourceConnector: task 0 failed: denied"
	if !status.NeedsAttention() || status.Tasks[0].Failure != failure || status.Tasks[0].Command != "--flow a:b" {
		t.Errorf("with a group on a: %+v", status.Tasks)
	}
	if tasks := tasksWithGroupOn("b"); tasks != nil {
		t.Errorf("after all have left a: %+v", tasks)
	}
}
