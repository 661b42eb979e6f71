package write

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/verify"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// The reader has no session, so an attempt to write would panic.
func TestLoweredOffsetIsNotAlwaysWrittenAgain(t *testing.T) {
	for name, change := range map[string]func(*record.Recorder, *apply.PartitionVerification){
		"an earlier run had the consent": func(rec *record.Recorder, _ *apply.PartitionVerification) { rec.IsWriter = false },
		"tried before":                   func(rec *record.Recorder, _ *apply.PartitionVerification) { rec.Rewritten = words("billing") },
		"the group has resumed": func(rec *record.Recorder, _ *apply.PartitionVerification) {
			rec.MarkResumed(&rec.Move.Groups[0])
		},
		"by another client": func(_ *record.Recorder, partition *apply.PartitionVerification) {
			partition.Verdict = apply.VerdictChangedByOtherClient
		},
		"raised": func(_ *record.Recorder, partition *apply.PartitionVerification) { partition.Found.Offset = 9 },
	} {
		s, rec := runOf(testwaves.Of("w", testwaves.Written, "billing"))
		rec.IsWriter = true
		partition := apply.PartitionVerification{
			Verdict: apply.VerdictOverwrittenByMM2,
			Planned: &plan.CommittedOffset{Offset: 5},
			Found:   &plan.CommittedOffset{},
		}
		change(rec, &partition)
		v := &apply.Verification{Groups: []apply.GroupVerification{{
			Group:      "billing",
			Partitions: []apply.PartitionVerification{partition},
		}}}
		if AgainIfLowered(t.Context(), &read.Reader{}, s, rec, request.RunOptions{}, &plan.Plan{}, verify.Result{Verification: v}, nil) {
			t.Error(name)
		}
	}
}
