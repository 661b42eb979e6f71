package suppress

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
)

// comment is a parsed "mm2doctor:ignore" comment and the lines that it covers.
type comment struct {
	file         string
	line, column int // 1-based position of the comment
	from, to     int // range of covered lines; 0 if none
	names        []settingsfile.FindingSelector
	reason       string
}

// directivePattern matches any "mm2doctor:" directive, so that a misspelled "ignore" is reported rather than skipped.
var directivePattern = lazy.MustCompile(`^[#!]+\s*(?i:mm2doctor)\s*:\s*(\S*)\s*(.*)$`)

// parseComments parses the suppression comments of a properties or YAML file. JSON has no comments and needs .mm2doctor.yaml.
func parseComments(s LintedFile) (rules []*rule, broken []finding.Finding) {
	if !bytes.Contains(bytes.ToLower(s.Text), []byte("mm2doctor")) {
		return nil, nil
	}
	var found []rawComment
	switch confdoc.DetectFormat(s.Text) {
	case confdoc.FormatProperties:
		found = propertiesComments(s)
	case confdoc.FormatYAML:
		found = yamlComments(s)
	}
	for _, sp := range found {
		m := directivePattern.FindStringSubmatch(sp.text)
		if m == nil {
			continue
		}
		c := &comment{file: s.Name, line: sp.line, column: sp.column, from: sp.from, to: sp.to}
		why := ""
		switch {
		case m[1] != "ignore":
			why = "\"mm2doctor:\" is not followed by \"ignore\""
		case sp.inValue:
			why = "in a properties file, a # after a value is part of the value"
		default:
			why = c.parse(m[2])
		}
		if why != "" {
			broken = append(broken, invalidCommentFinding(c, why))
			continue
		}
		rules = append(rules, c.rule())
	}
	return rules, broken
}

// parse reads "CODE[,CODE...] reason" into c. It returns why the text is invalid, or "".
func (c *comment) parse(text string) (why string) {
	for {
		word, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
		open := strings.HasSuffix(word, ",")
		for n := range strings.SplitSeq(word, ",") {
			if n == "" {
				continue
			}
			if why := settingsfile.FindingSelector(n).InvalidReason(); why != "" {
				return why
			}
			c.names = append(c.names, settingsfile.FindingSelector(n))
		}
		text = strings.TrimSpace(rest)
		if !open || text == "" {
			break
		}
	}
	c.reason = strings.TrimSpace(strings.TrimLeft(text, "-:— "))
	switch {
	case len(c.names) == 0:
		return "it has no code or slug"
	case c.reason == "":
		return "it has no reason"
	}
	return ""
}

type rawComment struct {
	line, column, from, to int
	text                   string
	inValue                bool // the text looks like a comment, but is part of a property value
}

var trailingDirective = lazy.MustCompile(`\s#+\s*(?i:mm2doctor)\s*:\s*ignore\b.*`)

// propertiesComments returns the comments of a properties file. A comment covers the next entry, unless a blank line separates them.
func propertiesComments(s LintedFile) []rawComment {
	p, _ := confdoc.ParseProperties(s.Name, s.Text)
	inEntry := map[int]*confdoc.PropertyEntry{}
	for i := range p.Entries {
		e := &p.Entries[i]
		for l := e.Line; l <= e.EndLine; l++ {
			inEntry[l] = e
		}
	}
	var out []rawComment
	open := 0
	for n, line := range splitLines(s.Text) {
		text := strings.TrimLeft(line, " \t\f")
		switch e := inEntry[n+1]; {
		case e != nil:
			for i := open; i < len(out); i++ {
				out[i].from, out[i].to = e.Line, e.EndLine
			}
			if at := trailingDirective.FindStringIndex(line); at != nil {
				out = append(out, rawComment{line: n + 1, column: at[0] + 2, text: strings.TrimSpace(line[at[0]:]),
					inValue: true})
			}
			open = len(out)
		case strings.HasPrefix(text, "#") || strings.HasPrefix(text, "!"):
			out = append(out, rawComment{line: n + 1, column: len(line) - len(text) + 1, text: text})
		default:
			open = len(out)
		}
	}
	return out
}

// blockScalarStart matches a line that starts a YAML block scalar, inside which # does not start a comment.
var blockScalarStart = lazy.MustCompile(`(?:^|[:\-]|\s)\s*[|>][-+0-9]*\s*(?:#.*)?$`)

// yamlComments returns the comments of a YAML file. A trailing comment covers its own line; any other covers the next non-comment line.
func yamlComments(s LintedFile) []rawComment {
	var out []rawComment
	open := 0
	block := -1 // indentation of the line that opened the current block scalar
	for n, line := range splitLines(s.Text) {
		text := strings.TrimLeft(line, " ")
		indent := len(line) - len(text)
		if block >= 0 && (strings.TrimSpace(text) == "" || indent > block) {
			continue
		}
		block = -1
		switch {
		case strings.HasPrefix(text, "#"):
			out = append(out, rawComment{line: n + 1, column: indent + 1, text: text})
		case strings.TrimSpace(text) == "":
			open = len(out)
		default:
			for i := open; i < len(out); i++ {
				out[i].from, out[i].to = n+1, n+1
			}
			if at := trailingCommentIndex(line); at >= 0 {
				out = append(out, rawComment{line: n + 1, column: at + 1, from: n + 1, to: n + 1, text: line[at:]})
				line = line[:at]
			}
			open = len(out)
			if blockScalarStart.MatchString(strings.TrimRight(line, " ")) {
				block = indent
			}
		}
	}
	return out
}

// trailingCommentIndex returns the index of the # that starts a trailing comment (outside quotes, after whitespace), or -1.
func trailingCommentIndex(line string) int {
	quote := byte(0)
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case quote == '"' && c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case (c == '"' || c == '\'') && (i == 0 || strings.IndexByte(" [{,:-", line[i-1]) >= 0):
			quote = c
		case c == '#' && i > 0 && (line[i-1] == ' ' || line[i-1] == '\t'):
			return i
		}
	}
	return -1
}

// splitLines splits at \n, \r and \r\n, matching the line numbers in findings.
func splitLines(b []byte) []string {
	return strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(b)), "\n")
}
