package follow

import (
	"maps"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// The state file is saved after planning, so a move that is recorded then has come after the round's first look.
func TestMoveDuringARoundStopsItsCommits(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 2)
		w.a.commit("billing", 150)
		w.a.commit("other", 150)
		f := w.follow(careful)
		held, turns := map[string]GroupStatus{}, 0
		f.config.SaveState = func(*statefile.State) error {
			held["billing"] = GroupStatus{State: StateRefused}
			return nil
		}
		f.config.TakeTurn = func(_, _ plan.Cluster) (Turn, error) {
			seen := maps.Clone(held)
			return Turn{StatusOf: func(group string) GroupStatus { return seen[group] }, End: func() { turns++ }}, nil
		}
		f.expect(0, "billing", StateRefused)
		if turns != 1 {
			t.Errorf("%d turns have ended, want 1", turns)
		}
		f.expect(2, "other", StateExact, 140)

		f.config.SaveState = nil
		clear(held)
		f.expect(2, "billing", StateExact, 140)
	})
}
