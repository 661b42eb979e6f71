package explaincmd

import (
	"strconv"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	tableast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// textBlock is a heading, paragraph, list item, table or code block, laid out for the screen.
type textBlock struct {
	lines []string
	// isAttached is set if no empty line goes before the block: it follows a heading, or continues a list.
	isAttached bool
}

// converter turns one Markdown text into plain text.
type converter struct {
	screen     term.Screen
	source     []byte
	blocks     []textBlock
	attachNext bool
	namedPages map[string]bool // the pages whose command the current section has already given
}

// convertMarkdown puts headings at the left edge, and indents all other blocks.
func convertMarkdown(screen term.Screen, markdown string, indent int) []textBlock {
	c := &converter{screen: screen, source: []byte(markdown), namedPages: map[string]bool{}}
	document := parser.NewParser(
		parser.WithBlockParsers(parser.DefaultBlockParsers()...),
		parser.WithInlineParsers(parser.DefaultInlineParsers()...),
		parser.WithParagraphTransformers(parser.DefaultParagraphTransformers()...),
		parser.WithParagraphTransformers(util.Prioritized(extension.NewTableParagraphTransformer(), 200)),
		parser.WithASTTransformers(util.Prioritized(extension.NewTableASTTransformer(), 0)),
	).Parse(text.NewReader(c.source))
	c.addChildren(document, term.Spaces(indent))
	return c.blocks
}

func (c *converter) add(lines ...string) {
	c.blocks = append(c.blocks, textBlock{lines: lines, isAttached: c.attachNext})
	c.attachNext = false
}

// addChildren begins the first block with head, such as the number of a list item, and indents the rest as far.
func (c *converter) addChildren(parent ast.Node, head string) {
	for node := parent.FirstChild(); node != nil; node = node.NextSibling() {
		c.addBlock(node, head)
		head = term.Spaces(len(head))
	}
}

// addBlock leaves out rules and HTML blocks, such as comments and anchors.
func (c *converter) addBlock(node ast.Node, head string) {
	switch node := node.(type) {
	case *ast.Heading:
		clear(c.namedPages)
		c.attachNext = false
		c.add(c.bold(wrap(c.screen, "", c.inlineText(node)))...)
		c.attachNext = node.Level > 1
	case *ast.Paragraph, *ast.TextBlock:
		c.add(wrap(c.screen, head, c.inlineText(node))...)
	case *ast.FencedCodeBlock, *ast.CodeBlock:
		c.addCode(string(node.Lines().Value(c.source)), len(head)+2)
	case *ast.List:
		c.addList(node, term.Spaces(len(head)))
	case *ast.Blockquote:
		c.addChildren(node, head+"  ")
	case *tableast.Table:
		c.addTable(node, len(head))
	}
}

func (c *converter) addList(list *ast.List, indent string) {
	number := list.Start
	_, isNested := list.Parent().(*ast.ListItem)
	for item := list.FirstChild(); item != nil; item = item.NextSibling() {
		mark := "- "
		if list.IsOrdered() {
			mark = strconv.Itoa(number) + ". "
		}
		if list.IsTight && (isNested || item != list.FirstChild()) {
			c.attachNext = true
		}
		c.addChildren(item, indent+mark)
		number++
	}
}

var hereDocument = lazy.MustCompile(`<< ?['"]?[A-Z]+\b`)

// addCode never wraps a line, so that it can be pasted.
func (c *converter) addCode(code string, indent int) {
	if hereDocument.MatchString(code) { // the shell would not recognize its indented end
		indent = 0
	}
	var lines []string
	for line := range strings.Lines(c.printable(code)) {
		lines = append(lines, strings.TrimRight(term.Spaces(indent)+line, " \n"))
	}
	c.add(lines...)
}

func (c *converter) bold(lines []string) []string {
	for i, line := range lines {
		words := strings.TrimLeft(line, " ")
		lines[i] = line[:len(line)-len(words)] + c.screen.ApplyStyle(term.StyleBold, words)
	}
	return lines
}

// asciiSymbols replaces the symbols in the manual's screens and diagrams by characters of the same width.
var asciiSymbols = strings.NewReplacer("✔", "+", "✖", "x", "†", "*", "×", "x", "─", "-", "│", "|", "├", "+", "└", "+")

func (c *converter) printable(text string) string {
	if !c.screen.Unicode {
		text = asciiSymbols.Replace(text)
	}
	return c.screen.SanitizeLines(text)
}

const noBreakSpace = "\u00a0"

// wrap lays out sanitized text behind head. It breaks at a no-break space only if the words would not fit on any line.
func wrap(screen term.Screen, head, text string) (lines []string) {
	width := screen.TextWidth() - term.DisplayWidth(head)
	words := strings.Split(text, " ")
	for i, word := range words {
		if term.DisplayWidth(word) > width {
			words[i] = strings.ReplaceAll(word, noBreakSpace, " ")
		}
	}
	for _, line := range term.WrapText(strings.Join(words, " "), width) {
		lines = append(lines, strings.TrimRight(strings.ReplaceAll(head+line, noBreakSpace, " "), " "))
		head = term.Spaces(term.DisplayWidth(head))
	}
	return lines
}
