package finding

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode"
)

// CountWithNoun formats a count with a regular English noun, as in "1 record" or "3 records".
func CountWithNoun(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

func ShellQuote(s string) string {
	if s != "" && !strings.ContainsFunc(s, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-:/@%+=,", r))
	}) {
		return s
	}
	if strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsGraphic(r) && r != '\n' && r != '\t' }) {
		return quoteBytes(s)
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// quoteBytes quotes s with octal escapes for unprintable bytes, as in $'\033' (bash, zsh, POSIX 2024).
func quoteBytes(s string) string {
	var b strings.Builder
	for _, c := range []byte(s) {
		if c < ' ' || c > '~' || c == '\'' || c == '\\' {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}

// FormatOffsetPair formats a source offset and its target offset as "100 -> 42".
func FormatOffsetPair(up, down int64) string { return fmt.Sprintf("%d -> %d", up, down) }

// FormatAge formats a duration in milliseconds, such as "12 s", "41 min", "5 h" or "3 days".
func FormatAge(ms int64) string {
	s := ms / 1000
	switch {
	case s < 0:
		return "0 s"
	case s < 120:
		return fmt.Sprintf("%d s", s)
	case s < 120*60:
		return fmt.Sprintf("%d min", s/60)
	case s < 48*3600:
		return fmt.Sprintf("%d h", s/3600)
	}
	return fmt.Sprintf("%d days", s/86400)
}

// JSONText encodes v as one line of JSON, for use in a printed command or manifest. The result is also valid YAML. v
// must be a string, or a map or slice of strings.
func JSONText(v any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(v) // cannot fail for such values
	return strings.TrimSpace(text.String())
}
