package confdoc

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode"
)

// maxDepth limits the nesting of documents, so that the recursive parsers cannot overflow the stack.
const maxDepth = 500

// ParseJSON parses one or more concatenated JSON values. Duplicate keys are kept, with their positions.
func ParseJSON(name string, text []byte) ([]Doc, error) {
	r := &jsonReader{name: name, b: text, dec: json.NewDecoder(bytes.NewReader(text)), ix: newLineIndex(text)}
	r.dec.UseNumber()
	var out []Doc
	for {
		at := r.nextTokenOffset()
		t, err := r.dec.Token()
		if err == io.EOF {
			return out, nil
		}
		if err != nil {
			return out, withoutSecretText(r.fail(err), text)
		}
		n, err := r.value(t, at, 0)
		if err != nil {
			return out, withoutSecretText(err, text)
		}
		out = append(out, Doc{File: name, Root: n})
	}
}

type jsonReader struct {
	name string
	b    []byte
	dec  *json.Decoder
	ix   lineIndex
}

func (r *jsonReader) nextTokenOffset() int {
	i := int(r.dec.InputOffset())
	for i < len(r.b) && bytes.IndexByte([]byte(" \t\r\n,:"), r.b[i]) >= 0 {
		i++
	}
	return i
}

// fail converts an error of the JSON decoder into a *SyntaxError with a line and column.
func (r *jsonReader) fail(err error) error {
	e := &SyntaxError{File: r.name, Summary: "invalid JSON", Reason: err.Error(), Fix: "correct the syntax here"}
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		e.Line, e.Column = r.ix.position(len(r.b))
		e.Reason, e.Fix = "unexpected end of input", "pass the complete file"
	default: // point at the next token; json.SyntaxError.Offset is unusable because it omits the bytes that Decoder.Token consumed
		e.Line, e.Column = r.ix.position(min(r.nextTokenOffset(), len(r.b)))
		if startsWithBareWord(r.b[min(r.nextTokenOffset(), len(r.b)):]) {
			e.Reason = "this text is not in double quotes"
			e.Fix = "put it in double quotes; if it is a placeholder, replace it with its value"
		}
	}
	return e
}

// startsWithBareWord reports whether b starts with a word that is not one of JSON's literals.
func startsWithBareWord(b []byte) bool {
	word := string(b[:len(b)-len(bytes.TrimLeftFunc(b, unicode.IsLetter))])
	return word != "" && word != "true" && word != "false" && word != "null"
}

// value parses the JSON value whose first token is t, which starts at byte offset at.
func (r *jsonReader) value(t json.Token, at, depth int) (*Node, error) {
	n := &Node{Start: at, End: int(r.dec.InputOffset())}
	n.Line, n.Column = r.ix.position(at)
	switch t := t.(type) {
	case nil:
		n.Kind = NullNode
	case bool:
		n.Kind, n.Value = BoolNode, fmt.Sprint(t)
	case json.Number:
		n.Kind, n.Value = NumberNode, t.String()
	case string:
		n.Kind, n.Value = StringNode, t
	case json.Delim:
		if depth >= maxDepth {
			return nil, &SyntaxError{File: r.name, Line: n.Line, Column: n.Column, Summary: "invalid JSON",
				Reason: fmt.Sprintf("it is nested more than %d levels deep", maxDepth), Fix: "pass a configuration file"}
		}
		n.Kind, n.End = ListNode, 0
		if t == '{' {
			n.Kind = MapNode
		}
		if err := r.parseChildren(n, depth); err != nil {
			return nil, err
		}
	}
	return n, nil
}

func (r *jsonReader) parseChildren(n *Node, depth int) error {
	for { // after Decoder.More, the end of the input would look like any other syntax error
		at := r.nextTokenOffset()
		t, err := r.dec.Token()
		if err != nil {
			return r.fail(err)
		}
		if t == json.Delim('}') || t == json.Delim(']') {
			n.markDuplicates()
			return nil
		}
		var key *Field
		if n.Kind == MapNode {
			name, ok := t.(string)
			if !ok {
				return r.fail(errors.New("a key must be a string"))
			}
			key = &Field{Key: name}
			key.Line, key.Column = r.ix.position(at)
			at = r.nextTokenOffset()
			if t, err = r.dec.Token(); err != nil {
				return r.fail(err)
			}
		}
		v, err := r.value(t, at, depth+1)
		if err != nil {
			return err
		}
		if key == nil {
			n.Items = append(n.Items, v)
			continue
		}
		key.Value = v
		n.Fields = append(n.Fields, *key)
	}
}
