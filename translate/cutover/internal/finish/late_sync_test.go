package finish

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestALateSyncCountsUntilItIsRuledOut(t *testing.T) {
	row := plan.Row{Action: plan.ActionCommit, TargetOffset: new(int64(950)), DueCheckpoints: []int64{910}}
	p := &plan.Plan{Groups: []plan.Group{{Group: "billing", TargetGroup: "billing", Rows: []plan.Row{row}}}}
	for name, c := range map[string]struct {
		change func(*record.Recorder)
		want   int64
	}{
		"the group is idle":     {func(*record.Recorder) {}, 45},
		"the group has started": {func(rec *record.Recorder) { rec.MarkJoined(&rec.Move.Groups[0]) }, 5},
		"it was written again":  {func(rec *record.Recorder) { rec.Rewritten = words("billing") }, 5},
		"the round has ended":   {func(rec *record.Recorder) { rec.WrittenAt = rec.Now().Add(-2 * time.Minute) }, 5},
	} {
		s, rec := runOf(testwaves.Of("w", testwaves.Written, "billing"))
		rec.WrittenAt = rec.Now()
		rec.Move.Offsets = &history.Offsets{MaxDuplicates: 5}
		rec.Move.SetLateSync(history.LateSync{LateSync: p.LateSync((*plan.Group).LateSyncDuplicates)})
		c.change(rec)
		if narrowLateSync(s, rec, p); rec.Move.Offsets.MaxDuplicates != c.want {
			t.Errorf("%s: up to %d duplicates, want %d", name, rec.Move.Offsets.MaxDuplicates, c.want)
		}
	}
}
