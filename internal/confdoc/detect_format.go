package confdoc

import "bytes"

// Format is a file format, detected from the content rather than the file name.
type Format int

const (
	FormatProperties Format = iota // also the fallback for unrecognized text
	FormatJSON
	FormatYAML
	FormatEmpty // only whitespace and comments
	FormatBinary
)

func (f Format) String() string {
	return [...]string{"properties", "JSON", "YAML", "empty", "binary"}[f]
}

// startsLikeJSON reports whether b starts like a JSON object or array, as opposed to a template's {{ or {%.
func startsLikeJSON(b []byte) bool {
	b = bytes.TrimSpace(b)
	if len(b) < 2 {
		return false
	}
	switch next := bytes.TrimLeft(b[1:], " \t\r\n\f"); {
	case len(next) == 0:
		return false
	case b[0] == '{':
		return next[0] == '"' || next[0] == '}'
	case b[0] == '[':
		return bytes.IndexByte([]byte(`"{[]`), next[0]) >= 0 || isDigit(next[0]) ||
			next[0] == '-' && len(next) > 1 && isDigit(next[1])
	}
	return false
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// isAssignment reports whether a non-empty line has the form key=value of a properties file.
func isAssignment(text []byte) bool {
	if bytes.IndexByte([]byte(`={}"'-:`), text[0]) >= 0 {
		return false
	}
	i := bytes.IndexAny(text, "= \t\f:")
	return i >= 0 && bytes.HasPrefix(bytes.TrimLeft(text[i:], " \t\f"), []byte("="))
}

// cutYAMLKey returns the text after a leading "key:", which may be quoted or follow a list dash.
func cutYAMLKey(text []byte) (rest []byte, ok bool) {
	text = bytes.TrimPrefix(text, []byte("- "))
	if len(text) > 0 && (text[0] == '"' || text[0] == '\'') {
		text = text[1:]
	}
	n := 0
	for n < len(text) && (text[n] == '_' || text[n] >= '-' && text[n] <= '9' || text[n] == '$' ||
		text[n]|0x20 >= 'a' && text[n]|0x20 <= 'z') {
		n++
	}
	if n == 0 {
		return nil, false
	}
	if text = text[n:]; len(text) > 0 && (text[0] == '"' || text[0] == '\'') {
		text = text[1:]
	}
	return bytes.CutPrefix(text, []byte(":"))
}

// isYAMLParent reports whether a line is a key whose value follows on the next lines.
func isYAMLParent(text []byte) bool {
	rest, ok := cutYAMLKey(text)
	if rest = bytes.TrimSpace(rest); !ok || len(rest) == 0 || rest[0] == '#' {
		return ok
	}
	return startsBlockScalar(rest)
}

func startsBlockScalar(text []byte) bool {
	text = bytes.TrimSpace(text)
	if len(text) == 0 || text[0] != '|' && text[0] != '>' {
		return false
	}
	text = bytes.TrimLeft(bytes.TrimLeft(text[1:], "-+0123456789"), " \t")
	return len(text) == 0 || text[0] == '#'
}

// isYAMLFlowMap reports whether b is a map in braces whose first key is unquoted.
func isYAMLFlowMap(b []byte) bool {
	b, ok := bytes.CutPrefix(bytes.TrimSpace(b), []byte("{"))
	if !ok {
		return false
	}
	rest, ok := cutYAMLKey(bytes.TrimSpace(b))
	return ok && len(rest) > 0 && bytes.IndexByte([]byte(" \t\r\n"), rest[0]) >= 0
}

func isYAMLPair(text []byte) bool {
	rest, ok := cutYAMLKey(text)
	return ok && len(rest) > 0 && (rest[0] == ' ' || rest[0] == '\t')
}

func isKubernetesField(line []byte) bool {
	for _, k := range []string{"apiVersion:", "kind:", "metadata:", "spec:"} {
		if rest, ok := bytes.CutPrefix(line, []byte(k)); ok && (len(rest) == 0 || rest[0] == ' ' || rest[0] == '\t') {
			return true
		}
	}
	return false
}

// StartsAsYAML reports whether the first line of b, apart from comments and the directives of a template, is one of YAML.
func StartsAsYAML(b []byte) bool {
	for line := range bytes.Lines(b) {
		text := bytes.TrimSpace(line)
		if len(text) == 0 || text[0] == '#' || bytes.HasPrefix(text, []byte("{{")) || bytes.HasPrefix(text, []byte("{%")) {
			continue
		}
		return bytes.HasPrefix(text, []byte("---")) || bytes.HasPrefix(text, []byte("- ")) || isYAMLPair(text) || isYAMLParent(text) || isYAMLFlowMap(b)
	}
	return false
}

// DetectFormat detects the format of b. Properties may also use ':' as the separator, so YAML requires structure: a "---" marker, a Kubernetes
// field such as apiVersion, or a key with indented lines or list items below it.
func DetectFormat(b []byte) Format {
	if bytes.IndexByte(b, 0) >= 0 || bytes.HasPrefix(b, []byte{0x1f, 0x8b}) ||
		bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		return FormatBinary
	}
	switch {
	case startsLikeJSON(b):
		return FormatJSON
	case isYAMLFlowMap(b):
		return FormatYAML
	}
	block := -1 // indentation of the key that started the current YAML block scalar (| or >); -1 outside one
	var assignments, nested, first int
	var head, mark, parent bool
	for line := range bytes.FieldsFuncSeq(b, func(r rune) bool { return r == '\r' || r == '\n' }) {
		text := bytes.TrimSpace(line)
		if len(text) == 0 || text[0] == '#' || text[0] == '!' {
			continue
		}
		if block >= 0 && len(line)-len(bytes.TrimLeft(line, " ")) > block {
			continue
		}
		block = blockScalarIndent(line)
		first++
		switch {
		case first == 1 && string(text) == "---":
			mark = true
		case isAssignment(text):
			assignments++
			parent = false
		case isKubernetesField(line):
			head = true
			parent = isYAMLParent(text)
		default:
			item := bytes.HasPrefix(text, []byte("- "))
			own := isYAMLParent(text)
			if parent && (line[0] == ' ' || item) && (item || own || isYAMLPair(text)) {
				nested++
			}
			parent = own
		}
	}
	switch {
	case first == 0:
		return FormatEmpty
	case mark && assignments == 0, head && assignments <= nested+1, nested > 0 && nested >= assignments:
		return FormatYAML
	}
	return FormatProperties
}

// blockScalarIndent returns the indentation of the key or list item that starts a block scalar on this line, or -1. Format detection skips block
// scalars, because they may embed another format such as properties.
func blockScalarIndent(line []byte) int {
	text := bytes.TrimLeft(line, " ")
	item := false
	for bytes.HasPrefix(text, []byte("- ")) {
		text, item = bytes.TrimLeft(text[2:], " "), true
	}
	at := len(line) - len(text)
	if rest, ok := cutYAMLKey(text); ok && len(rest) > 0 && (rest[0] == ' ' || rest[0] == '\t') && startsBlockScalar(rest) {
		return at
	}
	if item && startsBlockScalar(text) {
		return at - 2
	}
	return -1
}
