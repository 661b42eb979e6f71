package cmd

import (
	"context"
	"io"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/spf13/cobra"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
)

func newCutoverStatus(s *term.Streams) *cobra.Command {
	o := newCutoverOptions(s)
	c := &cobra.Command{
		Use:   "status [CONFIG...]",
		Short: "List all waves and groups: on the source, moved, rolled back, or active on both",
		Long: `Reads the files of the waves and, with a configuration, the members of each group on both clusters. Exit code 1 means that a
group runs where it does not belong, and 3 that a cluster could not be read.`,
		Example: "  mm2doctor cutover status mm2.properties",
		RunE: func(c *cobra.Command, args []string) error {
			o.Files = args
			return o.status(c.Context())
		},
	}
	o.connectionFlags.flags(c)
	o.dirFlag(c)
	c.Flags().Lookup("topic").Hidden, c.Flags().Lookup("group").Hidden = true, true
	addOutputFlag(c, &o.Output, "text", "json")
	setShortHelp(c, "dir", "output")
	return c
}

func (o *cutoverOptions) status(ctx context.Context) error {
	outs, err := o.outputs("text", "json")
	if err != nil {
		return err
	}
	if len(o.Groups)+len(o.Topics) > 0 {
		return problem.Usagef("status lists all groups: omit --group and --topic")
	}
	q := cutover.Request{Store: cutover.Store{Dir: o.Dir}}
	if q.Planning.Tool = tool(); len(o.connectionArgs()) > 0 {
		if q, err = o.request(ctx); err != nil {
			return err
		}
		defer q.Session.Close()
	}
	status, err := cutover.ReadStatus(ctx, q)
	if err != nil {
		return err
	}
	if !status.IsLive && len(status.Groups) == 0 {
		return o.noWaves()
	}
	err = writeOutputs(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			return term.WriteIndentedJSON(w, status)
		}
		return render.WriteStatus(w, status, o.renderOptions(screen))
	})
	switch {
	case err != nil:
		return err
	case status.HasMisplacedGroup():
		return exitWith(exitFinding)
	case len(status.ReadErrors) > 0:
		return exitWith(exitIncomplete)
	}
	return nil
}

func (o *cutoverOptions) noWaves() error {
	return problem.Usagef("there is no wave in %s; name the directory with --dir, or begin with mm2doctor cutover check CONFIG", o.Dir)
}

var waveReportFormats = []string{"text", "html", "markdown", "json"}

func newCutoverReport(s *term.Streams) *cobra.Command {
	o := newCutoverOptions(s)
	c := &cobra.Command{
		Use:   "report [NAME...]",
		Short: "Write the record of all waves, or of some, for an auditor",
		Long: `Shows who moved which groups when, between which clusters, with each step's time, the downtime, the RPO, duplicates and skipped
records with their evidence, the comparison of the records, and how to go back. It reads only the files of the waves.
The text format is a summary.`,
		Example: "  mm2doctor cutover report -o html=migration.html\n  mm2doctor cutover report web -o markdown",
		RunE:    func(_ *cobra.Command, names []string) error { return o.report(names) },
	}
	o.dirFlag(c)
	addOutputFlag(c, &o.Output, waveReportFormats...)
	return c
}

func (o *cutoverOptions) newReport(waves ...*cutover.Wave) *render.Report {
	return &render.Report{SchemaVersion: cutover.SchemaVersion, Tool: tool(), Command: "cutover report", Waves: waves,
		MissingFiles: cutover.Store{Dir: o.Dir}.MissingFiles(waves), RunCommand: o.runCommand, CompareCommand: o.compareCommand}
}

func (o *cutoverOptions) report(names []string) error {
	outs, err := o.outputs(waveReportFormats...)
	if err != nil {
		return err
	}
	waves, err := cutover.Store{Dir: o.Dir}.Waves()
	if err != nil {
		return err
	}
	if len(waves) == 0 {
		return o.noWaves()
	}
	for _, name := range names {
		if !slices.ContainsFunc(waves, func(w *cutover.Wave) bool { return w.Name == name }) {
			return problem.Usagef("there is no wave %s in %s; report takes only the names of waves, which cutover status lists", name, o.Dir)
		}
	}
	report := o.newReport(slices.DeleteFunc(waves, func(w *cutover.Wave) bool { return len(names) > 0 && !slices.Contains(names, w.Name) })...)
	return writeOutputs(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		switch format {
		case "html":
			return layout.WriteDocumentPage(w, report.Document())
		case "markdown":
			return layout.WriteDocumentMarkdown(w, report.Document())
		case "json":
			return term.WriteIndentedJSON(w, report)
		}
		return report.WriteSummary(w, o.renderOptions(screen))
	})
}
