package fix

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// A Guard reports whether an edited file leaves its flows as they are, without a new error. Each fix was already tried
// on the model by itself; the guard judges the bytes that all of them produce together.
type Guard func(original File, edited []byte) bool

// fileReview finds the edits for the fixes of one file.
type fileReview struct {
	Editor
	guard    Guard
	spent    int // counts towards maxVerifyBytes
	accepted []*finding.Fix
}

// review attaches edits to the first fix of f if they are safe, or a warning if the fix changes a flow.
// hasRivalRename is true if another key of the file would get the same new name.
func (r *fileReview) review(f *finding.Finding, hasRivalRename bool) {
	f.Fixes = slices.Clone(f.Fixes)
	fix := &f.Fixes[0]
	if finding.LintRuleOf(f.Slug).Has(finding.Correction) {
		fix.AddCaution(fix.Trial.SideEffects)
	}
	if !fix.Trial.IsHarmless || !fix.Trial.IsDefinite || len(r.accepted) == maxEdits {
		return
	}
	if r.properties != nil && hasRivalRename || r.properties == nil && !r.mayParseAgain() {
		return
	}
	if fix.Edits = r.EditsOf(f); len(fix.Edits) > 0 {
		r.accepted = append(r.accepted, fix)
	}
}

func (r *fileReview) mayParseAgain() bool {
	r.spent += len(r.Bytes)
	return r.spent <= maxVerifyBytes
}

// reviewTogether keeps only the first harmless edit if the accepted edits change a flow in combination. The others are
// reviewed again when the edited file is linted.
func (r *fileReview) reviewTogether() {
	if len(r.accepted) == 0 {
		return
	}
	var groups [][]confdoc.Edit
	for _, fix := range r.accepted {
		groups = append(groups, fix.Edits)
	}
	if edits, _ := confdoc.SelectNonOverlappingEdits(groups); r.keepsFlows(edits) {
		return
	}
	kept := slices.IndexFunc(r.accepted, func(fix *finding.Fix) bool {
		return (fix == r.accepted[0] || r.mayParseAgain()) && r.keepsFlows(fix.Edits)
	})
	for i, fix := range r.accepted {
		if i != kept {
			fix.Edits = nil
		}
	}
}

func (r *fileReview) keepsFlows(edits []confdoc.Edit) bool {
	edited, err := confdoc.ApplyEdits(r.Bytes, edits)
	return err == nil && r.guard(r.File, edited)
}
