package loader

import (
	"bytes"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// skippedFields lists fields to skip because they hold copies of the configuration: kubectl's last-applied annotation, and the prior state and
// planned changes in Terraform output.
var skippedFields = map[string]bool{"annotations": true, "prior_state": true, "before": true, "resource_changes": true}

// loadNested searches a document for nested resources and connectors (as in an Ansible playbook or Terraform JSON) and
// for files embedded as strings (as in a ConfigMap).
func (l *loader) loadNested(f File, n *confdoc.Node) {
	for _, field := range n.EffectiveFields() {
		if !skippedFields[field.Key] {
			l.loadValue(f, field.Value)
		}
	}
	for _, item := range n.ListItems() {
		l.loadValue(f, item)
	}
}

func (l *loader) loadValue(f File, v *confdoc.Node) {
	switch {
	case v.IsKind(confdoc.MapNode):
		// Skip an object that has kind: KafkaMirrorMaker2 but no spec, such as the names section of a Kubernetes
		// CustomResourceDefinition.
		onlyNamesKind := conf.IsMirrorMaker2Resource(v) && !v.AtPath("spec").IsKind(confdoc.MapNode)
		if !onlyNamesKind {
			l.loadObject(f, v)
		}
	case v.IsKind(confdoc.ListNode):
		l.loadNested(f, v)
	case v.IsKind(confdoc.StringNode):
		l.loadEmbedded(f, v)
	}
}

// loadEmbedded loads a file or a script that is embedded in f as the string v.
func (l *loader) loadEmbedded(f File, v *confdoc.Node) {
	text := []byte(v.Value)
	if strings.ContainsAny(v.Value, " \n") && IsScript("", text) {
		l.loadEmbeddedScript(f, v)
		return
	}
	if !mayHoldMM2(text) || l.loadEmbeddedText(f, v, text, false) {
		return
	}
	if LooksLikeMM2(withoutCommentLines(text)) {
		l.scriptLines[v.Line] = nil // it may be a command
		l.add(Unread{Reason: UnknownForm, At: Position{f.Name, v.Line, v.Column}})
	}
}

func (l *loader) loadEmbeddedScript(f File, v *confdoc.Node) {
	e := extractScript([]byte(v.Value))
	l.noteScript(f, v, e)
	for _, u := range e.unread {
		l.add(Unread{Reason: u.Reason, At: Position{f.Name, v.Line, v.Column}})
	}
	for _, d := range e.documents {
		before := len(l.Items)
		if d.kind != workerDocument && !l.loadEmbeddedText(f, v, d.textFrom(1), d.mayHaveMoreLines()) {
			l.add(Unread{Reason: UnknownForm, At: Position{f.Name, v.Line, v.Column}})
		}
		if d.isSecret {
			l.setAsideSince(before)
		}
	}
}

// loadEmbeddedText loads v, or a document on the lines of v. It returns false if the text is no configuration that it knows.
func (l *loader) loadEmbeddedText(f File, v *confdoc.Node, text []byte, isPartial bool) bool {
	format := confdoc.DetectFormat(text)
	isMultiline := bytes.Count(text, newline) >= 3
	if format == confdoc.FormatProperties && isMultiline && mentionsMirrorConnector(text) {
		padded, isAligned := alignWithFile(f.Bytes, v, text)
		if c, ok := parseStandaloneConnector(File{Name: f.Name, Bytes: maskToASCII(padded)}); ok && isAligned {
			l.add(Connector{Connector: c, IsStandalone: true})
			return true
		}
	}
	isConnectorJSON := format == confdoc.FormatJSON && (isMultiline && mentionsMirrorConnector(text) || LooksLikeMM2(text))
	isResource := format == confdoc.FormatYAML && resourceHead.Match(text) &&
		(bytes.Contains(text, []byte("KafkaMirrorMaker2")) || LooksLikeMM2(text))
	switch {
	case isConnectorJSON, isResource:
		l.loadEmbeddedJSONOrYAML(f, v, text)
	case format != confdoc.FormatJSON && isMultiline && mentionsDedicatedConfig(text):
		l.loadEmbeddedProperties(f, v, text, isPartial)
	default:
		return false
	}
	return true
}

func (l *loader) loadEmbeddedProperties(f File, v *confdoc.Node, text []byte, isPartial bool) {
	padded, isAligned := alignWithFile(f.Bytes, v, text)
	if isAligned {
		text = padded
	}
	p, diagnostics := conf.ParseSettings(f.Name, maskToASCII(text))
	if !isAligned {
		p.SetAllLinesAndColumns(v.Line, v.Column)
		for i := range diagnostics {
			diagnostics[i].Line, diagnostics[i].Column = v.Line, v.Column
		}
	}
	template := l.Templates[f.Name]
	l.addDedicated(Dedicated{
		File:        f.Name,
		Properties:  p,
		Diagnostics: diagnostics,
		IsPartial:   isPartial || template.mayInsert(v.Line, template.indent(v.Line)+1),
	})
}

func (l *loader) loadEmbeddedJSONOrYAML(f File, v *confdoc.Node, text []byte) {
	padded, isAligned := alignWithFile(f.Bytes, v, text)
	if isAligned {
		text = padded
	}
	embedded := File{Name: f.Name, Bytes: text}
	var docs []confdoc.Doc
	var err error
	if confdoc.DetectFormat(text) == confdoc.FormatJSON {
		docs, _, err = l.Templates[f.Name].parseJSON(f.Name, text)
	} else {
		docs, err = confdoc.ParseYAML(f.Name, text)
	}
	if err != nil {
		if !isAligned {
			err = &confdoc.SyntaxError{
				File:    f.Name,
				Line:    v.Line,
				Column:  v.Column,
				Summary: "the text cannot be parsed",
				Reason:  err.Error(),
				Fix:     "correct it",
			}
		}
		e := newParseError(embedded, err)
		e.IsEmbedded = true
		l.add(e)
		return
	}
	unmaskValues(docs, text)
	if !isAligned {
		for _, d := range docs {
			collapsePositions(d.Root, v)
		}
	}
	l.loadDocuments(embedded, docs)
}

// collapsePositions gives n and all its descendants the position of at, the embedded string that they were parsed from.
func collapsePositions(n, at *confdoc.Node) {
	if n == nil {
		return
	}
	n.Line, n.Column, n.Start, n.End = at.Line, at.Column, 0, 0
	for i := range n.Fields {
		n.Fields[i].Line, n.Fields[i].Column = at.Line, at.Column
		collapsePositions(n.Fields[i].Value, at)
	}
	for _, item := range n.Items {
		collapsePositions(item, at)
	}
}

// alignWithFile pads a file embedded in YAML with blank lines and uniform indentation, which all parsers ignore, so that its line and
// column numbers match the YAML file's. It returns false unless the text appears there line for line, as in a block scalar.
func alignWithFile(file []byte, v *confdoc.Node, text []byte) ([]byte, bool) {
	lines := strings.Split(string(file), "\n")
	out := bytes.Repeat([]byte("\n"), v.Line)
	shown := strings.Split(string(text), "\n")
	for i, s := range strings.Split(v.Value, "\n") {
		at := v.Line + i                // the block starts on the line after its key
		if strings.TrimSpace(s) == "" { // includes template statements, which were replaced with spaces
			out = append(out, '\n')
			continue
		}
		if at >= len(lines) {
			return nil, false
		}
		line := strings.TrimSuffix(lines[at], "\r")
		indent := len(line) - len(s)
		if indent < 0 || strings.Trim(line[:indent], " ") != "" || line[indent:] != s {
			return nil, false
		}
		if i < len(shown) && shown[i] != "" {
			out = append(append(out, strings.Repeat(" ", indent)...), shown[i]...)
		}
		out = append(out, '\n')
	}
	return out, true
}

var maskRun = lazy.MustCompile(`(?:` + maskChar + `)+_*`)

// maskToASCII replaces each run of maskChar with {{___}} of the same length. The ISO 8859-1 properties parser would garble maskChar.
func maskToASCII(text []byte) []byte {
	return maskRun.ReplaceAllFunc(text, func(m []byte) []byte {
		if len(m) < 5 {
			return m
		}
		return []byte("{{" + strings.Repeat("_", len(m)-4) + "}}")
	})
}
