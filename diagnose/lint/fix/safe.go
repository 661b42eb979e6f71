package fix

import (
	"bytes"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// editor returns the edits that fix finding f in a file, or none if the fix is not safe.
type editor[F any] func(file F, f *finding.Finding) ([]confdoc.Edit, error)

// The editors of each file format. finding.LintRuleOf says which edit a finding gets.
var (
	propertiesEditors = map[finding.AutoEdit]editor[propertiesFile]{
		finding.RenameKey:       renameProperty,
		finding.Unquote:         setPropertyIf(equalButForQuotes),
		finding.CorrectCase:     setPropertyIf(equalButForCase),
		finding.TrimSpace:       setPropertyIf(equalButForSpace),
		finding.MoveComment:     moveTrailingComment,
		finding.RemoveDuplicate: removeEqualDuplicate,
	}
	jsonOrYAMLEditors = map[finding.AutoEdit]editor[[]byte]{
		finding.RenameKey:   renameField,
		finding.Unquote:     setFieldIf(equalButForQuotes),
		finding.CorrectCase: setFieldIf(equalButForCase),
	}
)

type propertiesFile struct {
	*confdoc.Properties
	bytes []byte
}

// entryOf returns the entry that a finding is about. It is not effective if a later line overrides the key.
func (p propertiesFile) entryOf(f *finding.Finding) (e confdoc.PropertyEntry, isEffective bool) {
	e, ok := p.Lookup(f.Subject.Key)
	return e, ok && e.Line == f.Subject.Line
}

// editEntry edits the lines of one entry as if they were a file, because an edit is verified by parsing its whole file.
func (p propertiesFile) editEntry(e confdoc.PropertyEntry, edit func(lines []byte) ([]confdoc.Edit, error)) ([]confdoc.Edit, error) {
	end := min(e.End+1, len(p.bytes))
	if bytes.HasPrefix(p.bytes[e.End:], []byte("\r\n")) {
		end++
	}
	lines := p.bytes[e.Start:end]
	if isUnterminated := end == e.End; isUnterminated && bytes.Contains(p.bytes, []byte("\r\n")) {
		lines = slices.Concat(lines, []byte("\r\n")) // an added line gets the file's line ending
	}
	edits, err := edit(lines)
	for i := range edits {
		edits[i].Start += e.Start
		edits[i].End += e.Start
	}
	return edits, err
}

func moveTrailingComment(p propertiesFile, f *finding.Finding) ([]confdoc.Edit, error) {
	value, ok := suggestedValue(f)
	e, isEffective := p.entryOf(f)
	if !ok || !isEffective {
		return nil, nil
	}
	return p.editEntry(e, func(b []byte) ([]confdoc.Edit, error) { return confdoc.EditsToMoveTrailingComment(p.Name, b, 1, value) })
}

func setPropertyIf(isCertain func(before, after string) bool) editor[propertiesFile] {
	return func(p propertiesFile, f *finding.Finding) ([]confdoc.Edit, error) {
		value, ok := suggestedValue(f)
		e, isEffective := p.entryOf(f)
		if !ok || !isEffective || !isCertain(e.Value, value) {
			return nil, nil
		}
		return p.editEntry(e, func(b []byte) ([]confdoc.Edit, error) { return confdoc.EditsToSetProperty(p.Name, b, e.Key, value) })
	}
}

func removeEqualDuplicate(p propertiesFile, f *finding.Finding) ([]confdoc.Edit, error) {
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
	return p.editEntry(p.Entries[i], func(b []byte) ([]confdoc.Edit, error) { return confdoc.EditsToRemoveProperty(p.Name, b, 1) })
}

func renameProperty(p propertiesFile, f *finding.Finding) ([]confdoc.Edit, error) {
	name, ok := suggestedKey(f)
	e, isEffective := p.entryOf(f)
	if _, isTaken := p.Lookup(name); !ok || isTaken || !isEffective {
		return nil, nil
	}
	return p.editEntry(e, func(b []byte) ([]confdoc.Edit, error) { return confdoc.EditsToRenameProperty(p.Name, b, 1, name) })
}

func equalButForQuotes(before, after string) bool {
	return strings.TrimSpace(strings.NewReplacer(`"`, "", `'`, "").Replace(before)) == strings.TrimSpace(after)
}

func equalButForSpace(before, after string) bool { return strings.TrimSpace(before) == after }

func equalButForCase(before, after string) bool {
	return strings.EqualFold(strings.TrimSpace(before), strings.TrimSpace(after))
}

func setFieldIf(isCertain func(before, after string) bool) editor[[]byte] {
	return func(b []byte, f *finding.Finding) ([]confdoc.Edit, error) {
		value, ok := suggestedValue(f)
		doc, path, field := fieldAt(b, f)
		if !ok || field == nil || !field.Value.IsKind(confdoc.StringNode) || !isCertain(field.Value.Value, value) {
			return nil, nil
		}
		return confdoc.EditsToSetField(f.Subject.File, b, doc, path, value)
	}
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

// These limit the work for one file. --fix handles the rest when it lints the file again.
const (
	// maxVerifyBytes limits the bytes of JSON or YAML that are parsed to verify edits; each needs a parse of the whole file.
	maxVerifyBytes = 2 << 20
	maxEdits       = 1600
)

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
// its first fix. Only a fix that its trial and the guard find harmless gets edits. A correction's side effects precede the advice.
func AttachSafeEdits(texts []File, found []finding.Finding, guard Guard) []finding.Finding {
	out := slices.Clone(found)
	files := make(map[string]*fileReview, len(texts))
	for _, t := range slices.Backward(texts) {
		files[t.Name] = newFileReview(t, guard)
	}
	mixed, names := misplacedSecurityKeys(found), countRenames(found)
	for i := range out {
		f := &out[i]
		file := files[f.Subject.File]
		inMixedBlock := f.Slug == slugs.DuplicateKey && mixed[f.Subject.File+"\x00"+f.Subject.Key]
		rule := finding.LintRuleOf(f.Slug)
		hasEditor := rule.PropertiesEdit != finding.NoEdit || rule.JSONOrYAMLEdit != finding.NoEdit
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
