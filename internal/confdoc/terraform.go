package confdoc

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// TerraformExpression is the placeholder for a value that Terraform computes. A map inside an expression, such as
// merge(local.common, {...}), also gets an extra field with this key, to show that the computed map may have more
// fields.
const TerraformExpression = "${expression}"

const maxTerraformDepth = 100

var (
	terraformHead      = lazy.MustCompile(`(?m)^[ \t]*(?:resource|module|locals|data|variable|terraform|provider)\b[^=\n]*\{`)
	terraformWord      = lazy.MustCompile(`^[\w.-]+`)
	terraformNumber    = lazy.MustCompile(`^-?\d+$`)
	terraformHeredoc   = lazy.MustCompile(`^<<([-~]?)"?([A-Za-z_]\w*)"?[ \t\r]*\n`)
	terraformLoop      = lazy.MustCompile(`^[\[{]\s*for\s+\w`)
	terraformUnescaper = strings.NewReplacer(`\"`, `"`, `\\`, `\`, "$${", "${")
)

func IsTerraform(b []byte) bool { return terraformHead.Match(b) }

// ParseTerraform parses the blocks, maps, lists and literals of a Terraform file, and skips what it does not understand. A block becomes a
// field named after its type. Nothing is evaluated: a reference becomes a placeholder such as ${var.name}, anything else TerraformExpression.
func ParseTerraform(name string, b []byte) []Doc {
	p := &terraformParser{text: b, lines: newLineIndex(b)}
	root := &Node{Kind: MapNode, Line: 1, Column: 1}
	for p.at < len(b) {
		p.fields(root)
	}
	return []Doc{{File: name, Root: root}}
}

type terraformParser struct {
	text      []byte
	lines     lineIndex
	at, depth int
	// secretFragments is set once a line break has cut a string. The rest of a secret would be read as attributes.
	secretFragments map[int]int
}

func (p *terraformParser) rest() []byte { return p.text[p.at:] }

// isAt reports whether the next byte is one of chars. The end of the file counts as a line break.
func (p *terraformParser) isAt(chars string) bool {
	if p.at == len(p.text) {
		return strings.Contains(chars, "\n")
	}
	return strings.IndexByte(chars, p.text[p.at]) >= 0
}

func (p *terraformParser) advance(n int) { p.at = min(p.at+n, len(p.text)) }

// skipTo moves to the next occurrence of s, or to the end of the file.
func (p *terraformParser) skipTo(s string) {
	before, _, _ := bytes.Cut(p.rest(), []byte(s))
	p.advance(len(before))
}

// skip moves past comments, spaces and any of chars.
func (p *terraformParser) skip(chars string) {
	for p.at < len(p.text) {
		switch {
		case p.isAt(" \t\r"), p.isAt(chars):
			p.advance(1)
		case p.isAt("#"), bytes.HasPrefix(p.rest(), []byte("//")):
			p.skipTo("\n")
		case bytes.HasPrefix(p.rest(), []byte("/*")):
			p.skipTo("*/")
			p.advance(2)
		default:
			return
		}
	}
}

// entries calls read for each entry of a map or list, and moves past the closing bracket.
func (p *terraformParser) entries(read func()) {
	for p.skip(",\n"); p.at < len(p.text) && !p.isAt("}])"); p.skip(",\n") {
		read()
	}
	p.advance(1)
}

// fields parses the attributes and nested blocks of a block or map, and adds them to n.
func (p *terraformParser) fields(n *Node) {
	p.entries(func() {
		line, column := p.lines.position(p.at)
		key := string(terraformWord.Find(p.rest()))
		if p.advance(len(key)); key == "" {
			key = p.operand().Value
		}
		for p.skip(""); p.isAt(`"`); p.skip("") {
			p.quoted() // a block's label
		}
		if p.isAt("=:") {
			p.advance(1)
		}
		if p.skip(""); !p.isAt(",\n}])") {
			value := p.value()
			value.Line, value.Column = line, column
			if p.secretFragments[line] == 0 {
				n.Fields = append(n.Fields, Field{Key: key, Line: line, Column: column, Value: value})
			}
		}
	})
	n.markDuplicates()
}

// value parses an expression. If the expression has several operands, value returns only the largest map among them,
// which is where a connector's settings would be.
func (p *terraformParser) value() *Node {
	first := p.operand()
	if p.skip(""); p.isAt(",\n}])") {
		return first
	}
	largest := largerMap(&Node{Kind: StringNode, Value: TerraformExpression}, first)
	for ; !p.isAt(",\n}])"); p.skip("") {
		largest = largerMap(largest, p.operand())
	}
	onlyConverts := first.Value == "${jsonencode}" || first.Value == "${yamlencode}" || first.Value == "${tomap}"
	if largest.IsKind(MapNode) && !onlyConverts && largest.Field(TerraformExpression) == nil {
		largest.Fields = append(largest.Fields, Field{Key: TerraformExpression, Line: largest.Line, Column: largest.Column, Value: &Node{}})
	}
	return largest
}

func largerMap(a, b *Node) *Node {
	if len(b.Fields) > len(a.Fields) {
		return b
	}
	return a
}

// operand parses a literal, a reference, a bracketed part or one other character. It always moves on, except at the end of the file.
func (p *terraformParser) operand() *Node {
	n := &Node{Kind: StringNode, Value: TerraformExpression}
	n.Line, n.Column = p.lines.position(p.at)
	switch word := string(terraformWord.Find(p.rest())); {
	case p.isAt(`"`):
		n.Value = terraformUnescaper.Replace(p.quoted())
	case p.isAt("{[(") && p.depth < maxTerraformDepth:
		return p.bracketed(n)
	case terraformHeredoc.Match(p.rest()):
		n.Value = p.heredoc()
	case word == "":
		p.advance(1)
	default:
		p.advance(len(word))
		n.Value = "${" + word + "}"
		if word == "true" || word == "false" {
			n.Kind, n.Value = BoolNode, word
		} else if terraformNumber.MatchString(word) {
			n.Kind, n.Value = NumberNode, word
		}
	}
	return n
}

// bracketed parses a map, a list, a loop or the arguments of a function. expression is the placeholder for the last two.
func (p *terraformParser) bracketed(expression *Node) *Node {
	bracket, isLoop := p.text[p.at], terraformLoop.Match(p.rest())
	n := &Node{Kind: ListNode, Line: expression.Line, Column: expression.Column}
	p.advance(1)
	p.depth++
	defer func() { p.depth-- }()
	if bracket == '{' && !isLoop {
		n.Kind = MapNode
		p.fields(n)
		return n
	}
	p.entries(func() { n.Items = append(n.Items, p.value()) })
	if bracket == '[' && !isLoop {
		return n
	}
	for _, argument := range n.Items {
		if !isLoop {
			expression = largerMap(expression, argument)
		}
	}
	return expression
}

// quoted returns the raw content of a string. A quote inside an interpolation, as in "${join(",", x)}", does not end it.
func (p *terraformParser) quoted() string {
	p.advance(1)
	start, open := p.at, 0
	for ; !p.isAt("\n") && (open > 0 || !p.isAt(`"`)); p.advance(1) {
		switch {
		case p.isAt(`\`):
			p.advance(1)
		case bytes.HasPrefix(p.rest(), []byte("${")):
			open++
		case p.isAt("}"):
			open = max(open-1, 0)
		}
	}
	content := string(p.text[start:p.at])
	if p.isAt(`"`) {
		p.advance(1)
	} else if p.secretFragments == nil {
		p.secretFragments = secret.FindFragments(SplitLines(p.text))
	}
	return content
}

// heredoc returns the lines of a here-document. The form <<- removes the indentation of the first line from all of them.
func (p *terraformParser) heredoc() string {
	head := terraformHeredoc.FindSubmatch(p.rest())
	p.advance(len(head[0]))
	indent := ""
	if len(head[1]) > 0 {
		indent = strings.Repeat(" ", len(p.rest())-len(bytes.TrimLeft(p.rest(), " ")))
	}
	var body strings.Builder
	for line := range bytes.Lines(p.rest()) {
		if bytes.Equal(bytes.TrimSpace(line), head[2]) {
			p.skipTo("\n")
			break
		}
		body.WriteString(strings.TrimPrefix(strings.TrimRight(string(line), "\r\n"), indent) + "\n")
		p.advance(len(line))
	}
	return body.String()
}
