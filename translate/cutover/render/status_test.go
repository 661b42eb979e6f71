package render

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// The Connect REST API does not tell when a task was replaced, so the old one may still be committing offsets.
func TestVerdictNamesTheDelayOfAnExclusion(t *testing.T) {
	s := &cutover.Status{IsLive: true, Waves: 1, Groups: []history.GroupStatus{{Group: "billing", State: history.Moved}}}
	if word, _, text := statusVerdict(s); word != "HEALTHY" || text != "1 group: 1 moved" {
		t.Errorf("without a task: %s %s", word, text)
	}
	s.Tasks = []cutover.Task{{Kind: history.TaskMindOldTask, OldTaskSeconds: 125}}
	const want = "1 group: 1 moved; a change of groups.exclude takes effect only after 125 s"
	if _, _, text := statusVerdict(s); text != want {
		t.Errorf("%q, want %q", text, want)
	}
}

func TestStatusMergesRowsToFitAScreen(t *testing.T) {
	for _, c := range []struct {
		groups, waves int
		isVerbose     bool
		want          string
	}{
		{6, 2, false, "w1 g5 moved - ? 2"},
		{100, 2, false, "w1 50 groups (-v) moved - ? 100"},
		{100, 50, false, "(several) 100 groups (-v) moved - ? 200"},
		{40, 2, true, "w1 g39 moved - ? 2"},
		{100, 2, true, "51 more (-o json)"},
	} {
		s := &cutover.Status{
			IsLive: true,
			Waves:  c.waves,
			Groups: []history.GroupStatus{{Group: "twice", Wave: "w1", State: history.ActiveOnBoth}},
		}
		for i := range c.groups {
			g := history.GroupStatus{
				Group:         fmt.Sprint("g", i),
				Wave:          fmt.Sprint("w", i%c.waves),
				State:         history.Moved,
				TargetMembers: new(2),
			}
			s.Groups = append(s.Groups, g)
		}
		var out strings.Builder
		if err := WriteStatus(&out, s, Options{Verbose: c.isVerbose}); err != nil {
			t.Fatal(err)
		}
		words := strings.Join(strings.Fields(out.String()), " ")
		if !strings.Contains(words, c.want) || !strings.Contains(words, "w1 twice active on both") {
			t.Errorf("lacks %q, or the group that needs attention:\n%s", c.want, &out)
		}
	}
}

func TestExportComesBeforeMirrorMakerStarts(t *testing.T) {
	tasks := []cutover.Task{
		{Kind: history.TaskStopFlow},
		{Kind: history.TaskResumeFlow},
		{Kind: history.TaskExportLost},
		{Kind: history.TaskMoveBack},
	}
	want := []cutover.Task{tasks[0], tasks[2], tasks[1], tasks[3]}
	if got := withExportBeforeRestart(tasks); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if tasks[1].Kind != history.TaskResumeFlow {
		t.Error("the order for JSON has changed too")
	}
}

func TestStepsAreNumberedAsTheyMustBeTaken(t *testing.T) {
	s := &cutover.Status{IsLive: true, Waves: 1, Tasks: []cutover.Task{
		{Kind: history.TaskStartConsumers}, {Kind: history.TaskStopFlow}, {Kind: history.TaskExportLost, From: "a"},
	}}
	var out strings.Builder
	if err := WriteStatus(&out, s, Options{}); err != nil {
		t.Fatal(err)
	}
	got := regexp.MustCompile(`\d steps left|\d\. to do +\S+`).FindAllString(out.String(), -1)
	wantText(t, strings.Join(got, "; "), `3 steps left; 1. to do  Stop; 2. to do  Start; 3. to do  "a"`)
}

func TestOneIDInTwoRegionsIsOneGroup(t *testing.T) {
	s := &cutover.Status{IsLive: true, Waves: 2, Groups: []history.GroupStatus{
		{Group: "billing", Flow: "eu->hub", State: history.Moved},
		{Group: "billing", Flow: "us->hub", State: history.Moved},
	}}
	if got := summarizeStatus(s); got != "1 group: 1 moved" {
		t.Error(got)
	}
}

func TestGroupsThatWereNotCheckedAreNotHealthy(t *testing.T) {
	s := &cutover.Status{IsLive: true, Waves: 1, HasUncheckedGroups: true, Groups: []history.GroupStatus{{State: history.Moved}}}
	if word, _, _ := statusVerdict(s); word != "UNCONFIRMED" {
		t.Error(word)
	}
}
