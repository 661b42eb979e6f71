package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// loadFiles turns the files into setups, and checks each key and value by itself on the way.
func loadFiles(files []loader.File, o Options) *linter {
	l := newLinter(o)
	for i, f := range slices.Backward(files) {
		l.fileOrder[f.Name] = i
	}
	loaded := loader.Load(files, o.Version)
	l.templates = loaded.Templates
	for _, w := range loaded.Workers {
		l.workerFiles = append(l.workerFiles, workerFile{w.File, w.Properties})
	}
	for _, item := range loaded.Items {
		l.addItem(item)
	}
	for _, c := range loaded.Connect {
		l.addConnect(c)
	}
	return l
}

func (l *linter) addItem(item loader.Item) {
	switch item := item.(type) {
	case loader.Dedicated:
		l.addDedicated(item)
	case loader.Strimzi:
		l.addStrimzi(item)
	case loader.Connector:
		if item.IsStandalone {
			l.checkStandaloneConnector(item.Connector)
		} else if item.ProviderKeys == nil { // a provider's resource has arguments of its own instead of keys
			l.checkConnectorKeys(item.Connector)
		}
	case loader.Object:
		l.checkConnectorClasses(item.File, item.Node)
	case loader.Placeholder:
		l.recordPlaceholder(locationOf(loader.Position(item)))
	case loader.SyntaxError:
		if !item.IsEmbedded || len(l.placeholders[item.At.File]) == 0 {
			l.add(syntaxError(item).describe())
		}
	}
}

func locationOf(p loader.Position) location {
	return location{file: p.File, line: p.Line, col: p.Column}
}

// IsParsableNonMM2File reports whether b can be parsed but contains no MirrorMaker 2 configuration. It is false for a
// file that cannot be parsed, so that a user who passes such a file sees the syntax error.
func IsParsableNonMM2File(b []byte) bool {
	b, _ = confdoc.DecodeUTF16(b)
	if !loader.MentionsMM2Config(b) {
		return loader.IsParsable(b)
	}
	if !loader.IsStructured(b) {
		return false
	}
	l := loadFiles([]loader.File{{Bytes: b}}, Options{})
	return len(l.setups) == 0 && len(l.findings) == 0 && len(l.placeholders) == 0
}
