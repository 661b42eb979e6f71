package fix

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Editor turns the steps of a fix into edits of one file. The diff in a report and --fix both use it, so that they agree.
type Editor struct {
	File
	properties *confdoc.Properties // nil for JSON and YAML
}

func NewEditor(file File) Editor {
	e := Editor{File: file}
	if confdoc.DetectFormat(file.Bytes) == confdoc.FormatProperties {
		e.properties, _ = confdoc.ParseProperties(file.Name, file.Bytes)
	}
	return e
}

// EditsOf returns the edits of a finding's first fix, or nil if one of its steps has no certain place in the file.
func (e Editor) EditsOf(f *finding.Finding) (all []confdoc.Edit) {
	if confdoc.IsTerraform(e.Bytes) {
		return nil
	}
	editsOfStep := e.fieldEdits
	if e.properties != nil {
		editsOfStep = e.propertyEdits
	}
	for _, step := range f.Fixes[0].Steps {
		edits, err := editsOfStep(f, step)
		// Writing a masked value would destroy the secret in it.
		if step.File != e.Name || err != nil || len(edits) == 0 || strings.Contains(fmt.Sprint(step.Properties), secret.Mask) {
			return nil
		}
		all = append(all, edits...)
	}
	return all
}

func (e Editor) propertyEdits(f *finding.Finding, step finding.FixStep) (all []confdoc.Edit, err error) {
	own, isSet := e.properties.Lookup(f.Subject.Key)
	_, isTaken := e.properties.Lookup(step.NewKey)
	isEffective := isSet && own.Line == f.Subject.Line
	switch {
	case f.Slug == slugs.DuplicateKey:
		return e.removeRepeat(f, own.Value)
	case isEffective && step.NewKey != "" && !isTaken:
		return e.editEntry(own, func(b []byte) ([]confdoc.Edit, error) {
			return confdoc.EditsToRenameProperty(e.Name, b, 1, step.NewKey)
		})
	case isEffective && step.Remove == own.Key:
		return e.remove(own)
	case !isEffective && !e.hasPlainEntryOn(f.Subject.Line):
		return nil, nil
	}
	for _, setting := range step.Properties {
		edits, err := e.setProperty(setting.Name, fmt.Sprint(setting.Value), f.Slug == slugs.CommentAfterValue)
		if len(edits) == 0 {
			return nil, err
		}
		all = append(all, edits...)
	}
	return all, nil
}

// hasPlainEntryOn is false if the parser sees other settings than the finding did, as in a template.
func (e Editor) hasPlainEntryOn(line int) bool {
	return slices.ContainsFunc(e.properties.Entries, func(entry confdoc.PropertyEntry) bool {
		return entry.Line == line && !entry.Duplicate && !strings.Contains(entry.Key, "{")
	})
}

func (e Editor) setProperty(key, value string, hasComment bool) ([]confdoc.Edit, error) {
	entry, isSet := e.properties.Lookup(key)
	if !isSet {
		return e.addProperty(key, value), nil
	}
	return e.editEntry(entry, func(b []byte) ([]confdoc.Edit, error) {
		if hasComment {
			if edits, err := confdoc.EditsToMoveTrailingComment(e.Name, b, 1, value); err == nil || entry.EndLine > entry.Line {
				return edits, err
			}
		}
		return confdoc.EditsToSetProperty(e.Name, b, key, value)
	})
}

func (e Editor) addProperty(key, value string) []confdoc.Edit {
	wouldContinueLastLine := bytes.HasSuffix(bytes.TrimRight(e.Bytes, "\r\n"), []byte(`\`))
	if wouldContinueLastLine || strings.Contains(key, "{") {
		return nil
	}
	line := key + " = " + confdoc.EscapePropertyValue(value) + e.lineEnding()
	if !bytes.HasSuffix(e.Bytes, []byte("\n")) {
		line = e.lineEnding() + line
	}
	return []confdoc.Edit{{File: e.Name, Start: len(e.Bytes), End: len(e.Bytes), Text: line}}
}

// removeRepeat removes the nearest earlier line with the finding's key, if that has the effective value.
func (e Editor) removeRepeat(f *finding.Finding, effective string) ([]confdoc.Edit, error) {
	for _, entry := range slices.Backward(e.properties.Entries) {
		if entry.Key != f.Subject.Key || entry.Line >= f.Subject.Line {
			continue
		}
		if entry.Value == effective {
			return e.remove(entry)
		}
		break
	}
	return nil, nil
}

func (e Editor) remove(entry confdoc.PropertyEntry) ([]confdoc.Edit, error) {
	return e.editEntry(entry, func(b []byte) ([]confdoc.Edit, error) { return confdoc.EditsToRemoveProperty(e.Name, b, 1) })
}

func (e Editor) lineEnding() string {
	if bytes.Contains(e.Bytes, []byte("\r\n")) {
		return "\r\n"
	}
	return "\n"
}

// editEntry edits the lines of one entry as if they were a file, because an edit is verified by parsing its whole file.
func (e Editor) editEntry(entry confdoc.PropertyEntry, edit func(lines []byte) ([]confdoc.Edit, error)) ([]confdoc.Edit, error) {
	end := min(entry.End+1, len(e.Bytes))
	if bytes.HasPrefix(e.Bytes[entry.End:], []byte("\r\n")) {
		end++
	}
	lines := e.Bytes[entry.Start:end]
	if isUnterminated := end == entry.End; isUnterminated { // an added line gets the file's line ending
		lines = slices.Concat(lines, []byte(e.lineEnding()))
	}
	edits, err := edit(lines)
	for i := range edits {
		edits[i].Start += entry.Start
		edits[i].End = min(edits[i].End+entry.Start, end)
	}
	return edits, err
}

// fieldEdits changes the finding's own field in JSON or YAML. A new field needs words that say where it belongs.
func (e Editor) fieldEdits(f *finding.Finding, step finding.FixStep) (edits []confdoc.Edit, err error) {
	at := f.Subject
	docs, err := confdoc.ParseJSONOrYAML(e.Name, e.Bytes)
	if err != nil {
		return nil, err
	}
	for i, doc := range docs {
		doc.Root.Walk(func(path []string, field confdoc.Field) {
			enclosing, isOwn := strings.CutSuffix(at.Key, field.Key)
			switch {
			case !isOwn || field.Line != at.Line || field.Column != at.Column || field.Duplicate || edits != nil:
			case step.NewKey != "":
				edits, err = confdoc.EditsToRenameField(e.Name, e.Bytes, i, path, strings.TrimPrefix(step.NewKey, enclosing))
			case len(step.Properties) == 1 && step.Properties[0].Name == at.Key:
				edits, err = e.valueEdits(i, path, field.Value, fmt.Sprint(step.Properties[0].Value))
			}
		})
	}
	return edits, err
}

// valueEdits keeps a number or a boolean unquoted, which the schema of a resource may require.
func (e Editor) valueEdits(doc int, path []string, old *confdoc.Node, value string) ([]confdoc.Edit, error) {
	edits, err := confdoc.EditsToSetField(e.Name, e.Bytes, doc, path, value)
	isNumber, isBoolean := value != "" && strings.Trim(value, "-0123456789") == "", value == "true" || value == "false"
	if len(edits) == 1 && (isNumber && old.IsKind(confdoc.NumberNode) || isBoolean && old.IsKind(confdoc.BoolNode)) {
		edits[0].Text = value
	}
	return edits, err
}
