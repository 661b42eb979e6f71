package shell

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
)

//go:embed functions.sh
var commonFunctions string

// Step is a named part of a script.
type Step struct {
	Number  int
	Title   string
	Notes   []string // printed first
	Program Statement
	// Offered is a command that runs after Program, if the operator agrees.
	Offered string
	// Afterwards runs after Offered.
	Afterwards Statement
}

// Script is a bash script that records its progress, so that it can be run again after an interruption.
type Script struct {
	Comment []string // paragraphs for the top of the file
	Opening []string // paragraphs that are printed first
	Closing string   // printed after the last step
	// Reminders are paragraphs that are printed after Closing.
	Reminders []string
	// NextCommand is printed last, and on one line so that it can be copied.
	NextCommand string
	// FilesDir is the name of the directory beside the script that holds its data and its progress.
	FilesDir string
	IsUndo   bool // it runs only the steps that another script with the same FilesDir has begun
	Steps    []Step
}

// These files in FilesDir record the progress.
const (
	BegunPattern = "step-*.begun"
	DonePattern  = "step-*.done"
	FinishedFile = "finished"
)

// StepDataPattern matches the data files of steps and undos, whose names end in a hash.
const StepDataPattern = "????-[0-9]*-*-????????.*"

// Render returns the text of the script, and the content of its data files by name.
func (s Script) Render() (text string, files map[string]string) {
	w := newScriptWriter()
	verb := "step"
	if s.IsUndo {
		verb = "undo"
	}
	var checks, calls, definitions []string
	for _, step := range s.Steps {
		w.filePrefix = fmt.Sprintf("%s-%d-", verb, step.Number)
		name := fmt.Sprintf("%s_%d_%s", verb, step.Number, identifier(step.Title))
		calls = append(calls, fmt.Sprintf("%s %d %s%s%s", verb, step.Number, name, continuation, quoteText(step.Title)))
		definitions = append(definitions, function(name, w.stepBody(step, s.IsUndo)))
		if s.IsUndo { // what an undo expects may exist only once the later steps are undone
			continue
		}
		for _, check := range w.lines(Expectations(step.Program)) {
			checks = append(checks, fmt.Sprintf("is_done %d || %s", step.Number, check))
		}
	}
	if !s.IsUndo {
		calls = append(calls, `: >"$fix_files/`+FinishedFile+`"`)
	}

	start := []string{
		`printf '%s\n' ` + quoteTexts(wrapParagraphs(s.Opening, screenWidth)),
		strings.TrimSpace("need_files " + strings.Join(slices.Sorted(maps.Keys(w.files)), " ")),
	}
	main := slices.Concat(start, w.needs.lines(), checks, calls, []string{"finish " + quoteText(s.Closing)})
	if len(s.Reminders) > 0 {
		main = append(main, `printf '%s\n' `+quoteTexts(wrapParagraphs(s.Reminders, screenWidth)))
	}
	if s.NextCommand != "" {
		main = append(main, `printf '%s\n' 'Next, run this:' `+Quote(s.NextCommand))
	}
	_, common, _ := strings.Cut(commonFunctions, "\n\n")
	sections := slices.Concat([]string{s.header(), function("main", main)}, definitions, w.functions,
		[]string{"# The rest is the same in every script.\n", common, "main\n"})
	return strings.Join(sections, "\n"), w.files
}

// usageChecks keep a guessed --help or --dry-run from applying the fix.
const usageChecks = `[ -n "${BASH_VERSION:-}" ] || { echo 'Run this script with bash.' >&2; exit 1; }
[ $# -eq 0 ] || { echo 'This script takes no arguments. Its function main lists what it does.' >&2; exit 1; }
`

func (s Script) header() string {
	text := "#!/usr/bin/env bash\n"
	for _, line := range wrapParagraphs(s.Comment, lineWidth) {
		text += strings.TrimSpace("# "+line) + "\n"
	}
	return text + "#\n# Single quotes hold names and programs for jq and awk, and functions are called by name or not at all:\n" +
		"# shellcheck disable=SC2016,SC2119,SC2120,SC2317,SC2329\n\n" + usageChecks +
		`fix_files=$(dirname -- "${BASH_SOURCE[0]}")/` + Quote(s.FilesDir) + "\n"
}

func function(name string, body []string) string {
	return name + "() {\n  " + strings.Join(body, "\n  ") + "\n}\n"
}
