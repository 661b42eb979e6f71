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

// loadEmbedded loads a file that is embedded in f as the string v.
func (l *loader) loadEmbedded(f File, v *confdoc.Node) {
	if strings.Count(v.Value, "\n") < 3 {
		return
	}
	text := []byte(v.Value)
	format := confdoc.DetectFormat(text)
	if format == confdoc.FormatProperties && mentionsMirrorConnector(text) && !isShellScript(text) {
		padded, isAligned := alignWithFile(f.Bytes, v, text)
		if c, ok := parseStandaloneConnector(File{f.Name, maskToASCII(padded)}); ok && isAligned {
			l.add(Connector{Connector: c, IsStandalone: true})
			return
		}
	}
	isConnectorJSON := format == confdoc.FormatJSON && mentionsMirrorConnector(text)
	isResource := format == confdoc.FormatYAML && bytes.Contains(text, []byte("KafkaMirrorMaker2")) &&
		resourceHead.Match(text)
	switch {
	case isConnectorJSON, isResource:
		l.loadEmbeddedJSONOrYAML(f, v)
	case format != confdoc.FormatJSON && mentionsDedicatedConfig(text):
		l.loadEmbeddedProperties(f, v)
	}
}

func (l *loader) loadEmbeddedProperties(f File, v *confdoc.Node) {
	text := extractHeredocs([]byte(v.Value))
	if isShellScript(text) {
		return
	}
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
		IsPartial:   template.mayInsert(v.Line, template.indent(v.Line)+1),
	})
}

func (l *loader) loadEmbeddedJSONOrYAML(f File, v *confdoc.Node) {
	embedded := File{f.Name, []byte(v.Value)}
	padded, isAligned := alignWithFile(f.Bytes, v, embedded.Bytes)
	if isAligned {
		embedded.Bytes = padded
	}
	docs, err := confdoc.ParseJSONOrYAML(f.Name, embedded.Bytes)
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
	lines := strings.Split(string(confdoc.StripBOM(file)), "\n")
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

var shellCommand = lazy.MustCompile(`(?m)^\s*(?:#!|(?:exec|cat|echo|printf|export|set|cd|cp|mv|mkdir|chmod|sed|envsubst|sleep|if|then|fi|for|while|do|done)(?:\s|$))`)

// unwrapScript returns the connectors that a shell script sends with curl, or its here-documents. It returns
// b itself if b is not a script.
func unwrapScript(b []byte) []byte {
	if bodies, ok := extractConnectors(b); ok {
		return bodies
	}
	if !isShellScript(b) || confdoc.DetectFormat(b) != confdoc.FormatProperties {
		return b
	}
	return extractHeredocs(b)
}

func isShellScript(text []byte) bool { return shellCommand.Match(text) }
