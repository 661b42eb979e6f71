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

// WrapCommand continues the command of a field with backslashes, so that it fits the screen.
func (f *FieldWriter) WrapCommand(command string) string {
	return strings.Join(f.p.Screen.WrapCommand(command, labelWidth), "\n")
}
