package cmd

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/term"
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
	streams          *term.Streams
	now              func() time.Time
}

const settingsFile = ".mm2doctor.yaml"

func newCheckRun(s *term.Streams) *checkRun {
	return &checkRun{streams: s, now: time.Now}
}

func (o *checkRun) flags(c *cobra.Command) {
	f := c.Flags()
	addOutputFlag(c, &o.Output, reportFormats...)
	f.StringVar(&o.FailOn, "fail-on", "error", "exit 1 at this severity or above: error, warning, info, never")
	f.StringVar(&o.MinSeverity, "min-severity", "",
		"hide findings below this severity: error, warning, info; the last line counts them, and --fail-on ignores them")
	f.StringVar(&o.Settings, "settings",
		"", "file of suppressions and severities (default: "+settingsFile+" if it exists)")
	f.BoolVar(&o.Fix, "fix", false, "apply the safe fixes to the files, then report the remaining findings")
	f.BoolVar(&o.Diff, "diff", false,
		"print the changes of --fix as a unified diff instead of a report, for patch -p1 or git apply "+
			"--unidiff-zero; changes nothing")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show the impact, every fix, and how to verify")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "print only the last line")
}

// run lints the files with the given function, applies suppressions and fixes, and prints the report. A file named "-" is standard input.
// Ctrl+C stops the command before anything is written.
func (o *checkRun) run(ctx context.Context, texts []fix.File, look func([]fix.File) []finding.Finding) error {
	failOn, err := parseSeverity(o.FailOn)
	if err != nil {
		return err
	}
	outs, err := o.outputs()
	if err != nil {
		return err
	}
	if err := o.checkOutputPaths(lintFiles(texts), outs); err != nil {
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
	r := &render.FindingsWithFiles{
		Tool:                  finding.ToolInfo{Name: "mm2doctor", Version: version},
		Command:               "check",
		Findings:              last.Findings,
		SuppressedCount:       len(last.Suppressed),
		BelowMinSeverityCount: last.BelowMinSeverityCount,
		FailOn:                failOn,
		ExitCode:              exitOK,
	}
	root := repositoryRoot(o.streams.Env)
	for _, t := range texts {
		r.Files = append(r.Files, render.ConfigFile{Name: t.Name, Path: relativePath(root, t.Name), Text: t.Bytes})
	}
	if s.Settings != nil {
		r.ReferencedFiles = []render.ConfigFile{{Name: s.Settings.File, Path: relativePath(root, s.Settings.File)}}
	}
	if slices.ContainsFunc(last.Findings, func(f finding.Finding) bool { return failOn > 0 && f.Severity >= failOn }) {
		r.ExitCode = exitFinding
	}
	if err := writeOutputs(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		return o.print(w, screen, format, r)
	}); err != nil {
		return err
	}
	if r.ExitCode != exitOK {
		return &exitError{code: r.ExitCode}
	}
	return nil
}

// checkOutputPaths rejects outputs that would overwrite the settings file or any of the checked files.
func (o *checkRun) checkOutputPaths(files []loader.File, outs []output) error {
	inputs := []string{cmp.Or(o.Settings, settingsFile)}
	for _, f := range files {
		inputs = append(inputs, f.Name)
	}
	return checkOutputPaths(inputs, outs)
}

func (o *checkRun) outputs() ([]output, error) {
	if o.Diff && len(o.Output) == 0 {
		return nil, nil
	}
	outs, err := parseOutputs(o.Output, reportFormats...)
	if o.Diff && slices.ContainsFunc(outs, func(x output) bool { return x.file == "" }) {
		return nil, problem.Usagef("--diff writes to standard output; send -o to a file, such as -o json=report.json")
	}
	return outs, err
}

func (o *checkRun) print(w io.Writer, screen term.Screen, format string, r *render.FindingsWithFiles) error {
	opts := render.Options{Screen: screen, Verbose: o.Verbose, ExitCode: r.ExitCode}
	switch {
	case format == "json":
		return render.WriteLintJSON(w, r)
	case format != "text":
		return render.WriteCIFormat(w, format, r, opts)
	case o.Quiet:
		return render.WriteLintVerdictLine(w, r, opts)
	}
	return render.WriteLintText(w, r, opts)
}

// relativePath returns name relative to dir, with forward slashes. A file outside dir gets its absolute path.
func relativePath(dir, name string) string {
	if name == "-" {
		return "stdin"
	}
	root, err1 := filepath.Abs(dir)
	file, err2 := filepath.Abs(name)
	if err1 == nil && err2 == nil {
		if rel, err := filepath.Rel(root, file); err == nil && filepath.IsLocal(rel) {
			return filepath.ToSlash(rel)
		}
		return filepath.ToSlash(file)
	}
	return filepath.ToSlash(name)
}
