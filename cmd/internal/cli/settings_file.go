package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// SettingsFile is the default of --settings: the file with a project's accepted findings and severity overrides.
const SettingsFile = ".mm2doctor.yaml"

// ReadSettings reads the given settings file, or .mm2doctor.yaml by default. It returns nil if the default file does not exist.
func ReadSettings(given string) (*suppress.ProjectConfig, error) {
	name := cmp.Or(given, SettingsFile)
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

// ConfiguredStateFile returns the state file that the settings file names, or "". Invalid settings only get a note,
// since they must not stand in the way of a failover.
func ConfiguredStateFile(settings string, notes io.Writer) string {
	s, err := ReadSettings(settings)
	switch {
	case err != nil:
		fmt.Fprintf(term.NewEscapingWriter(notes), "note: no state file and no homes are taken from the settings: %v\n", err)
		return ""
	case s == nil || s.StateFile == "":
		return ""
	case filepath.IsAbs(s.StateFile):
		return s.StateFile
	}
	return filepath.Join(filepath.Dir(s.File), s.StateFile)
}

// Expectations returns the expect section of the settings file, and prints a warning for each entry that was not understood.
func Expectations(s *suppress.ProjectConfig, stderr io.Writer) lint.Expectations {
	for _, note := range s.Warnings {
		fmt.Fprintln(stderr, note)
	}
	return lint.Expectations(s.Expect)
}

// declaredHomes returns nil for invalid settings, which ConfiguredStateFile or the diagnosis reports.
func declaredHomes(settings string) snapshot.DeclaredHomes {
	if s, err := ReadSettings(settings); err == nil && s != nil {
		return s.Homes
	}
	return nil
}

// noteUnknownHomes points out a misspelt alias, which would silently leave groups without a home.
func (o *CommonOptions) noteUnknownHomes(s *session.Session) {
	isKnown := map[string]bool{}
	for _, f := range slices.Concat(s.Flows(), s.Request.UnselectedFlows) {
		isKnown[f.Source], isKnown[f.Target] = true, true
	}
	for _, home := range declaredHomes(o.Settings) {
		for _, alias := range home.Clusters {
			if !isKnown[alias] {
				isKnown[alias] = true
				fmt.Fprintf(o.Streams.Err, "note: %s declares a home on %q, but no flow has that cluster\n", cmp.Or(o.Settings, SettingsFile), alias)
			}
		}
	}
}
