package loader

import (
	"bytes"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// loadJSONOrYAML loads JSON or YAML, which may be a template. linesBefore is the number of lines that its file has before f.Bytes.
func (l *loader) loadJSONOrYAML(f File, format confdoc.Format, linesBefore int) {
	template := l.Templates[f.Name]
	template.kind = format
	text, marks := maskTemplates(f.Bytes, format == confdoc.FormatJSON)
	isTemplate := len(marks) > 0

	var docs []confdoc.Doc
	var err error
	if format == confdoc.FormatJSON {
		var variables []int
		text = l.stripJSONComments(f.Name, text, linesBefore)
		docs, variables, err = template.parseJSON(f.Name, text)
		marks = append(marks, variables...)
	} else {
		text = template.separateResources(text)
		docs, err = confdoc.ParseYAML(f.Name, text)
	}
	l.addPlaceholders(f, marks, linesBefore)
	if err != nil {
		l.addParseFailure(f, err, isTemplate, linesBefore)
		return
	}

	if len(marks) > 0 {
		unmaskValues(docs, f.Bytes)
	}
	if isTemplate {
		template.scan(f.Bytes, text)
	}
	if linesBefore > 0 {
		for _, d := range docs {
			moveDown(d.Root, linesBefore)
		}
	}
	for _, d := range docs {
		l.roots = append(l.roots, d.Root)
	}
	l.loadDocuments(File{Name: f.Name, Bytes: text}, docs)
}

func moveDown(n *confdoc.Node, lines int) {
	n.Line += lines
	for i := range n.Fields {
		n.Fields[i].Line += lines
		moveDown(n.Fields[i].Value, lines)
	}
	for _, item := range n.Items {
		moveDown(item, lines)
	}
}

// stripJSONComments strips comments from JSON and records them as a syntax error.
func (l *loader) stripJSONComments(file string, text []byte, linesBefore int) []byte {
	clean, line, column := confdoc.StripJSONComments(text)
	if line == 0 {
		return text
	}
	if _, err := confdoc.ParseJSON(file, text); err == nil {
		return text
	}
	l.add(SyntaxError{Kind: CommentInJSON, At: Position{file, linesBefore + line, column}})
	return clean
}

// addParseFailure records a syntax error, unless a placeholder may have caused it. The text is then unread.
func (l *loader) addParseFailure(f File, err error, isTemplate bool, linesBefore int) {
	l.hasUnparsableText = true
	e := newParseError(f, err)
	e.At.Line += linesBefore
	if isTerraformJSON(f.Name) {
		l.isInvalidTerraform = true
		e.Reason = "invalid JSON" // the decoder quotes what it has stopped at
	}
	if !isTemplate {
		var placeholders []int
		for _, at := range valuePlaceholder.FindAllIndex(f.Bytes, -1) {
			placeholders = append(placeholders, at[0])
		}
		if len(placeholders) == 0 {
			l.add(e)
			return
		}
		l.addPlaceholders(f, placeholders, linesBefore)
	}
	text := withoutCommentLines(f.Bytes)
	isCutOff := !bytes.HasSuffix(bytes.TrimSpace(text), []byte("}")) && isBrokenConnectorJSON(text)
	if LooksLikeMM2(text) || bytes.Contains(text, []byte("sourceConnector:")) || isCutOff || hasEncodedConfiguration(text) {
		l.add(Unread{Reason: UnparsableTemplate, At: e.At})
	}
}

func (l *loader) loadDocuments(f File, docs []confdoc.Doc) {
	for _, n := range confdoc.TopLevelObjects(docs) {
		maskKeys(n)
		l.loadObject(f, n)
	}
}

// maskKeys hides the secrets that a wrong separator has made a part of their key, since findings quote keys.
func maskKeys(n *confdoc.Node) {
	for i := range n.Fields {
		n.Fields[i].Key = secret.MaskInKey(n.Fields[i].Key)
		maskKeys(n.Fields[i].Value)
	}
	for _, item := range n.Items {
		maskKeys(item)
	}
}

// loadObject loads n, and sets aside what it finds in a Secret.
func (l *loader) loadObject(f File, n *confdoc.Node) {
	before := len(l.Items)
	l.loadContent(f, n)
	if confdoc.IsSecret(n) {
		l.loadEncodedData(f, n)
		l.setAsideSince(before)
	}
}

// setAsideSince moves the items from the given index on to SecretItems.
func (l *loader) setAsideSince(before int) {
	isConfiguration := func(item Item) bool {
		_, isObject := item.(Object)
		return !isObject
	}
	if found := l.Items[before:]; slices.ContainsFunc(found, isConfiguration) {
		l.SecretItems = append(l.SecretItems, found...)
	}
	l.Items = l.Items[:before]
}

// loadContent loads n if it is a KafkaMirrorMaker2 resource, else its connectors and whatever is nested beside them.
func (l *loader) loadContent(f File, n *confdoc.Node) {
	if conf.IsMirrorMaker2Resource(n) {
		l.add(Strimzi{File: f.Name, Resource: n, Deployment: conf.ResolveStrimziResource(f.Name, n, l.version)})
		l.addUnreadMirrors(f.Name, n)
		return
	}
	connectors := conf.FindConnectors([]confdoc.Doc{{File: f.Name, Root: n}})
	for _, c := range connectors {
		l.add(Connector{Connector: c})
	}
	l.add(Object{File: f.Name, Node: n})
	if len(connectors) == 0 {
		l.addUnreadFields(f.Name, n)
		l.loadNested(f, n)
		return
	}

	isLoaded := map[*confdoc.Node]bool{}
	for _, c := range connectors {
		isLoaded[c.Config] = true
	}
	if isLoaded[n] || n.Field("kind") != nil {
		return
	}
	for _, field := range n.EffectiveFields() {
		v := field.Value
		holdsConnector := isLoaded[v] || isLoaded[v.AtPath("config")] || isLoaded[v.AtPath("info")] || isLoaded[v.AtPath("info", "config")]
		if !holdsConnector && !skippedFields[field.Key] && field.Key != "tasks" { // each task repeats its connector's configuration
			l.loadValue(f, v)
		}
	}
}
