package loader

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// Extract is the configuration in a shell script. It holds nothing else of the script, whose commands have credentials in too many
// forms to be masked.
type Extract struct {
	documents []*document
	unread    []Unread // without the name of the file
	text      []byte   // the documents on the lines of the script, with spaces for the rest
}

// Oversized stands for a file that looks like MirrorMaker 2's, and is above a limit.
func Oversized(name string, size limit.Size) File {
	return File{Name: name, Extract: &Extract{unread: []Unread{{Reason: TooLarge, At: Position{Line: 1, Column: 1}, Limit: size}}}}
}

// Unopened stands for a file or directory that cannot be opened.
func Unopened(name string, cause error) File {
	return File{Name: name, Extract: &Extract{unread: []Unread{{Reason: CannotOpen, At: Position{Line: 1, Column: 1}, Cause: cause.Error()}}}}
}

// Unrendered stands for the templates and values of a Helm chart. name is that of its Chart.yaml.
func Unrendered(name string) File {
	return File{Name: name, Extract: &Extract{unread: []Unread{{Reason: UnrenderedChart, At: Position{Line: 1, Column: 1}}}}}
}

// IsEmpty reports whether nothing in the script looks like a MirrorMaker 2 configuration.
func (e *Extract) IsEmpty() bool { return len(e.documents) == 0 && len(e.unread) == 0 }

func (e *Extract) hasConnectorJSON() bool {
	return slices.ContainsFunc(e.documents, func(d *document) bool { return d.kind == jsonDocument })
}

// OnlySent is for a script that nobody has named. Its connectors count as unread unless it visibly sends them to Connect, unchanged
// and together, since they may be parts, examples or alternatives.
func (e *Extract) OnlySent() *Extract {
	sent := &Extract{unread: slices.Clone(e.unread), text: e.text}
	connectors := 0
	for _, d := range e.documents {
		if d.kind == jsonDocument {
			connectors++
		}
		if d.kind == jsonDocument && !d.isSent {
			sent.unread = append(sent.unread, Unread{Reason: NotVisiblySent, At: Position{Line: d.parts[0].line, Column: d.parts[0].column}})
		} else {
			sent.documents = append(sent.documents, d)
		}
	}
	if connectors > limit.ScriptConnectors {
		return &Extract{unread: []Unread{{Reason: TooManyConnectors, At: Position{Line: 1, Column: 1}}}}
	}
	return sent
}

// document is a here-document or the body of a request. It has several parts only if the script appends them to one file.
type document struct {
	kind      documentKind
	parts     []*part
	isSent    bool // see markSent
	isPartial bool // its file has further content
	isBody    bool // curl sends it
	isSecret  bool // see markSecrets
}

type documentKind int

const (
	noDocument documentKind = iota
	jsonDocument
	yamlDocument
	propertiesDocument
	workerDocument
)

// documentKindOf asks for more evidence than is needed of a whole file, since scripts write all sorts of texts.
func documentKindOf(text []byte) documentKind {
	switch format := detectFormat(text); {
	case format == confdoc.FormatJSON && LooksLikeMM2(text) && !hasTextOutsideObjects(text):
		return jsonDocument
	case format == confdoc.FormatYAML && LooksLikeMM2(text):
		return yamlDocument
	case format != confdoc.FormatProperties:
		return noDocument
	case IsConnectWorkerConfig(text):
		return workerDocument
	case isMM2Properties(text) && (LooksLikeMM2(text) || mentionsDedicatedConfig(text) || bytes.Contains(text, []byte(".bootstrap.servers"))):
		return propertiesDocument
	}
	return noDocument
}

// hasTextOutsideObjects tells JSON, which may have mistakes, from a text that runs on into commands because a quote is missing.
func hasTextOutsideObjects(text []byte) bool {
	text, _, _ = confdoc.StripJSONComments(text)
	depth := 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '{':
			depth++
		case c == '}':
			depth = max(depth-1, 0)
		case depth == 0 && bytes.IndexByte([]byte("[], \t\r\n"), c) < 0:
			return true
		case c == '"':
			i = stringEnd(text, i)
		}
	}
	return false
}

// part is a text at its position in the script.
type part struct {
	line, column int
	text         []byte
}

// positionOf turns a position in the part into one in the script.
func (p *part) positionOf(line, column int) (int, int) {
	if line == 1 {
		column += p.column - 1
	}
	return line + p.line - 1, column
}

// trimmed omits the line break that ends a here-document.
func (p *part) trimmed() []byte { return bytes.TrimSuffix(p.text, newline) }

func (p *part) lastLine() int { return p.line + bytes.Count(p.trimmed(), newline) }

func (d *document) joined() (text []byte) {
	for _, p := range d.parts {
		text = append(append(text, p.trimmed()...), '\n')
	}
	return text
}

// isFragment reports whether the document only adds to properties whose defining line is elsewhere.
func (d *document) isFragment() bool {
	if d.kind != propertiesDocument || !d.isPartial {
		return false
	}
	p, _ := confdoc.ParseProperties("", d.joined())
	return p.Value("clusters") == "" && p.Value("connector.class") == ""
}

func (d *document) hasPartsOnOneLine() bool {
	for i, p := range d.parts[1:] {
		if p.line <= d.parts[i].lastLine() {
			return true
		}
	}
	return false
}

// textFrom returns the document with the blank lines and spaces that put it in its place, if the text begins on the given line.
func (d *document) textFrom(line int) (text []byte) {
	for _, p := range d.parts {
		text = append(text, bytes.Repeat(newline, p.line-line)...)
		text = append(append(text, bytes.Repeat([]byte(" "), p.column-1)...), p.trimmed()...)
		line = p.lastLine()
	}
	return append(text, '\n')
}

// layOut returns the documents in their places in an otherwise blank script. A placeholder may be longer than its expansion, so it
// moves a part to the right where the one before it reaches too far.
func layOut(script []byte, documents []*document) []byte {
	var parts []*part
	for _, d := range documents {
		parts = append(parts, d.parts...)
	}
	slices.SortFunc(parts, func(a, b *part) int { return cmp.Or(cmp.Compare(a.line, b.line), cmp.Compare(a.column, b.column)) })
	lines := bytes.Split(blank(script), newline)
	written := map[int][]byte{} // by index into lines
	for _, p := range parts {
		p.column = max(p.column, len(written[p.line-1])+1)
		for i, text := range bytes.Split(p.trimmed(), newline) {
			at := p.line - 1 + i
			if i == 0 {
				text = slices.Concat(bytes.Repeat([]byte(" "), p.column-1-len(written[at])), text)
			}
			if written[at] = append(written[at], text...); at < len(lines) {
				lines[at] = written[at]
			}
		}
	}
	return bytes.Join(lines, newline)
}

func (l *loader) loadExtract(name string, e *Extract) {
	for _, u := range e.unread {
		u.At.File = name
		l.add(u)
	}
	for _, d := range e.documents {
		before := len(l.Items)
		switch d.kind {
		case jsonDocument: // without blank lines before it, since a script may have thousands of these
			first := d.parts[0].line
			l.loadJSONOrYAML(File{Name: name, Bytes: d.textFrom(first)}, confdoc.FormatJSON, first-1)
		case yamlDocument:
			l.loadJSONOrYAML(File{Name: name, Bytes: d.textFrom(1)}, confdoc.FormatYAML, 0)
		default:
			l.loadProperties(File{Name: name, Bytes: d.textFrom(1)}, d.mayHaveMoreLines())
		}
		if d.isSecret {
			l.setAsideSince(before)
		}
	}
}

func (d *document) mayHaveMoreLines() bool { return len(d.openPlaces()) > 0 }

// openPlaces returns where properties may get settings that the script does not spell out: at each line that has only expansions, and
// at the start if their file has further content.
func (d *document) openPlaces() (places []Position) {
	if d.isPartial {
		places = append(places, Position{Line: d.parts[0].line, Column: d.parts[0].column})
	}
	for _, p := range d.parts {
		isContinued := false
		for i, line := range bytes.Split(p.text, newline) {
			line = bytes.TrimSpace(line)
			if !isContinued && onlyExpansions.Match(line) {
				number, column := p.positionOf(i+1, 1)
				places = append(places, Position{Line: number, Column: column})
			}
			isContinued = bytes.HasSuffix(line, []byte(`\`))
		}
	}
	return places
}

var onlyExpansions = lazy.MustCompile(`^(?:\$\{[^}]*\}\s*)+$`)
