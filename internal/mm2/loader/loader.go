// Package loader finds MirrorMaker 2 configurations in files of any supported format, and resolves them into
// deployments with package conf. All commands read configurations through it. It does no I/O and judges no settings.
//
// Load finds as much as possible, also in templates and in files that embed a configuration. LoadExact is for
// commands that act on a configuration, and accepts only what MirrorMaker 2, Connect, kubectl or Terraform would read.
package loader

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

type File struct {
	Name     string
	Bytes    []byte // decoded
	Encoding textfile.Encoding
	// Extract, if set, is read instead of Bytes. It saves Load from parsing a script again.
	Extract *Extract
}

// NewFile decodes a file as it was read.
func NewFile(name string, stored []byte) File {
	return File{Name: name, Bytes: textfile.Decode(stored), Encoding: textfile.EncodingOf(stored)}
}

// WithText returns the file as it would be after an edit.
func (f File) WithText(text []byte) File {
	return File{Name: f.Name, Bytes: text, Encoding: f.Encoding}
}

// asProperties returns the file as Java reads properties: a byte order mark is part of the first key.
func (f File) asProperties() File { return File{Name: f.Name, Bytes: f.Encoding.RestoreMark(f.Bytes)} }

// isUnreadableUTF16 is false for a Kubernetes manifest, which kubectl decodes and Java never sees.
func (f File) isUnreadableUTF16() bool {
	return f.Encoding == textfile.UTF16 && KindOf(f.Bytes) != StrimziFile
}

// extract returns nil unless the file is a shell script.
func (f File) extract() *Extract {
	if f.Extract != nil {
		return f.Extract
	}
	return ParseScript(f.Name, f.Bytes)
}

// Position is a place in a file. Line and Column start at 1.
type Position struct {
	File         string
	Line, Column int
}

// Result is what Load found in a set of files.
type Result struct {
	// Items is the content of the files, in the order in which it was read.
	Items []Item
	// SecretItems is the content of Kubernetes Secrets, which may be judged, but not shown.
	SecretItems []Item
	Workers     []Worker
	Templates   map[string]*Template // by file name
}

// An Item is a Dedicated, Strimzi, Connector, Object, Placeholder, SyntaxError or Unread.
type Item interface{ isItem() }

// Dedicated is an mm2.properties, as a file of its own or embedded in another.
type Dedicated struct {
	File        string
	Properties  *confdoc.Properties
	Diagnostics []confdoc.PropertiesDiagnostic
	Deployment  *conf.Deployment // nil if the "clusters" key is unusable
	IsPartial   bool             // a template may add lines
}

// Strimzi is a KafkaMirrorMaker2 resource.
type Strimzi struct {
	File       string
	Resource   *confdoc.Node
	Deployment *conf.Deployment
}

// Connector is the configuration of one connector for Kafka Connect.
type Connector struct {
	conf.Connector
	IsStandalone bool // written as properties, for connect-standalone
}

// Object is a JSON or YAML object that was searched for connectors. It is kept so that the linter can look in it for a
// connector whose class name is misspelled.
type Object struct {
	File string
	Node *confdoc.Node
}

// Placeholder is the position of a template placeholder that had to be masked or skipped to parse a file.
type Placeholder Position

func (Dedicated) isItem()   {}
func (Strimzi) isItem()     {}
func (Connector) isItem()   {}
func (Object) isItem()      {}
func (Placeholder) isItem() {}
func (SyntaxError) isItem() {}
func (Unread) isItem()      {}

// Connect is a set of connectors that could run on one Connect cluster.
type Connect struct {
	Connectors []conf.Connector
	Deployment *conf.Deployment
}

// Worker is the properties file of a Connect worker.
type Worker struct {
	File       string
	Properties *confdoc.Properties
}

// Load reads all files together, by the rules of release v. Of files with the same name, it reads only the first.
func Load(files []File, v mm2.Version) *Result {
	l := newLoader(v)
	for _, f := range files {
		if l.Templates[f.Name] == nil {
			l.loadFile(f)
		}
	}
	return &l.Result
}

// GroupConnectors resolves the connectors among items into deployments. This is a separate step because a flow's
// connectors may be in several files.
func GroupConnectors(items []Item, v mm2.Version) (out []Connect) {
	for _, set := range groupConnectors(connectorsAmong(items)) {
		out = append(out, Connect{Connectors: set, Deployment: conf.ResolveConnectors(set, v)})
	}
	return out
}

func connectorsAmong(items []Item) []conf.Connector {
	var out []conf.Connector
	for _, item := range items {
		if c, ok := item.(Connector); ok {
			out = append(out, c.Connector)
		}
	}
	return out
}

type loader struct {
	Result
	version mm2.Version

	// These are for QuotableOf, which loads a single file.
	scriptLines        map[int][]byte  // by number, what may be shown of the lines of embedded scripts
	roots              []*confdoc.Node // of the file's own JSON, YAML or Terraform
	hasUnparsableText  bool
	isInvalidTerraform bool
}

func newLoader(v mm2.Version) *loader {
	return &loader{version: v, scriptLines: map[int][]byte{}, Result: Result{Templates: map[string]*Template{}}}
}

func (l *loader) add(item Item) { l.Items = append(l.Items, item) }

func (l *loader) loadFile(f File) {
	start := Position{f.Name, 1, 1}
	l.Templates[f.Name] = &Template{}
	if f.isUnreadableUTF16() {
		l.add(SyntaxError{Kind: EncodedAsUTF16, At: start})
	}
	if e := f.extract(); e != nil {
		l.Templates[f.Name].branches = branchesOf(f.Bytes) // a script can be a template too
		l.loadExtract(f.Name, e)
		return
	}
	if text, isFenced := confdoc.StripMarkdownFence(f.Bytes); isFenced {
		f.Bytes = text
		l.add(SyntaxError{Kind: InMarkdownFence, At: start})
	}
	l.Templates[f.Name].branches = branchesOf(f.Bytes)
	if confdoc.IsTerraform(f.Bytes) {
		l.loadTerraform(f)
		return
	}

	switch format := detectFormat(f.Bytes); format {
	case confdoc.FormatJSON, confdoc.FormatYAML:
		l.loadJSONOrYAML(f, format, 0)
	case confdoc.FormatBinary:
		l.add(SyntaxError{Kind: NotText, At: start})
	case confdoc.FormatEmpty:
		if _, marks := maskTemplates(f.Bytes, false); len(marks) > 0 {
			l.addPlaceholders(f, marks[:1], 0) // the file holds only template directives
		} else {
			l.add(SyntaxError{Kind: NoSettings, At: start})
		}
	default:
		l.loadProperties(f.asProperties(), false)
	}
}

func (l *loader) addPlaceholders(f File, offsets []int, linesBefore int) {
	lines := lineStartsOf(f.Bytes)
	for _, offset := range offsets {
		at := lines.position(offset)
		l.add(Placeholder{f.Name, linesBefore + at.Line, at.Column})
	}
}
