package follow

import (
	"context"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestLoopIsNoticedWhileFollowing(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 200)
		f := w.follow(plan.Options{})
		f.loop.isPossible = true
		for _, step := range []struct {
			file string
			want health
		}{{"near.json", healthy}, {"bundle.json", broken}, {"near.json", healthy}} {
			f.config.ReadFlows = func(context.Context) (*snapshot.Snapshot, error) {
				return flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-407/"+step.file), nil
			}
			w.now = w.now.Add(loopCheckEvery)
			f.SyncOnce(t.Context())
			f.loop.next.Wait() // for the snapshot
			if r := f.SyncOnce(t.Context()); r.health() != step.want || r.Groups[0].State.IsHealthy() != (step.want == healthy) {
				t.Errorf("%s: %s, %+v", step.file, r.health(), r.Groups)
			}
		}
	})
}
