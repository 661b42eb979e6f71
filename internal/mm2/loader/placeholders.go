package loader

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// maskChar is the character that replaces template placeholders so that a file can be parsed.
const maskChar = "¤"

var (
	// valuePlaceholder matches Jinja, Helm, ERB, Terraform, make and envsubst placeholders and shell arithmetic, but not
	// a config provider's ${provider:key}.
	// wordPlaceholder matches :NAME:, @NAME@, %NAME%, __NAME__, $NAME and <NAME>.
	valuePlaceholder = lazy.MustCompile(`\{\{.*?\}\}|\{[%#].*?[%#]\}|<%.*?%>|%\{.*?\}|\$\{[^}:]*\}|\$\{[A-Za-z_]\w*:[-=?+][^}]*\}|` +
		`\$\([A-Za-z_]\w*\)|\$\(\(.*?\)\)`)
	wordPlaceholder = lazy.MustCompile(`(?:^|["'=,\s])(?::[A-Z][A-Z0-9_]*:|@[A-Za-z_][\w.]*@|%[A-Z][A-Z0-9_]*%|__[A-Z][A-Z0-9_]*__|` +
		`\$[A-Z][A-Z0-9_]{2,}|<[A-Za-z][^<>]*>)(?:$|["',;:.\s])`)
	// statementLine matches a line that consists only of a template directive, such as a condition, loop or include.
	statementLine = lazy.MustCompile(`^\s*(?:\{\{.*\}\}|\{[%#].*[%#]\}|<%.*%>|%\{.*\})\s*,?\s*$`)
)

// FindPlaceholder returns the first template placeholder in value, or "".
func FindPlaceholder(value string) string {
	if !strings.ContainsAny(value, "{%<@:$"+maskChar) && !strings.Contains(value, "__") {
		return ""
	}
	if m := valuePlaceholder.FindString(value); m != "" {
		return m
	}
	if hasMask(value) {
		return maskChar
	}
	return strings.Trim(wordPlaceholder.FindString(value), `"'=,; `+"\t")
}

// hasMask reports whether value contains maskChar (¤). It ignores a ¤ that comes from reading UTF-8 as ISO 8859-1, as when ä becomes Ã¤.
func hasMask(value string) bool {
	for before, rest, ok := strings.Cut(value, maskChar); ok; before, rest, ok = strings.Cut(rest, maskChar) {
		if r, _ := utf8.DecodeLastRuneInString(before); r < 0x80 || r == 0xC2 || r > 0xF4 { // 0xC2 is Â: in ISO 8859-1, ¤ reads as Â¤
			return true
		}
	}
	return false
}

// maskTemplates replaces template placeholders with filler that parses as YAML or JSON, preserving line and column numbers. It also returns the
// offset of each placeholder in b.
func maskTemplates(b []byte, json bool) (text []byte, marks []int) {
	if !bytes.Contains(b, []byte("{{")) && !bytes.Contains(b, []byte("{%")) && !bytes.Contains(b, []byte("%{")) &&
		!bytes.Contains(b, []byte("<%")) {
		return b, nil
	}
	text = bytes.Clone(b)
	for _, comment := range templateComment.FindAllIndex(b, -1) {
		marks = append(marks, comment[0])
		copy(text[comment[0]:], blank(b[comment[0]:comment[1]]))
	}
	var empty [][2]int // byte ranges of YAML lines that hold only a template directive; they are emptied, as a line of spaces can break a block scalar
	for at := 0; at < len(text); {
		end := bytes.IndexByte(text[at:], '\n')
		if end < 0 {
			end = len(text) - at
		}
		line := text[at : at+end]
		if statementLine.Match(line) {
			marks = append(marks, at+bytes.IndexFunc(line, func(r rune) bool { return r != ' ' && r != '\t' }))
			for i := range line {
				if line[i] != '\r' {
					line[i] = ' '
				}
			}
			if !json {
				empty = append(empty, [2]int{at, at + len(bytes.TrimSuffix(line, []byte("\r")))})
			}
		} else {
			marks = append(marks, maskLine(line, at, json)...)
		}
		at += end + 1
	}
	slices.Sort(marks)
	if len(empty) == 0 {
		return text, marks
	}
	out, from := make([]byte, 0, len(text)), 0
	for _, e := range empty {
		out, from = append(out, text[from:e[0]]...), e[1]
	}
	return append(out, text[from:]...), marks
}

// templateComment matches a comment of Go's templates, which Helm uses, if it has several lines.
var templateComment = lazy.MustCompile(`\{\{(?:- )?/\*(?:[^*\n]|\*[^/\n])*\n(?s:.*?)\*/(?: -)?\}\}`)

var inlinePlaceholder = lazy.MustCompile(`\{\{.*?\}\}|\{[%#].*?[%#]\}|<%.*?%>|%\{.*?\}`)

// maskLine overwrites the placeholders in line with maskChar. In JSON it also quotes those outside a string, so that the line parses.
func maskLine(line []byte, at int, json bool) (marks []int) {
	pos, quoted := 0, false // each line starts outside a string, since JSON strings cannot span lines
	for _, m := range inlinePlaceholder.FindAllIndex(line, -1) {
		marks = append(marks, at+m[0])
		quoted = endsInsideString(line[pos:m[0]], quoted)
		pos = m[1]
		copy(line[m[0]:m[1]], strings.Repeat(maskChar, (m[1]-m[0])/len(maskChar))+"_") // keep the byte length: maskChar takes two bytes, so "_" pads an odd length
		if json && !quoted {
			line[m[0]], line[m[1]-1] = '"', '"'
		}
	}
	return marks
}

// unmaskValues restores the original text of the string values that contain masked placeholders.
func unmaskValues(docs []confdoc.Doc, file []byte) {
	lines := bytes.Split(file, []byte("\n"))
	var walk func(n *confdoc.Node)
	walk = func(n *confdoc.Node) {
		if n == nil {
			return
		}
		if long := n.End - n.Start; n.IsKind(confdoc.StringNode) && long > 0 && strings.Contains(n.Value, maskChar) &&
			n.Line <= len(lines) && n.Column-1+long <= len(lines[n.Line-1]) {
			text := string(lines[n.Line-1][n.Column-1 : n.Column-1+long])
			if q := text[0]; (q == '"' || q == '\'') && len(text) > 1 && text[len(text)-1] == q {
				text = text[1 : len(text)-1]
			}
			n.Value = text
		}
		for _, f := range n.Fields {
			walk(f.Value)
		}
		for _, item := range n.Items {
			walk(item)
		}
	}
	for _, d := range docs {
		walk(d.Root)
	}
}

// endsInsideString reports whether a JSON string is open at the end of b. quoted says whether one was open at its start.
func endsInsideString(b []byte, quoted bool) bool {
	for i := 0; i < len(b); i++ {
		switch {
		case b[i] == '\\' && quoted:
			i++
		case b[i] == '"':
			quoted = !quoted
		}
	}
	return quoted
}

// IsTemplateEntry reports whether an entry is a template statement or has a placeholder in its key, and so cannot be parsed as a property.
func IsTemplateEntry(e confdoc.PropertyEntry) bool {
	return slices.ContainsFunc([]string{"{%", "{{", "{#", "<%",
		"%{"}, func(m string) bool { return strings.Contains(e.Key, m) })
}

// isNonASCIIOnlyByMasking reports whether the entry on the line is non-ASCII only because its template placeholders were replaced with ¤.
func isNonASCIIOnlyByMasking(p *confdoc.Properties, line int) bool {
	for _, e := range p.Entries {
		if e.Line == line {
			rest := strings.ReplaceAll(e.Raw, maskChar, "")
			return strings.Contains(e.Raw, maskChar) && strings.IndexFunc(rest, func(r rune) bool { return r > '~' }) < 0
		}
	}
	return false
}
