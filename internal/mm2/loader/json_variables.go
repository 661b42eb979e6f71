package loader

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// bareVariable matches a word with ${NAME}, $NAME or a placeholder that was masked in an enclosing file.
var bareVariable = lazy.MustCompile(`^[\w.-]*(?:(?:\$\{[^{}\n]+\}|\$[A-Z][A-Z0-9_]{2,}|(?:` + maskChar + `){2,})[\w.-]*)+`)

// parseJSON parses JSON in spite of the variables outside its strings, and returns their offsets. An object to which a variable may add
// settings gets a field that says so.
func (t *Template) parseJSON(name string, b []byte) (docs []confdoc.Doc, variables []int, err error) {
	text, variables, extended := maskVariables(b)
	docs, err = confdoc.ParseJSON(name, text)
	var mark func(n *confdoc.Node)
	mark = func(n *confdoc.Node) {
		for _, f := range n.Fields {
			mark(f.Value)
		}
		for _, item := range n.Items {
			mark(item)
		}
		switch {
		case !extended[n.Start]:
		case n.IsKind(confdoc.MapNode):
			value := &confdoc.Node{Kind: confdoc.StringNode, Value: confdoc.TerraformExpression, Line: n.Line, Column: n.Column}
			n.Fields = append(n.Fields, confdoc.Field{Key: confdoc.TerraformExpression, Line: n.Line, Column: n.Column, Value: value})
		default: // a list may get further connectors
			t.inserts = append(t.inserts, insertionPoint{})
		}
	}
	for _, d := range docs {
		mark(d.Root)
	}
	return docs, variables, err
}

// maskVariables keeps all positions. A variable in the place of a key or value becomes a masked string. Any other becomes spaces, and
// extended has the offset of the object or list around it.
func maskVariables(b []byte) (text []byte, marks []int, extended map[int]bool) {
	if !bytes.Contains(b, []byte("$")) && !bytes.Contains(b, []byte(maskChar)) {
		return b, nil, nil
	}
	text, extended = bytes.Clone(b), map[int]bool{}
	var open []int
	previous := -1 // the last byte before i that is no space
	for i := 0; i < len(text); i++ {
		if isJSONSpace(text[i]) {
			continue
		}
		isAfter := func(chars string) bool { return previous >= 0 && strings.IndexByte(chars, text[previous]) >= 0 }
		isMidWord := previous == i-1 && !isAfter(`{[]},:"`)
		switch c := text[i]; {
		case c == '"':
			i = stringEnd(text, i)
		case c == '{', c == '[':
			open = append(open, i)
		case len(open) == 0:
		case c == '}', c == ']':
			open = open[:len(open)-1]
		case !isMidWord && c != ',' && c != ':':
			word := bareVariable.Find(text[i:])
			next := bytes.TrimLeft(text[i+len(word):], " \t\r\n")
			switch {
			case len(word) == 0:
			case isAfter(":") || bytes.HasPrefix(next, []byte(":")):
				copy(word, `"`+strings.Repeat(maskChar, (len(word)-2)/len(maskChar))+"_")
				word[len(word)-1] = '"'
				marks, i = append(marks, i), i+len(word)-1
			default:
				copy(word, blank(word))
				if isLast := len(next) > 0 && strings.IndexByte(",}]", next[0]) >= 0; isLast && isAfter(",") {
					text[previous] = ' '
				} else if isLast && next[0] == ',' && isAfter("{[") {
					next[0] = ' '
				}
				marks, extended[open[len(open)-1]] = append(marks, i), true
				continue
			}
		}
		previous = min(i, len(text)-1)
	}
	return text, marks, extended
}

func isJSONSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' || c == '\n' }

// stringEnd returns the offset of the quote that closes the JSON string at start, or that of the line's end.
func stringEnd(text []byte, start int) int {
	i := start + 1
	for ; i < len(text) && text[i] != '"' && text[i] != '\n'; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return i
}
