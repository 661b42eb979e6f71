package confdoc

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
)

type keyValue struct{ key, value string }

// EditsToSetProperty returns the edit that sets the last entry of key to value, or no edit if it has that value already. The edit is verified by
// parsing the result and checking that no other entry changed.
func EditsToSetProperty(name string, b []byte, key, value string) ([]Edit, error) {
	p, diags := ParseProperties(name, b)
	if err := FirstFatalError(diags); err != nil {
		return nil, &UnsafeEditError{name, "the file", err.Error()}
	}
	meaning := keyValuesOf(p)
	i, ok := p.last[key]
	if !ok {
		return nil, &UnsafeEditError{name, key, "it is not in the file"}
	}
	e := p.Entries[i]
	if e.Value == value {
		return nil, nil
	}
	meaning[i].value = value
	start := newLineIndex(b).offset(e.ValueLine, e.ValueColumn)
	indent := e.Raw[:e.Column-1]
	return firstVerifiedEdit(name, b, key, meaning,
		Edit{name, start, e.End, EscapePropertyValue(value)},
		Edit{name, start, e.End, " = " + EscapePropertyValue(value)}, // for a line that has only the key, with no "=" or ":"
		Edit{name, e.Start, e.End, indent + escapeKey(key) + " = " + EscapePropertyValue(value)})
}

func EditsToRemoveProperty(name string, b []byte, line int) ([]Edit, error) {
	p, _ := ParseProperties(name, b)
	i := slices.IndexFunc(p.Entries, func(e PropertyEntry) bool { return e.Line == line })
	if i < 0 {
		return nil, nil
	}
	e := p.Entries[i]
	end := e.End
	switch rest := b[end:]; {
	case bytes.HasPrefix(rest, []byte("\r\n")):
		end += 2
	case len(rest) > 0:
		end++
	}
	return firstVerifiedEdit(name, b, e.Key, slices.Delete(keyValuesOf(p), i, i+1), Edit{name, e.Start, end, ""})
}

func EditsToRenameProperty(name string, b []byte, line int, key string) ([]Edit, error) {
	p, _ := ParseProperties(name, b)
	i := slices.IndexFunc(p.Entries, func(e PropertyEntry) bool { return e.Line == line })
	if i < 0 || p.Entries[i].Key == key {
		return nil, nil
	}
	e := p.Entries[i]
	start := e.Start + e.Column - 1
	end := start
	for escaped := false; end < e.End; end++ {
		if c := b[end]; !escaped && (c == '=' || c == ':' || isSpace(c)) {
			break
		} else {
			escaped = c == '\\' && !escaped
		}
	}
	meaning := keyValuesOf(p)
	meaning[i].key = key
	return firstVerifiedEdit(name, b, e.Key, meaning, Edit{name, start, end, escapeKey(key)})
}

func keyValuesOf(p *Properties) []keyValue {
	out := make([]keyValue, len(p.Entries))
	for i, e := range p.Entries {
		out[i] = keyValue{e.Key, e.Value}
	}
	return out
}

// firstVerifiedEdit returns the first candidate edit whose result parses to the expected key-value pairs.
func firstVerifiedEdit(name string, b []byte, key string, meaning []keyValue, tries ...Edit) ([]Edit, error) {
	for _, e := range tries {
		out, err := ApplyEdits(b, []Edit{e})
		if err != nil {
			return nil, err
		}
		if p, diags := ParseProperties(name, out); FirstFatalError(diags) == nil && slices.Equal(keyValuesOf(p), meaning) {
			return []Edit{e}, nil
		}
	}
	return nil, &UnsafeEditError{name, fmt.Sprintf("%q", key),
		"the surrounding lines would change the meaning of a new line"}
}

func escapeKey(s string) string {
	var w strings.Builder
	for _, r := range s {
		if strings.ContainsRune(" =:", r) || w.Len() == 0 && (r == '#' || r == '!') {
			w.WriteByte('\\')
		}
		escapeRune(&w, r)
	}
	return w.String()
}

// EscapePropertyValue returns the text that java.util.Properties reads as the value s.
func EscapePropertyValue(s string) string {
	var w strings.Builder
	for _, r := range s {
		if w.Len() == 0 && strings.ContainsRune(" =:", r) {
			w.WriteByte('\\')
		}
		escapeRune(&w, r)
	}
	return w.String()
}

// escapeRune writes r using only ASCII, because Java reads properties files as ISO 8859-1.
func escapeRune(w *strings.Builder, r rune) {
	switch i := strings.IndexRune(escapedChars, r); {
	case i >= 0:
		w.WriteString(`\` + escapeLetters[i:i+1])
	case r < ' ' || r > '~':
		for _, u := range utf16.Encode([]rune{r}) {
			fmt.Fprintf(w, `\u%04X`, u)
		}
	default:
		w.WriteRune(r)
	}
}

// EditsToMoveTrailingComment returns the edit that turns "key = value # comment" into a comment line followed by "key = value". value is what the
// property's value must be afterwards. Multi-line entries are not supported.
func EditsToMoveTrailingComment(name string, b []byte, line int, value string) ([]Edit, error) {
	p, _ := ParseProperties(name, b)
	i := slices.IndexFunc(p.Entries, func(e PropertyEntry) bool { return e.Line == line })
	if i < 0 || p.Entries[i].Value == value {
		return nil, nil
	}
	e := p.Entries[i]
	unsafe := &UnsafeEditError{name, fmt.Sprintf("%q", e.Key), "its value has no trailing comment on the same line"}
	if e.Line != e.EndLine {
		return nil, unsafe
	}
	from := e.ValueColumn - 1
	at := strings.IndexByte(e.Raw[from:], '#')
	if at < 0 {
		return nil, unsafe
	}
	indent := e.Raw[:e.Column-1]
	comment := strings.TrimRight(e.Raw[from+at:], " \t\f")
	kept := strings.TrimRight(e.Raw[:from+at], " \t\f")
	meaning := keyValuesOf(p)
	meaning[i].value = value
	return firstVerifiedEdit(name, b, e.Key, meaning, Edit{name, e.Start, e.End, indent + comment + firstLineEnding(b) + kept})
}
