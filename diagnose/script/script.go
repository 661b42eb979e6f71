// Package script writes a fix as a bash script, with a second script that undoes it and a directory for their data.
package script

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// UndoPath returns the name of the script that undoes the one at path.
func UndoPath(path string) string { return strings.TrimSuffix(path, ".sh") + ".undo.sh" }

// FilesPath returns the name of the directory with the data and the progress of the script at path.
func FilesPath(path string) string { return strings.TrimSuffix(path, ".sh") + ".files" }

const signature = "Written by mm2doctor."

// RunCommand returns the command that runs the script at path.
func RunCommand(path string) string {
	if strings.HasPrefix(path, "-") { // bash would take it for an option
		path = "./" + path
	}
	return "bash " + shell.Quote(path)
}

// rendering is the content of everything that is written for a fix.
type rendering struct {
	script, undo string
	files        map[string]string
}

// render takes a nil commit if the input files are not at hand.
func render(path, purpose string, fix *finding.Fix, commit *finding.Commit) rendering {
	name := filepath.Base(path)
	usage := signature + fmt.Sprintf(" Run it in the directory in which mm2doctor ran. %s holds its data and its "+
		"progress, so it can be run again after an interruption.", FilesPath(name))
	forward := shell.Script{
		Comment:  []string{purpose, "", usage + " " + UndoPath(name) + " takes it back."},
		Opening:  []string{cmp.Or(fix.Text, purpose), ""},
		Closing:  "Run mm2doctor again to verify the result.",
		FilesDir: FilesPath(name),
	}
	if fix.NextCommand != "" {
		forward.Closing, forward.NextCommand = "The script has finished.", fix.NextCommand
	}
	if fix.Afterwards != "" {
		forward.Reminders = []string{fix.Afterwards}
	}
	ofFiles := uneditedReminders(fix.Steps)
	if commit != nil {
		ofFiles = commitReminders(path, commit)
	}
	forward.Reminders = slices.Concat(forward.Reminders, fix.Reminders, ofFiles)
	backward := shell.Script{
		Comment:  []string{"The undo of: " + purpose, "", usage},
		Opening:  []string{"This takes back the steps that " + name + " has begun, last first.", ""},
		Closing:  "The steps that have an undo are undone.",
		FilesDir: FilesPath(name),
		IsUndo:   true,
	}
	if commit != nil && !commit.IsEmpty() {
		backward.Reminders = []string{"If you have committed the changes of " + name + ", revert that commit too."}
	}
	for i, step := range fix.Steps {
		forward.Steps = append(forward.Steps, forwardStep(i+1, step))
		backward.Steps = append(backward.Steps, backwardStep(i+1, step))
	}
	slices.Reverse(backward.Steps)

	script, files := forward.Render()
	undo, undoFiles := backward.Render()
	maps.Copy(files, undoFiles)
	return rendering{script: script, undo: undo, files: files}
}

// uneditedReminders returns a sentence for each file or manifest that lacks changes of the script.
func uneditedReminders(steps []finding.FixStep) (reminders []string) {
	numbers := map[string][]string{}
	for i, step := range steps {
		if step.Unedited != "" {
			numbers[step.Unedited] = append(numbers[step.Unedited], fmt.Sprint(i+1))
		}
	}
	for _, place := range slices.Sorted(maps.Keys(numbers)) {
		changes := "the change of step "
		if len(numbers[place]) > 1 {
			changes = "the changes of steps "
		}
		reminders = append(reminders, fmt.Sprintf("The script has not edited %s. If you deploy from it, make %s there too, or "+
			"the next deployment reverts the fix.", place, changes+strings.Join(numbers[place], ", ")))
	}
	return reminders
}

const byHand = "The script cannot do this for you. Answer when you have done it."

func forwardStep(number int, step finding.FixStep) shell.Step {
	out := shell.Step{Number: number, Title: step.Text}
	if len(step.Interrupts) > 0 {
		out.Notes = append(out.Notes, "This stops "+strings.Join(step.Interrupts, ", ")+".")
	}
	if step.Warning != "" {
		out.Notes = append(out.Notes, step.Warning)
	}
	switch {
	case step.Command == "":
		if step.File != "" {
			out.Notes = append(out.Notes, "# "+step.File)
		}
		out.Notes = append(out.Notes, step.Change()...)
		out.Program = shell.Sequence{step.Program, shell.Confirm{byHand}}
	case step.IsService:
		out.Notes, out.Program = append(out.Notes, step.Command), shell.Confirm{byHand}
	case step.Program == nil:
		out.Notes, out.Offered = append(out.Notes, step.Change()...), step.Command
	default:
		out.Program = step.Program
		if step.Unedited != "" {
			out.Notes = append(out.Notes, step.Change()...)
		}
	}
	if step.GoOnIf != "" {
		out.Afterwards = shell.Confirm{"Go on only if " + step.GoOnIf + "."}
	}
	if step.Destructive {
		out.Program = shell.Sequence{shell.Confirm{"This step destroys data."}, out.Program}
	}
	for _, condition := range step.OnlyIf {
		out.Program = shell.Sequence{shell.Confirm{fmt.Sprintf("Go on only if %s.", condition)}, out.Program}
	}
	return out
}

func backwardStep(number int, step finding.FixStep) shell.Step {
	out := shell.Step{Number: number, Title: step.Text}
	if step.Undo != step.UndoCommand {
		out.Notes = []string{"undo: " + step.Undo}
	}
	switch {
	case step.UndoCommand != "" && step.UndoProgram != nil:
		out.Program = guardedUndo(step)
	case step.UndoCommand != "":
		out.Offered = step.UndoCommand
	case step.Undo == "":
		out.Notes = []string{"This step has no undo."}
	case step.HasUndo() && step.Warning != "":
		out.Program = shell.Confirm{step.Warning, "The script leaves this step as it is. Undo it yourself only if that is safe."}
	case step.HasUndo():
		out.Program = shell.Sequence{shell.Expectations(step.UndoProgram), shell.Confirm{byHand}}
	}
	return out
}

// guardedUndo gives an undo the expectations of its step, unless it has its own.
func guardedUndo(step finding.FixStep) shell.Statement {
	if len(shell.Expectations(step.UndoProgram)) > 0 {
		return step.UndoProgram
	}
	return shell.Sequence{shell.Expectations(step.Program), step.UndoProgram}
}
