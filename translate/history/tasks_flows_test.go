package history

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// On Kafka 3.7.2, a checkpoint task rewound a group half a minute after groups.exclude had replaced that task.
func TestOldCheckpointTaskOutlivesTheExclusion(t *testing.T) {
	for name, c := range map[string]struct {
		startedAgoMs int64 // 0 if the Connect REST API is the only source of task states
		kind         TaskKind
		seconds      int64
	}{
		"just replaced":     {25_000, TaskAwaitOldTask, 100},
		"replaced long ago": {10 * flows.Minute, "", 0},
		"unknown":           {0, TaskMindOldTask, 125},
	} {
		s := flows.JustStarted(t, 60*flows.Minute)
		tasks := s.Flows[0].Tasks.OrZero()
		for i := range tasks {
			if tasks[i].Time = 0; c.startedAgoMs > 0 {
				tasks[i].Time = s.TakenAt - c.startedAgoMs
			}
		}
		m := migration{from: "a", to: "b", forward: flow.NewModel(s).Flows[0], moved: []string{"billing"}}
		var got Task
		for _, task := range m.oldTaskWarning() {
			got = task
		}
		if got.Kind != c.kind || got.OldTaskSeconds != c.seconds {
			t.Errorf("%s: %q for %d s, want %q for %d s", name, got.Kind, got.OldTaskSeconds, c.kind, c.seconds)
		}
	}
}
