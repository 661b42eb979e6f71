package finding

import (
	"bytes"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// SecretLines says where the values of a configuration file's secret settings are. It maps a line to the byte column
// from which the line must not be shown; both count from 1. One line alone does not tell: its key may be on another.
type SecretLines map[int]int

// FindSecretLines parses a file of any format. All are also read as properties, since YAML, Terraform and scripts
// embed those.
func FindSecretLines(text []byte) SecretLines {
	lines := confdoc.SplitLines(text)
	s := SecretLines(secret.FindFragments(lines))
	s.addProperties(text)
	docs, _ := confdoc.ParseJSONOrYAML("", text) // the documents before a syntax error still count
	s.addFields(docs, lines)
	return s
}

// Mask returns the line with the given number as it may be shown.
func (s SecretLines) Mask(number int, line string) string {
	column, isSecret := s[number]
	if !isSecret || column > len(line) {
		return MaskSecrets(line)
	}
	shown := line[:len(line)-len(strings.TrimLeft(line[column-1:], " \t\"'"))]
	if masked := MaskSecrets(shown); masked != shown { // an earlier secret on the same line
		return strings.TrimSuffix(masked, secret.Mask) + secret.Mask
	}
	return shown + secret.Mask
}

// SecretLineMatcher returns a function that reports whether a line of one of the files holds a secret or a part of one.
func SecretLineMatcher(texts ...[]byte) func(line string) bool {
	hidden := map[string]bool{}
	for _, text := range texts {
		secrets := FindSecretLines(text)
		for i, line := range confdoc.SplitLines(text) {
			if line = strings.TrimSpace(line); secrets[i+1] > 0 && line != "" {
				hidden[line] = true
			}
		}
	}
	isHidden := func(line string) bool { return hidden[strings.TrimSpace(line)] }
	return func(line string) bool {
		return ContainsSecret(line) || slices.ContainsFunc(strings.Split(line, "\r"), isHidden)
	}
}

func (s SecretLines) add(line, column, lastLine int) {
	for ; line <= lastLine; line, column = line+1, 1 {
		if earlier, ok := s[line]; !ok || column < earlier {
			s[line] = max(column, 1)
		}
	}
}

func (s SecretLines) addProperties(text []byte) {
	p, diagnostics := confdoc.ParseProperties("", text)
	if confdoc.FirstFatalError(diagnostics) != nil { // the parser omits entries with a malformed \u escape
		p, _ = confdoc.ParseProperties("", bytes.ReplaceAll(text, []byte(`\u`), []byte(`\x`)))
	}
	cutOffAt := -1 // the line of a secret's continuation, if whitespace after the backslash has made it a key
	for _, e := range p.Entries {
		endsInBackslash := strings.HasSuffix(strings.TrimRight(e.Raw, " \t"), `\`)
		// MaskSecrets finds a secret within a value, such as a password in a URL, only if it is on one line.
		spansLines := e.EndLine > e.Line
		switch {
		case e.Line == cutOffAt:
			s.add(e.Line, e.Column, e.EndLine)
		case secret.IsKey(e.Key) && (isLiteral(e.Value) || endsInBackslash), spansLines && ContainsSecret(e.Value),
			hasUnrecognisedLogin(e.Key, e.Value):
			s.add(e.ValueLine, e.ValueColumn, e.EndLine)
		default:
			continue
		}
		if endsInBackslash {
			cutOffAt = e.EndLine + 1
		}
	}
}

func (s SecretLines) addFields(docs []confdoc.Doc, lines []string) {
	var values []*confdoc.Node
	keyLines := []int{len(lines) + 1}
	for _, d := range docs {
		d.Root.Walk(func(_ []string, f confdoc.Field) {
			keyLines = append(keyLines, f.Line)
			isSecret := secret.IsKey(f.Key) && isLiteral(f.Value.ScalarText()) || hasUnrecognisedLogin(f.Key, f.Value.ScalarText())
			if f.Value.IsScalar() && (isSecret || embedsSecret(f.Value, lines)) {
				values = append(values, f.Value)
			}
		})
	}
	slices.Sort(keyLines)
	for _, v := range values {
		lastLine := v.Line
		if next, _ := slices.BinarySearch(keyLines, v.Line+1); v.End == 0 && next < len(keyLines) {
			lastLine = keyLines[next] - 1 // a block scalar or a folded one has no known end, so take the next key
		}
		s.add(v.Line, v.Column, lastLine)
	}
}

// hasUnrecognisedLogin reports whether an address has a login that its line alone does not show, as one with a space.
func hasUnrecognisedLogin(key, value string) bool {
	key = strings.Trim(key, `"'`) // a line of Terraform is read as properties, with its quotes
	return secret.MaskLoginsOfSetting(key, value) != secret.MaskLogins(value)
}

// embedsSecret reports whether a string holds properties with a secret, on other lines than those of the file. The
// lines of a literal block scalar (|) are the file's own.
func embedsSecret(v *confdoc.Node, lines []string) bool {
	isMultiline := strings.Contains(v.Value, "\n") || v.End == 0
	if !v.IsKind(confdoc.StringNode) || !isMultiline || v.Line < 1 || v.Line > len(lines) {
		return false
	}
	line := lines[v.Line-1]
	if strings.HasPrefix(line[min(max(v.Column-1, 0), len(line)):], "|") {
		return false
	}
	embedded := SecretLines{}
	embedded.addProperties([]byte(v.Value))
	return len(embedded) > 0 || ContainsSecret(v.Value)
}
