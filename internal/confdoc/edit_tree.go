package confdoc

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// EditsToSetField returns the edit that sets an existing JSON or YAML field to a string, or no edit if it has that value already. doc is the
// document index, and path holds map keys and "[i]" for list items. The edit is verified by parsing the result.
func EditsToSetField(name string, b []byte, doc int, path []string, value string) ([]Edit, error) {
	t, parent, err := newTreeEditor(name, b, doc, path)
	if err != nil {
		return nil, err
	}
	at := indexOfEffectiveField(parent, path)
	if at < 0 || parent.Fields[at].Value.End == 0 {
		return nil, &UnsafeEditError{name, t.fieldPath, "it has no single-line value"}
	}
	old := parent.Fields[at].Value
	if old.Kind == StringNode && old.Value == value {
		return nil, nil
	}
	literals := t.stringLiterals(value, b[old.Start])
	return t.verifiedEdit(old.Start, old.End, literals, func(target *Node) { target.Fields[at].Value = &Node{Kind: StringNode, Value: value} })
}

// EditsToRenameField returns the edit that changes only the key of a JSON or YAML field. It fails if the new key already exists.
func EditsToRenameField(name string, b []byte, doc int, path []string, key string) ([]Edit, error) {
	t, parent, err := newTreeEditor(name, b, doc, path)
	if err != nil {
		return nil, err
	}
	at := indexOfEffectiveField(parent, path)
	if at < 0 {
		return nil, nil
	}
	if parent.Field(key) != nil {
		return nil, &UnsafeEditError{name, t.fieldPath, key + " is already set"}
	}
	f := parent.Fields[at]
	start := t.ix.offset(f.Line, f.Column)
	end := start + len(f.Key)
	if q := t.b[start]; q == '"' || q == '\'' {
		end = quoteEnd(t.b, start)
	}
	return t.verifiedEdit(start, end, t.stringLiterals(key, t.b[start]), func(target *Node) {
		target.Fields[at].Key = key
		target.markDuplicates()
	})
}

// indexOfEffectiveField returns the index in parent.Fields of the field whose key is the last element of path, or -1.
// It skips fields that a later duplicate overrides.
func indexOfEffectiveField(parent *Node, path []string) int {
	return slices.IndexFunc(parent.Fields, func(x Field) bool { return x.Key == path[len(path)-1] && !x.Duplicate })
}

// treeEditor is a JSON or YAML file being edited.
type treeEditor struct {
	name      string
	json      bool
	b         []byte
	ix        lineIndex
	doc       int
	path      []string // path of the map being changed
	fieldPath string
}

func newTreeEditor(name string, b []byte, doc int, path []string) (*treeEditor, *Node, error) {
	docs, err := ParseJSONOrYAML(name, b)
	if err != nil {
		return nil, nil, &UnsafeEditError{name, "the file", err.Error()}
	}
	t := &treeEditor{name: name, json: DetectFormat(b) == FormatJSON, b: b,
		ix: newLineIndex(b), doc: doc, fieldPath: strings.Join(path, ".")}
	if doc < 0 || doc >= len(docs) || len(path) == 0 {
		return nil, nil, &UnsafeEditError{name, t.fieldPath, "there is no such document"}
	}
	t.path = path[:len(path)-1]
	parent := nodeAt(docs[doc].Root, t.path)
	if !parent.IsKind(MapNode) {
		return nil, nil, &UnsafeEditError{name, t.fieldPath, "its parent is missing or is not a map"}
	}
	return t, parent, nil
}

func nodeAt(n *Node, path []string) *Node {
	for _, key := range path {
		if n.IsKind(ListNode) {
			i, err := strconv.Atoi(strings.Trim(key, "[]"))
			if err != nil || i < 0 || i >= len(n.Items) {
				return nil
			}
			n = n.Items[i]
			continue
		}
		n = n.AtPath(key)
	}
	return n
}

// stringLiterals returns the possible spellings of the string s (unquoted, single-quoted, double-quoted). The one in the existing quote style
// comes first.
func (t *treeEditor) stringLiterals(s string, style byte) []string {
	needsEscapes := strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
	switch {
	case t.json, style == '"', needsEscapes:
		return []string{quote(s)}
	case style == '\'':
		return []string{"'" + strings.ReplaceAll(s, "'", "''") + "'", quote(s)}
	}
	return []string{s, quote(s)}
}

// quote returns s as a JSON string, which is also valid YAML.
func quote(s string) string {
	var w bytes.Buffer
	enc := json.NewEncoder(&w)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(s); err != nil {
		return `""` // encoding a string cannot fail; if it did, verifiedEdit would reject this result
	}
	return strings.NewReplacer("\u0085", `\u0085`, "\ufeff", `\ufeff`, "\u007f",
		`\u007f`).Replace(strings.TrimSuffix(w.String(), "\n"))
}

// quoteEnd returns the offset after the quote that closes the one at start, or 0 if the line ends first.
func quoteEnd(b []byte, start int) int {
	for i := start + 1; i < len(b) && b[i] != '\n' && b[i] != '\r'; i++ {
		switch {
		case b[start] == '"' && b[i] == '\\':
			i++
		case b[i] == b[start] && b[start] == '\'' && i+1 < len(b) && b[i+1] == '\'':
			i++
		case b[i] == b[start]:
			return i + 1
		}
	}
	return 0
}

// verifiedEdit returns an edit that replaces bytes [start, end) with the first of the literals for which the result parses as expected.
// The expected result is built by calling the change function on a parsed copy of the file.
func (t *treeEditor) verifiedEdit(start, end int, literals []string, change func(*Node)) ([]Edit, error) {
	docs, err := ParseJSONOrYAML(t.name, t.b) // parse again to get a copy that can be modified
	if err != nil {
		return nil, err
	}
	change(nodeAt(docs[t.doc].Root, t.path))
	want := docs
	for _, literal := range literals {
		e := Edit{t.name, start, max(start, end), literal}
		out, err := ApplyEdits(t.b, []Edit{e})
		if err != nil {
			return nil, err
		}
		if docs, err := ParseJSONOrYAML(t.name, out); err == nil && slices.EqualFunc(want, docs, sameDoc) &&
			DetectFormat(out) == DetectFormat(t.b) {
			return []Edit{e}, nil
		}
	}
	return nil, &UnsafeEditError{t.name, t.fieldPath,
		"the surrounding lines leave no room for it, or are shared with other parts of the file"}
}

func sameDoc(a, b Doc) bool { return sameContent(a.Root, b.Root) }

func sameContent(a, b *Node) bool {
	sameField := func(x, y Field) bool { return x.Key == y.Key && sameContent(x.Value, y.Value) }
	return a.Kind == b.Kind && a.Value == b.Value &&
		slices.EqualFunc(a.Items, b.Items, sameContent) && slices.EqualFunc(a.Fields, b.Fields, sameField)
}
