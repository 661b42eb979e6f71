package diagnose

import (
	"encoding/json"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Linter runs the lint rules for a session: set it as session.Config.Linter.
type Linter struct{}

// LintOptions returns the lint options for the MirrorMaker 2 version of the inputs.
func LintOptions(inputs *input.LoadedFiles) lint.Options {
	o := lint.Options{Version: inputs.Version}
	if build, err := mm2.ParseVendorBuild(inputs.MM2Version); err == nil && inputs.MM2Version != "" {
		o.VersionRange = build.Range
	}
	return o
}

// LintFiles lints the configuration files, and marks the findings that comments in them suppress.
func (Linter) LintFiles(inputs *input.LoadedFiles) []snapshot.LintFinding {
	var sources []suppress.LintedFile
	for _, f := range inputs.Configs {
		sources = append(sources, suppress.LintedFile{Name: f.Name, Text: f.Bytes})
	}
	found := lint.Run(inputs.Configs, LintOptions(inputs))
	return lint.ToSnapshotFindings(found, suppress.SuppressionReasonFunc(suppress.Options{Sources: sources}))
}

// LintConnectors lints running connectors as if they were JSON files. Findings name the connector instead of a position.
func (Linter) LintConnectors(
	connectors []collect.MirrorConnector, worker collect.ConnectWorker, inputs *input.LoadedFiles,
) []snapshot.LintFinding {
	var files []loader.File
	for _, c := range connectors {
		if b, err := json.Marshal(map[string]any{"name": c.Name, "config": c.Properties}); err == nil {
			files = append(files, loader.File{Name: c.Name, Bytes: b})
		}
	}
	o := LintOptions(inputs)
	if o.Version.IsZero() && o.VersionRange == (mm2.VersionRange{}) {
		o.Version = mm2.LowestApacheReleaseOf(worker.Version)
	}
	found := lint.Run(append(files, inputs.Workers...), o)
	for i, f := range found {
		isInWorkerFile := slices.ContainsFunc(inputs.Workers, func(w loader.File) bool { return w.Name == f.Subject.File })
		if !isInWorkerFile {
			replaceFileWithConnector(&found[i])
		}
	}
	return lint.ToSnapshotFindings(found, func(*finding.Finding) string { return "" })
}

// replaceFileWithConnector makes a finding about a running connector name that connector instead of a file position.
// The connector was linted as if it were a file with the connector's name.
func replaceFileWithConnector(f *finding.Finding) {
	f.Subject = finding.Subject{Connector: f.Subject.File, Key: f.Subject.Key}
	for _, fix := range f.Fixes {
		for i := range fix.Steps {
			fix.Steps[i].File = ""
		}
	}
}
