package history

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func (s *scenario) commit(alias, topic string, offset int64) {
	state := s.pair.Clusters[alias]
	state.Offsets = map[string]map[kafka.TopicPartition]int64{"billing": {{Topic: topic}: offset}}
	s.pair.Clusters[alias] = state
}

func (s *scenario) topicsToCatchUpIn() []string {
	for _, t := range s.remainingTasks() {
		if t.Kind == TaskCatchUp && slices.Equal(t.Groups, words("billing")) {
			return t.Topics
		}
	}
	return nil
}

func TestGroupMustPassTheRecordsThatStayBehind(t *testing.T) {
	lost := loss.LeftRange{Source: proof.Range{Start: 5, End: 8}, Records: loss.Count{Min: 3, Max: 3}}
	for offset, want := range map[int64]string{0: "orders", 7: "orders", 8: ""} {
		s := scenarioWith(t, []change{failover, failback, syncing})
		s.pair.LeftBehind = snapshot.Outages{{From: "a", Ranges: []snapshot.LeftRange{{Topic: "orders", LeftRange: lost, StaysBehind: true}}}}
		s.commit("a", "orders", offset)
		if got := s.topicsToCatchUpIn(); !slices.Equal(got, words(want)) {
			t.Errorf("at offset %d: got %v, want [%s]", offset, got, want)
		}
	}
}

func TestGroupWithoutStandbyOffsetMustCatchUpAndNeedsAStateFile(t *testing.T) {
	for name, c := range map[string]struct {
		offset          int64
		hasRunOnStandby bool
		topics          string
		keepState       StepState
	}{
		"behind":             {offset: 0, topics: "b.orders", keepState: StepToDo},
		"caught up":          {offset: 10, keepState: StepToDo},
		"has an offset on b": {offset: 0, hasRunOnStandby: true, keepState: StepUnknown},
	} {
		s := scenarioWith(t, []change{failover, failback})
		s.pair.Flows["a"] = flow.NewModel(flows.JustStarted(t, 60*flows.Minute)).Flows[0]
		s.pair.Clusters["a"].LogEnds["b.orders"] = []int64{10}
		s.commit("a", "b.orders", c.offset)
		if c.hasRunOnStandby {
			s.commit("b", "orders", 3)
		}
		if got := s.topicsToCatchUpIn(); !slices.Equal(got, words(c.topics)) {
			t.Errorf("%s: got %v, want [%s]", name, got, c.topics)
		}
		way := New(Store{}, s.waves, mm2.ParseFlowID("a->b")).WayBack(s.pair, []Task{{Kind: TaskCatchUp}}, LocalFiles{})
		if got := way.Steps[4].State; got != c.keepState {
			t.Errorf("%s: the step for the state file is %s, want %s", name, got, c.keepState)
		}
	}
}
