package loader

import (
	"bytes"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	// scriptStart tells commands from a manifest or a page that only contains one.
	scriptStart = lazy.MustCompile(`^(?:#!|(?:\s*(?:#|\w+=|(?:set|echo|export|cd|sleep) ).*\n)*\s*(?:\$ )?curl\s)`)
	commentLine = lazy.MustCompile(`(?m)^[ \t]*#.*`)
	// splicedVariable interrupts a string in single quotes, as in '{"topics": "'"$TOPICS"'"}'. The second group is the
	// rest of the JSON string, if no other variable follows in it.
	splicedVariable = lazy.MustCompile(`('"?(?:\$\w+|\$\{[^{}'\n]*\}|\$\(\([^'\n]*?\)\)|\$\([^()'\n]*\))"?')([^"'\n]*")?`)
	curlBody        = lazy.MustCompile(`\s(?:-d|--data|--data-raw|--data-binary|--json)[\s\\=]*'(\s*\{[^']*\}\s*)'`)
	// expansion matches what the shell replaces in a here-document: an escaped character, a variable or a command.
	expansion = lazy.MustCompile("\\\\[$`\\\\]|\\$\\w+|\\$\\{[^{}]*\\}|\\$\\([^()]*\\)|`[^`]*`")
	nonWord   = lazy.MustCompile(`\W`)
)

// extractConnectors blanks all of a script but the connectors' JSON that it gives to curl in single quotes, or has in
// here-documents. Lines stay as they are, and so do columns, except behind an expansion in a here-document.
func extractConnectors(script []byte) (bodies []byte, ok bool) {
	if !mentionsMirrorConnector(script) || !scriptStart.Match(script) {
		return nil, false
	}
	script = blankComments(script)
	quoted := splicedVariable.ReplaceAllFunc(script, maskSplicedVariable)
	bodies = blank(quoted)
	for _, at := range curlBody.FindAllStringSubmatchIndex(string(quoted), -1) {
		if body := quoted[at[2]:at[3]]; mentionsMirrorConnector(body) {
			copy(bodies[at[2]:], body)
			ok = true
		}
	}
	out, lines := strings.Split(string(bodies), "\n"), strings.Split(string(script), "\n")
	for _, h := range findHeredocs(lines) {
		body := []byte(strings.Join(lines[h.first:h.end], "\n"))
		if !h.isClosed || !mentionsMirrorConnector(body) || !bytes.HasPrefix(bytes.TrimSpace(body), []byte("{")) {
			continue
		}
		for i, line := range lines[h.first:h.end] {
			if !h.isLiteral {
				line = string(expansion.ReplaceAllFunc([]byte(line), expand))
			}
			out[h.first+i] = line
		}
		ok = true
	}
	return []byte(strings.Join(out, "\n")), ok
}

// maskSplicedVariable keeps the length of a match of splicedVariable, with spaces behind the JSON string where it can.
func maskSplicedVariable(text []byte) []byte {
	parts := splicedVariable.FindSubmatch(text)
	masked, rest := placeholderFor(parts[1]), parts[2]
	spare := max(len(parts[1])-len(masked), 0)
	if len(rest) == 0 {
		return slices.Insert(masked, len("${"), bytes.Repeat([]byte("_"), spare)...)
	}
	return slices.Concat(masked, rest, bytes.Repeat([]byte(" "), spare))
}

func expand(text []byte) []byte {
	if text[0] == '\\' {
		return text[1:]
	}
	return placeholderFor(text)
}

// placeholderFor turns a shell expansion into a placeholder that FindPlaceholder knows. $A and "${A}" get the same, and $B
// another, so that connectors are grouped into flows by the variables in their aliases.
func placeholderFor(text []byte) []byte {
	return []byte("${" + nonWord.ReplaceAllString(string(text), "") + "}")
}

func blankComments(script []byte) []byte { return commentLine.ReplaceAllFunc(script, blank) }

// blank replaces every byte but line breaks with a space.
func blank(text []byte) []byte {
	out := bytes.Repeat([]byte(" "), len(text))
	for i, c := range text {
		if c == '\n' {
			out[i] = c
		}
	}
	return out
}
