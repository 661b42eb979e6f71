package term

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mattn/go-runewidth"
)

// widths counts ambiguous-width characters as one column regardless of locale, so that text wraps identically everywhere.
var widths = &runewidth.Condition{StrictEmojiNeutral: true}

// DisplayWidth returns the display width of s, which must not contain escape sequences.
func DisplayWidth(s string) int { return widths.StringWidth(s) }

// Sanitize makes untrusted text safe to print on one line. It escapes control and invisible characters, invalid UTF-8 and, on an ASCII screen,
// non-ASCII characters, for example as \x1b, \n or \u202e.
func (s Screen) Sanitize(text string) string { return s.escapeUnsafeText(text, false) }

// SanitizeLines sanitises untrusted text but keeps newlines and tabs, for multi-line commands.
func (s Screen) SanitizeLines(text string) string { return s.escapeUnsafeText(text, true) }

func (s Screen) escapeUnsafeText(text string, lines bool) string {
	var b strings.Builder
	for i, size := 0, 0; i < len(text); i += size {
		var r rune
		r, size = utf8.DecodeRuneInString(text[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, text[i])
		case r == '\n' || r == '\t' || r == '\r':
			if lines && r != '\r' {
				b.WriteRune(r)
			} else {
				b.WriteString(map[rune]string{'\n': `\n`, '\t': `\t`, '\r': `\r`}[r])
			}
		case r < 0x20 || r >= 0x7f && r <= 0x9f:
			fmt.Fprintf(&b, `\x%02x`, r)
		case r < 0x7f:
			b.WriteRune(r)
		case unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp, unicode.Co, unicode.Cs):
			b.WriteString(unicodeEscape(r))
		case !s.Unicode:
			b.WriteString(cmp.Or(asciiPunctuation[r], unicodeEscape(r)))
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

var asciiPunctuation = map[rune]string{
	'—': "-", '–': "-", '‑': "-", '−': "-",
	'→': "->", '⇒': "->", '←': "<-",
	'≤': "<=", '≥': ">=", '≈': "~",
	'…': "...", '·': "|",
	'‘': "'", '’': "'", '“': `"`, '”': `"`,
	'\u00a0': " ", '\u2009': " ", '\u202f': " ",
}

func unicodeEscape(r rune) string {
	if r > 0xffff {
		return fmt.Sprintf(`\U%08x`, r)
	}
	return fmt.Sprintf(`\u%04x`, r)
}

// WrapText breaks sanitised text at spaces into one or more lines of at most width columns. Long words stay whole, so names can be copied.
func WrapText(text string, width int) []string {
	var lines []string
	line, used := "", 0
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == '\n' || r == '\t' }) {
		n := DisplayWidth(word)
		if used > 0 && used+1+n > width {
			lines, line, used = append(lines, line), "", 0
		}
		if used > 0 {
			line, used = line+" ", used+1
		}
		line, used = line+word, used+n
	}
	return append(lines, line)
}

// TruncateMiddle fits text into width columns by removing its middle, since topic names can differ at either end.
func (s Screen) TruncateMiddle(text string, width int) string {
	if DisplayWidth(text) <= width {
		return text
	}
	dots := s.Ellipsis()
	room := width - DisplayWidth(dots)
	if room < 2 {
		return runewidth.Truncate(text, width, "")
	}
	head := widths.Truncate(text, (room+1)/2, "")
	runes := []rune(text)
	start, tail := len(runes), 0
	for start > 0 && tail+widths.RuneWidth(runes[start-1]) <= room-DisplayWidth(head) {
		start--
		tail += widths.RuneWidth(runes[start])
	}
	return head + dots + string(runes[start:])
}

// DropLeadingColumns removes the given number of columns from the start of text. It runs in linear time, as a minified file can be one huge line.
func DropLeadingColumns(text string, columns int) string {
	if columns <= 0 {
		return text
	}
	return widths.TruncateLeft(text, columns, "")
}

func TruncateToWidth(text string, columns int) string {
	if columns <= 0 {
		return ""
	}
	return widths.Truncate(text, columns, "")
}

// Spaces returns n spaces, or none if n is negative.
func Spaces(n int) string { return strings.Repeat(" ", max(n, 0)) }

func PadRight(text string, width int) string { return text + Spaces(width-DisplayWidth(text)) }
