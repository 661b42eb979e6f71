package fix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Section is where a file has a connector's settings, or a resource. Unlike a line number, it outlasts edits.
type Section struct {
	doc  int
	path []string
}

// SectionOf returns the place of a map that the loader has found in the file. It reports false if the editor does not see
// that map, as in Terraform, a template or a string.
func (e Editor) SectionOf(node *confdoc.Node) (_ Section, isFound bool) {
	switch {
	case confdoc.IsTerraform(e.Bytes):
		return Section{}, false
	case e.properties != nil:
		isUnseen := func(field confdoc.Field) bool { return !e.hasPlainEntryOn(field.Line) }
		return Section{}, !slices.ContainsFunc(node.EffectiveFields(), isUnseen)
	}
	docs, err := confdoc.ParseJSONOrYAML(e.Name, e.Bytes)
	doc, path, isFound := confdoc.PathOfMap(docs, node)
	return Section{doc, path}, isFound && err == nil
}

// WithSetting returns the text in which a field of a section has a value, or false if that takes more than a certain edit.
// It does not replace a variable, whose value is kept in another place.
func (e Editor) WithSetting(section Section, field finding.FieldPath, value any) (_ []byte, isEdited bool) {
	editsOfSetting := e.settingEditsInTree
	if e.properties != nil {
		editsOfSetting = e.settingEditsInProperties
	}
	edits, isCertain := editsOfSetting(section, field, value)
	// Writing a masked value would destroy the secret in it.
	if !isCertain || value == nil || strings.Contains(fmt.Sprint(value), secret.Mask) {
		return nil, false
	}
	edited, err := confdoc.ApplyEdits(e.Bytes, edits)
	return edited, err == nil
}

func (e Editor) settingEditsInProperties(_ Section, field finding.FieldPath, value any) (_ []confdoc.Edit, isCertain bool) {
	key, text := field.String(), fmt.Sprint(value)
	old, isSet := e.properties.Lookup(key)
	if isSet && old.Value == text {
		return nil, true
	}
	edits, err := e.setProperty(key, text, false)
	return edits, err == nil && len(edits) > 0 && !hasVariable(old.Value)
}

func (e Editor) settingEditsInTree(section Section, field finding.FieldPath, value any) (edits []confdoc.Edit, isCertain bool) {
	docs, err := confdoc.ParseJSONOrYAML(e.Name, e.Bytes)
	if err != nil {
		return nil, false
	}
	path := slices.Concat(section.path, field)
	_, isMap := value.(map[string]any)
	switch old := docs[section.doc].NodeAt(path); {
	case old == nil:
		edits, err = confdoc.EditsToAddField(e.Name, e.Bytes, section.doc, path, value)
	case old.IsScalar() && old.Value == fmt.Sprint(value):
	case isMap, hasVariable(old.Value):
		return nil, false
	default:
		edits, err = e.valueEdits(section.doc, path, old, fmt.Sprint(value))
	}
	return edits, err == nil
}

func hasVariable(value string) bool {
	return strings.Contains(value, "${") || strings.Contains(value, "{{")
}
