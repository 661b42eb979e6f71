package checkcmd

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// checkRun holds the parts of the check command that do not depend on the lint rules: suppressions, severities, fixes, output formats and
// the exit code.
type checkRun struct {
	Output      []string
	FailOn      string
	MinSeverity string
	Settings    string
	Fix         bool
	Diff        bool
	Verbose     bool
	Quiet       bool

	// effectiveChanges describes how fixes change the effective settings, one line per change. It may be nil.
	effectiveChanges func(before, after []fix.File) []string
	// scripts has the scripts as they were read, by name. isFoundScript says which of them come from a directory.
	scripts       map[string]loader.File
	encodings     map[string]textfile.Encoding
	isFoundScript map[string]bool
	streams       *term.Streams
	now           func() time.Time
}

func newCheckRun(s *term.Streams) *checkRun {
	return &checkRun{streams: s, now: time.Now}
}

func (o *checkRun) addFlags(c *cobra.Command) {
	f := c.Flags()
	output.AddFlag(c, &o.Output, output.FindingFormats...)
	f.StringVar(&o.FailOn, "fail-on", "error", "exit 1 at this severity or above: error, warning, info, never")
	f.StringVar(&o.MinSeverity, "min-severity", "",
		"hide findings below this severity: error, warning, info; the last line counts them, and --fail-on ignores them")
	f.StringVar(&o.Settings, "settings",
		"", "file of suppressions and severities (default: "+cli.SettingsFile+" if it exists)")
	f.BoolVar(&o.Fix, "fix", false, "apply the safe fixes to the files, then report the remaining findings")
	f.BoolVar(&o.Diff, "diff", false,
		"print the changes of --fix as a unified diff instead of a report, for patch -p1 or git apply "+
			"--unidiff-zero; changes nothing")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show info findings, the impact, every fix, and how to verify")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "print only the last line")
}

// run lints the files with the given function, applies suppressions and fixes, and prints the report. A file named "-" is standard input.
// Ctrl+C stops the command before anything is written.
func (o *checkRun) run(ctx context.Context, texts []fix.File, look func([]fix.File) []finding.Finding) error {
	failOn, err := cmdline.ParseFailOn(o.FailOn)
	if err != nil {
		return err
	}
	outs, err := o.outputs()
	if err != nil {
		return err
	}
	if err := o.checkOutputPaths(o.toLoaderFiles(texts), outs); err != nil {
		return err
	}
	s, err := o.suppressOptions(texts)
	if err != nil {
		return err
	}
	var last suppress.Result
	judge := func(texts []fix.File) []finding.Finding {
		sources := slices.Clone(s.Sources) // cloned because an interrupted lint goroutine may still be reading the slice
		for i, t := range texts {
			sources[i].Text = t.Bytes
		}
		var r suppress.Result
		if input.RunOrAbandon(ctx, func() {
			s := s
			s.Sources = sources
			r = suppress.FilterFindings(look(texts), s)
		}) != nil {
			return nil
		}
		last = r
		return last.Findings
	}
	if o.Fix || o.Diff {
		if texts, err = o.applyFixes(ctx, texts, judge); err != nil {
			return err
		}
	} else {
		judge(texts)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if o.Fix && !o.Diff {
		fix.DropEdits(last.Findings)
	}
	o.offerExclusions(last.Findings)
	r := &render.FindingsWithFiles{
		Tool:                  finding.ToolInfo{Name: "mm2doctor", Version: cli.Version},
		Command:               "check",
		Findings:              lint.JoinFlows(last.Findings),
		SuppressedCount:       len(last.Suppressed),
		BelowMinSeverityCount: last.BelowMinSeverityCount,
		FailOn:                failOn,
		ExitCode:              exit.OK,
	}
	root := repositoryRoot(o.streams.Env)
	for _, t := range texts {
		shown := loader.QuotableOf(o.toLoaderFile(t))
		r.Files = append(r.Files, render.ConfigFile{Name: t.Name, Path: output.RelativePath(root, t.Name), Text: shown.Text, IsExtract: shown.IsExtract})
	}
	if s.Settings != nil {
		r.ReferencedFiles = []render.ConfigFile{{Name: s.Settings.File, Path: output.RelativePath(root, s.Settings.File)}}
	}
	if slices.ContainsFunc(last.Findings, func(f finding.Finding) bool { return failOn > 0 && f.Severity >= failOn }) {
		r.ExitCode = exit.Finding
	}
	if err := output.Write(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		return o.print(w, screen, format, r)
	}); err != nil {
		return err
	}
	if r.ExitCode != exit.OK {
		return &exit.Error{Code: r.ExitCode}
	}
	return nil
}

// checkOutputPaths rejects outputs that would overwrite the settings file or any of the checked files.
func (o *checkRun) checkOutputPaths(files []loader.File, outs []output.Destination) error {
	inputs := []string{cmp.Or(o.Settings, cli.SettingsFile)}
	for _, f := range files {
		inputs = append(inputs, f.Name)
	}
	return output.CheckPaths(inputs, outs)
}

func (o *checkRun) outputs() ([]output.Destination, error) {
	if o.Diff && len(o.Output) == 0 {
		return nil, nil
	}
	outs, err := output.Parse(o.Output, output.FindingFormats...)
	if o.Diff && slices.ContainsFunc(outs, func(x output.Destination) bool { return x.File == "" }) {
		return nil, problem.Usagef("--diff writes to standard output; send -o to a file, such as -o json=report.json")
	}
	return outs, err
}

func (o *checkRun) print(w io.Writer, screen term.Screen, format string, r *render.FindingsWithFiles) error {
	opts := render.Options{Screen: screen, Verbose: o.Verbose, ExitCode: r.ExitCode}
	// Info findings that fail the run are shown, or nothing on the screen would explain the exit code.
	wantsInfo := o.Verbose || r.FailOn == finding.Info || o.MinSeverity == "info"
	textOpts := render.LintOptions{Options: opts, HideInfo: !wantsInfo}
	switch {
	case format == "json":
		return render.WriteLintJSON(output.WithVerdict(w, string(render.LintVerdict(r.Findings))), r)
	case format != "text":
		return render.WriteCIFormat(w, format, r, opts)
	case o.Quiet:
		return render.WriteLintVerdictLine(w, r, textOpts)
	}
	return render.WriteLintText(w, r, textOpts)
}
