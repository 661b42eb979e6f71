package confdoc

import (
	"fmt"
	"slices"
	"strings"
)

type NodeKind int

// The node kinds. NullNode covers `null`, `~` and a key without a value.
const (
	NullNode NodeKind = iota
	StringNode
	NumberNode
	BoolNode
	MapNode
	ListNode
)

func (k NodeKind) String() string {
	return [...]string{"null", "string", "number", "boolean", "map", "list"}[k]
}

// Node is a JSON or YAML value with its position. Methods accept a nil receiver and treat it as an absent value.
type Node struct {
	Kind  NodeKind
	Value string // the decoded text of a string, number or boolean
	// Line and Column are the 1-based start position of the value; Column counts bytes.
	Line, Column int
	// Start and End are the byte offsets of a scalar, including quotes. End is 0 for block scalars and folded lines, which cannot be
	// edited.
	Start, End int
	Fields     []Field // entries of a map, in file order, including duplicates
	Items      []*Node // elements of a list
	Comment    string  // the YAML comment on the value's line, including the #
}

type Field struct {
	Key          string
	Line, Column int // 1-based position of the key; Column counts bytes
	Value        *Node
	Duplicate    bool // a later field has the same key and overrides this one
}

// Doc is one parsed document. A YAML or JSON file may contain several.
type Doc struct {
	File string
	Root *Node
}

type SyntaxError struct {
	File                 string
	Line, Column         int // 1-based; 0 if the error has no position
	Summary, Reason, Fix string
}

func (e *SyntaxError) Error() string {
	s := e.Summary + ": " + e.Reason + "; " + e.Fix
	if e.Line == 0 {
		return e.File + ": " + s
	}
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, s)
}

// Field returns the last field with the given key, or nil.
func (n *Node) Field(key string) *Field {
	if n == nil {
		return nil
	}
	for i := len(n.Fields) - 1; i >= 0; i-- {
		if n.Fields[i].Key == key {
			return &n.Fields[i]
		}
	}
	return nil
}

// AtPath returns the value reached by following the given map keys from n, or nil if a key is missing.
func (n *Node) AtPath(path ...string) *Node {
	for _, key := range path {
		f := n.Field(key)
		if f == nil {
			return nil
		}
		n = f.Value
	}
	return n
}

func (n *Node) ScalarText() string {
	if n == nil {
		return ""
	}
	return n.Value
}

func (n *Node) IsKind(k NodeKind) bool { return n != nil && n.Kind == k }

func (n *Node) IsScalar() bool {
	return n != nil && (n.Kind == StringNode || n.Kind == NumberNode || n.Kind == BoolNode)
}

func (n *Node) ListItems() []*Node {
	if n == nil {
		return nil
	}
	return n.Items
}

// EffectiveFields returns the fields in file order, omitting those overridden by a later duplicate.
func (n *Node) EffectiveFields() []Field {
	if n == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.Fields), func(f Field) bool { return f.Duplicate })
}

// Walk visits every field below n, parents first. path holds the keys leading to the field, and "[i]" for list items.
func (n *Node) Walk(visit func(path []string, f Field)) { n.walk(nil, visit) }

func (n *Node) walk(path []string, visit func([]string, Field)) {
	if n == nil {
		return
	}
	for _, f := range n.Fields {
		p := append(path[:len(path):len(path)], f.Key)
		visit(p, f)
		f.Value.walk(p, visit)
	}
	for i, item := range n.Items {
		item.walk(append(path[:len(path):len(path)], fmt.Sprintf("[%d]", i)), visit)
	}
}

func (n *Node) markDuplicates() {
	last := make(map[string]int, len(n.Fields))
	for i, f := range n.Fields {
		last[f.Key] = i
	}
	for i := range n.Fields {
		n.Fields[i].Duplicate = last[n.Fields[i].Key] != i
	}
}

// TopLevelObjects returns the top-level objects of docs, flattening JSON arrays and Kubernetes Lists (as printed by `kubectl get -o yaml`).
func TopLevelObjects(docs []Doc) []*Node {
	var out []*Node
	for _, d := range docs {
		out = append(out, flattenObjects(d.Root)...)
	}
	return out
}

func flattenObjects(n *Node) []*Node {
	switch {
	case n.IsKind(ListNode):
		var out []*Node
		for _, item := range n.Items {
			out = append(out, flattenObjects(item)...)
		}
		return out
	case n.IsKind(MapNode) && strings.HasSuffix(n.AtPath("kind").ScalarText(), "List") && n.AtPath("items").IsKind(ListNode):
		return flattenObjects(n.AtPath("items"))
	case n.IsKind(MapNode):
		return []*Node{n}
	}
	return nil
}

// ParseJSONOrYAML parses b as JSON or YAML, depending on its content. On error, it also returns the documents parsed so far.
func ParseJSONOrYAML(name string, b []byte) ([]Doc, error) {
	switch f := DetectFormat(b); f {
	case FormatJSON:
		return ParseJSON(name, b)
	case FormatYAML:
		return ParseYAML(name, b)
	default:
		return nil, &SyntaxError{File: name, Summary: "neither JSON nor YAML", Reason: "the content looks like " + f.String(),
			Fix: "pass a connector JSON file or a Kubernetes resource"}
	}
}
