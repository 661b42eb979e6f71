package loader

import (
	"bytes"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// loadJSONOrYAML loads a JSON or YAML file, which may be a template.
func (l *loader) loadJSONOrYAML(f File, format confdoc.Format) {
	template := l.Templates[f.Name]
	template.kind = format
	text, marks := maskTemplates(f.Bytes, format == confdoc.FormatJSON)
	for _, offset := range marks {
		l.add(placeholderAt(f, offset))
	}

	var docs []confdoc.Doc
	var err error
	if format == confdoc.FormatJSON {
		text = l.stripJSONComments(f.Name, text)
		docs, err = confdoc.ParseJSON(f.Name, text)
	} else {
		text = template.separateResources(text)
		docs, err = confdoc.ParseYAML(f.Name, text)
	}
	if err != nil {
		if len(marks) == 0 && !l.addUnmaskedPlaceholders(f) {
			l.add(newParseError(f, err))
		}
		return
	}

	if len(marks) > 0 {
		unmaskValues(docs, f.Bytes)
		template.scan(f.Bytes, text)
	}
	l.loadDocuments(File{f.Name, text}, docs)
}

// stripJSONComments strips comments from JSON and records them as a syntax error.
func (l *loader) stripJSONComments(file string, text []byte) []byte {
	clean, line, column := confdoc.StripJSONComments(text)
	if line == 0 {
		return text
	}
	if _, err := confdoc.ParseJSON(file, text); err == nil {
		return text
	}
	l.add(SyntaxError{Kind: CommentInJSON, At: Position{file, line, column}})
	return clean
}

// addUnmaskedPlaceholders records the template placeholders in a file that failed to parse, and reports whether there
// are any. An unquoted placeholder, such as Terraform's ${name}, may have caused the failure.
func (l *loader) addUnmaskedPlaceholders(f File) (found bool) {
	for i, line := range bytes.Split(f.Bytes, []byte("\n")) {
		if m := valuePlaceholder.FindIndex(line); m != nil {
			l.add(Placeholder{f.Name, i + 1, m[0] + 1})
			found = true
		}
	}
	return found
}

func (l *loader) loadDocuments(f File, docs []confdoc.Doc) {
	for _, n := range confdoc.TopLevelObjects(docs) {
		l.loadObject(f, n)
	}
}

// loadObject loads n if it is a KafkaMirrorMaker2 resource, else its connectors, else whatever is nested in it.
func (l *loader) loadObject(f File, n *confdoc.Node) {
	if conf.IsMirrorMaker2Resource(n) {
		l.add(Strimzi{File: f.Name, Resource: n, Deployment: conf.ResolveStrimziResource(f.Name, n, l.version)})
		return
	}
	connectors := conf.FindConnectors([]confdoc.Doc{{File: f.Name, Root: n}})
	for _, c := range connectors {
		l.add(Connector{Connector: c})
	}
	l.add(Object{File: f.Name, Node: n})
	if len(connectors) == 0 {
		l.loadNested(f, n)
	}
}
