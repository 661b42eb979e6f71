package confdoc

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// EditsToAddField returns the edit that adds a field to a map of a JSON or YAML file. path ends with the new key, and value
// is anything that JSON can hold. The field goes before the map's last one, so that no other line needs a comma. The edit
// is verified by parsing the result.
func EditsToAddField(name string, b []byte, doc int, path []string, value any) ([]Edit, error) {
	t, parent, err := newTreeEditor(name, b, doc, path)
	if err != nil {
		return nil, err
	}
	key := path[len(path)-1]
	if len(parent.Fields) == 0 || parent.Field(key) != nil {
		return nil, &UnsafeEditError{name, t.fieldPath, "its map is empty, or has it already"}
	}
	added, values, err := t.literalsOf(value)
	if err != nil {
		return nil, &UnsafeEditError{name, t.fieldPath, err.Error()}
	}

	last := len(parent.Fields) - 1
	next := parent.Fields[last]
	at, before, afters := t.placeBefore(next)
	var literals []string
	for _, after := range afters {
		for _, value := range values {
			literals = append(literals, before+t.stringLiterals(key, b[t.ix.offset(next.Line, next.Column)])[0]+": "+value+after)
		}
	}
	return t.verifiedEdit(at, at, literals, func(target *Node) { target.Fields = slices.Insert(target.Fields, last, Field{Key: key, Value: added}) })
}

// literalsOf returns the node that a value must be parsed as, and its possible spellings.
func (t *treeEditor) literalsOf(value any) (*Node, []string, error) {
	if text, isString := value.(string); isString {
		// Kubernetes reads YAML 1.1, in which a bare on or no is a boolean.
		return &Node{Kind: StringNode, Value: text}, []string{quote(text)}, nil
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		return nil, nil, err
	}
	docs, err := ParseJSON(t.name, slices.Concat([]byte("["), encoded, []byte("]")))
	if err != nil {
		return nil, nil, err
	}
	return docs[0].Root.Items[0], []string{string(encoded)}, nil
}

// placeBefore returns where a field can go in front of next, the text before it, and the possible texts after it.
func (t *treeEditor) placeBefore(next Field) (at int, before string, afters []string) {
	lineStart, keyStart := t.ix.offset(next.Line, 1), t.ix.offset(next.Line, next.Column)
	indent := string(t.b[lineStart:keyStart])
	if sharesLine := strings.TrimSpace(indent) != ""; sharesLine {
		return keyStart, "", []string{", "}
	}
	line := next.Line
	for line > 1 && bytes.HasPrefix(t.b[t.ix.offset(line-1, 1):], []byte(indent+"#")) { // a comment stays with its field
		line--
	}
	ending := "\n"
	if bytes.HasSuffix(t.b[:lineStart], []byte("\r\n")) {
		ending = "\r\n"
	}
	return t.ix.offset(line, 1), indent, []string{ending, "," + ending} // JSON and YAML's flow style need the comma
}

// PathOfMap returns where docs have a map that was found in another parse of the same file. It reports false for one that
// they lack, as if it was embedded in a string, and for one that an alias repeats.
func PathOfMap(docs []Doc, wanted *Node) (doc int, path []string, isFound bool) {
	if !wanted.IsKind(MapNode) || len(wanted.Fields) == 0 {
		return 0, nil, false
	}
	isSameField := func(a, b Field) bool { return a.Key == b.Key && a.Line == b.Line && a.Column == b.Column }
	matches := 0
	for i, d := range docs {
		d.Root.Walk(func(fieldPath []string, f Field) {
			parent := fieldPath[:len(fieldPath)-1]
			if isSameField(f, wanted.Fields[0]) && slices.EqualFunc(nodeAt(d.Root, parent).fields(), wanted.Fields, isSameField) {
				doc, path, matches = i, parent, matches+1
			}
		})
	}
	return doc, path, matches == 1
}

func (n *Node) fields() []Field {
	if n == nil {
		return nil
	}
	return n.Fields
}

// NodeAt returns the value at a path of map keys and "[i]" for list items, or nil.
func (d Doc) NodeAt(path []string) *Node { return nodeAt(d.Root, path) }
