package render

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// valueLabels maps JSON values that are unclear to a reader, such as "gone", to the text shown instead. The JSON formats cannot change.
var valueLabels = map[any]string{
	exactness.ExactMayRepeat:          "exact, duplicates possible",
	exactness.Unreplicated:            "not yet replicated",
	exactness.DeletedOnTarget:         "deleted on target",
	exactness.LowerBound:              "lower bound",
	plan.ActionAlreadyCorrect:         "already correct",
	plan.ActionLeaveUnchanged:         "left unchanged",
	plan.FromState:                    "state file",
	plan.FromSnapshot:                 "snapshot",
	apply.StateAlreadyCorrect:         "already correct",
	apply.StatePartlyWritten:          "partly written",
	apply.StateUntouched:              "left unchanged",
	apply.VerdictAsPlanned:            "as planned",
	apply.VerdictTakenOverByConsumers: "taken over by consumers",
	apply.VerdictOverwrittenByMM2:     "overwritten by MM2",
	apply.VerdictOffsetMissing:        "missing",
}

func labelOf[T ~string](value T) string { return cmp.Or(valueLabels[value], string(value)) }
