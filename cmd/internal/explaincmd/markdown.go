package explaincmd

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// markdownPrinter collects lines of plain text for a terminal, converted from Markdown.
type markdownPrinter struct {
	screen term.Screen
	lines  []string
}

func (p *markdownPrinter) String() string { return strings.Join(p.lines, "\n") + "\n" }

func (p *markdownPrinter) line(text string) { p.lines = append(p.lines, text) }

// terminalRows returns how many rows the collected lines take on the screen, where long lines wrap.
func (p *markdownPrinter) terminalRows() int {
	n := 0
	for _, l := range p.lines {
		n += 1 + max(0, term.DisplayWidth(l)-1)/p.screen.TextWidth()
	}
	return n
}

// excerpt adds as many whole blocks of the Markdown as fit in a limited number of terminal rows; the parameter most is
// that limit. If even the first block is too long, it is cut off.
func (p *markdownPrinter) excerpt(markdown string, indent, most int) {
	room := p.terminalRows() + most
	for i, b := range splitBlocks(markdown) {
		before := len(p.lines)
		p.block(b, indent)
		if p.terminalRows() <= room {
			continue
		}
		if i > 0 {
			p.lines = p.lines[:before]
			return
		}
		for p.terminalRows() > room {
			p.lines = p.lines[:len(p.lines)-1]
		}
		return
	}
}

func (p *markdownPrinter) text(markdown string, indent int) {
	for _, b := range splitBlocks(markdown) {
		p.block(b, indent)
	}
}

// splitBlocks splits Markdown into paragraphs, list items and fenced code blocks. A code block keeps its opening fence.
func splitBlocks(markdown string) []string {
	var out []string
	fenced, open := false, false
	for l := range strings.Lines(markdown) {
		l = strings.TrimRight(l, "\n")
		bare := strings.TrimSpace(l)
		switch {
		case strings.HasPrefix(bare, "```"):
			if fenced = !fenced; fenced {
				out = append(out, "```")
			}
			open = false
		case fenced:
			out[len(out)-1] += "\n" + l
		case bare == "":
			open = false
		case open && !isListItem(bare):
			out[len(out)-1] += " " + bare
		default:
			out, open = append(out, strings.Repeat(" ", len(l)-len(strings.TrimLeft(l, " ")))+bare), true
		}
	}
	return out
}

func isListItem(l string) bool {
	head, _, ok := strings.Cut(l, " ")
	return ok && (head == "-" || strings.HasSuffix(head, ".") && strings.Trim(head, "0123456789") == ".")
}

// block adds one paragraph, list item or code block, without its Markdown markup.
func (p *markdownPrinter) block(b string, indent int) {
	if code, ok := strings.CutPrefix(b, "```"); ok {
		for l := range strings.SplitSeq(strings.Trim(code, "\n"), "\n") {
			p.line(strings.Repeat(" ", indent+2) + p.screen.SanitizeLines(l))
		}
		return
	}
	bare := strings.TrimLeft(b, " ")
	head := strings.Repeat(" ", indent+len(b)-len(bare))
	if isListItem(bare) {
		mark, rest, _ := strings.Cut(bare, " ")
		head, bare = head+mark+" ", rest
	}
	bare = emphasis.ReplaceAllString(strings.ReplaceAll(bare, "**", ""), "$1$2")
	p.hangingIndent(head, strings.ReplaceAll(bare, "`", ""))
}

// emphasis matches Markdown *emphasis*, but not regular expressions such as ".*".
var emphasis = lazy.MustCompile(`(^|[ (])\*([A-Za-z][^*` + "`" + `]*)\*`)

// hangingIndent adds wrapped text. The first line begins with head, and the others are indented by the same width.
func (p *markdownPrinter) hangingIndent(head, text string) {
	for _, l := range term.WrapText(p.screen.Sanitize(text), p.screen.TextWidth()-len(head)) {
		p.line(head + l)
		head = strings.Repeat(" ", len(head))
	}
}
