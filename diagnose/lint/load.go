package lint

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// ownReport matches mm2doctor's own JSON reports, which quote configurations but must not be linted. It looks for a finding code such
// as "MM2D-302", which a JSON configuration does not contain.
var ownReport = lazy.MustCompile(`^\s*[\[{](?s:.*)"MM2D-\d{3}"`)

var (
	flowKey    = lazy.MustCompile(`^[\w.{}$%¤Â-]+(?:->|→|=>)[\w.{}$%¤Â-]+`) // ¤ masks template placeholders; in ISO 8859-1 it reads as Â¤
	settingKey = lazy.MustCompile(`^["']?[\w¤Â][\w.¤Â-]*(?:->[\w.¤Â-]+)?["']?$`)
	mm2OnlyKey = lazy.MustCompile(`^(?:sync|refresh|emit)\.|^(?:offset-syncs|checkpoints|heartbeats)\.|^replication\.policy|^(?:topics|groups)\.|^offset\.lag\.max$`)
)

var (
	resourceHead = lazy.MustCompile(`(?m)^apiVersion:[ \t]+\S`)
	resourceKind = lazy.MustCompile(`(?m)^kind:[ \t]+\S`)
)

// loadFile lints one file and returns its Connect connectors, which are grouped into flows after all files have been read.
func (l *linter) loadFile(f File) []conf.Connector {
	if text, wide := confdoc.DecodeUTF16(f.Bytes); wide {
		f.Bytes = text
		l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: location{file: f.Name, line: 1, col: 1},
			cause: "The file is encoded as UTF-16, as written by > in PowerShell. " +
				"Java and Connect expect a different encoding and find no settings in it.",
			fixes: []finding.Fix{{Mode: mm2.ModeDedicated,
				Text: "Save it as UTF-8 without a byte order mark; in PowerShell, use Out-File -Encoding ascii."}}})
	}
	if text, fenced := confdoc.StripMarkdownFence(f.Bytes); fenced {
		f.Bytes = text
		l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: location{file: f.Name, line: 1, col: 1},
			cause: "The configuration is enclosed in a Markdown code fence.", consequence: "Connect and kubectl reject the file.",
			fixes: []finding.Fix{{Mode: mm2.ModeConnect, Text: "Remove the two lines that begin with ```."}}})
	}
	l.templateOf(f.Name).branches = branchesOf(f.Bytes)
	if confdoc.IsTerraform(f.Bytes) {
		return l.loadTerraform(f)
	}
	f.Bytes = unwrapScript(f.Bytes)
	switch k := detectFormat(f.Bytes); k {
	case confdoc.FormatJSON, confdoc.FormatYAML:
		return l.loadTree(f, k)
	case confdoc.FormatEmpty, confdoc.FormatBinary:
		if _, marks := maskTemplates(f.Bytes, false); len(marks) > 0 && k == confdoc.FormatEmpty {
			line := 1 + bytes.Count(f.Bytes[:marks[0]], []byte("\n"))
			l.recordPlaceholder(location{file: f.Name, line: line, col: marks[0] - bytes.LastIndexByte(f.Bytes[:marks[0]], '\n')})
			return nil // the file holds only template directives
		}
		l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: location{file: f.Name, line: 1, col: 1},
			cause: "The file contains no settings: it is " +
				map[confdoc.Format]string{confdoc.FormatEmpty: "empty or has only comments",
					confdoc.FormatBinary: "not a text file"}[k] + "."})
		return nil
	}
	if IsConnectWorkerConfig(f.Bytes) {
		p, _ := confdoc.ParseProperties(f.Name, f.Bytes)
		l.workerFiles = append(l.workerFiles, workerFile{f.Name, p})
		return nil
	}
	if c, ok := parseStandaloneConnector(f); ok {
		l.checkStandaloneConnector(c)
		return []conf.Connector{c}
	}
	l.loadProperties(f.Name, f.Bytes)
	return nil
}

func parseStandaloneConnector(f File) (conf.Connector, bool) {
	p, diags := confdoc.ParseProperties(f.Name, f.Bytes)
	if _, ok := p.Lookup("clusters"); ok && p.Value("connector.class") == "" || confdoc.FirstFatalError(diags) != nil {
		return conf.Connector{}, false
	}
	n := &confdoc.Node{Kind: confdoc.MapNode, Line: 1, Column: 1}
	for _, e := range p.Entries {
		if a, _, ok := strings.Cut(e.Key, "->"); ok && p.Value(a+".bootstrap.servers") != "" {
			return conf.Connector{}, false // a key such as "a->b.enabled" means dedicated mode, not a standalone connector
		}
		n.Fields = append(n.Fields,
			confdoc.Field{Key: e.Key, Line: e.Line, Column: e.Column, Duplicate: e.Duplicate,
				Value: &confdoc.Node{Kind: confdoc.StringNode, Value: e.Value, Line: e.ValueLine, Column: e.ValueColumn}})
	}
	found := conf.FindConnectors([]confdoc.Doc{{File: f.Name, Root: n}})
	if len(found) != 1 {
		return conf.Connector{}, false
	}
	return found[0], true
}

func (l *linter) checkStandaloneConnector(c conf.Connector) {
	s := &setup{mode: mm2.ModeConnect, file: c.File, version: l.opts.Version, standalone: true, partial: map[string]bool{}}
	l.checkConfigKeys(s, c.File, c.Config, "", c.Component, nil)
}

func (l *linter) loadTree(f File, k confdoc.Format) []conf.Connector {
	l.templateOf(f.Name).kind = k
	text, marks := maskTemplates(f.Bytes, k == confdoc.FormatJSON)
	for _, at := range marks {
		line := 1 + bytes.Count(f.Bytes[:at], []byte("\n"))
		l.recordPlaceholder(location{file: f.Name, line: line, col: at - bytes.LastIndexByte(f.Bytes[:at], '\n')})
	}
	var docs []confdoc.Doc
	var err error
	if k == confdoc.FormatJSON {
		text = l.stripJSONComments(f.Name, text)
		docs, err = confdoc.ParseJSON(f.Name, text)
	} else {
		text = l.templateOf(f.Name).separateResources(text)
		docs, err = confdoc.ParseYAML(f.Name, text)
	}
	if err != nil {
		if len(marks) == 0 && !l.recordPlaceholders(f) {
			l.reportSyntaxError(f, err)
		}
		return nil
	}
	if len(marks) > 0 {
		unmaskValues(docs, f.Bytes)
		l.templateOf(f.Name).scan(f.Bytes, text)
	}
	return l.loadDocuments(File{f.Name, text}, docs)
}

// stripJSONComments strips comments from JSON and reports them as a syntax error.
func (l *linter) stripJSONComments(file string, text []byte) []byte {
	clean, line, column := confdoc.StripJSONComments(text)
	if line == 0 {
		return text
	}
	if _, err := confdoc.ParseJSON(file, text); err == nil {
		return text
	}
	l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: location{file: file, line: line, col: column},
		cause: "JSON does not allow comments.", consequence: "Connect rejects the file.",
		fixes: []finding.Fix{{Mode: mm2.ModeConnect, Text: "Remove the comment."}}})
	return clean
}

func (l *linter) loadDocuments(f File, docs []confdoc.Doc) []conf.Connector {
	var connectors []conf.Connector
	for _, n := range confdoc.TopLevelObjects(docs) {
		connectors = append(connectors, l.loadObject(f, n)...)
	}
	return connectors
}

// loadObject lints a KafkaMirrorMaker2 resource or the Connect connectors in n. It returns the Connect connectors, if any.
func (l *linter) loadObject(f File, n *confdoc.Node) []conf.Connector {
	if conf.IsMirrorMaker2Resource(n) {
		l.loadStrimzi(f.Name, n)
		return nil
	}
	found := conf.FindConnectors([]confdoc.Doc{{File: f.Name, Root: n}})
	for _, c := range found {
		l.checkConnectorKeys(c)
	}
	l.checkConnectorClasses(f.Name, n)
	if len(found) == 0 {
		return l.loadNested(f, n)
	}
	return found
}

var connectorClasses = []string{conf.SourceConnector.String(), conf.CheckpointConnector.String(), conf.HeartbeatConnector.String()}

// checkConnectorClasses reports misspelled MirrorMaker 2 connector classes. Such connectors are not otherwise recognized.
func (l *linter) checkConnectorClasses(file string, n *confdoc.Node) {
	n.Walk(func(_ []string, x confdoc.Field) {
		if x.Key != "connector.class" && x.Key != "class" || !x.Value.IsKind(confdoc.StringNode) {
			return
		}
		class := strings.TrimSpace(x.Value.Value)
		simple, own := strings.CutPrefix(class, "org.apache.kafka.connect.mirror.")
		if strings.Contains(simple, ".") || !own && x.Key == "class" {
			return
		}
		if meant := suggestName(simple, connectorClasses); meant != "" && meant != simple && meant != class+"Connector" {
			l.add(draft{slug: slugs.MalformedValue, severity: finding.Error, at: location{file, x.Line, x.Column, x.Key},
				cause:       fmt.Sprintf("There is no class %s; did you mean %s?", printable(class), meant),
				consequence: "Connect rejects the connector, and its other settings could not be checked.",
				fixes:       []finding.Fix{{Mode: mm2.ModeConnect, Text: "Use org.apache.kafka.connect.mirror." + meant + "."}}})
		}
	})
}

// recordPlaceholders records the template placeholders in a file that failed to parse, and reports whether there are any. An unquoted
// placeholder, such as Terraform's ${name}, may have caused the failure.
func (l *linter) recordPlaceholders(f File) bool {
	found := false
	for i, line := range bytes.Split(f.Bytes, []byte("\n")) {
		if m := valuePlaceholder.FindIndex(line); m != nil {
			l.recordPlaceholder(location{file: f.Name, line: i + 1, col: m[0] + 1})
			found = true
		}
	}
	return found
}

// anchorName matches a YAML parser error that may contain a secret: an unquoted password that starts with * is parsed as an anchor name.
var anchorName = lazy.MustCompile(`unknown anchor '[^']*'`)

func (l *linter) reportSyntaxError(f File, err error) {
	at, why, next := location{file: f.Name, line: 1, col: 1}, err.Error(), "Correct the syntax here."
	var bad *confdoc.SyntaxError
	if errors.As(err, &bad) {
		why, next = bad.Summary+": "+anchorName.ReplaceAllString(bad.Reason, "unknown anchor"), sentence(bad.Fix)
		if bad.Line > 0 {
			at.line, at.col = bad.Line, bad.Column
		}
		if line, col := findStrayQuote(f.Bytes, at.line); line > 0 {
			at.line, at.col = line, col
			why, next = bad.Summary+": this line has a stray quote, which opens a string that ends further down", "Remove the quote."
		}
	}
	l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: at, cause: sentence(why),
		consequence: "None of the file is applied.", fixes: []finding.Fix{{Mode: mm2.ModeConnect, Text: next}}})
}

var textAfterQuote = lazy.MustCompile(`:\s+(?:"[^"\\]*"|'[^']*')[^\s,}\]#]`)

// findStrayQuote returns the position of a stray quote in YAML, or 0, 0. The YAML parser's error points at a later quote instead.
func findStrayQuote(b []byte, before int) (line, col int) {
	if confdoc.DetectFormat(b) != confdoc.FormatYAML {
		return 0, 0
	}
	for i, text := range bytes.Split(b, []byte("\n")) {
		if i >= before {
			break
		}
		if m := textAfterQuote.FindIndex(text); m != nil {
			return i + 1, m[1]
		}
	}
	return 0, 0
}

// addConnectSetups groups Connect connectors into deployments. Connectors with the same flow and class go into separate deployments.
func (l *linter) addConnectSetups(cs []conf.Connector) {
	for _, set := range groupConnectors(cs) {
		l.addConnectSetup(set)
	}
}

func (l *linter) addConnectSetup(cs []conf.Connector) {
	mode := mm2.ModeConnect
	if cs[0].Managed {
		mode = mm2.ModeMSKConnect
	}
	s := &setup{Deployment: conf.ResolveConnectors(cs, l.opts.Version), mode: mode, version: l.opts.Version, file: cs[0].File,
		partial: map[string]bool{}}
	type spot struct {
		file string
		line int
		flow string // tells apart the connectors of a file without line breaks; empty for all on the line
	}
	// classless holds connectors without connector.class in their config, such as KafkaConnector resources, which use spec.class.
	classes, classless := map[spot][]conf.Connector{}, map[string][]conf.Connector{}
	for _, c := range cs {
		if c.Config.AtPath("connector.class") == nil {
			classless[conf.FlowNameOfConnector(c)] = append(classless[conf.FlowNameOfConnector(c)], c)
		} else {
			for _, at := range []spot{{c.File, c.Line, conf.FlowNameOfConnector(c)}, {c.File, c.Line, ""}} {
				classes[at] = append(classes[at], c)
			}
		}
	}
	for _, f := range s.Flows {
		fl := &flow{Flow: f, setup: s, at: map[conf.Component]location{}}
		stands := func(c conf.Connector) {
			fl.at[c.Component] = location{c.File, c.Line, c.Column, "connector.class"}
			s.partial[c.File] = s.partial[c.File] || l.templateMayExtend(c.File)
			if c.ProviderKeys != nil || l.templateMayExtendConfig(c) {
				fl.templated |= c.Component
			}
			l.checkManagedWorker(fl, c)
		}
		for _, c := range classless[f.Name()] {
			if fl.at[c.Component].file == "" {
				stands(c)
			}
		}
		for _, component := range allConnectors {
			e, ok := f.SettingOrDefault(component, "connector.class")
			onLine := classes[spot{e.File, e.Line, f.Name()}]
			if ok && !slices.ContainsFunc(onLine, func(c conf.Connector) bool { return c.Component == component }) {
				onLine = classes[spot{e.File, e.Line, ""}]
			}
			for _, c := range onLine {
				if ok && c.Component == component {
					stands(c)
				}
			}
		}
		s.flows = append(s.flows, fl)
	}
	l.setups = append(l.setups, s)
	l.checkAliasesAgree(s)
	l.checkWorkerFiles(s)
}

func (l *linter) templateMayExtend(file string) bool { return len(l.templateOf(file).inserts) > 0 }

func (l *linter) templateMayExtendConfig(c conf.Connector) bool {
	ofYAML := c.Config != nil && len(c.Config.Fields) > 0 && c.Config.Fields[0].Column > 1 &&
		l.templateOf(c.File).kind == confdoc.FormatYAML
	if !ofYAML {
		return l.templateMayExtend(c.File)
	}
	return l.templateOf(c.File).mayAddSiblings(c.Config.Fields[0].Line, c.Config.Fields[0].Column)
}

func (l *linter) loadStrimzi(file string, n *confdoc.Node) {
	s := &setup{Deployment: conf.ResolveStrimziResource(file, n, l.opts.Version), mode: mm2.ModeStrimzi, file: file, resource: n,
		partial: map[string]bool{file: l.templateMayExtend(file)}}
	s.version = s.Deployment.Version
	for _, key := range []string{"image", "version"} {
		if f := n.AtPath("spec").Field(key); f != nil && (s.versionAt.file == "" || n.AtPath("spec", "image") == nil) {
			s.versionAt = location{file, f.Line, f.Column, key}
		}
	}
	mirrors := n.AtPath("spec", "mirrors").ListItems()
	for _, f := range s.Flows {
		fl := &flow{Flow: f, setup: s, at: map[conf.Component]location{}}
		m := mirrors[f.StrimziMirror.Index]
		fl.at[0] = location{file, m.Line, m.Column, "mirrors"}
		for _, component := range allConnectors {
			c := m.Field(sectionOf(component))
			if c == nil {
				continue
			}
			fl.at[component] = location{file, c.Line, c.Column, sectionOf(component)}
			if l.templateOf(file).mayAddChildren(c.Line, c.Column) || c.Value.IsScalar() || c.Value.AtPath("config").IsScalar() {
				fl.templated |= component
			}
		}
		s.flows = append(s.flows, fl)
	}
	l.setups = append(l.setups, s)
	l.checkSchema(s)
	l.checkResourceKeys(s)
}

func (l *linter) loadProperties(file string, b []byte) {
	b, l.templateOf(file).aliasPlaceholders = substituteAliases(b)
	p, diags := confdoc.ParseProperties(file, b)
	l.addDedicatedSetup(file, p, diags, false)
}

// addDedicatedSetup adds an mm2.properties. partial is true if the template of an enclosing file may add lines to it.
func (l *linter) addDedicatedSetup(file string, p *confdoc.Properties, diags []confdoc.PropertiesDiagnostic, partial bool) {
	marked := slices.ContainsFunc(p.Entries, func(e confdoc.PropertyEntry) bool { return strings.Contains(e.Raw, maskChar) })
	for _, d := range diags {
		at := location{file: file, line: d.Line, col: d.Column}
		if d.Fatal {
			l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: at, cause: sentence(d.Text),
				consequence: "Java rejects the whole file, and MirrorMaker 2 does not start.",
				fixes:       []finding.Fix{{Mode: mm2.ModeDedicated, Text: "Correct the syntax here."}}})
		} else if !marked || !isNonASCIIOnlyMask(p, d.Line) {
			l.add(draft{slug: slugs.MalformedLine, severity: finding.Warning, at: at, cause: sentence(d.Text),
				fixes: []finding.Fix{{Mode: mm2.ModeDedicated,
					Text: "Write the line in ASCII, and save the file without a byte order mark."}}})
		}
	}
	s := &setup{mode: mm2.ModeDedicated, file: file, version: l.opts.Version, props: p, partial: map[string]bool{file: partial}}
	for _, e := range p.Entries {
		if isTemplateEntry(e) {
			s.partial[file] = s.partial[file] || !isControlStatement([]byte(e.Raw))
			l.recordPlaceholder(location{file: file, line: e.Line, col: e.Column})
		}
	}
	if list := inferClusters(p); list != "" {
		s.clustersInferred = true
		p = p.WithEntry("clusters", list)
		s.props = p
	}
	if err := conf.CheckClusterCount(p); err != nil {
		l.add(draft{slug: slugs.SyntaxError, severity: finding.Error, at: location{file, max(err.Line, 1), 1, "clusters"},
			cause: sentence(err.Reason), consequence: "The file was not checked.", fixes: s.textOnlyFix("%s", sentence(err.Fix))})
		return
	}
	if e, ok := p.Lookup("clusters"); !ok || !isUnresolved(e.Value) && !strings.ContainsAny(e.Value, `="'#`) &&
		correctedAliases(p, e.Value) == "" { // resolve flows only if "clusters" is usable; a malformed value is reported separately
		s.Deployment, _ = conf.ResolveMM2Properties(p, l.opts.Version)
	}
	l.setups = append(l.setups, s)
	if s.Deployment != nil {
		for _, f := range s.Flows {
			s.flows = append(s.flows, &flow{Flow: f, setup: s, at: map[conf.Component]location{conf.SourceConnector: s.flowLocation(f)}})
			at := s.flows[len(s.flows)-1].at
			at[conf.CheckpointConnector], at[conf.HeartbeatConnector] = at[conf.SourceConnector], at[conf.SourceConnector]
		}
	}
	l.checkEntries(s)
	none := !slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Enabled })
	for _, f := range s.flows {
		e, _ := f.SettingOrDefault(conf.SourceConnector, "enabled")
		f.intendedEnabled = (l.invalid[location{e.File, e.Line, e.Column, e.OriginalKey}] || strings.TrimSpace(e.Value) != e.Value) &&
			strings.Contains(strings.ToLower(e.Value), "true") || none && l.lacksEnabledKey(f)
	}
}

// isNonASCIIOnlyMask reports whether the entry on the line is non-ASCII only because its template placeholders were replaced with ¤.
func isNonASCIIOnlyMask(p *confdoc.Properties, line int) bool {
	for _, e := range p.Entries {
		if e.Line == line {
			rest := strings.ReplaceAll(e.Raw, maskChar, "")
			return strings.Contains(e.Raw, maskChar) && strings.IndexFunc(rest, func(r rune) bool { return r > '~' }) < 0
		}
	}
	return false
}

// misreadNoBreakSpace is a no-break space in UTF-8, read as ISO 8859-1.
const misreadNoBreakSpace = "Â\u00a0"

// correctedAliases returns the corrected "clusters" value if it uses separators other than commas, else "".
func correctedAliases(p *confdoc.Properties, value string) string {
	for _, a := range mm2.SplitList(value) {
		if !strings.ContainsAny(a, " \t;[]()") && !strings.Contains(a, misreadNoBreakSpace) || p.Value(a+".bootstrap.servers") != "" {
			continue
		}
		value = strings.ReplaceAll(value, misreadNoBreakSpace, " ")
		return strings.Join(strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(" \t,;[]()", r) }), ", ")
	}
	return ""
}

// isTemplateEntry reports whether an entry is a template statement or has a placeholder in its key, and so cannot be parsed as a property.
func isTemplateEntry(e confdoc.PropertyEntry) bool {
	return slices.ContainsFunc([]string{"{%", "{{", "{#", "<%",
		"%{"}, func(m string) bool { return strings.Contains(e.Key, m) })
}

// flowLocation returns the line that defines a flow: its "enabled" key, else its first setting, else the "clusters" key.
func (s *setup) flowLocation(f *conf.Flow) location {
	for _, key := range []string{f.Name() + ".enabled", "enabled"} {
		if e, ok := s.props.Lookup(key); ok {
			return location{s.file, e.Line, e.Column, e.Key}
		}
	}
	for _, e := range s.props.EntriesWithPrefix(f.Name() + ".") {
		return location{s.file, e.Line, e.Column, e.Key}
	}
	e, _ := s.props.Lookup("clusters")
	return location{s.file, e.Line, e.Column, e.Key}
}

// sentence capitalizes s, unless s starts with a field name, and adds a final period.
func sentence(s string) string {
	if s == "" {
		return s
	}
	if first, _, _ := strings.Cut(s, " "); strings.ToLower(first) == first && !strings.Contains(first, ".") {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	if !strings.HasSuffix(s, ".") {
		s += "."
	}
	return s
}
