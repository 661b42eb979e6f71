package render

import (
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// PlanVerdict returns the word with which a plan's screen begins.
func PlanVerdict(p *plan.Plan) string { return summarize(p, nil).status }

// Verdict returns the word with which a verification's screen begins.
func (v *VerificationWithPlan) Verdict() string {
	word, _, _ := v.headline()
	return word
}

// OutcomeVerdict returns the word with which the screen of a write, or of its dry run, begins.
func OutcomeVerdict(out *apply.Outcome) string {
	if out.DryRun && out.Result != apply.ResultRefused {
		return "PLAN"
	}
	return resultVerdicts[out.Result].word
}

// GrouplessVerdict returns the word with which the screen of offsets without a group begins.
func GrouplessVerdict(p *plan.Plan) (string, term.Style) {
	switch {
	case p.HasConnectionErrors():
		return "UNKNOWN", term.StyleUnknown
	case p.Summary.ToCommit == 0:
		return "REFUSED", term.StyleError
	case p.Summary.ToCommit < len(positionsOf(p)):
		return "PARTIAL", term.StyleWarning
	}
	return "DONE", term.StyleSuccess
}
