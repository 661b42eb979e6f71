package history

import (
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestWayBackIsTickedOffOnEvidence(t *testing.T) {
	returned := time.Unix(2, 0)
	stateFile := func(confirmed, read time.Duration) LocalFiles {
		return LocalFiles{HasExport: true, HasStateFile: true, StateConfirmed: returned.Add(confirmed), ReadAt: returned.Add(read)}
	}
	exported := LocalFiles{HasExport: true}
	leavesAgain := func(s *scenario) { s.addMove("a", "b") }
	failsOverAgain := func(s *scenario) { s.waves[2].Moves[0].From.Lost = true }
	stoppedReturnFlow := withFlow("b->a", "STOPPED", "billing")

	for name, c := range map[string]struct {
		changes []change
		files   LocalFiles
		want    string
	}{
		"source returns":      {[]change{stopped}, LocalFiles{}, "to-do to-do to-do to-do to-do"},
		"dead members":        {[]change{syncing, activeOnBoth}, exported, "done to-do to-do to-do to-do"},
		"still synced":        {[]change{syncing, returnFlow}, exported, "done to-do to-do to-do to-do"},
		"return flow stopped": {[]change{stopped, stoppedReturnFlow}, exported, "done to-do to-do to-do to-do"},
		"return flow runs":    {[]change{stopped, returnFlow, reportedByWorker}, exported, "done done to-do to-do to-do"},
		"no sign of life":     {[]change{stopped, returnFlow}, exported, "done unknown to-do to-do to-do"},
		"moved back":          {[]change{failback, excluding}, LocalFiles{}, "passed passed done to-do unknown"},
		"no standby yet":      {[]change{failback, excluding}, stateFile(0, time.Minute), "done passed done to-do to-do"},
		"old state file":      {[]change{failback, syncing, reportedByWorker}, stateFile(-time.Second, 0), "done passed done done to-do"},
		"abandoned file":      {[]change{failback, syncing, reportedByWorker}, stateFile(0, time.Hour), "done passed done done to-do"},
		"protected":           {[]change{failback, syncing, reportedByWorker}, stateFile(0, time.Minute), "done passed done done done"},
		"second failover":     {[]change{failback, leavesAgain, failsOverAgain, stopped}, LocalFiles{}, "to-do to-do to-do to-do to-do"},

		"planned move since": {changes: []change{failback, leavesAgain, syncing}},
		"source down":        {changes: []change{stopped, sourceDown}},
		"rolled back":        {changes: []change{syncing, rolledBack}},
		"wrong cluster":      {changes: []change{syncing, wrongCluster}},
		"loop":               {changes: []change{syncing, loop}},
		"two-way":            {changes: []change{syncing, returnFlow, twoWay}},
	} {
		s := scenarioWith(t, append([]change{failover}, c.changes...))
		tasks := s.remainingTasks()
		var got []string
		if way := New(Store{}, s.waves, mm2.ParseFlowID("a->b")).WayBack(s.pair, tasks, c.files); way != nil {
			for _, step := range way.Steps {
				got = append(got, string(step.State))
			}
		}
		if !slices.Equal(got, words(c.want)) {
			t.Errorf("%s: got %v, want [%s]", name, got, c.want)
		}
	}
}

func TestReplayOfAnEarlierFailoverIsTheLastStep(t *testing.T) {
	s := scenarioWith(t, []change{failover, stopped})
	earlier := &snapshot.LeftBehind{From: "a", Ranges: make([]snapshot.LeftRange, 1), Passed: []snapshot.PassedRecords{{Group: "billing"}}}
	s.pair.LeftBehind = snapshot.Outages{earlier, {From: "a"}}
	way := New(Store{}, s.waves, mm2.ParseFlowID("a->b")).WayBack(s.pair, s.remainingTasks(), LocalFiles{})
	last := way.Steps[len(way.Steps)-1]
	if way.LeftBehind != nil || last.Kind != StepReplayLost || last.State != StepToDo || last.Tasks[0].LeftBehind != earlier {
		t.Errorf("%+v", way)
	}
}

// reportedByWorker makes the states of the tasks current, as those of Connect's REST API are.
func reportedByWorker(s *scenario) {
	for _, f := range s.pair.Flows {
		for i := range f.Tasks.OrZero() {
			f.Tasks.OrZero()[i].Time = 0
		}
	}
}

func TestDeadMembersOfAReturnedSourceDoNotShrinkTheExclusion(t *testing.T) {
	groups := map[TaskKind][]string{}
	for _, task := range scenarioWith(t, []change{failover, syncing, activeOnBoth}).remainingTasks() {
		groups[task.Kind] = task.Groups
	}
	for _, kind := range []TaskKind{TaskExcludeGroups, TaskStopSecondCopy, TaskSwitchOff} {
		if !slices.Equal(groups[kind], words("billing")) {
			t.Errorf("%s names %v, want billing", kind, groups[kind])
		}
	}
}
