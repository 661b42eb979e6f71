package loader

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

const backquote = '`'

var (
	// splicedVariable interrupts a string in single quotes, as in '{"topics": "'"$TOPICS"'"}'. The second group is the
	// rest of the JSON string, if no other variable follows in it.
	splicedVariable = lazy.MustCompile(`('"?(?:\$\w+|\$[-@*#?$!]|\$\{[^{}'\n]*\}|\$\(\([^'\n]*?\)\)|\$\([^()'\n]*\)|\x60[^\x60'\n]*\x60)"?')` +
		`([^"'\n]*")?`)
	// parameter matches $NAME, $1 and the special parameters, such as $@.
	parameter = lazy.MustCompile(`^\$(?:\w+|[-@*#?$!])`)
	// wholeVariable matches $NAME, ${NAME} and ${NAME:-default}, which stand for the variable's whole value.
	wholeVariable = lazy.MustCompile(`^\$(?:(\w+)$|\{(\w+)(?:\}|:?[-=?]))`)
)

// expansionNumbers numbers a script's expansions that are more than a variable, such as $(command), by their text.
type expansionNumbers map[string]int

// placeholderFor turns a shell expansion into a placeholder that FindPlaceholder knows. $A and "${A}" get the same, and $B
// another, so that connectors are grouped into flows by the variables in their aliases. A default value or a command may
// hold a secret, so a placeholder has only a variable's name or a number.
func (numbers expansionNumbers) placeholderFor(text []byte) []byte {
	if m := wholeVariable.FindSubmatch(text); m != nil {
		return fmt.Appendf(nil, "${%s%s}", m[1], m[2])
	}
	if numbers[string(text)] == 0 {
		numbers[string(text)] = len(numbers) + 1
	}
	return fmt.Appendf(nil, "${shell%d}", numbers[string(text)])
}

// maskSplicedVariables keeps the length of each match of splicedVariable where it can, with spaces behind the JSON string.
func (numbers expansionNumbers) maskSplicedVariables(script []byte) []byte {
	return splicedVariable.ReplaceAllFunc(script, func(text []byte) []byte {
		parts := splicedVariable.FindSubmatch(text)
		masked, rest := numbers.placeholderFor(bytes.Trim(parts[1], `'"`)), parts[2]
		spare := max(len(parts[1])-len(masked), 0)
		if len(rest) == 0 {
			return slices.Insert(masked, len("${"), bytes.Repeat([]byte("_"), spare)...)
		}
		return slices.Concat(masked, rest, bytes.Repeat([]byte(" "), spare))
	})
}

// maskHeredoc replaces what the shell replaces in a here-document. The number of lines stays the same.
func (numbers expansionNumbers) maskHeredoc(body []byte) (masked []byte) {
	owedBreaks := 0 // those inside expansions, which move to the end of the line
	for len(body) > 0 {
		length := expansionLength(body)
		switch {
		case length > 0:
			masked = append(masked, numbers.placeholderFor(body[:length])...)
			owedBreaks += bytes.Count(body[:length], []byte("\n"))
		case body[0] == '\\' && len(body) > 1 && (body[1] == '$' || body[1] == '\\' || body[1] == backquote):
			masked, length = append(masked, body[1]), 2
		case body[0] == '\n':
			masked, owedBreaks = append(masked, bytes.Repeat(body[:1], 1+owedBreaks)...), 0
		default:
			masked = append(masked, body[0])
		}
		body = body[max(length, 1):]
	}
	return append(masked, bytes.Repeat([]byte("\n"), owedBreaks)...)
}

// expansionLength returns the length of the expansion with which text starts, or 0. One that is never closed takes all of the text.
func expansionLength(text []byte) int {
	if text[0] != '$' && text[0] != backquote {
		return 0
	}
	var closers []byte
	for i := 0; i < len(text); i++ {
		c, awaited := text[i], byte(0)
		if len(closers) > 0 {
			awaited = closers[len(closers)-1]
		}
		switch {
		case i > 0 && c == awaited:
			if closers = closers[:len(closers)-1]; len(closers) == 0 {
				return i + 1
			}
		case awaited == '\'':
		case c == '\\':
			i++
		case awaited == backquote:
		case bytes.HasPrefix(text[i:], []byte("${")):
			closers, i = append(closers, '}'), i+1
		case bytes.HasPrefix(text[i:], []byte("$(")):
			closers, i = append(closers, ')'), i+1
		case c == backquote, c == '"', c == '\'' && awaited == ')':
			closers = append(closers, c)
		case c == '(' && awaited == ')':
			closers = append(closers, ')')
		case i == 0:
			return len(parameter.Find(text))
		}
	}
	return len(text)
}
