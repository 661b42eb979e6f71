package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Properties prints lines of a properties file below a field. A list that is too long for the screen is continued with
// a backslash, so that the lines can be pasted as they are.
func (f *FieldWriter) Properties(lines []string) {
	const continuation = `\`
	write := func(line string) {
		f.p.Line(strings.Repeat(" ", labelWidth) + f.p.Screen.ApplyStyle(term.StyleBold, f.p.clean(line)))
	}
	for _, property := range lines {
		entries := strings.SplitAfter(property, ", ")
		line := entries[0]
		for _, entry := range entries[1:] {
			if labelWidth+term.DisplayWidth(line+entry+continuation) > f.p.Screen.TextWidth() {
				write(line + continuation)
				line = "  "
			}
			line += entry
		}
		write(line)
	}
}

// WrapCommand continues the command of a field with a backslash where the next flag would not fit the screen. Output
// without a known width, as for a script, keeps it on one line.
func (f *FieldWriter) WrapCommand(command string) string {
	const continuation = ` \`
	if f.p.Screen.Width <= 0 || strings.ContainsAny(command, "\n\\\"") {
		return command
	}
	parts := strings.Split(command, " --")
	wrapped, line := "", parts[0]
	for _, flag := range parts[1:] {
		isQuoted := strings.Count(line, "'")%2 == 1
		if !isQuoted && labelWidth+term.DisplayWidth(line+" --"+flag+continuation) > f.p.Screen.Width {
			wrapped, line = wrapped+line+continuation+"\n", " "
		}
		line += " --" + flag
	}
	return wrapped + line
}
