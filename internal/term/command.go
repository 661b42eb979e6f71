package term

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// WrapCommand continues a sanitized shell command with backslashes, so that it fits the screen if each line starts in
// column indent. Output without a known width, as for a script, keeps it on one line.
func (s Screen) WrapCommand(command string, indent int) []string {
	const continuation = ` \`
	// These may nest or hold a here-document, so that a space outside single quotes need not separate arguments.
	hasOtherQuoting := strings.ContainsAny(command, "\n\"`")
	if s.Width <= 0 || hasOtherQuoting || indent+DisplayWidth(command) <= s.Width {
		return strings.Split(command, "\n")
	}
	parts := splitArguments(command)
	var lines []string
	line := parts[0]
	for i := 1; i < len(parts); i++ {
		width := indent + DisplayWidth(line+" "+parts[i])
		if i < len(parts)-1 {
			width += len(continuation)
		}
		if width > s.Width {
			lines, line = append(lines, line+continuation), " "
		}
		line += " " + parts[i]
	}
	return append(lines, line)
}

// splitArguments splits a command at unquoted spaces. A flag stays with its value, and a comment with the last argument.
func splitArguments(command string) (parts []string) {
	start, isQuoted := 0, false
	for i := 0; i < len(command); i++ {
		switch c := command[i]; {
		case c == '\'':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '\\':
			i++
		case c == '#' && (i == 0 || command[i-1] == ' '):
			return append(parts, command[start:])
		case c == ' ' && canBreakBetween(command[start:i], command[i+1:]):
			parts, start = append(parts, command[start:i]), i+1
		}
	}
	return append(parts, command[start:])
}

func canBreakBetween(part, rest string) bool {
	if strings.TrimSpace(part) == "" || rest == "" || rest[0] == ' ' || rest[0] == '#' {
		return false
	}
	awaitsValue := part[0] == '-' && !strings.ContainsAny(part, " =")
	return !awaitsValue || rest[0] == '-'
}

// endsWithCommand matches prose up to a colon, and then a command. Unquoted punctuation would show that the prose goes on.
var endsWithCommand = lazy.MustCompile(`^(.*?:) ((?:mm2doctor|kubectl|keytool|openssl|\S+\.sh) (?:'[^']*'|,\S|[^,;(])*)$`)

// WrapMessage wraps the first line of a message for a terminal. A command at its end gets lines of its own, so that it
// can be pasted. Further lines are already laid out, except for indented commands of this program.
func (s Screen) WrapMessage(message string) string {
	const indent = "  "
	if !s.TTY || s.Width <= 0 {
		return message
	}
	p := Printer{Screen: s}
	for i, line := range strings.Split(message, "\n") {
		switch isLong := DisplayWidth(line) > s.Width; {
		case isLong && i == 0:
			p.Message("", 0, line)
		case isLong && strings.HasPrefix(line, indent+"mm2doctor "):
			p.Command(indent, len(indent), line[len(indent):])
		default:
			p.Line(line)
		}
	}
	return strings.TrimSuffix(p.String(), "\n")
}

// Message is like HangingIndent for prose that may end with a colon and a command.
func (p *Printer) Message(head string, headWidth int, text string) {
	parts := endsWithCommand.FindStringSubmatch(text)
	if parts == nil || headWidth+DisplayWidth(text) <= p.Screen.TextWidth() {
		p.HangingIndent(head, headWidth, text)
		return
	}
	p.HangingIndent(head, headWidth, parts[1])
	p.Command(Spaces(headWidth+2), headWidth+2, parts[2])
}
