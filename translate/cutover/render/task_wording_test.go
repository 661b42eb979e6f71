package render

import (
	"os"
	"regexp"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// The kinds are taken from the source, so that a new one fails here until it has its wording.
func TestEveryTaskKindHasWording(t *testing.T) {
	const file = "../../history/task.go"
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	constants := regexp.MustCompile(`TaskKind += "([^"]+)"`).FindAllSubmatch(source, -1)
	if len(constants) == 0 {
		t.Fatalf("%s declares no task kinds", file)
	}
	for _, match := range constants {
		task := &cutover.Task{Kind: history.TaskKind(match[1]), From: "a", To: "b"}
		if task.Kind == history.TaskReplayLost {
			task.Replay = &cutover.Replay{LeftBehind: &snapshot.LeftBehind{From: "a", To: "b"}}
		}
		if describeTask(task, Options{}) == "" {
			t.Errorf("task kind %q has no wording", task.Kind)
		}
	}
}

func TestGroupsOnTheWrongClusterMayHaveFailedOver(t *testing.T) {
	task := &cutover.Task{}
	task.Kind, task.Groups, task.From, task.To = history.TaskMoveAgain, []string{"billing"}, "b", "a"
	const want = `These groups have moved to "a", but consume only on "b": billing. If they have failed over without cutover, ` +
		"mm2doctor diagnose shows how to record that. Otherwise leave them running, and move them again:"
	if got := describeMoveTask(task, Options{}); got != want {
		t.Error(got)
	}
}
