package diagnosing

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/script"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// ScriptFormat is the -o format that writes the fixes of the first screen as a script, and not the report.
const ScriptFormat = "script"

func isScript(out output.Destination) bool { return out.Format == ScriptFormat }

// CheckOutputs is output.CheckPaths for outputs that may include scripts, which write more files than the one named.
func CheckOutputs(inputs []string, outs []output.Destination) error {
	var beside []string
	for _, out := range outs {
		if !isScript(out) {
			continue
		}
		if out.File == "" || out.File == "-" {
			return problem.Usagef("-o script needs a file name, because the undo is written beside it; use -o script=fix.sh")
		}
		if err := script.CheckReplaceable(out.File); err != nil {
			return problem.Usagef("-o script=%s: %v", out.File, err)
		}
		dir := script.FilesPath(out.File)
		isInDir := func(name string) bool { return name != "" && output.RelativePath(dir, filepath.Dir(name)) == "." }
		if i := slices.IndexFunc(inputs, isInDir); i >= 0 {
			return problem.Usagef("-o script=%s: the script's data could overwrite %s; choose another name", out.File, inputs[i])
		}
		beside = append(beside, script.UndoPath(out.File), dir)
	}
	return output.CheckPaths(inputs, outs, beside...)
}

// writeScript writes the fixes of the first screen, and returns the lines that tell the user what has happened.
func (o *Options) writeScript(r *finding.Report, path string) (notes []string, err error) {
	fix, purpose := render.FixOfScreen(r)
	switch {
	case fix == nil:
		notes = []string{fmt.Sprintf("No script was written: the verdict is %s, and the report leads with no fix.", r.Summary.Verdict)}
	case len(fix.Steps) == 0:
		notes = []string{"No script was written, because the fix has no steps to run.", purpose, "Fix: " + fix.Text}
	default:
		return append([]string{"Wrote the fix for " + purpose}, o.howToRun(path)...), script.Write(path, purpose, fix)
	}
	if info, err := os.Stat(path); err == nil && info.Size() > 0 { // CheckOutputs has refused any other file
		return append(notes, "Removed "+path+", which was written for an earlier report. Its undo is kept."), os.Remove(path)
	}
	return notes, nil
}

// PlaceScripts puts the scripts among outs where a pod can write them.
func (o *Options) PlaceScripts(outs []output.Destination) {
	for i, out := range outs {
		if isScript(out) {
			outs[i].File = o.WritablePath(out.File)
		}
	}
}

func (o *Options) howToRun(path string) (lines []string) {
	if o.Pod.Exists() {
		var fetch string
		fetch, path = o.Fetcher().FetchScript(path)
		lines = strings.Split("It runs outside the pod. To fetch it:\n"+fetch, "\n")
	}
	return append(lines,
		"Nothing has been changed yet. Read the script, then run: "+script.RunCommand(path),
		"To take it back: "+script.RunCommand(script.UndoPath(path)))
}

func (o *Options) printNotes(notes []string) {
	screen := term.Screen{Unicode: true}
	for _, note := range notes {
		fmt.Fprintln(o.Streams.Err, screen.Sanitize(note))
	}
}
