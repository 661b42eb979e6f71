package scripts

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

var (
	needsShell = regexp.MustCompile(`^(\[\w+\] )?(! )?(exec|printed) `)
	needsUnix  = regexp.MustCompile(`^(! )?interrupts? `)
	needsLinux = regexp.MustCompile(`^(\[unix\] )?answer |^[^\[#].*/dev/full`)
)

// scriptCondition adds two conditions to testscript's: [shell], which implies [unix], and [long].
func scriptCondition(name string) (bool, error) {
	switch name {
	case "shell":
		return host.Shell() == nil, nil
	case "long":
		return pace.IsLongRun(), nil
	}
	return false, fmt.Errorf("unknown condition %q", name)
}

// A script that forgets a condition passes on Linux, where most changes are tested.
func TestScriptsSkipWhatASystemLacks(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.txtar")
	nested, _ := filepath.Glob("testdata/*/*.txtar")
	if len(paths) == 0 || len(nested) == 0 {
		t.Fatal("no scripts were found")
	}
	for _, path := range append(paths, nested...) {
		archive, err := txtar.ParseFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var hasShell, isUnix, isLinux bool
		for line := range strings.Lines(string(archive.Comment)) {
			isLinux = isLinux || strings.HasPrefix(line, "[!linux] skip ")
			hasShell = hasShell || strings.HasPrefix(line, "[!shell] skip ")
			isUnix = isUnix || isLinux || hasShell || strings.HasPrefix(line, "[!unix] skip ")
			if needsShell.MatchString(line) && !hasShell && !strings.Contains(line, "exec mm2doctor ") {
				t.Errorf("%s: add [!shell] skip with a reason before: %s", path, line)
			}
			if needsUnix.MatchString(line) && !isUnix {
				t.Errorf("%s: add [unix], or [!unix] skip with a reason, before: %s", path, line)
			}
			if needsLinux.MatchString(line) && !isLinux {
				t.Errorf("%s: add [linux], or [!linux] skip with a reason, before: %s", path, line)
			}
		}
	}
}
