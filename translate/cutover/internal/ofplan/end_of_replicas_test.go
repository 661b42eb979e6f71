package ofplan

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestEndOfReplicasPassesNoRecordOfAProducer(t *testing.T) {
	assuming := func(a proof.Assumptions) proof.Grade {
		return proof.Grade{Level: proof.Assumed, Assumptions: a, AssumedRange: proof.Range{Start: 40, End: 60}}
	}
	for name, c := range map[string]struct {
		grade   proof.Grade
		basis   plan.TranslationMethod
		end     int64
		quality EndQuality
	}{
		"proved":                 {proof.Grade{Level: proof.Proved}, plan.ByRecords, 100, ExactEnd},
		"at an offset sync":      {proof.Grade{Level: proof.Bounded}, plan.BySyncs, 100, LowerBound},
		"unverified":             {proof.Grade{Level: proof.Unverified}, plan.ByRecords, 0, LowerBound},
		"an unexplained surplus": {assuming(proof.AssumeSurplusIsRepeat), plan.ByRecords, 40, LowerBound},
		"beyond the read budget": {assuming(proof.AssumeOnlyReplicas), plan.ByRecords, 100, AssumedEnd},
	} {
		row := &plan.Row{Action: plan.ActionCommit, TargetOffset: new(int64(100)), Grade: c.grade, Basis: c.basis}
		if end, quality := EndOfReplicas(row); end != c.end || quality != c.quality {
			t.Errorf("%s: %d, quality %d", name, end, quality)
		}
	}
}
