package fix

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// editor returns the edits that fix finding f in file content b, or none if the fix is not safe.
type editor func(b []byte, f *finding.Finding) ([]confdoc.Edit, error)

// The automatic fixes, by finding slug. A fix is automatic only if the file shows beyond doubt what was intended and the setting cannot
// work without it. Choosing a number, enabling an unset feature and choosing between two values for one key are left to the user.
var (
	propertiesEditors = map[finding.Slug]editor{slugs.CommentAfterValue: moveTrailingComment,
		slugs.QuotedValue: setProperty, slugs.MalformedValue: setProperty,
		slugs.DuplicateKey: removeEqualDuplicate, slugs.MisspeltKey: renameProperty, slugs.RemovedKey: renameProperty,
		slugs.WrongPrefix: renameProperty}
	jsonOrYAMLEditors = map[finding.Slug]editor{slugs.QuotedValue: setField, slugs.MalformedValue: setField,
		slugs.MisspeltKey: renameField, slugs.RemovedKey: renameField, slugs.StrimziUnknownField: renameField}
)

func moveTrailingComment(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
	value, ok := suggestedValue(f)
	if !ok {
		return nil, nil
	}
	return confdoc.EditsToMoveTrailingComment(f.Subject.File, b, f.Subject.Line, value)
}

func setProperty(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
	value, ok := suggestedValue(f)
	p, _ := confdoc.ParseProperties(f.Subject.File, b)
	if e, there := p.Lookup(f.Subject.Key); !ok || !there || e.Line != f.Subject.Line || isGuess(f, e.Value, value) {
		return nil, nil // e.Line differs if a later line overrides the key
	}
	return confdoc.EditsToSetProperty(f.Subject.File, b, f.Subject.Key, value)
}

func removeEqualDuplicate(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
	p, _ := confdoc.ParseProperties(f.Subject.File, b)
	last, ok := p.Lookup(f.Subject.Key)
	i := -1 // index of the nearest earlier entry with the same key, which is the one to remove
	for at, e := range p.Entries {
		if e.Key == f.Subject.Key && e.Line < f.Subject.Line {
			i = at
		}
	}
	if !ok || i < 0 || p.Entries[i].Value != last.Value {
		return nil, nil
	}
	return confdoc.EditsToRemoveProperty(f.Subject.File, b, p.Entries[i].Line)
}

func renameProperty(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
	name, ok := suggestedKey(f)
	p, _ := confdoc.ParseProperties(f.Subject.File, b)
	e, there := p.Lookup(f.Subject.Key)
	inForce := there && e.Line == f.Subject.Line
	if _, taken := p.Lookup(name); !ok || taken || !inForce {
		return nil, nil
	}
	return confdoc.EditsToRenameProperty(f.Subject.File, b, e.Line, name)
}

// isGuess reports whether a fix changes more than the quoting or letter case of a value.
func isGuess(f *finding.Finding, before, after string) bool {
	before, after = strings.TrimSpace(before), strings.TrimSpace(after)
	switch f.Slug {
	case slugs.QuotedValue:
		return strings.TrimSpace(strings.NewReplacer(`"`, "", `'`, "").Replace(before)) != after
	case slugs.MalformedValue:
		return !strings.EqualFold(before, after)
	}
	return false
}

func setField(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
	value, ok := suggestedValue(f)
	doc, path, field := fieldAt(b, f)
	if !ok || field == nil || !field.Value.IsKind(confdoc.StringNode) || isGuess(f, field.Value.Value, value) {
		return nil, nil
	}
	return confdoc.EditsToSetField(f.Subject.File, b, doc, path, value)
}

func renameField(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
	name, ok := suggestedKey(f)
	doc, path, field := fieldAt(b, f)
	if !ok || field == nil || !strings.HasSuffix(f.Subject.Key, field.Key) || name == "" {
		return nil, nil
	}
	name = strings.TrimPrefix(name,
		strings.TrimSuffix(f.Subject.Key, field.Key)) // strip the path of the enclosing fields
	return confdoc.EditsToRenameField(f.Subject.File, b, doc, path, name)
}

func fieldAt(b []byte, f *finding.Finding) (doc int, path []string, field *confdoc.Field) {
	docs, err := confdoc.ParseJSONOrYAML(f.Subject.File, b)
	if err != nil {
		return 0, nil, nil // for example, an unrendered template
	}
	for i, d := range docs {
		d.Root.Walk(func(p []string, x confdoc.Field) {
			if field == nil && x.Line == f.Subject.Line && x.Column == f.Subject.Column && !x.Duplicate {
				doc, path, field = i, p, &x
			}
		})
	}
	return doc, path, field
}

func suggestedValue(f *finding.Finding) (string, bool) {
	if len(f.Fixes) == 0 || len(f.Fixes[0].Steps) == 0 || len(f.Fixes[0].Steps[0].Properties) != 1 {
		return "", false
	}
	value, ok := f.Fixes[0].Steps[0].Properties[0].Value.(string)
	return value, ok && !strings.Contains(value, secret.Mask) // writing a masked value would destroy the secret in it
}

// suggestedKey returns the corrected key name that the first fix of f proposes. There is none if the correction is ambiguous.
func suggestedKey(f *finding.Finding) (string, bool) {
	if len(f.Fixes) == 0 || len(f.Fixes[0].Steps) == 0 || f.Fixes[0].Steps[0].Rename == "" {
		return "", false
	}
	return f.Fixes[0].Steps[0].Rename, true
}

// countRenames counts the proposed renames by file and new key name. Several keys with the same new name make the rename ambiguous.
func countRenames(found []finding.Finding) map[string]int {
	out := map[string]int{}
	for i := range found {
		if name, ok := suggestedKey(&found[i]); ok {
			out[found[i].Subject.File+"\x00"+name]++
		}
	}
	return out
}

// maxVerifyBytes limits the total bytes parsed to verify edits; each finding's edits need a parse of the whole file. That allows about
// 1,600 findings in a 10 KB file. --fix handles the rest when it lints the file again.
const maxVerifyBytes = 16 << 20

// misplacedSecurityKeys returns the security settings that the user copied for another cluster without changing the alias prefix. Such a
// copy needs the other alias, so it must not be removed as a duplicate.
func misplacedSecurityKeys(found []finding.Finding) map[string]bool {
	out := map[string]bool{}
	for _, f := range found {
		if f.Slug != slugs.CredentialsOverwritten {
			continue
		}
		for _, s := range f.Subjects {
			out[s.File+"\x00"+s.Key] = true
		}
	}
	return out
}

// AttachSafeEdits returns a copy of found in which each finding that is safe to fix automatically has edits attached to
// its first fix. Only a fix that the guard finds harmless gets edits. The guard's warning, if any, precedes the advice.
func AttachSafeEdits(texts []File, found []finding.Finding, guard Guard) []finding.Finding {
	out := slices.Clone(found)
	files := make(map[string]*fileReview, len(texts))
	for _, t := range slices.Backward(texts) {
		files[t.Name] = &fileReview{File: t, guard: guard}
	}
	mixed, names := misplacedSecurityKeys(found), countRenames(found)
	for i := range out {
		f := &out[i]
		file := files[f.Subject.File]
		inMixedBlock := f.Slug == slugs.DuplicateKey && mixed[f.Subject.File+"\x00"+f.Subject.Key]
		hasEditor := propertiesEditors[f.Slug] != nil || jsonOrYAMLEditors[f.Slug] != nil
		if file == nil || inMixedBlock || len(f.Fixes) == 0 || !hasEditor {
			continue
		}
		name, _ := suggestedKey(f)
		file.review(f, names[f.Subject.File+"\x00"+name] > 1)
	}
	for _, file := range files {
		file.reviewTogether()
	}
	return out
}
