package checkcmd

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func isScript(path string) bool {
	return slices.Contains([]string{".sh", ".bash", ".zsh"}, strings.ToLower(filepath.Ext(path)))
}

// readFoundScript returns a script of a directory if it sends whole connectors to Connect. Most scripts are unrelated, so one
// that is unreadable or huge must not fail the run.
func readFoundScript(path string, warnings io.Writer) []loader.File {
	b, err := limit.Configuration.ReadFile(path)
	if err != nil {
		fmt.Fprintf(warnings, "skipped: %v\n", err)
		return nil
	}
	switch loader.ClassifyScript(b) {
	case loader.SendingScript:
		return []loader.File{{Name: path, Bytes: b}}
	case loader.UnreadableScript:
		skipUnreadableScript(path, warnings)
	case loader.OversizedScript:
		fmt.Fprintf(warnings, "skipped: %v\n", &limit.Error{Name: path, Limit: limit.Script})
	case loader.CrowdedScript:
		fmt.Fprintf(warnings, "skipped: %s: more than %d connectors, the limit for %s; %s\n",
			path, limit.ScriptConnectors, limit.Script.Input, limit.Script.Advice)
	}
	return nil
}

func skipUnreadableScript(path string, warnings io.Writer) {
	fmt.Fprintf(warnings, "skipped: %s: not all of its connectors can be read without running the script\n", path)
}

// foundScripts returns the names of the scripts that come from a directory. A script that is an argument itself is checked
// together with the other files.
func foundScripts(files []loader.File, arguments []string) map[string]bool {
	found := map[string]bool{}
	for _, f := range files {
		isNamed := func(argument string) bool { return filepath.Clean(argument) == filepath.Clean(f.Name) }
		if isScript(f.Name) && !slices.ContainsFunc(arguments, isNamed) {
			found[f.Name] = true
		}
	}
	return found
}
