package fix

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// A Guard returns, for a file, a function that says whether an edited version is known to be harmless to a running
// flow. If it is known to do harm, the warning says which.
type Guard func(File) func(edited []byte) (warning string, isHarmless bool)

// fileReview tries the fixes for one file, and compares the effective settings before and after each.
type fileReview struct {
	File
	guard        Guard
	isProperties bool
	judge        func(edited []byte) (string, bool) // nil until the first fix is reviewed
	spent        int                                // counts towards maxVerifyBytes
	accepted     []*finding.Fix
}

// review attaches edits to the first fix of f if they are safe, or a warning if the fix changes a flow.
// hasRivalRename is true if another key of the file would get the same new name.
func (r *fileReview) review(f *finding.Finding, hasRivalRename bool) {
	if r.judge == nil {
		r.isProperties = confdoc.DetectFormat(r.Bytes) == confdoc.FormatProperties
		r.judge = r.guard(r.File)
	}
	edit, cost := propertiesEditors[f.Slug], len(r.Bytes)
	if !r.isProperties {
		edit, cost = jsonOrYAMLEditors[f.Slug], 8*cost // YAML is about 8 times slower to parse
	}
	if r.spent += cost; r.spent > maxVerifyBytes {
		return
	}
	var edits []confdoc.Edit
	if edit != nil {
		edits = orNoEdits(edit(r.Bytes, f))
	}
	isAutomatic := len(edits) > 0 && !(r.isProperties && hasRivalRename)
	if len(edits) == 0 {
		edits = orNoEdits(r.manualEdits(f))
	}
	if len(edits) == 0 {
		return
	}
	warning, isHarmless := r.tryEdits(edits)
	f.Fixes = slices.Clone(f.Fixes)
	switch fix := &f.Fixes[0]; {
	case warning != "":
		fix.Text = warning + " " + fix.Text
	case isAutomatic && isHarmless:
		fix.Edits = edits
		r.accepted = append(r.accepted, fix)
	}
}

// reviewTogether keeps only the first edit if the accepted edits change a flow in combination. The others are reviewed
// again when the edited file is linted.
func (r *fileReview) reviewTogether() {
	if len(r.accepted) < 2 {
		return
	}
	var groups [][]confdoc.Edit
	for _, fix := range r.accepted {
		groups = append(groups, fix.Edits)
	}
	edits, _ := confdoc.SelectNonOverlappingEdits(groups)
	if _, isHarmless := r.tryEdits(edits); !isHarmless {
		for _, fix := range r.accepted[1:] {
			fix.Edits = nil
		}
	}
}

func (r *fileReview) tryEdits(edits []confdoc.Edit) (warning string, isHarmless bool) {
	edited, err := confdoc.ApplyEdits(r.Bytes, edits)
	if err != nil {
		return "", false
	}
	return r.judge(edited)
}

// manualEdits returns the edits of a user who follows advice that is too uncertain to apply automatically. They serve
// only to predict its effect.
func (r *fileReview) manualEdits(f *finding.Finding) ([]confdoc.Edit, error) {
	name := meantKey(f)
	value, setsValue := suggestedValue(f)
	switch {
	case r.isProperties && name != "":
		return confdoc.EditsToRenameProperty(r.Name, r.Bytes, f.Subject.Line, name)
	case r.isProperties && setsValue:
		return confdoc.EditsToSetProperty(r.Name, r.Bytes, f.Subject.Key, value)
	case r.isProperties || name == "" && !setsValue:
		return nil, nil
	}
	doc, path, field := fieldAt(r.Bytes, f)
	switch {
	case field == nil:
		return nil, nil
	case name != "":
		enclosing := strings.TrimSuffix(f.Subject.Key, field.Key)
		return confdoc.EditsToRenameField(r.Name, r.Bytes, doc, path, strings.TrimPrefix(name, enclosing))
	}
	return confdoc.EditsToSetField(r.Name, r.Bytes, doc, path, value)
}

// meantKey returns the key that a finding advises to use instead of the written one, or "".
func meantKey(f *finding.Finding) (key string) {
	if name, ok := suggestedKey(f); ok {
		return name
	}
	for _, o := range f.Observed {
		if name, ok := o.Value.(string); ok && (o.Name == "meantKey" || o.Name == "meant" && key == "") {
			key = name
		}
	}
	// Where the flow is unknown, the advice offers "SOURCE->TARGET.KEY, or KEY for all flows".
	key, _, _ = strings.Cut(strings.TrimPrefix(key, "SOURCE->TARGET."), ",")
	return key
}

func orNoEdits(edits []confdoc.Edit, err error) []confdoc.Edit {
	if err != nil {
		return nil
	}
	return edits
}
