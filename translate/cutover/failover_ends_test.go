package cutover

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
		quality endQuality
	}{
		"proved":                 {proof.Grade{Level: proof.Proved}, plan.ByRecords, 100, exactEnd},
		"at an offset sync":      {proof.Grade{Level: proof.Bounded}, plan.BySyncs, 100, lowerBound},
		"unverified":             {proof.Grade{Level: proof.Unverified}, plan.ByRecords, 0, lowerBound},
		"an unexplained surplus": {assuming(proof.AssumeSurplusIsRepeat), plan.ByRecords, 40, lowerBound},
		"beyond the read budget": {assuming(proof.AssumeOnlyReplicas), plan.ByRecords, 100, assumedEnd},
	} {
		row := &plan.Row{Action: plan.ActionCommit, TargetOffset: new(int64(100)), Grade: c.grade, Basis: c.basis}
		if end, quality := endOfReplicas(row); end != c.end || quality != c.quality {
			t.Errorf("%s: %d, quality %d", name, end, quality)
		}
	}
}
