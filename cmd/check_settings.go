package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/internal/limit"
)

func (o *checkRun) suppressOptions(texts []fix.File) (suppress.Options, error) {
	s := suppress.Options{Today: o.now().UTC().Format(time.DateOnly), SortByLocation: true}
	var err error
	if s.Settings, err = readSettings(o.Settings); err != nil {
		return s, err
	}
	if s.Settings != nil {
		s.MinSeverity = s.Settings.MinSeverity
	}
	if o.MinSeverity != "" {
		if s.MinSeverity, err = parseSeverity(o.MinSeverity); err != nil || s.MinSeverity == 0 {
			return s, problem.Usagef("--min-severity %s: must be one of error, warning, info", o.MinSeverity)
		}
	}
	for _, t := range texts {
		s.Sources = append(s.Sources,
			suppress.LintedFile{Name: t.Name, Path: relativePath(filepath.Dir(cmp.Or(o.Settings, settingsFile)), t.Name),
				Text: t.Bytes})
	}
	return s, nil
}

// readSettings reads the given settings file, or .mm2doctor.yaml by default. It returns nil if the default file does not exist.
func readSettings(given string) (*suppress.ProjectConfig, error) {
	name := cmp.Or(given, settingsFile)
	b, err := limit.Credentials.ReadFile(name)
	switch {
	case err == nil:
		s, err := suppress.ParseProjectConfig(name, b)
		if err != nil {
			return nil, problem.Usagef("%v", err)
		}
		return s, nil
	case given != "" || !errors.Is(err, fs.ErrNotExist):
		return nil, problem.Usagef("--settings: %v; specify a readable settings file", err)
	}
	return nil, nil
}

func (o *diagnoseOptions) applySettings(opts *engine.Options) error {
	s, err := readSettings(o.Settings)
	if err != nil || s == nil {
		return err
	}
	x := suppress.Options{Settings: s, Today: o.now().UTC().Format(time.DateOnly)}
	for _, name := range o.Files {
		x.Sources = append(x.Sources, suppress.LintedFile{Name: name, Path: relativePath(filepath.Dir(cmp.Or(o.Settings, settingsFile)), name)})
	}
	opts.AcceptReason, opts.SeverityOverride = suppress.SuppressionReasonFunc(x), s.SeverityOverrideFunc()
	opts.Expect = expectations(s, o.streams.Err)
	return nil
}

// expectations returns the expect section of the settings file, and prints a warning for each entry that was not understood.
func expectations(s *suppress.ProjectConfig, stderr io.Writer) lint.Expectations {
	for _, note := range s.Warnings {
		fmt.Fprintln(stderr, note)
	}
	return lint.Expectations(s.Expect)
}
