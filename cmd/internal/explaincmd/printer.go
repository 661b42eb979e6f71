package explaincmd

import (
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// printPage prints a whole page of the manual as plain text.
func printPage(s *term.Streams, markdown string) error {
	p := &markdownPrinter{screen: s.OutScreen()}
	for i, b := range convertMarkdown(p.screen, markdown, 2) {
		if i > 0 && !b.isAttached {
			p.line("")
		}
		p.lines = append(p.lines, b.lines...)
	}
	_, err := io.WriteString(s.Out, p.String())
	return err
}

// markdownPrinter collects lines of plain text for a terminal, converted from Markdown.
type markdownPrinter struct {
	screen term.Screen
	lines  []string
}

func (p *markdownPrinter) String() string { return strings.Join(p.lines, "\n") + "\n" }

func (p *markdownPrinter) line(text string) { p.lines = append(p.lines, text) }

// terminalRows returns how many rows the collected lines take on the screen, where long lines wrap.
func (p *markdownPrinter) terminalRows() int {
	return lists.Sum(p.lines, func(l string) int { return 1 + max(0, term.DisplayWidth(l)-1)/p.screen.TextWidth() })
}

// excerpt adds as many whole blocks of the Markdown as fit in a limited number of terminal rows; the parameter most is
// that limit. If even the first block is too long, it is cut off. A later block that only introduces an omitted one is omitted too.
func (p *markdownPrinter) excerpt(markdown string, indent, most int) {
	room, complete := p.terminalRows()+most, len(p.lines)
	for i, b := range convertMarkdown(p.screen, markdown, indent) {
		p.lines = append(p.lines, b.lines...)
		if p.terminalRows() <= room {
			if introducesNext := strings.HasSuffix(strings.Join(b.lines, ""), ":"); !introducesNext || i == 0 {
				complete = len(p.lines)
			}
			continue
		}
		if i > 0 {
			p.lines = p.lines[:complete]
			return
		}
		for p.terminalRows() > room {
			p.lines = p.lines[:len(p.lines)-1]
		}
		return
	}
}

// text adds Markdown without empty lines between its blocks, as a summary for one screen needs it.
func (p *markdownPrinter) text(markdown string, indent int) {
	for _, b := range convertMarkdown(p.screen, markdown, indent) {
		p.lines = append(p.lines, b.lines...)
	}
}

// hangingIndent adds wrapped plain text. The first line begins with head, and the others are indented by the same width.
func (p *markdownPrinter) hangingIndent(head, text string) {
	p.lines = append(p.lines, wrap(p.screen, head, p.screen.Sanitize(text))...)
}
