package loader

import (
	"bytes"
	"slices"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Quotable is the part of a file that a report may quote: no command of a script, nothing of a Kubernetes Secret or of Terraform
// that cannot be parsed, and no line that the configuration shares with other data. The values of secret settings still have to be masked.
type Quotable struct {
	Text []byte // on the lines of the file
	// IsExtract is true if an edit of Text would not fit the file.
	IsExtract          bool
	HasConnectorScript bool // the file is a script with connector JSON
	// HiddenLines are the file's lines that Text does not have as they are.
	HiddenLines []string
}

func QuotableOf(f File) Quotable {
	q := Quotable{Text: f.Bytes}
	if f.Extract = f.extract(); f.Extract != nil {
		q.Text, q.HasConnectorScript = f.Extract.text, f.Extract.hasConnectorJSON()
		q.IsExtract = q.HasConnectorScript || len(f.Extract.documents) > 1
	}
	q.Text = quotableText(f, q.Text)

	shown := strings.Split(string(q.Text), "\n")
	for i, line := range strings.Split(string(f.Bytes), "\n") {
		if i < len(shown) && line == shown[i] {
			continue
		}
		q.HiddenLines = append(q.HiddenLines, line)
		isOnlyBlanked := i < len(shown) && len(shown[i]) == len(line) && strings.TrimSpace(shown[i]) == ""
		q.IsExtract = q.IsExtract || !isOnlyBlanked
	}
	return q
}

// quotableText takes the text of a file, or the documents of a script.
func quotableText(f File, text []byte) []byte {
	if confdoc.DetectFormat(text) == confdoc.FormatBinary {
		return blank(text)
	}
	if isProperties := f.Extract == nil && !IsStructured(text); isProperties {
		return confdoc.WithoutSecrets(text)
	}
	l := newLoader(mm2.Version{})
	l.loadFile(f)
	if l.isInvalidTerraform { // the value of a variable or a parameter has no key that marks it as secret
		return blank(text)
	}
	if f.Extract == nil || slices.ContainsFunc(f.Extract.documents, func(d *document) bool { return d.kind == yamlDocument }) {
		text = l.withoutEmbeddedCommands(text)
	}
	if text = l.withoutSharedLines(confdoc.WithoutSecrets(text)); !l.hasUnparsableText && !slices.ContainsFunc(l.Items, isParseError) {
		return text
	}
	lines := strings.Split(string(text), "\n")
	for i := range lines {
		lines[i] = secret.MaskAfterKey(lines[i])
	}
	return []byte(strings.Join(lines, "\n"))
}

func isParseError(item Item) bool {
	e, ok := item.(SyntaxError)
	return ok && e.Kind == Unparsable
}

// withoutEmbeddedCommands hides the scripts in a manifest, as in a Job or a compose file. Where the manifest cannot be parsed, their
// extent is unknown, and it hides all.
func (l *loader) withoutEmbeddedCommands(text []byte) []byte {
	if l.hasUnparsableText && mentionsCommand(text) {
		return blank(text)
	}
	lines := bytes.Split(text, newline)
	for number, replacement := range l.scriptLines {
		if number > len(lines) {
			continue
		}
		switch line := &lines[number-1]; {
		case len(bytes.TrimSpace(replacement)) == 0:
			*line = blank(*line)
		case !bytes.Equal(replacement, bytes.TrimSuffix(*line, []byte("\r"))):
			*line = maskToASCII(replacement)
		}
	}
	return bytes.Join(lines, newline)
}

// mentionsCommand looks anywhere in a line, since a script may be a quoted string with escaped line breaks.
func mentionsCommand(text []byte) bool {
	isSeparator := func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`"'([,;|&`, c) }
	words := strings.FieldsFunc(strings.ReplaceAll(string(withoutCommentLines(text)), `\n`, " "), isSeparator)
	return bytes.Contains(text, []byte("#!/")) || slices.ContainsFunc(words, func(word string) bool {
		return slices.Contains(commonCommands, word) || opensHeredoc(word) && word != "<<:"
	})
}

// noteScript notes what may be shown in place of the lines of a script that is the string v of f.
func (l *loader) noteScript(f File, v *confdoc.Node, e *Extract) {
	if shown, isAligned := alignWithFile(f.Bytes, v, e.text); isAligned {
		lines := bytes.Split(shown, newline)
		for i := range bytes.Count(bytes.TrimSuffix([]byte(v.Value), newline), newline) + 1 {
			l.scriptLines[v.Line+1+i] = lines[v.Line+i]
		}
		return
	}
	l.scriptLines[v.Line] = nil
	lines := strings.Split(string(f.Bytes), "\n")
	if isOneLine := v.End > 0; isOneLine || v.Line > len(lines) {
		return
	}
	indentOf := func(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
	for i := v.Line; i < len(lines) && (strings.TrimSpace(lines[i]) == "" || indentOf(lines[i]) > indentOf(lines[v.Line-1])); i++ {
		l.scriptLines[i+1] = nil
	}
}
