package render

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// The Connect REST API does not tell when a task was replaced, so the old one may still be committing offsets.
func TestVerdictNamesTheDelayOfAnExclusion(t *testing.T) {
	s := &cutover.Status{IsLive: true, Waves: 1, Groups: []cutover.GroupStatus{{Group: "billing", State: cutover.Moved}}}
	if word, _, text := statusVerdict(s); word != "HEALTHY" || text != "1 group: 1 moved" {
		t.Errorf("without a task: %s %s", word, text)
	}
	s.Tasks = []cutover.Task{{Kind: cutover.TaskMindOldTask, OldTaskSeconds: 125}}
	const want = "1 group: 1 moved; a change of groups.exclude takes effect only after 125 s"
	if _, _, text := statusVerdict(s); text != want {
		t.Errorf("%q, want %q", text, want)
	}
}
