package lint

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// fileSet holds all the files that are linted together, and the MirrorMaker 2 deployments that they define.
type fileSet struct {
	opts        Options
	order       map[string]int              // position of each file among the inputs, by name
	templates   map[string]*loader.Template // by file
	workerFiles []workerFile
	objects     []loader.Object // of JSON and YAML, such as Kubernetes resources
	setups      []*setup
	// invalid marks settings whose value was reported or cannot be known. Rules about effective values ignore them.
	invalid     map[location]bool
	flowsByName map[string][]*flow
	flowsByFile map[string][]*flow
	builtGraph  *flowGraph
}

func newFileSet(o Options) *fileSet {
	return &fileSet{
		opts:        o,
		order:       map[string]int{},
		invalid:     map[location]bool{},
		flowsByName: map[string][]*flow{},
		flowsByFile: map[string][]*flow{},
	}
}

// load turns the configuration into MirrorMaker 2 deployments (setups). It also checks each key and value by itself,
// because the other rules need to know which values are invalid, and returns those findings in the report.
func (c configuration) load() (*fileSet, *report) {
	all := newFileSet(c.opts)
	all.templates, all.order = c.templates, c.order
	for _, w := range c.workers {
		all.workerFiles = append(all.workerFiles, workerFile{w.File, w.Properties})
	}

	r := newReport(all)
	r.trial.excerpts.whole = c
	for _, item := range c.items {
		if e, ok := item.(loader.SyntaxError); ok && e.IsEmbedded && len(r.placeholders[e.At.File]) > 0 {
			item = loader.Unread{Reason: loader.UnparsableTemplate, At: e.At} // a placeholder may have broken the embedded text
		}
		r.add(all.addItem(item)...)
	}
	for _, w := range all.workerFiles {
		r.add(w.checkValues(all)...)
	}
	for _, connect := range loader.GroupConnectors(c.items, c.opts.Version) {
		all.addSetup(newConnectSetup(all, connect))
	}
	for _, p := range r.ineffectiveKeys {
		r.addDraft(p.describe())
	}
	return all, r
}

func (all *fileSet) addItem(item loader.Item) problems {
	switch item := item.(type) {
	case loader.Dedicated:
		return addDedicated(all, item)
	case loader.Strimzi:
		s := newStrimziSetup(all, item)
		all.addSetup(s)
		return slices.Concat(findSchemaViolations(s), checkResourceKeys(s))
	case loader.Connector:
		return checkConnectorKeys(all, item)
	case loader.Object:
		all.objects = append(all.objects, item)
		return findMisspeltConnectorClasses(item.File, item.Node)
	case loader.Placeholder:
		return problems{placeholder{at: locationOf(loader.Position(item))}}
	case loader.SyntaxError:
		return problems{syntaxError(item)}
	case loader.Unread:
		return problems{unread(item)}
	}
	return nil
}

func (all *fileSet) addSetup(s *setup) {
	all.setups, all.builtGraph = append(all.setups, s), nil
	for _, f := range s.flows {
		all.flowsByName[f.Name()] = append(all.flowsByName[f.Name()], f)
		for _, file := range f.files() {
			all.flowsByFile[file] = append(all.flowsByFile[file], f)
		}
	}
}

func (all *fileSet) templateOf(file string) *loader.Template {
	return cmp.Or(all.templates[file], &loader.Template{})
}

// IsParsableNonMM2File reports whether b can be parsed but contains no MirrorMaker 2 configuration. It is false for a
// file that cannot be parsed, so that a user who passes such a file sees the syntax error.
func IsParsableNonMM2File(b []byte) bool {
	if !loader.MentionsMM2Config(b) {
		return loader.IsParsable(b)
	}
	return loader.IsStructured(b) && contentOf(b) == nothing
}

// IsUnrelatedTemplate reports whether b is a template of JSON or YAML in which nothing looks like a MirrorMaker 2 configuration.
func IsUnrelatedTemplate(b []byte) bool {
	return loader.FindPlaceholder(string(b)) != "" && loader.IsStructured(b) && contentOf(b) == onlyPlaceholders
}

// content is what a file gives the rules to report on.
type content int

const (
	nothing content = iota
	onlyPlaceholders
	settingsOrFaults
)

func contentOf(b []byte) content {
	c := parseFiles([]loader.File{{Bytes: b}}, Options{})
	switch all, r := c.load(); {
	case len(c.secretItems) > 0, len(all.setups) > 0, len(r.drafts) > 0:
		return settingsOrFaults
	case len(r.placeholders) > 0:
		return onlyPlaceholders
	}
	return nothing
}
