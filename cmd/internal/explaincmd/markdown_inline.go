package explaincmd

import (
	"html"
	"path"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/util"

	"github.com/mm2doctor/mm2doctor/internal/manual"
)

// inlineText returns the sanitized text of a paragraph, heading or table cell, without its markup.
func (c *converter) inlineText(parent ast.Node) string {
	var b strings.Builder
	for node := parent.FirstChild(); node != nil; node = node.NextSibling() {
		switch node := node.(type) {
		case *ast.Text:
			words := node.Value(c.source)
			if !node.IsRaw() {
				words = []byte(html.UnescapeString(string(util.UnescapePunctuations(words))))
			}
			b.WriteString(strings.ReplaceAll(c.printable(string(words)), "\n", " "))
			if node.SoftLineBreak() || node.HardLineBreak() {
				b.WriteByte(' ')
			}
		case *ast.CodeSpan:
			b.WriteString(unbreakable(c.inlineText(node)))
		case *ast.Link:
			b.WriteString(c.linkText(c.inlineText(node), string(node.Destination)))
		case *ast.AutoLink:
			b.Write(node.URL(c.source))
		case *ast.RawHTML: // an anchor or a line break
			b.WriteByte(' ')
		default:
			b.WriteString(c.inlineText(node))
		}
	}
	return b.String()
}

// unbreakable keeps a command or a setting on one line, so that it can be copied.
func unbreakable(code string) string { return strings.ReplaceAll(code, " ", noBreakSpace) }

// linkText adds to a link's label how to get there from a terminal: the URL, or the command that shows the page.
func (c *converter) linkText(label, destination string) string {
	if strings.Contains(destination, "://") && label != destination {
		return label + " (" + c.printable(destination) + ")"
	}
	file, _, _ := strings.Cut(destination, "#")
	command := commandForPage(file)
	switch isFileName := strings.HasSuffix(label, ".md"); {
	case command == "":
		return label
	case isFileName:
		return unbreakable(command)
	case c.namedPages[command]:
		return label
	}
	c.namedPages[command] = true
	return label + " (" + unbreakable(command) + ")"
}

// commandForPage returns "" if no command shows the file. So it does for the page of a finding, whose label is its code.
func commandForPage(file string) string {
	name, isPage := strings.CutSuffix(path.Base(file), ".md")
	if !isPage {
		return ""
	}
	if strings.HasPrefix(name, "mm2doctor_") {
		return strings.ReplaceAll(name, "_", " ") + " --help-all"
	}
	if _, isGuide := manual.Guide(name); isGuide {
		return guideCommand(name)
	}
	return ""
}

// guideCommand returns the command that prints a whole guide. Without --full, a term of the same name would come first.
func guideCommand(name string) string {
	if manual.GlossaryEntry(name) != "" {
		return "mm2doctor explain " + name + " --full"
	}
	return "mm2doctor explain " + name
}
