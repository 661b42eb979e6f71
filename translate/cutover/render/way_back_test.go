package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func screenOfStep(t *testing.T, step cutover.Step, tasks ...cutover.Task) string {
	t.Helper()
	step.State = history.StepToDo
	s := &cutover.Status{IsLive: true, Waves: 1, Tasks: tasks, WayBack: &cutover.WayBack{Home: "a", Standby: "b", Steps: []cutover.Step{step}}}
	var out strings.Builder
	if err := WriteStatus(&out, s, Options{}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

var someFix = finding.Fix{Steps: []finding.FixStep{{Text: "change it"}}}

func TestStepsSayHowToGoOnWithConnect(t *testing.T) {
	const withURL, behindFirewall = "mm2doctor cutover status --connect-url URL", `start it while it cannot reach "a"`
	for name, c := range map[string]struct {
		step cutover.Step
		want string
	}{
		"prefixes":        {cutover.Step{Fix: someFix, MayWorkerBeDown: true, LostRecords: cutover.LostRecordsArrive}, "is down, start it now"},
		"identical names": {cutover.Step{Fix: someFix, MayWorkerBeDown: true, LostRecords: cutover.LostRecordsExcluded}, behindFirewall},
		"compacted topic": {
			cutover.Step{Fix: someFix, MayWorkerBeDown: true, LostRecords: cutover.LostRecordsArrive, CompactedTopics: []string{"profiles"}},
			behindFirewall,
		},
		"files before the fix": {cutover.Step{Fix: someFix, NextCommand: withURL}, "add the Connect URL from now on: " + withURL},
		"files after the fix":  {cutover.Step{IsFlowMissingFromInput: true, Command: withURL}, "files lack. Add the Connect URL from now on: " + withURL},
	} {
		c.step.Kind = history.StepReplicateBack
		if got := screenOfStep(t, c.step); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in %s", name, c.want, got)
		}
	}
}

// With identical names, the target topics of the return flow are those of production.
func TestOnlyRenamedTopicsAreKeptForAWhile(t *testing.T) {
	for _, renames := range []bool{false, true} {
		task := cutover.Task{Kind: history.TaskRemoveReturnFlow, Step: history.StepRestoreFlow, RenamesTopics: renames}
		for _, text := range []string{screenOfStep(t, cutover.Step{Kind: task.Step, Fix: someFix}, task), describeTask(&task, Options{})} {
			if strings.Contains(text, "until their records are consumed") != renames {
				t.Errorf("renames %t: %s", renames, text)
			}
		}
	}
}

func TestGroupThatMustCatchUpIsNotHealthy(t *testing.T) {
	s := &cutover.Status{IsLive: true, Waves: 1, Tasks: []cutover.Task{{Kind: history.TaskCatchUp, Groups: []string{"batch"}}}}
	if word, _, _ := statusVerdict(s); word != "PARTIAL" || !strings.Contains(describeTask(&s.Tasks[0], Options{}), "batch") {
		t.Errorf("%s: %s", word, describeTask(&s.Tasks[0], Options{}))
	}
}

func TestCrowdedScreenStillHasTheCommandThatStartsWatch(t *testing.T) {
	const watch = "mm2doctor watch --state-out state.json"
	s := &cutover.Status{IsLive: true, Waves: 1, Notes: []string{strings.Repeat("a long note ", 300)}}
	s.WayBack = &cutover.WayBack{Home: "a", Standby: "b", Steps: []cutover.Step{
		{Kind: history.StepRestoreFlow, State: history.StepToDo, Fix: someFix},
		{Kind: history.StepKeepState, State: history.StepToDo, Command: watch},
	}}
	var out strings.Builder
	if err := WriteStatus(&out, s, Options{}); err != nil || !strings.Contains(out.String(), watch) || strings.Contains(out.String(), "run this again") {
		t.Errorf("%v\n%s", err, &out)
	}
}
