package cutover

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestALateSyncCountsUntilItIsRuledOut(t *testing.T) {
	row := plan.Row{Action: plan.ActionCommit, TargetOffset: new(int64(950)), DueCheckpoints: []int64{910}}
	p := &plan.Plan{Groups: []plan.Group{{Group: "billing", TargetGroup: "billing", Rows: []plan.Row{row}}}}
	for name, c := range map[string]struct {
		change func(*runner)
		want   int64
	}{
		"the group is idle":     {func(*runner) {}, 45},
		"the group has started": {func(r *runner) { r.markJoined(&r.move.Groups[0]) }, 5},
		"it was written again":  {func(r *runner) { r.rewritten = words("billing") }, 5},
		"the round has ended":   {func(r *runner) { r.writtenAt = r.Now().Add(-2 * time.Minute) }, 5},
	} {
		r := runnerOf(waveOf("w", written, "billing"))
		r.move, r.writtenAt = r.wave.LastMove(), r.Now()
		r.move.Offsets = &history.Offsets{MaxDuplicates: 5}
		r.move.SetLateSync(history.LateSync{LateSync: p.LateSync((*plan.Group).LateSyncDuplicates)})
		c.change(r)
		if r.narrowLateSync(p); r.move.Offsets.MaxDuplicates != c.want {
			t.Errorf("%s: up to %d duplicates, want %d", name, r.move.Offsets.MaxDuplicates, c.want)
		}
	}
}
