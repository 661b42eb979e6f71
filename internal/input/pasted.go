package input

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

var taggedFilePattern = lazy.MustCompile(`^([\w.-]+):(.*\D.*)$`)

// SplitClusterPrefix splits an argument such as source:groups.txt into cluster and file name. An existing file or a HOST:PORT address is
// not split.
func SplitClusterPrefix(arg string) (tag, name string) {
	m := taggedFilePattern.FindStringSubmatch(arg)
	if _, err := os.Stat(arg); err == nil || m == nil || IsHostPortList(arg) {
		return "", arg
	}
	return m[1], m[2]
}

func labeledFileFromLog(log *logs.FileSummary) assemble.LabeledFile {
	t := &paste.ParsedFile{InputFile: snapshot.InputFile{File: log.File, UsedLines: log.UsedLines, IgnoredLines: log.Lines - log.UsedLines}, Log: log}
	if log.Dropped > 0 {
		t.AddNote(1, fmt.Sprintf("too many distinct messages; %d lines with further messages were only counted", log.Dropped))
	}
	return assemble.LabeledFile{ParsedFile: t}
}

func (l *LoadedFiles) addPaste(tag, name string, b []byte) {
	l.Pasted = append(l.Pasted, assemble.LabeledFile{ParsedFile: paste.ParseFile(name, b), ClusterLabel: tag})
}

func workerStatusFile(name string, b []byte) assemble.LabeledFile {
	lines := bytes.Count(bytes.TrimSuffix(b, []byte("\n")), []byte("\n")) + 1
	return assemble.LabeledFile{ParsedFile: &paste.ParsedFile{InputFile: snapshot.InputFile{File: name, UsedLines: int64(lines)},
		Documents: []paste.Document{{Line: 1, Lines: lines, Bytes: b, IsConfig: true}}}}
}

func configuresConnectors(b []byte) bool {
	docs, err := confdoc.ParseJSONOrYAML("", b)
	if err != nil {
		return false
	}
	return conf.ContainsMirrorMaker2Resource(docs) && bytes.Contains(b, []byte("spec")) ||
		len(collect.ParseConnectors(docs)) > 0 && !bytes.Contains(b, []byte(`"task.class"`))
}

// configureFromPastes loads configurations embedded in pasted text, unless a file already provided one.
func (l *LoadedFiles) configureFromPastes() {
	given := l.HasConfiguration() || l.Snapshot != nil
	for _, t := range l.Pasted {
		for i := range t.Documents {
			d := &t.Documents[i]
			if given || confdoc.DetectFormat(d.Bytes) != confdoc.FormatProperties && !configuresConnectors(d.Bytes) {
				continue
			}
			texts := l.Configs
			if err := l.addConfiguration(loader.File{Name: t.File, Bytes: d.BytesAtOriginalLines()}); err != nil {
				l.Configs = texts
				t.AddMissingDataNote(d.Line, "this configuration cannot be used: "+err.Error())
				continue
			}
			d.IsConfig, l.ConfiguredByPaste = true, true
		}
	}
}

func (l *LoadedFiles) HasConfiguration() bool {
	return l.Deployment != nil || len(l.Strimzi)+len(l.Connectors) > 0
}

func (l *LoadedFiles) HasKafkaToolOutput() bool {
	return slices.ContainsFunc(l.Pasted, func(t assemble.LabeledFile) bool { return len(t.Outputs) > 0 })
}
