package loader

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// ParseScript returns the configuration in a shell script, or nil if the file is no script.
func ParseScript(name string, text []byte) *Extract {
	if !IsScript(name, text) {
		return nil
	}
	switch {
	case isInOtherLanguage(name):
		return &Extract{unread: unreadIn(withoutCommentLines(text), OtherLanguage), text: blank(text)}
	case hasCarriageReturnsAsLineEnds(text): // no shell runs it
		return &Extract{unread: unreadIn(text, InvalidScript), text: blank(text)}
	}
	return extractScript(text)
}

// hasCarriageReturnsAsLineEnds is false for CR LF. A shell takes lines that end in CR alone for one, usually a comment.
func hasCarriageReturnsAsLineEnds(text []byte) bool {
	alone := bytes.Count(text, []byte("\r")) - bytes.Count(text, []byte("\r\n"))
	return alone > bytes.Count(text, newline)
}

func extractScript(text []byte) *Extract {
	e := &Extract{}
	if mayHoldMM2(text) {
		e.documents, e.unread = readScript(text, expansionNumbers{}, 0)
	}
	if !slices.ContainsFunc(e.documents, func(d *document) bool { return d.kind != workerDocument }) {
		e.documents = nil // a worker is checked only together with its connectors
	}
	if len(e.documents) > 0 && createsSecret(text) {
		e.documents = markSecrets(e.documents)
	}
	e.text = layOut(text, slices.DeleteFunc(slices.Clone(e.documents), func(d *document) bool { return d.isSecret }))
	return e
}

// maxScriptDepth limits the scripts within scripts, as in ssh HOST "docker exec NAME sh -c '...'".
const maxScriptDepth = 3

// scriptReader takes the documents out of one script.
type scriptReader struct {
	source  []byte
	lines   lineStarts
	numbers expansionNumbers
	depth   int

	documents []*document
	unread    []Unread
	rest      []byte // the script without its comments, and without what was read
}

func readScript(source []byte, numbers expansionNumbers, depth int) ([]*document, []Unread) {
	script, err := syntax.NewParser(syntax.KeepComments(true)).Parse(bytes.NewReader(source), "")
	if err != nil { // the error is dropped, because it quotes the script
		return nil, unreadIn(withoutCommentLines(source), InvalidScript)
	}
	c := followCommands(source, script)
	r := &scriptReader{source: source, lines: lineStartsOf(source), numbers: numbers, depth: depth, rest: bytes.Clone(source)}
	r.strikeOut(c.comments)
	r.strikeOut(c.patterns)

	connectors := map[*literal]*document{}
	for _, group := range r.groupByFile(c.literals) {
		if d := r.addGroup(group); d != nil && d.kind == jsonDocument {
			connectors[group[0].literal] = d
		}
	}
	for _, offset := range markSent(c.requests, connectors) {
		r.unread = append(r.unread, Unread{Reason: Patched, At: r.lines.position(offset)})
	}
	return r.documents, append(r.unread, unreadIn(r.rest, BuiltByCommands)...)
}

// piece is a literal with its text.
type piece struct {
	*literal
	*wordText
}

// groupByFile returns the literals that may be configuration, in the script's order. Each is a group of its own, except those that
// are appended to one file.
func (r *scriptReader) groupByFile(literals map[*syntax.Word]*literal) (groups [][]piece) {
	inOrder := slices.SortedFunc(maps.Values(literals), func(a, b *literal) int { return cmp.Compare(spanOf(a.word).start, spanOf(b.word).start) })
	indexes := map[*writtenFile]int{}
	for _, l := range inOrder {
		p := piece{l, r.read(l)}
		if p.wordText == nil {
			continue
		}
		if i, isAppended := indexes[l.file]; isAppended && l.file != nil {
			groups[i] = append(groups[i], p)
			continue
		}
		indexes[l.file], groups = len(groups), append(groups, []piece{p})
	}
	return groups
}

// read returns nil for a literal that cannot be configuration.
func (r *scriptReader) read(l *literal) *wordText {
	switch {
	case l.heredoc != nil:
		return readHeredoc(r.source, l.heredoc, r.numbers)
	case l.isBody, l.file != nil, mayHoldMM2(readWord(r.source, l.word, expansionNumbers{}).text):
		w := readWord(r.source, l.word, r.numbers)
		copy(w.text, blank([]byte(l.flag)))
		return w
	}
	return nil
}

// addGroup returns nil unless the group is one document.
func (r *scriptReader) addGroup(group []piece) *document {
	d := &document{isBody: group[0].isBody, isPartial: group[0].file != nil && group[0].file.isPartial}
	for _, p := range group {
		if r.runsOn(p) {
			return nil
		}
		at := r.lines.position(p.start)
		d.parts = append(d.parts, &part{line: at.Line, column: at.Column, text: p.text})
	}
	text, first := d.joined(), group[0]
	if !mayHoldMM2(text) && !IsConnectWorkerConfig(text) {
		return nil
	}
	if IsScript("", text) {
		for i, p := range group {
			r.addScript(p, d.parts[i])
		}
		return nil
	}
	isDelivered := first.heredoc != nil || first.isBody || first.file != nil
	if d.kind = documentKindOf(text); !isDelivered || d.kind == noDocument || d.hasPartsOnOneLine() {
		return nil
	}
	for _, p := range group {
		r.strikeOut(p.copied)
	}
	if d.isFragment() {
		r.unread = append(r.unread, Unread{Reason: BuiltByCommands, At: r.lines.position(first.start)})
		return nil
	}
	if d.kind == propertiesDocument {
		for _, at := range d.openPlaces() {
			r.unread = append(r.unread, Unread{Reason: MoreSettings, At: at})
		}
	}
	r.documents = append(r.documents, d)
	return d
}

// runsOn reports whether a here-document takes in commands, because its delimiter does not stand alone on its line.
func (r *scriptReader) runsOn(p piece) bool {
	if p.heredoc == nil {
		return false
	}
	delimiter := string(readWord(r.source, p.heredoc.Word, expansionNumbers{}).text)
	for line := range strings.Lines(string(p.text)) {
		words := strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(" \t\r\n'\"`;)|&", c) })
		if len(words) > 0 && words[0] == delimiter {
			return true
		}
	}
	return false
}

// addScript adds the documents of a script within the script. Nothing shows whether it runs, so none counts as sent.
func (r *scriptReader) addScript(p piece, outer *part) {
	if r.depth == maxScriptDepth {
		return
	}
	documents, unread := readScript(p.text, r.numbers, r.depth+1)
	for _, d := range documents {
		d.isSent = false
		for _, inner := range d.parts {
			inner.line, inner.column = outer.positionOf(inner.line, inner.column)
		}
	}
	for i := range unread {
		at := &unread[i].At
		at.Line, at.Column = outer.positionOf(at.Line, at.Column)
	}
	r.documents, r.unread = append(r.documents, documents...), append(r.unread, unread...)
	r.strikeOut(p.copied)
}

func (r *scriptReader) strikeOut(spans []span) {
	for _, s := range spans {
		if s.start <= s.end && s.end <= len(r.rest) {
			copy(r.rest[s.start:], blank(r.rest[s.start:s.end]))
		}
	}
}

// blank replaces every byte but line breaks with a space.
func blank(text []byte) []byte {
	out := bytes.Repeat([]byte(" "), len(text))
	for i, c := range text {
		if c == '\n' {
			out[i] = c
		}
	}
	return out
}

// lineStarts holds the offset of each line of a text.
type lineStarts []int

func lineStartsOf(text []byte) lineStarts {
	starts := lineStarts{0}
	for i, c := range text {
		if c == '\n' {
			starts = append(starts, i+1)
		}
	}
	return starts
}

func (starts lineStarts) position(offset int) Position {
	line, _ := slices.BinarySearch(starts, offset+1)
	return Position{Line: line, Column: offset - starts[line-1] + 1}
}
