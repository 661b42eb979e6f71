package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Properties prints lines of a properties file below a field.
func (f *FieldWriter) Properties(lines []string) {
	for _, line := range f.p.continueProperties(labelWidth, lines) {
		f.p.Line(strings.Repeat(" ", labelWidth) + f.p.Screen.ApplyStyle(term.StyleBold, f.p.clean(line)))
	}
}

// continueProperties continues each list that is too long for the screen with a backslash, so that the lines can be
// pasted into a properties file as they are.
func (p *printer) continueProperties(indent int, properties []string) (lines []string) {
	const continuation = `\`
	for _, property := range properties {
		if strings.HasPrefix(property, "#") { // a comment cannot be continued
			lines = append(lines, property)
			continue
		}
		entries := strings.SplitAfter(property, ", ")
		line := entries[0]
		for _, entry := range entries[1:] {
			if indent+term.DisplayWidth(line+entry+continuation) > p.Screen.TextWidth() {
				lines, line = append(lines, line+continuation), "  "
			}
			line += entry
		}
		lines = append(lines, line)
	}
	return lines
}

// continueCommands wraps a sanitized command, or each of a list that is joined by &&.
func (p *printer) continueCommands(indent int, list string) string {
	const separator = " &&\n"
	commands := strings.Split(list, separator)
	mayQuoteSeparator := func(command string) bool {
		return strings.ContainsAny(command, "\n\"`") || strings.Count(command, "'")%2 == 1
	}
	if len(commands) > 1 {
		if slices.ContainsFunc(commands, mayQuoteSeparator) {
			return list
		}
		indent += len(" &&")
	}
	for i, command := range commands {
		commands[i] = strings.Join(p.Screen.WrapCommand(command, indent), "\n")
	}
	return strings.Join(commands, separator)
}

// shouldContinueLines is true on any terminal, which would otherwise break a line inside a word.
func (p *printer) shouldContinueLines() bool { return p.continuesLines || p.Screen.TTY }
