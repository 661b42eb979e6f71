package render

import (
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// lines splits the file at \n, \r and \r\n, as the parsers count lines.
func (f *ConfigFile) lines() []string {
	if f.cachedLines != nil {
		return f.cachedLines
	}
	f.cachedLines = confdoc.SplitLines(f.Text)
	return f.cachedLines
}

func (s location) line() string {
	if s.file == nil || s.Line < 1 || len(s.file.Text) == 0 {
		return ""
	}
	if l := s.file.lines(); s.Line <= len(l) {
		return l[s.Line-1]
	}
	return ""
}

// maskedLine returns the line of the configuration file with secrets masked, in the file's encoding.
func (s location) maskedLine() string {
	line := s.line()
	if line == "" {
		return ""
	}
	if s.file.secretLines == nil {
		s.file.secretLines = finding.FindSecretLines(s.file.Text)
	}
	if len(line) <= longLine {
		return s.file.secretLines.Mask(s.Line, line)
	}
	text, ok := s.file.maskedLines[s.Line]
	if !ok {
		if text = s.file.secretLines.Mask(s.Line, line); s.file.maskedLines == nil {
			s.file.maskedLines = map[int]string{}
		}
		s.file.maskedLines[s.Line] = text
	}
	return text
}

var separator = lazy.MustCompile(`^[ \t]*[=: \t][ \t]*`)

// adjustFor moves the location from the key to the value if the finding concerns the value and both are on the same line.
func (s location) adjustFor(f *finding.Finding) location {
	line, start, end, ok := s.span()
	isAboutValue := finding.LintRuleOf(f.Slug).Has(finding.AboutValue)
	if !ok || !isAboutValue || !strings.HasSuffix(s.Key, strings.Trim(line[start:end], `"'`)) {
		return s
	}
	if between := separator.FindString(line[end:]); between != "" && end+len(between) < len(line) {
		s.Column, s.toLineEnd = end+len(between)+1, !strings.Contains(between, ":")
	}
	return s
}

// span returns the line that the location points to, and the byte range of the key or value there. ok is false without a valid column.
func (s location) span() (line string, start, end int, ok bool) {
	line = s.line()
	start = s.Column - 1
	if start < 0 || start >= len(line) {
		return line, 0, 0, false
	}
	rest := line[start:]
	switch {
	case s.toLineEnd:
		end = len(line)
	case s.Key != "" && strings.HasPrefix(rest, s.Key):
		end = start + len(s.Key)
	case rest[0] == '"' || rest[0] == '\'':
		if i := strings.IndexByte(rest[1:], rest[0]); i >= 0 {
			end = start + i + 2
		} else {
			end = start + len(rest)
		}
	default:
		if i := strings.IndexAny(rest, "=: \t,"); i > 0 {
			end = start + i
		} else {
			end = start + len(strings.TrimRight(rest, " \t"))
		}
	}
	return line, start, max(end, start+1), true
}

// snippet returns the line that the location points to, with secrets masked. A long line is cut to the part around the column.
func (s location) snippet() string {
	line, start, end, ok := s.span()
	shown := s.maskedLine()
	if len(line) <= longLine {
		return toUTF8(shown)
	}
	if !ok || end > len(shown) {
		start = 0
	}
	from := max(0, start-longLine/4)
	cut := shown[min(from, len(shown)):min(from+longLine, len(shown))]
	if utf8.ValidString(line) {
		cut = strings.ToValidUTF8(cut, "") // drop characters split at either end
	}
	if cut = toUTF8(cut); from > 0 {
		cut = "…" + cut
	}
	if from+longLine < len(shown) {
		cut += "…"
	}
	return cut
}

// column returns the 1-based column in UTF-16 units, as editors and code hosts count it. If the line is not UTF-8, it counts bytes.
func (s location) column() int {
	line := s.line()
	if s.Column < 1 || s.Column-1 > len(line) {
		return s.Column
	}
	return utf16Len(line[:s.Column-1]) + 1
}

func utf16Len(text string) int {
	if !utf8.ValidString(text) {
		return len(text)
	}
	n := 0
	for _, r := range text {
		n += utf16.RuneLen(r)
	}
	return n
}

// toUTF8 converts a line to UTF-8. Invalid UTF-8 is decoded as ISO 8859-1, as Java does.
func toUTF8(line string) string {
	if utf8.ValidString(line) {
		return line
	}
	r := make([]rune, len(line))
	for i := range len(line) {
		r[i] = rune(line[i])
	}
	return string(r)
}
