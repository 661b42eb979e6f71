package status

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestReturnFlowThatConnectorFilesLackIsNotCreatedAgain(t *testing.T) {
	snap := flows.JustStarted(t, 60*flows.Minute)
	snap.Flows[0].Mode = mm2.ModeConnect
	snap.Flows[0].OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{{Cluster: "b", Topic: "mm2-offset-syncs.a.internal", Records: 3}})
	state := history.PairState{Flows: history.FlowsBySource{"a": flow.NewModel(snap).Flows[0]}}
	s := &situation.Situation{History: history.New(history.Store{}, nil, mm2.ParseFlowID("a->b"))}
	s.StatusCommand = func() string { return "status source.json" }

	step := history.Step{Kind: history.StepReplicateBack, State: history.StepToDo, Arrival: &history.Arrival{From: "a", To: "b"}}
	got := stepWithInstructions(t.Context(), &read.Reader{}, s, step, state)
	const want = `status source.json --connect-url "${CONNECT_URL:?}"`
	if !got.IsFlowMissingFromInput || got.Command != want || len(got.Fix.Steps) > 0 {
		t.Errorf("got %+v, want the command %s", got, want)
	}
}
