package plan

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// EvidenceCounts counts offsets by evidence level, that is, by how certain it is that they skip no record.
type EvidenceCounts struct {
	Proved     int `json:"proved"`
	Bounded    int `json:"bounded"`
	Assumed    int `json:"assumed"`
	Unverified int `json:"unverified"`
}

func (e *EvidenceCounts) Add(level proof.Level) {
	switch level {
	case proof.Proved:
		e.Proved++
	case proof.Bounded:
		e.Bounded++
	case proof.Assumed:
		e.Assumed++
	default:
		e.Unverified++
	}
}

func (e *EvidenceCounts) AddAll(other EvidenceCounts) {
	*e = EvidenceCounts{e.Proved + other.Proved, e.Bounded + other.Bounded, e.Assumed + other.Assumed, e.Unverified + other.Unverified}
}

// FormatAssumptions formats assumptions as a clause that can follow "if" in a message.
func FormatAssumptions(a proof.Assumptions) string { return strings.Join(a.Descriptions(), ", and ") }

// FormatAssumedRange says, in parentheses, which target offsets the grade's assumptions concern. It returns "" if the
// grade names none.
func FormatAssumedRange(g proof.Grade) string {
	if g.AssumedOffsets == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d of the offsets %d to %d)", g.AssumedOffsets, g.AssumedRange.Start, g.AssumedRange.End-1)
}

func (d *Draft) lacksRequiredProof(r *Row) bool {
	return d.sel.Options.RequireProof && r.IsAssumedOrUnverified()
}

func (d *Draft) notProvedRefusal(x *rowDraft) *Refusal {
	r := x.row
	because := "is not verified"
	if r.Level == proof.Assumed {
		because = "skips nothing only if " + FormatAssumptions(r.Assumptions) + FormatAssumedRange(r.Grade)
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
	case r.Basis == ByRecords && (r.SampleSpacing > 0 || r.Assumptions&(proof.AssumeOnlyReplicas|proof.AssumeSurplusIsRepeat) != 0):
		next = "raise --read-budget until the whole partition is compared; or " + next
	}
	return &Refusal{Code: codes.PlanWouldSkip, Slug: slugs.NotProved, Fix: next, isSeparable: true,
		Reason: fmt.Sprintf("--require-proof: offset %d of %s-%d %s", *r.TargetOffset, r.TargetTopic, r.Partition, because)}
}

// suggestReadBudget prepends "raise --read-budget" to a refusal's advice if the budget ran out, since that fix causes no duplicates.
func (x *rowDraft) suggestReadBudget(t *TranslationResult) {
	if x.refusal != nil && t.OverBudget {
		x.refusal.Fix = "the read budget ran out before this offset was found: raise --read-budget and plan again. Otherwise: " + x.refusal.Fix
	}
}
