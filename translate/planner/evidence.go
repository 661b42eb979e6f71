package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func (d *Draft) notProvedRefusal(x *rowDraft) *plan.Refusal {
	r := x.row
	because := "is not verified"
	if r.Level == proof.Assumed {
		because = "skips nothing only if " + plan.SummarizeAssumptions(r.Assumptions) + plan.FormatAssumedRange(r.Grade)
	}
	flags := "--fallback earliest"
	if r.CurrentCommit != nil {
		flags += " --allow-rewind"
	}
	next := fmt.Sprintf("translate %s uses the log start offset instead (0 skipped, up to %d duplicates%s); without --require-proof the offset is accepted",
		flags, r.TargetLogEnd-r.TargetLogStart, x.owner.replayWarning())
	switch {
	case x.override != nil:
		next = "offsets from a file are never verified: omit --from-file or --require-proof"
	case plan.IsUnknowable(r.Grade):
		next = plan.AcceptOriginsDeletedHint + "; or " + next
	case r.Basis == plan.ByRecords && r.Assumptions&(proof.AssumeOnlyReplicas|proof.AssumeSurplusIsRepeat|proof.AssumeInOrder) != 0:
		next = "raise --read-budget until the whole partition is compared; or " + next
	}
	return &plan.Refusal{Code: codes.PlanWouldSkip, Slug: slugs.NotProved, Fix: next, IsSeparable: true,
		Reason: fmt.Sprintf("--require-proof: offset %d of %s-%d %s", *r.TargetOffset, r.TargetTopic, r.Partition, because)}
}

// suggestReadBudget prepends "raise --read-budget" to a refusal's advice if the budget ran out, since that fix causes no duplicates.
func (x *rowDraft) suggestReadBudget(t *TranslationResult) {
	if x.refusal != nil && t.OverBudget {
		x.refusal.Fix = "the read budget ran out before this offset was found: raise --read-budget and plan again. Otherwise: " + x.refusal.Fix
	}
}
