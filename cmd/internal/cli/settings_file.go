package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// SettingsFile is the default of --settings: the file that names a deployment, and has its accepted findings.
const SettingsFile = ".mm2doctor.yaml"

// ReadSettings reads the given settings file, or .mm2doctor.yaml by default. It returns nil if the default file does not exist.
func ReadSettings(given string) (*settingsfile.Settings, error) {
	name := cmp.Or(given, SettingsFile)
	b, err := limit.Credentials.ReadFile(name)
	switch {
	case err == nil:
		s, err := settingsfile.Parse(name, textfile.Decode(b))
		if err == nil {
			err = s.RefuseFutureTimes(time.Now())
		}
		if err != nil {
			return nil, problem.Usagef("%v", err)
		}
		return s, checkHomeIsKnown(s)
	case given != "" || !errors.Is(err, fs.ErrNotExist):
		return nil, problem.Usagef("--settings: %v; specify a readable settings file", err)
	}
	return nil, nil
}

// NoteMisnamedSettings points out a settings file that has YAML's other extension, and is therefore not read.
func NoteMisnamedSettings(stderr io.Writer) {
	const misnamed = ".mm2doctor.yml"
	if _, err := os.Stat(misnamed); err == nil {
		fmt.Fprintf(stderr, "note: %s is not read; put its settings in %s, or add --settings %[1]s\n", misnamed, SettingsFile)
	}
}

// Expectations returns the expect section of the settings file, and prints a warning for each entry that was not understood.
func Expectations(s *settingsfile.Settings, stderr io.Writer) lint.Expectations {
	for _, note := range s.Warnings {
		fmt.Fprintln(stderr, note)
	}
	return lint.Expectations(s.Expect)
}

// pathInSettings resolves a path that the settings file names. No shell has seen it, so ~ is expanded here.
func pathInSettings(s *settingsfile.Settings, path string) string {
	if home, err := os.UserHomeDir(); err == nil && isInHome(path) {
		return filepath.Join(home, path[1:])
	}
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(s.File), path)
}

func isInHome(path string) bool {
	return path == "~" || strings.HasPrefix(filepath.ToSlash(path), "~/")
}

// checkHomeIsKnown keeps a service without $HOME from creating a directory named ~.
func checkHomeIsKnown(s *settingsfile.Settings) error {
	d := s.Deployment
	paths := slices.Concat(d.Inputs, slices.Collect(maps.Values(d.Clients)), []string{d.Waves, s.StateFile})
	if _, err := os.UserHomeDir(); err != nil && slices.ContainsFunc(paths, isInHome) {
		return problem.Usagef("%s has a path with ~, but %v; write the whole path", s.File, err)
	}
	return nil
}

// noteSettingsBesideInputs points out a settings file in the directory of an argument. Only that of the working
// directory is read, so the history and the homes would go missing silently.
func (o *CommonOptions) noteSettingsBesideInputs() {
	if o.Settings != "" {
		return
	}
	isNoted := map[string]bool{realPath(SettingsFile): true}
	for _, file := range o.configurationFiles() {
		beside := filepath.Join(filepath.Dir(file), SettingsFile)
		if _, err := os.Stat(beside); err == nil && !isNoted[realPath(beside)] {
			isNoted[realPath(beside)] = true
			o.Streams.Notef("%s is not used; to use it, run this command in its directory", beside)
		}
	}
}

// noteUnknownAliases points out a misspelt alias, which would silently leave groups without a home, or log in with MirrorMaker
// 2's credentials instead of a client file.
func (o *CommonOptions) noteUnknownAliases(s *session.Session) {
	if s.IsFromSavedDeployment {
		return // it has only two of the clusters
	}
	isKnown, flows := map[string]bool{}, slices.Concat(s.AllFlows(), s.EnabledFlows())
	for _, f := range flows {
		isKnown[f.Source], isKnown[f.Target] = true, true
	}
	check := func(what string, aliases []string) {
		for _, alias := range aliases {
			if !isKnown[alias] {
				isKnown[alias] = true
				o.Streams.Notef("%s %s %q, but no flow has that cluster", o.SettingsPath(), what, alias)
			}
		}
	}
	check("names a client file for", slices.Sorted(maps.Keys(o.ClientFiles)))
	for _, home := range o.Homes {
		check("declares a home on", home.Clusters)
	}
	for _, name := range slices.Sorted(maps.Keys(o.Purposes)) {
		isNamed := func(f snapshot.Flow) bool { return f.Name() == name }
		if name != mm2.AllFlows && !slices.ContainsFunc(flows, isNamed) {
			o.Streams.Notef("%s declares a purpose for %q, but no such flow is enabled", o.SettingsPath(), name)
		}
	}
}
