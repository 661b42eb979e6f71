package term

import (
	"bytes"
	"strings"
)

// StandardRows is the height of a standard terminal. A report with more lines repeats its verdict at the end, because
// its first lines have scrolled out of view.
const StandardRows = 24

// A Printer collects the lines of a text report. It does not sanitize: pass text from clusters and files through
// Screen.Sanitize first, because it may hold control characters.
type Printer struct {
	bytes.Buffer
	Screen Screen
}

// Line adds a line, without its trailing spaces.
func (p *Printer) Line(text string) {
	p.WriteString(strings.TrimRight(text, " "))
	p.WriteByte('\n')
}

// Blank adds an empty line, unless it would be the first line or follow another empty one.
func (p *Printer) Blank() {
	if p.Len() > 0 && !bytes.HasSuffix(p.Bytes(), []byte("\n\n")) {
		p.WriteByte('\n')
	}
}

// HangingIndent adds head, which may be colored and is headWidth columns wide, followed by the wrapped text. Further
// lines are indented by headWidth. A no-break space prevents wrapping, and is printed as a space.
func (p *Printer) HangingIndent(head string, headWidth int, text string) {
	for i, line := range WrapText(text, p.Screen.TextWidth()-headWidth) {
		if i > 0 {
			head = strings.Repeat(" ", headWidth)
		}
		p.Line(head + strings.ReplaceAll(line, "\u00a0", " "))
	}
}

// Headline is like HangingIndent, but output without a known width gets one line, which a script can search.
func (p *Printer) Headline(head string, headWidth int, text string) {
	if p.Screen.Width <= 0 {
		p.Line(head + text)
		return
	}
	p.HangingIndent(head, headWidth, text)
}

// Command is like HangingIndent for a shell command, which can still be pasted: see Screen.WrapCommand.
func (p *Printer) Command(head string, headWidth int, command string) {
	for _, line := range p.Screen.WrapCommand(command, headWidth) {
		p.Line(head + line)
		head = Spaces(headWidth)
	}
}

// LineCount returns the number of lines so far.
func (p *Printer) LineCount() int { return bytes.Count(p.Bytes(), []byte("\n")) }
