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

// field prints a label and up to `most` lines of text. Longer text is cut, after a clause if possible.
func (p *printer) field(label, text string, most int) {
	if text == "" {
		return
	}
	width := max(overviewLabelWidth, len(label)+1)
	lines := term.WrapText(text, p.Screen.TextWidth()-width)
	if len(lines) > most {
		text = cutAtClause(strings.Join(lines[:most], " "), p.Screen.Ellipsis())
	}
	p.HangingIndent(p.Screen.ApplyStyle(term.StyleBold, term.PadRight(label, width)), width, text)
}

// cutAtClause truncates text after its last complete clause or, if that would drop more than half, at the last space.
func cutAtClause(text, dots string) string {
	if at := max(strings.LastIndex(text, "; "), strings.LastIndex(text, ". ")); at > len(text)/2 {
		return text[:at] + "."
	}
	if at := strings.LastIndex(text, ", "); at > len(text)/2 {
		return text[:at] + ", " + dots
	}
	return strings.TrimRight(text[:max(strings.LastIndexAny(text, " "), 0)], " ,;:(") + " " + dots
}

func (p *printer) commandField(label, cmd string) {
	if cmd != "" {
		p.Line(p.Screen.ApplyStyle(term.StyleBold, term.PadRight(label, overviewLabelWidth)) + p.clean(cmd))
	}
}

func joinUnbreakable(parts []string, sep string) string {
	for i := range parts {
		parts[i] = nbsp(parts[i])
	}
	return strings.Join(parts, sep)
}
