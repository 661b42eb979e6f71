package paste

import (
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	jsonStart     = lazy.MustCompile(`^(?:\{|\[\s*\{?)\s*(?:"|$)|^\[\]`)
	yamlStart     = lazy.MustCompile(`^(?:apiVersion: \S|kind: Kafka|[sS]tatus:$)`)
	yamlLine      = lazy.MustCompile(`^(?:\s|#|- |---$|$|(?:apiVersion|kind|metadata|spec|status|items|data):)`)
	settingLine   = lazy.MustCompile(`^(?:clusters|topics|groups|[\w>-]+(?:\.[\w>-]+)+)\s*=`)
	settingsStart = lazy.MustCompile(`^ *(?:clusters\s*=\s*[^\[\s]|apiVersion: |config\.storage\.topic=)|"connector\.class"\s*:`)
)

func (r *reader) parseDocument(s string) lineResult {
	first := r.pos
	var text []byte
	switch {
	case jsonStart.MatchString(s):
		if text = r.readJSON(); text == nil {
			return lineUnparsed
		}
	case yamlStart.MatchString(s):
		text = r.readYAML()
	default:
		return noMatch
	}
	r.closeOutput()
	if !r.addCloudWatchEvents(text) && !r.addFailedStatusTrace(text) {
		r.text.Documents = append(r.text.Documents, Document{Line: r.lines[first].number, Lines: r.pos + 1 - first, Bytes: text})
	}
	r.otherCommand = ""
	return lineUsed
}

// readJSON reads one JSON value, or returns nil if it is truncated. curl prints no final newline, so the next prompt may follow on the same
// line.
func (r *reader) readJSON() []byte {
	j := &jsonLines{reader: r, rest: r.lines[r.pos].text}
	decoder := json.NewDecoder(j)
	var value json.RawMessage
	if decoder.Decode(&value) != nil {
		return nil
	}
	buffered, _ := io.ReadAll(decoder.Buffered())
	if rest := strings.TrimLeft(string(buffered)+j.rest, "% "); strings.Contains(rest, "kafka-") || strings.Contains(rest, "curl ") {
		r.remainder = rest
	}
	return value
}

// jsonLines feeds pasted lines to a JSON decoder, rejoining lines that were wrapped inside a string.
type jsonLines struct {
	*reader
	rest            string
	quoted, escaped bool
}

func (j *jsonLines) Read(p []byte) (int, error) {
	for j.rest == "" {
		if below := j.peekLine(); j.pos+1 == len(j.lines) || prompt.MatchString(below) || fence.MatchString(below) {
			return 0, io.EOF
		}
		j.pos++
		if j.rest = j.lines[j.pos].text; !j.quoted {
			j.rest = "\n" + j.rest
		}
	}
	n := copy(p, j.rest)
	j.rest = j.rest[n:]
	for _, c := range p[:n] {
		j.quoted = j.quoted != (c == '"' && !j.escaped)
		j.escaped = c == '\\' && !j.escaped
	}
	return n, nil
}

// addCloudWatchEvents reports whether text is "aws logs" output and, if so, adds its events to the log.
func (r *reader) addCloudWatchEvents(text []byte) bool {
	var answer struct{ Events []struct{ Message string } }
	if json.Unmarshal(text, &answer) != nil {
		return false
	}
	for _, e := range answer.Events {
		r.log.WriteString(e.Message + "\n")
	}
	return len(answer.Events) > 0
}

// addFailedStatusTrace reports whether text is a FAILED record with a stack trace from the Connect worker's status
// topic and, if so, adds the trace to the log. It cannot become a task status, because the record's value does not name
// the connector.
func (r *reader) addFailedStatusTrace(text []byte) bool {
	var status struct{ State, Trace string }
	if json.Unmarshal(text, &status) != nil || status.State != "FAILED" || status.Trace == "" {
		return false
	}
	r.log.WriteString("\n" + status.Trace + "\n")
	return true
}

func (r *reader) readYAML() []byte {
	first := r.lines[r.pos].text
	indent := first[:len(first)-len(strings.TrimLeft(first, " \t"))]
	text := []byte(first[len(indent):] + "\n")
	for r.pos+1 < len(r.lines) {
		below := strings.TrimPrefix(r.lines[r.pos+1].text, indent)
		if !yamlLine.MatchString(below) || isToolLine(r.peekLine()) {
			break
		}
		text = append(text, below+"\n"...)
		r.pos++
	}
	return text
}

func (r *reader) parseSetting(s string) lineResult {
	if !settingLine.MatchString(s) {
		return noMatch
	}
	r.closeOutput()
	first := r.pos
	r.joinLines(s, " ", func(sofar, _ string) bool { return strings.HasSuffix(sofar, `\`) })
	r.settings = append(r.settings, r.lines[first:r.pos+1]...)
	return lineUsed
}

// finishSettings turns the properties read since the last command or code fence into a Document. It rejects an excerpt of a file, because
// the settings left out would seem to have their default values.
func (r *reader) finishSettings(isPart bool) {
	lines := r.settings
	if r.settings = nil; len(lines) == 0 {
		return
	}
	first := lines[0].number
	isPart = isPart || filterCommand.MatchString(r.otherCommand)
	if isPart || !slices.ContainsFunc(lines, func(l line) bool { return settingsStart.MatchString(l.text) }) {
		r.text.MarkUnused(Document{Line: first, Lines: len(lines)}, "not used: these settings are only part of a file; pass the whole file")
		return
	}
	var text []byte
	at := first
	for _, l := range lines {
		text, at = append(text, strings.Repeat("\n", l.number-at)+l.text...), l.number
	}
	r.text.Documents = append(r.text.Documents, Document{Line: first, Lines: len(lines), Bytes: text})
}

// MarkUnused counts the lines of d as ignored and adds a note with the reason.
func (p *ParsedFile) MarkUnused(d Document, why string) {
	p.UsedLines, p.IgnoredLines = p.UsedLines-int64(d.Lines), p.IgnoredLines+int64(d.Lines)
	p.AddNote(d.Line, why)
}

// BytesAtOriginalLines returns the document padded with leading newlines, so that its line numbers match the original file.
func (d Document) BytesAtOriginalLines() []byte {
	return append([]byte(strings.Repeat("\n", d.Line-1)), d.Bytes...)
}
