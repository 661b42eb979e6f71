package cutovercmd

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func (o *cutoverOptions) noWavesError() error {
	return problem.Usagef("there is no wave in %s; name the directory with --dir, or begin with mm2doctor cutover check CONFIG", o.History.Store.Dir)
}

func (o *cutoverOptions) checkWaveExists(waves []*history.Wave, name string) error {
	known := lists.Map(waves, func(w *history.Wave) string { return w.Name })
	if slices.Contains(known, name) {
		return nil
	}
	return problem.Usagef("there is no wave %s in %s. %s", name, o.History.Store.Dir, cmdline.SuggestName("wave", known, name))
}

var waveReportFormats = []string{"text", "html", "markdown", "json", archiveFormat}

func newReportCommand(s *term.Streams) *cobra.Command {
	o := newCutoverOptions(s)
	c := &cobra.Command{
		Use:   "report [WAVE...]",
		Short: "Write the record of all waves, or of some, for an auditor",
		Long: `Shows who moved which groups when, between which clusters, with each step's time, the downtime, the RPO, duplicates and skipped
records with their evidence, the comparison of the records, and how to go back. It reads only the files of the waves.
The text format is a summary. -o tar writes the files themselves, with the scripts and the state file, such as out of a pod;
an argument then selects a file, or all that have this name before their first dot.`,
		Example: "  mm2doctor cutover report -o html=migration.html\n  mm2doctor cutover report web -o markdown",
		RunE: func(c *cobra.Command, names []string) error {
			o.NeedsNoInput = true
			if err := o.load(c, nil); err != nil {
				return err
			}
			return o.report(names)
		},
	}
	o.addDirFlag(c)
	o.AddSettingsFlag(c)
	output.AddFlag(c, &o.Output, waveReportFormats...)
	return c
}

func (o *cutoverOptions) newReport(waves ...*history.Wave) *render.Report {
	store := o.History.Store
	all, _ := store.Waves() // they were read a moment ago
	return &render.Report{
		SchemaVersion:  cutover.SchemaVersion,
		Tool:           cli.Tool(),
		Command:        "cutover report",
		Waves:          waves,
		MissingFiles:   store.MissingFiles(waves),
		LeftBehind:     store.LeftBehindByMove(all),
		RunCommand:     o.waveCommandLine,
		AllWaves:       all,
		StatusCommand:  o.statusCommandLine(),
		CompareCommand: o.compareCommandLine,
	}
}

func (o *cutoverOptions) report(names []string) error {
	outs, err := o.outputs(waveReportFormats...)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(outs, isArchive) {
		return o.writeArchive(outs, names)
	}
	waves, err := o.History.Store.Waves()
	if err != nil {
		return err
	}
	if len(waves) == 0 {
		return o.noWavesError()
	}
	for _, name := range names {
		if err := o.checkWaveExists(waves, name); err != nil {
			return err
		}
	}
	report := o.newReport(slices.DeleteFunc(waves, func(w *history.Wave) bool { return len(names) > 0 && !slices.Contains(names, w.Name) })...)
	err = output.Write(outs, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		switch format {
		case "html":
			return layout.WriteDocumentPage(w, report.Document())
		case "markdown":
			return layout.WriteDocumentMarkdown(w, report.Document())
		case "json":
			return term.WriteIndentedJSON(output.WithVerdict(w, render.WavesVerdict(report.Waves...)), report)
		}
		return report.WriteSummary(w, o.renderOptions(screen))
	})
	for _, out := range outs {
		if out.File != "" && err == nil {
			fmt.Fprintf(o.Streams.Err, "wrote %s\n", out.File)
		}
	}
	return err
}
