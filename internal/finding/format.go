package finding

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// FormatCount formats a count for people, as in "103,283". Offsets, partition numbers and the values of settings and flags
// are not counts: they are pasted into commands and searched in logs, so they stay plain.
func FormatCount[N ~int | ~int32 | ~int64](n N) string {
	text := fmt.Sprintf("%d", n)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// CountWithNoun formats a count with a regular English noun, as in "1 record" or "1,470 records".
func CountWithNoun[N int | int64](n N, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return FormatCount(n) + " " + thing + "s"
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

func ShellQuote(s string) string { return shell.Quote(s) }
