package loader

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// heredocStart has the quote in its first group, and the delimiter in its second. It does not match a here-string (<<<).
var heredocStart = lazy.MustCompile(`(?:^|[^<])<<-?[ \t]*(["'\\]?)([A-Za-z_]\w*)`)

// heredoc is a here-document, whose body is lines[first:end]. The line before the body opens it.
type heredoc struct {
	first, end int
	isLiteral  bool // its delimiter is quoted, so the shell expands nothing in it
	isClosed   bool
}

func findHeredocs(lines []string) (found []heredoc) {
	for i := 0; i < len(lines); i++ {
		if !strings.Contains(lines[i], "<<") {
			continue
		}
		m := heredocStart.FindStringSubmatch(lines[i])
		if m == nil {
			continue
		}
		h := heredoc{first: i + 1, end: len(lines), isLiteral: m[1] != ""}
		if length := slices.IndexFunc(lines[h.first:], func(line string) bool { return strings.TrimSpace(line) == m[2] }); length >= 0 {
			h.end, h.isClosed = h.first+length, true
		}
		found, i = append(found, h), h.end
	}
	return found
}

// extractHeredocs blanks all lines of a script except the bodies of its here-documents. Text without a here-document is returned as is.
func extractHeredocs(text []byte) []byte {
	lines := strings.Split(string(text), "\n")
	found := findHeredocs(lines)
	if len(found) == 0 || !found[len(found)-1].isClosed { // an unterminated << is not a here-document
		return text
	}
	out := strings.Split(string(blank(text)), "\n")
	for _, h := range found {
		copy(out[h.first:], lines[h.first:h.end])
	}
	return []byte(strings.Join(out, "\n"))
}
