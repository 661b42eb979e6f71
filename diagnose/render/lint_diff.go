package render

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// lineChange is what a fix does to one line of a file. An added line has no number and no old text.
type lineChange struct {
	number int
	old    string
	new    []string
}

const (
	// maxChangedLines is the size above which words say a change better than a diff.
	maxChangedLines = 8
	// maxParsedBytes limits the work for the diffs of one report: an edit is verified by parsing its whole file.
	maxParsedBytes = 4 << 20
)

// differ makes the diffs of a report.
type differ struct {
	*FindingsWithFiles
	parsedBytes int
}

// changesOf returns the lines that the fixes of a block change, or nil unless a diff can show all of them exactly.
func (d *differ) changesOf(block lintBlock) (all []lineChange) {
	for _, f := range block {
		changes := d.changesOfFix(f)
		// The rest of the words may be a condition, which has to stay with its own lines.
		if changes == nil || wordsBesideDiff(f.Fixes[0]) != wordsBesideDiff(block[0].Fixes[0]) {
			return nil
		}
		for _, c := range changes {
			isSame := func(other lineChange) bool { return other.number == c.number && slices.Equal(other.new, c.new) }
			isRival := func(other lineChange) bool { return other.number == c.number && c.number > 0 }
			switch {
			case slices.ContainsFunc(all, isSame):
			case slices.ContainsFunc(all, isRival), len(all) == maxChangedLines:
				return nil
			default:
				all = append(all, c)
			}
		}
	}
	return all
}

func (d *differ) changesOfFix(f *finding.Finding) (changes []lineChange) {
	at := d.locate(f.Subject)
	if f.Severity == finding.Info || len(f.Fixes) == 0 || f.Fixes[0].Parts.Paraphrase == "" || at.file == nil || len(at.file.Text) == 0 {
		return nil
	}
	if at.file.IsExtract {
		return nil
	}
	if d.parsedBytes += len(at.file.Text); d.parsedBytes > maxParsedBytes {
		return nil
	}
	edits := f.Fixes[0].Edits
	if len(edits) == 0 {
		edits = editsOfSteps(at, f.Fixes[0].Steps)
	}
	for _, edit := range edits {
		c, ok := changeOfEdit(at, edit)
		if !ok {
			return nil
		}
		changes = append(changes, c)
	}
	return changes
}

// changeOfEdit widens an edit to its line. It fails if a reader could not copy the new line, as where a secret would be masked.
func changeOfEdit(at location, edit confdoc.Edit) (c lineChange, ok bool) {
	text := at.file.Text
	if edit.File != at.File || edit.End > len(text) {
		return c, false
	}
	after := edit.Text
	if isAddition := edit.Start == len(text) && strings.HasPrefix(after, "\n"); !isAddition {
		start := bytes.LastIndexAny(text[:edit.Start], "\r\n") + 1
		replaced := bytes.TrimRight(text[edit.Start:edit.End], "\r\n")
		at.Line = len(confdoc.SplitLines(append(text[:start:start], ' ')))
		c.number, c.old = at.Line, at.line()
		end := start + len(c.old)
		if edit.Start+len(replaced) > end || string(text[start:end]) != c.old || at.maskedLine() != c.old {
			return c, false
		}
		after = string(text[start:edit.Start]) + after + string(text[edit.Start+len(replaced):end])
	}
	c.old = strings.TrimSpace(c.old)
	for _, line := range confdoc.SplitLines([]byte(after)) {
		if line = strings.TrimSpace(line); line != "" {
			c.new = append(c.new, line)
		}
	}
	isVisible := !slices.Equal(c.new, []string{c.old})
	return c, isVisible && len(c.old)+len(after) <= longLine && !finding.ContainsSecret(after)
}

// editsOfSteps returns the edits that the steps describe, or nil if one of them has no certain place in the finding's file.
func editsOfSteps(at location, steps []finding.FixStep) (all []confdoc.Edit) {
	if confdoc.IsTerraform(at.file.Text) {
		return nil
	}
	editsOfStep := fieldEdits
	if confdoc.DetectFormat(at.file.Text) == confdoc.FormatProperties {
		editsOfStep = propertyEdits
	}
	for _, step := range steps {
		edits, err := editsOfStep(at, step)
		if step.File != at.File || err != nil || len(edits) == 0 {
			return nil
		}
		all = append(all, edits...)
	}
	return all
}

func propertyEdits(at location, step finding.FixStep) (all []confdoc.Edit, err error) {
	text := at.file.Text
	properties, _ := confdoc.ParseProperties(at.File, text)
	// The parser may see other settings than the finding did, as in a template.
	if !slices.ContainsFunc(properties.Entries, func(e confdoc.PropertyEntry) bool { return e.Line == at.Line && !strings.Contains(e.Key, "{") }) {
		return nil, nil
	}
	if own, isSet := properties.Lookup(at.Key); step.NewKey != "" || step.Remove != "" {
		switch {
		case !isSet || own.Line != at.Line || cmp.Or(step.Remove, at.Key) != at.Key:
			return nil, nil
		case step.NewKey != "":
			return confdoc.EditsToRenameProperty(at.File, text, at.Line, step.NewKey)
		}
		return confdoc.EditsToRemoveProperty(at.File, text, at.Line)
	}
	if bytes.HasSuffix(bytes.TrimRight(text, "\r\n"), []byte(`\`)) { // an added line would continue the last one
		return nil, nil
	}
	for _, setting := range step.Properties {
		value := fmt.Sprint(setting.Value)
		edits := []confdoc.Edit{{File: at.File, Start: len(text), End: len(text), Text: "\n" + setting.Name + " = " + confdoc.EscapePropertyValue(value)}}
		if _, isSet := properties.Lookup(setting.Name); isSet {
			edits, err = confdoc.EditsToSetProperty(at.File, text, setting.Name, value)
		}
		if len(edits) == 0 || strings.Contains(setting.Name, "{") {
			return nil, err
		}
		all = append(all, edits...)
	}
	return all, nil
}

// fieldEdits changes the finding's own field in JSON or YAML. A new field needs words that say where it belongs.
func fieldEdits(at location, step finding.FixStep) (edits []confdoc.Edit, err error) {
	text := at.file.Text
	docs, err := confdoc.ParseJSONOrYAML(at.File, text)
	if err != nil {
		return nil, err
	}
	for i, doc := range docs {
		doc.Root.Walk(func(path []string, field confdoc.Field) {
			enclosing, isOwn := strings.CutSuffix(at.Key, field.Key)
			switch {
			case !isOwn || field.Line != at.Line || field.Column != at.Column || field.Duplicate || edits != nil:
			case step.NewKey != "":
				edits, err = confdoc.EditsToRenameField(at.File, text, i, path, strings.TrimPrefix(step.NewKey, enclosing))
			case len(step.Properties) == 1 && step.Properties[0].Name == at.Key:
				edits, err = valueEdits(at, i, path, field.Value, fmt.Sprint(step.Properties[0].Value))
			}
		})
	}
	return edits, err
}

// valueEdits keeps a number or a boolean unquoted, which the schema of a resource may require.
func valueEdits(at location, doc int, path []string, old *confdoc.Node, value string) ([]confdoc.Edit, error) {
	edits, err := confdoc.EditsToSetField(at.File, at.file.Text, doc, path, value)
	isNumber, isBoolean := value != "" && strings.Trim(value, "-0123456789") == "", value == "true" || value == "false"
	if len(edits) == 1 && (isNumber && old.IsKind(confdoc.NumberNode) || isBoolean && old.IsKind(confdoc.BoolNode)) {
		edits[0].Text = value
	}
	return edits, err
}
