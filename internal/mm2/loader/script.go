package loader

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	// scriptStart tells commands from a manifest or a page that only contains one.
	scriptStart = lazy.MustCompile(`^(?:#!|(?:\s*(?:#|\w+=|(?:set|echo|export|cd|sleep) ).*\n)*\s*(?:\$ )?curl\s)`)
	commentLine = lazy.MustCompile(`(?m)^[ \t]*#.*`)
	jsonString  = lazy.MustCompile(`"(?:[^"\\\n]|\\.)*"`)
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
		if !hasTextOutsideObjects(body) {
			copy(out[h.first:], strings.Split(string(body), "\n"))
			ok = true
		}
	}
	return []byte(strings.Join(out, "\n")), ok
}

// hasTextOutsideObjects tells JSON, which may have mistakes, from a here-document that runs on into commands because its
// delimiter does not stand alone.
func hasTextOutsideObjects(body []byte) bool {
	depth := 0
	for _, c := range []byte(jsonString.ReplaceAllString(string(body), `"`)) {
		switch {
		case c == '{':
			depth++
		case c == '}':
			depth = max(depth-1, 0)
		case depth == 0 && strings.IndexByte(", \t\r\n", c) < 0:
			return true
		}
	}
	return false
}

// IsConnectorScript reports whether b is a shell script from which Load takes connector JSON.
func IsConnectorScript(b []byte) bool {
	b, _ = confdoc.DecodeUTF16(b)
	_, ok := extractConnectors(b)
	return ok
}

// HasOnlyUnreadableConnectors reports whether b is a shell script that has a connector, but nothing that Load can take from it.
// isNamedAsScript says that the file's extension shows a script, whatever its first lines are.
func HasOnlyUnreadableConnectors(b []byte, isNamedAsScript bool) bool {
	b, _ = confdoc.DecodeUTF16(b)
	if !mentionsMirrorConnector(b) || !isNamedAsScript && !scriptStart.Match(b) || !connectorClass.Match(blankComments(b)) || IsConnectorScript(b) {
		return false
	}
	config := unwrapScript(b)
	isMisread := bytes.Equal(config, b) || detectFormat(config) == confdoc.FormatJSON && !IsParsable(config)
	return isMisread && detectFormat(config) != confdoc.FormatProperties || !MentionsMM2Config(b)
}

// WithoutShellCommands returns what Load reads of a shell script, in its lines, with spaces for the rest. Only that may be
// shown, because commands hold credentials in too many forms to be masked. It returns any other file as it is.
func WithoutShellCommands(b []byte) []byte {
	if confdoc.IsTerraform(b) {
		return b
	}
	return unwrapScript(b)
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
