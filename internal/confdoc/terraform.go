package confdoc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// TerraformExpression is the placeholder for a value that Terraform computes. A map inside an expression, such as
// merge(local.common, {...}), also gets an extra field with this key, to show that the computed map may have more
// fields.
const TerraformExpression = "${expression}"

var (
	terraformHead   = lazy.MustCompile(`(?m)^[ \t]*(?:resource|module|locals|data|variable|terraform|provider)\b[\w" \t.-]*\{`)
	terraformWord   = lazy.MustCompile(`^[\w.-]+$`)
	terraformNumber = lazy.MustCompile(`^-?\d+$`)
)

func IsTerraform(b []byte) bool { return terraformHead.Match(b) }

// ParseTerraform returns the blocks, maps, lists and literals of a Terraform file. A block becomes a field named after its type.
// Nothing is evaluated: a reference becomes a placeholder such as ${var.name}, anything else TerraformExpression.
func ParseTerraform(name string, b []byte) (*Node, error) {
	r := terraformReader{text: b, lines: newLineIndex(b)}
	if nestsTooDeeply(b) {
		return nil, &SyntaxError{File: name, Summary: "unreadable Terraform", Reason: "its expressions nest too deeply", Fix: "split the file"}
	}
	file, mistakes := hclsyntax.ParseConfig(b, name, hcl.InitialPos)
	if mistakes.HasErrors() {
		// The library's details may quote the rest of a secret that a line break has cut.
		err := &SyntaxError{File: name, Summary: "invalid Terraform", Reason: strings.ToLower(mistakes[0].Summary),
			Fix: "correct the syntax here; terraform validate gives the details"}
		if at := mistakes[0].Subject; at != nil {
			err.Line, err.Column = r.lines.position(at.Start.Byte)
		}
		return nil, err
	}
	return r.body(file.Body.(*hclsyntax.Body)), nil
}

// nestsTooDeeply protects the stack, because the library's parser is recursive and has no limit.
func nestsTooDeeply(b []byte) bool {
	const maxOperators = 20_000
	tokens, _ := hclsyntax.LexConfig(b, "", hcl.InitialPos)
	depth, operators := 0, 0
	for _, t := range tokens {
		switch t.Type {
		case hclsyntax.TokenOBrace, hclsyntax.TokenOBrack, hclsyntax.TokenOParen, hclsyntax.TokenTemplateInterp:
			depth++
		case hclsyntax.TokenCBrace, hclsyntax.TokenCBrack, hclsyntax.TokenCParen, hclsyntax.TokenTemplateSeqEnd:
			depth = max(depth-1, 0)
		case hclsyntax.TokenBang, hclsyntax.TokenMinus, hclsyntax.TokenQuestion, hclsyntax.TokenStar, hclsyntax.TokenTemplateControl:
			operators++ // these nest without brackets
		}
		if depth > maxDepth || operators > maxOperators {
			return true
		}
	}
	return false
}

// terraformReader converts HCL's syntax tree to nodes.
type terraformReader struct {
	text  []byte
	lines lineIndex
}

func (r terraformReader) sourceOf(e hcl.Expression) string {
	return string(e.Range().SliceBytes(r.text))
}

// field gives the value the position of its key.
func (r terraformReader) field(key string, at hcl.Range, value *Node) Field {
	value.Line, value.Column = r.lines.position(at.Start.Byte)
	return Field{Key: key, Line: value.Line, Column: value.Column, Value: value}
}

func (r terraformReader) body(b *hclsyntax.Body) *Node {
	n := &Node{Kind: MapNode, Line: 1, Column: 1}
	for _, a := range b.Attributes {
		n.Fields = append(n.Fields, r.field(a.Name, a.NameRange, r.value(a.Expr)))
	}
	for _, block := range b.Blocks {
		n.Fields = append(n.Fields, r.field(block.Type, block.TypeRange, r.body(block.Body)))
	}
	slices.SortFunc(n.Fields, func(a, b Field) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	n.markDuplicates()
	return n
}

func (r terraformReader) value(e hclsyntax.Expression) *Node {
	n := &Node{Kind: StringNode, Value: TerraformExpression}
	n.Line, n.Column = r.lines.position(e.Range().Start.Byte)
	switch e := e.(type) {
	case *hclsyntax.ObjectConsExpr:
		n.Kind, n.Value = MapNode, ""
		for _, item := range e.Items {
			n.Fields = append(n.Fields, r.field(r.key(item.KeyExpr), item.KeyExpr.Range(), r.value(item.ValueExpr)))
		}
		n.markDuplicates()
	case *hclsyntax.TupleConsExpr:
		n.Kind, n.Value = ListNode, ""
		for _, item := range e.Exprs {
			n.Items = append(n.Items, r.value(item))
		}
	case *hclsyntax.TemplateExpr:
		n.Value = r.template(e, e.Parts...)
	case *hclsyntax.TemplateWrapExpr:
		n.Value = r.template(e, e.Wrapped)
	case *hclsyntax.ParenthesesExpr:
		return r.value(e.Expression)
	case *hclsyntax.FunctionCallExpr:
		if len(e.Args) == 1 && slices.Contains([]string{"jsonencode", "yamlencode", "tomap"}, e.Name) {
			return largerMap(n, r.value(e.Args[0]))
		}
		return r.computedFrom(n, e.Args...)
	case *hclsyntax.ConditionalExpr:
		return r.computedFrom(n, e.TrueResult, e.FalseResult)
	case *hclsyntax.ForExpr:
		if makesMap := e.KeyExpr != nil; makesMap {
			return r.computedFrom(n, e.ValExpr)
		}
	case *hclsyntax.IndexExpr:
		if choices, isMap := e.Collection.(*hclsyntax.ObjectConsExpr); isMap {
			return r.computedFrom(n, choices)
		}
	default:
		switch word := r.sourceOf(e); {
		case word == "true", word == "false":
			n.Kind, n.Value = BoolNode, word
		case terraformNumber.MatchString(word):
			n.Kind, n.Value = NumberNode, word
		case terraformWord.MatchString(word):
			n.Value = "${" + word + "}"
		}
	}
	return n
}

func (r terraformReader) key(e hclsyntax.Expression) string {
	if word := r.sourceOf(e); terraformWord.MatchString(word) {
		return word
	}
	return r.value(e.(*hclsyntax.ObjectConsKeyExpr).Wrapped).Value
}

// computedFrom returns the largest map among the operands, which is where a connector's settings would be, or else the placeholder.
func (r terraformReader) computedFrom(placeholder *Node, operands ...hclsyntax.Expression) *Node {
	n := placeholder
	for _, operand := range operands {
		n = largerMap(n, r.value(operand))
	}
	if n.IsKind(MapNode) && n.Field(TerraformExpression) == nil {
		n.Fields = append(n.Fields, Field{Key: TerraformExpression, Line: n.Line, Column: n.Column, Value: &Node{}})
	}
	return n
}

func largerMap(a, b *Node) *Node {
	if len(b.Fields) > len(a.Fields) {
		return b
	}
	return a
}

// template returns the text of a string, with a placeholder for each part that Terraform computes.
func (r terraformReader) template(whole hclsyntax.Expression, parts ...hclsyntax.Expression) string {
	if source := r.sourceOf(whole); strings.HasPrefix(source, "<<") {
		return heredocText(source)
	}
	var text strings.Builder
	for _, part := range parts {
		if literal, ok := part.(*hclsyntax.LiteralValueExpr); ok && literal.Val.Type() == cty.String {
			text.WriteString(literal.Val.AsString())
		} else {
			text.WriteString("${" + r.sourceOf(part) + "}")
		}
	}
	return text.String()
}

// heredocText returns the lines of a here-document as the file has them, so that a finding in them keeps its position.
// The form <<- removes the least indentation that a line with text has.
func heredocText(source string) string {
	head, body, _ := strings.Cut(strings.ReplaceAll(source, "\r\n", "\n"), "\n")
	body = body[:strings.LastIndexByte(body, '\n')+1] // without the closing word
	if !strings.HasPrefix(head, "<<-") {
		return body
	}
	indent := body // longer than any
	for line := range strings.Lines(body) {
		if own := line[:len(line)-len(strings.TrimLeft(line, " \t"))]; strings.TrimSpace(line) != "" && len(own) < len(indent) {
			indent = own
		}
	}
	return strings.ReplaceAll("\n"+body, "\n"+indent, "\n")[1:]
}
