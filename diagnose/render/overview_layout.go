package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// rows returns the number of terminal rows printed so far, counting wrapped lines.
func (p *printer) rows() int {
	n := 0
	for l := range strings.Lines(p.String()) {
		n += p.height(strings.TrimRight(l, "\n"))
	}
	return n
}

func (p *printer) height(line string) int {
	return 1 + max(0, term.DisplayWidth(stripColors(line))-1)/p.Screen.TextWidth()
}

func stripColors(line string) string {
	var b strings.Builder
	for line != "" {
		before, after, found := strings.Cut(line, "\x1b[")
		b.WriteString(before)
		if !found {
			break
		}
		_, line, _ = strings.Cut(after, "m")
	}
	return b.String()
}

// field prints a label and its text, unless that is empty.
func (p *printer) field(label, text string) {
	if text == "" {
		return
	}
	width := max(overviewLabelWidth, len(label)+1)
	p.HangingIndent(p.Screen.ApplyStyle(term.StyleBold, term.PadRight(label, width)), width, text)
}

// commandLine prints a command below the text of a field.
func (p *printer) commandLine(command string) {
	for _, line := range p.Screen.WrapCommand(p.clean(command), overviewLabelWidth) {
		p.Line(strings.Repeat(" ", overviewLabelWidth) + p.Screen.ApplyStyle(term.StyleBold, line))
	}
}

func (p *printer) commandField(label, cmd string) {
	if cmd != "" {
		p.Command(p.Screen.ApplyStyle(term.StyleBold, term.PadRight(label, overviewLabelWidth)), overviewLabelWidth, p.clean(cmd))
	}
}

func joinUnbreakable(parts []string, sep string) string {
	for i := range parts {
		parts[i] = nbsp(parts[i])
	}
	return strings.Join(parts, sep)
}
