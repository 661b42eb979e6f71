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
	File
	guard      Guard
	properties *confdoc.Properties // nil for JSON and YAML
	spent      int                 // counts towards maxVerifyBytes
	accepted   []*finding.Fix
}

func newFileReview(file File, guard Guard) *fileReview {
	r := &fileReview{File: file, guard: guard}
	if confdoc.DetectFormat(file.Bytes) == confdoc.FormatProperties {
		r.properties, _ = confdoc.ParseProperties(file.Name, file.Bytes)
	}
	return r
}

// review attaches edits to the first fix of f if they are safe, or a warning if the fix changes a flow.
// hasRivalRename is true if another key of the file would get the same new name.
func (r *fileReview) review(f *finding.Finding, hasRivalRename bool) {
	f.Fixes = slices.Clone(f.Fixes)
	fix := &f.Fixes[0]
	fix.AddCaution(fix.Trial.SideEffects)
	if !fix.Trial.IsHarmless || len(r.accepted) == maxEdits || r.properties != nil && hasRivalRename {
		return
	}
	if fix.Edits = r.editsFor(f); len(fix.Edits) > 0 {
		r.accepted = append(r.accepted, fix)
	}
}

func (r *fileReview) editsFor(f *finding.Finding) []confdoc.Edit {
	rule := finding.LintRuleOf(f.Slug)
	if edit := propertiesEditors[rule.PropertiesEdit]; edit != nil && r.properties != nil {
		return orNoEdits(edit(propertiesFile{r.properties, r.Bytes}, f))
	}
	edit := jsonOrYAMLEditors[rule.JSONOrYAMLEdit]
	if r.spent += len(r.Bytes); edit == nil || r.properties != nil || r.spent > maxVerifyBytes {
		return nil
	}
	return orNoEdits(edit(r.Bytes, f))
}

// reviewTogether keeps only the first edit if the accepted edits change a flow in combination. The others are reviewed
// again when the edited file is linted.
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
	for i, fix := range r.accepted {
		if i > 0 || !r.keepsFlows(fix.Edits) {
			fix.Edits = nil
		}
	}
}

func (r *fileReview) keepsFlows(edits []confdoc.Edit) bool {
	edited, err := confdoc.ApplyEdits(r.Bytes, edits)
	return err == nil && r.guard(r.File, edited)
}

func orNoEdits(edits []confdoc.Edit, err error) []confdoc.Edit {
	if err != nil {
		return nil
	}
	return edits
}
