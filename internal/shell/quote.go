package shell

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Quote returns s as one word of a command.
func Quote(s string) string {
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

func quoteAll(words []string, separator string) string {
	return strings.Join(lists.Map(words, Quote), separator)
}
