package loader

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	// scriptStart tells commands from a manifest or a page that only contains one.
	scriptStart = lazy.MustCompile(`^(?:#!|(?:\s*(?:#|\w+=|(?:set|echo|export|cd|sleep) ).*\n)*\s*(?:\$ )?curl\s)`)
	commentLine = lazy.MustCompile(`(?m)^[ \t]*#.*`)
	curlBody    = lazy.MustCompile(`\s(?:-d|--data|--data-raw|--data-binary|--json)[\s\\=]*'(\s*\{[^']*\}\s*)'`)
)

// extractConnectors blanks all of a script but the connectors' JSON that it gives to curl in single quotes, or has in
// here-documents. Lines stay as they are, and so do columns, except behind an expansion in a here-document.
func extractConnectors(script []byte) (bodies []byte, ok bool) {
	if !mentionsMirrorConnector(script) || !scriptStart.Match(script) {
		return nil, false
	}
	script = blankComments(script)
	numbers := expansionNumbers{}
	quoted := numbers.maskSplicedVariables(script)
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
		if !h.isLiteral {
			body = numbers.maskHeredoc(body)
		}
		copy(out[h.first:], strings.Split(string(body), "\n"))
		ok = true
	}
	return []byte(strings.Join(out, "\n")), ok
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
