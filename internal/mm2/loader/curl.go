package loader

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	// scriptStart tells commands from a manifest or a page that only contains one.
	scriptStart = lazy.MustCompile(`^(?:#!|(?:\s*(?:#|[A-Z_]+=).*\n)*\s*(?:\$ )?curl\s)`)
	// splicedVariable interrupts a string in single quotes, as in '{"topics": "'"$TOPICS"'"}'.
	splicedVariable = lazy.MustCompile(`'"?\$\{?\w+\}?"?'`)
	curlBody        = lazy.MustCompile(`\s(?:-d|--data|--data-raw|--data-binary|--json)[\s\\]*'(\s*\{[^']*\}\s*)'`)
)

// extractCurlBodies blanks all of a script but the connectors' JSON that it gives to curl in single quotes. Lines and
// columns stay as they are.
func extractCurlBodies(script []byte) (bodies []byte, ok bool) {
	if !mentionsMirrorConnector(script) || !scriptStart.Match(script) {
		return nil, false
	}
	script = splicedVariable.ReplaceAllFunc(script, func(variable []byte) []byte {
		return []byte("${" + strings.Repeat("_", len(variable)-len("${}")) + "}")
	})
	bodies = bytes.Repeat([]byte(" "), len(script))
	for i, c := range script {
		if c == '\n' {
			bodies[i] = c
		}
	}
	for _, at := range curlBody.FindAllStringSubmatchIndex(string(script), -1) {
		if body := script[at[2]:at[3]]; mentionsMirrorConnector(body) {
			copy(bodies[at[2]:], body)
			ok = true
		}
	}
	return bodies, ok
}
