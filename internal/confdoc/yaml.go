package confdoc

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// maxNodes limits the number of nodes after YAML aliases are expanded.
const maxNodes = 1_000_000

// ParseYAML parses the non-empty YAML documents in text. Aliases and merge keys are expanded; duplicate keys are kept, with their positions.
func ParseYAML(name string, text []byte) ([]Doc, error) {
	r := &yamlReader{name: name, b: text, ix: newLineIndex(text), expanding: map[*yaml.Node]bool{}}
	if err := r.checkNotTemplate(); err != nil {
		return nil, err
	}
	dec := yaml.NewDecoder(bytes.NewReader(text))
	var out []Doc
	for {
		var d yaml.Node
		err := decode(dec, &d)
		if err == io.EOF {
			return out, nil
		}
		if err != nil {
			return out, withoutSecretText(r.fail(err), text)
		}
		if len(d.Content) == 0 {
			continue
		}
		n, err := r.node(d.Content[0], 0)
		if err != nil {
			return out, withoutSecretText(err, text)
		}
		if n.Kind != NullNode {
			out = append(out, Doc{File: name, Root: n})
		}
	}
}

// decode decodes the next YAML document, converting a panic in the YAML library into an error.
func decode(dec *yaml.Decoder, into *yaml.Node) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("yaml: %v", p)
		}
	}()
	return dec.Decode(into)
}

type yamlReader struct {
	name  string
	b     []byte
	ix    lineIndex
	nodes int
	// last is the position of the previous node. offsetOf continues from it, so that a long line is scanned only once.
	last      struct{ line, column, offset int }
	expanding map[*yaml.Node]bool // aliases being expanded, for cycle detection
}

// templatePlaceholder matches an unrendered Helm or Jinja placeholder at the start of a line or value.
var templatePlaceholder = lazy.MustCompile(`(?m)^[ \t]*(?:- +)?(?:[\w.$/"'-]+:[ \t]+)?(\{\{|\{%)`)

func (r *yamlReader) checkNotTemplate() error {
	m := templatePlaceholder.FindSubmatchIndex(r.b)
	if m == nil {
		return nil
	}
	line, col := r.ix.position(m[2])
	return &SyntaxError{File: r.name, Line: line, Column: col, Summary: "the file is a template, not YAML",
		Reason: "it has a placeholder here that is filled in later",
		Fix:    "render it first (for example with helm template), and pass the result"}
}

var (
	yamlLine = lazy.MustCompile(`^yaml: line (\d+): (.*)`)
	// parserError matches the YAML library's errors whose line numbers count from 0. Its other errors count from 1.
	parserError   = lazy.MustCompile(`^did not find expected (?:key|node content|',' or|'-' indicator|<|'<)|^found (?:undefined tag handle|duplicate %|incompatible)`)
	unknownAnchor = lazy.MustCompile(`unknown anchor '([^']*)'`)
)

// fail converts an error of the YAML library into a *SyntaxError, with a line and column if they can be found.
func (r *yamlReader) fail(err error) error {
	e := &SyntaxError{File: r.name, Summary: "invalid YAML", Reason: strings.TrimPrefix(err.Error(), "yaml: "),
		Fix: "correct the syntax here"}
	off := -1
	if m := yamlLine.FindStringSubmatch(err.Error()); m != nil {
		e.Reason = m[2]
		line, _ := strconv.Atoi(m[1])
		if parserError.MatchString(m[2]) {
			line++
		}
		off = r.ix.lineStart(min(max(line, 1), r.ix.lines()))
		for off < len(r.b) && isSpace(r.b[off]) {
			off++
		}
	} else if m := unknownAnchor.FindStringSubmatch(err.Error()); m != nil {
		off = bytes.Index(r.b, []byte("*"+m[1]))
		e.Reason = "unknown anchor referenced" // without its name: an unquoted password that starts with * is read as one
	}
	if off >= 0 {
		e.Line, e.Column = r.ix.position(off)
		if line := r.b[r.ix.lineStart(e.Line):]; bytes.IndexByte(line[:len(line)-len(bytes.TrimLeft(line, " \t"))], '\t') >= 0 {
			e.Reason, e.Fix = "the line is indented with a tab, which YAML does not allow", "indent with spaces"
		}
	}
	return e
}

// offsetOf converts the YAML library's line and column (counted in characters) to a byte offset.
func (r *yamlReader) offsetOf(n *yaml.Node) int {
	if n.Line < 1 || n.Line > r.ix.lines() {
		return 0
	}
	at := &r.last
	if at.line != n.Line || at.column > n.Column {
		at.line, at.column, at.offset = n.Line, 1, r.ix.lineStart(n.Line)
	}
	for ; at.column < n.Column && at.offset < len(r.b); at.column++ {
		_, size := utf8.DecodeRune(r.b[at.offset:])
		at.offset += size
	}
	return at.offset
}

// node converts a node of the YAML library into a Node, expanding aliases.
func (r *yamlReader) node(y *yaml.Node, depth int) (*Node, error) {
	at := r.offsetOf(y)
	n := &Node{Start: at, Comment: y.LineComment}
	n.Line, n.Column = r.ix.position(at)
	if r.nodes++; r.nodes > maxNodes || depth > maxDepth {
		return nil, &SyntaxError{File: r.name, Line: n.Line, Column: n.Column, Summary: "invalid YAML",
			Reason: fmt.Sprintf("it expands to more than %d values or is nested more than %d levels deep", maxNodes, maxDepth),
			Fix:    "pass a configuration file"}
	}
	switch y.Kind {
	case yaml.AliasNode:
		if y.Alias == nil || r.expanding[y.Alias] {
			return nil, &SyntaxError{File: r.name, Line: n.Line, Column: n.Column, Summary: "invalid YAML",
				Reason: "the alias *" + y.Value + " contains itself", Fix: "write out the value instead of the alias"}
		}
		r.expanding[y.Alias] = true
		v, err := r.node(y.Alias, depth+1)
		delete(r.expanding, y.Alias)
		return v, err
	case yaml.ScalarNode:
		r.scalar(n, y)
	case yaml.SequenceNode:
		n.Kind = ListNode
		for _, c := range y.Content {
			item, err := r.node(c, depth+1)
			if err != nil {
				return nil, err
			}
			n.Items = append(n.Items, item)
		}
	case yaml.MappingNode:
		n.Kind = MapNode
		return n, r.fields(n, y, depth)
	}
	return n, nil
}

// scalar sets the kind, value and end offset of n from the YAML scalar y.
func (r *yamlReader) scalar(n *Node, y *yaml.Node) {
	n.Value = y.Value
	switch y.ShortTag() {
	case "!!null":
		n.Kind, n.Value = NullNode, ""
	case "!!bool":
		n.Kind = BoolNode
	case "!!int", "!!float":
		n.Kind = NumberNode
	default:
		n.Kind = StringNode
	}
	n.End = r.scalarEnd(n.Start, y)
}

// scalarEnd returns the end offset of a single-line scalar, or 0 for any other scalar.
func (r *yamlReader) scalarEnd(at int, y *yaml.Node) int {
	begins := func(text string) bool { return text != "" && bytes.HasPrefix(r.b[at:], []byte(text)) }
	switch style := y.Style &^ yaml.TaggedStyle; {
	case style == yaml.DoubleQuotedStyle && begins(`"`), style == yaml.SingleQuotedStyle && begins(`'`):
		return quoteEnd(r.b, at)
	case style == 0 && begins(y.Value):
		return at + len(y.Value)
	}
	return 0
}

// fields adds the entries of the YAML map y to n, including those that it inherits through a merge key (<<).
func (r *yamlReader) fields(n *Node, y *yaml.Node, depth int) error {
	var merged []Field
	for i := 0; i+1 < len(y.Content); i += 2 {
		k := y.Content[i]
		v, err := r.node(y.Content[i+1], depth+1)
		if err != nil {
			return err
		}
		if k.Kind == yaml.ScalarNode && k.ShortTag() == "!!merge" {
			for _, m := range append([]*Node{v}, v.Items...) {
				merged = append(merged, m.Fields...)
			}
			continue
		}
		key := k.Value
		if k.Kind == yaml.AliasNode && k.Alias != nil {
			key = k.Alias.Value
		}
		f := Field{Key: key, Value: v}
		f.Line, f.Column = r.ix.position(r.offsetOf(k))
		n.Fields = append(n.Fields, f)
	}
	for _, m := range merged { // the map's own keys take precedence, then those of the first merged map
		if n.Field(m.Key) == nil {
			n.Fields = append(n.Fields, m)
		}
	}
	n.markDuplicates()
	return nil
}
