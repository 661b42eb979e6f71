package scripts

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

var (
	needsUnix  = regexp.MustCompile(`^(! )?(exec|printed|interrupts?) `)
	needsLinux = regexp.MustCompile(`^(\[unix\] )?answer |^[^\[#].*/dev/full`)
)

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
		isUnix, isLinux := false, false
		for line := range strings.Lines(string(archive.Comment)) {
			isLinux = isLinux || strings.HasPrefix(line, "[!linux] skip ")
			isUnix = isUnix || isLinux || strings.HasPrefix(line, "[!unix] skip ")
			if needsUnix.MatchString(line) && !isUnix && !strings.Contains(line, "exec mm2doctor ") {
				t.Errorf("%s: add [unix], or [!unix] skip with a reason, before: %s", path, line)
			}
			if needsLinux.MatchString(line) && !isLinux {
				t.Errorf("%s: add [linux], or [!linux] skip with a reason, before: %s", path, line)
			}
		}
	}
}
