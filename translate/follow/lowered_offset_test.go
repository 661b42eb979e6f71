package follow

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A checkpoint within the bounds of a translation is harmless, unless the offset was lowered for target-only records.
func TestACheckpointAboveALoweredOffsetOverwritesIt(t *testing.T) {
	for _, obstacle := range []*account.Obstacle{nil, {}} {
		x := partitionEvaluation{
			group:          &group{},
			row:            &plan.Row{TargetOffset: new(int64(0)), Bound: &[2]int64{0, 700}, TargetLogEnd: 1500, Obstacle: obstacle},
			result:         &planner.TranslationResult{},
			translation:    &translation{},
			checkpoint:     405,
			isCheckpointed: true,
		}
		status, wouldSkip := new(Follower).checkForSkippedRecords(&x, time.Time{})
		if isLowered := obstacle != nil; wouldSkip != isLowered || (status.State == StateOverwrittenByMM2) != isLowered {
			t.Errorf("lowered %v: would skip %v, status %+v", isLowered, wouldSkip, status)
		}
	}
}
