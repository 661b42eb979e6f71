package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// stepForm says how much of a fix's steps is printed.
type stepForm int

const (
	withoutCommands stepForm = iota // a script has them
	withPlainCommands
	withFullCommands // including their guards, waits and undos
)

// A longer list of steps than maxListedSteps repeats itself for each group or topic, so only its ends are listed.
const (
	maxListedSteps   = 14
	firstListedSteps = 6
	lastListedSteps  = 2
)

// listedStep is one step on the screen, or a run of steps that share a title.
type listedStep struct {
	first, last    int // numbered from 1, as in the script
	title, warning string
	change         []string
	command        string
	source         *finding.FixStep // the first of the run
}

func (s listedStep) hasCommand() bool { return s.command != "" }
func (s listedStep) hasOnlyTitle() bool {
	return s.command == "" && len(s.change) == 0 && s.warning == ""
}

func (s listedStep) number() string {
	if s.first == s.last {
		return fmt.Sprintf("%d. ", s.first)
	}
	return fmt.Sprintf("%d-%d. ", s.first, s.last)
}

func (p *printer) listSteps(x *finding.Fix, form stepForm) (list []listedStep) {
	for i := range x.Steps {
		st := &x.Steps[i]
		s := listedStep{first: i + 1, last: i + 1, title: p.stepTitle(st), warning: p.prose(st.Warning), change: st.Change(), source: st}
		if st.Place != "" && len(s.change) > 0 && form != withFullCommands {
			s.title = "set " + p.prose(st.Place) + ":"
		}
		switch form {
		case withPlainCommands:
			s.command = st.PlainCommand()
		case withFullCommands:
			s.title, s.change, s.command = p.describeStep(st), p.settingLines(st), st.Command
		}
		if n := len(list) - 1; n >= 0 && form != withFullCommands && s.hasOnlyTitle() && list[n].title == s.title {
			list[n].last = s.last
			continue
		}
		list = append(list, s)
	}
	if form == withoutCommands {
		return summarizeRepeats(list, x)
	}
	return list
}

// summarizeRepeats counts steps instead of naming them, if they repeat earlier titles or stand in the middle of a long
// list. Changes and warnings stay.
func summarizeRepeats(list []listedStep, x *finding.Fix) (out []listedStep) {
	isRepeat := func(i int) bool {
		isInMiddle := len(list) > maxListedSteps && i >= firstListedSteps && i < len(list)-lastListedSteps
		hasSameTitle := func(s listedStep) bool { return s.title == list[i].title }
		return list[i].hasOnlyTitle() && (isInMiddle || slices.ContainsFunc(list[:i], hasSameTitle))
	}
	for from := 0; from < len(list); {
		to := from + 1
		for to < len(list) && isRepeat(from) && isRepeat(to) {
			to++
		}
		run := list[from]
		if to-from > 1 {
			run.last = list[to-1].last
			run.title = countSteps(x.Steps[run.first-1 : run.last])
		}
		out, from = append(out, run), to
	}
	return out
}

func countSteps(steps []finding.FixStep) string {
	text := finding.CountWithNoun(len(steps), "more step")
	if slices.ContainsFunc(steps, isDestructive) {
		text += " (some destroy data)"
	}
	return text
}

func isDestructive(st finding.FixStep) bool { return st.Destructive }

// printSteps prints the steps of a fix so that each block between blank lines can be pasted. A block has at most one
// command, and nothing before it that the reader has to do first. Beside commands, all else is a comment: to a shell,
// the flow a->b is a redirection, and an apostrophe swallows the next lines.
func (p *printer) printSteps(indent int, x *finding.Fix, form stepForm) {
	list := p.listSteps(x, form)
	margin, isShell := strings.Repeat(" ", indent), slices.ContainsFunc(list, listedStep.hasCommand)
	proseMargin := margin
	if isShell {
		proseMargin += "# "
	}
	for i, s := range list {
		if i > 0 && (s.hasCommand() || list[i-1].hasCommand() && len(s.change) > 0) {
			p.Blank()
		}
		number := ""
		if readsAsFixText := !isShell && form != withFullCommands; len(x.Steps) > 1 || readsAsFixText {
			number = s.number()
		}
		p.printWrapped(proseMargin, number, s.title)
		if s.warning != "" {
			p.printWrapped(proseMargin, strings.Repeat(" ", len(number)), "Warning: "+s.warning)
		}
		if p.shouldContinueLines() && x.Mode == mm2.ModeDedicated && !s.hasCommand() {
			s.change = p.continueProperties(indent+len(number), s.change)
		}
		if isShell {
			p.printStepBody(indent, s, form)
		} else {
			p.printStepBody(indent+len(number), s, form)
		}
	}
}

func (p *printer) printStepBody(indent int, s listedStep, form stepForm) {
	for _, line := range s.change {
		if s.hasCommand() && !strings.HasPrefix(line, "#") {
			line = "# " + line
		}
		p.Line(strings.Repeat(" ", indent) + p.Screen.ApplyStyle(term.StyleBold, p.clean(line)))
	}
	p.command(indent, s.command)
	if form == withFullCommands {
		p.printUndo(indent, s.source)
	}
}

// printWrapped starts each line of text with margin, and the first one also with head.
func (p *printer) printWrapped(margin, head, text string) {
	for _, line := range term.WrapText(text, p.Screen.TextWidth()-len(margin+head)) {
		p.Line(margin + head + strings.ReplaceAll(line, "\u00a0", " "))
		head = strings.Repeat(" ", len(head))
	}
}

// printUndo prints a step's undo as shell comments, so that pasting the whole step does not take it back.
func (p *printer) printUndo(indent int, st *finding.FixStep) {
	note := undoNote(st)
	if note == "" && st.UndoCommand == "" {
		return
	}
	p.printWrapped(strings.Repeat(" ", indent)+"# ", "", strings.TrimSpace("undo: "+p.prose(note)))
	p.command(indent, commentedOut(st.UndoCommand))
}

// optionalLineBreak matches a line break in a command that means the same as a space.
var optionalLineBreak = lazy.MustCompile(`(&&|\||;| do| then)\n *`)

// commentedOut turns a command into a comment. It joins the lines, so that the command can be copied without the #.
func commentedOut(command string) string {
	if command == "" {
		return ""
	}
	return "# " + strings.ReplaceAll(optionalLineBreak.ReplaceAllString(command, "$1 "), "\n", "\n# ")
}

// command prints a command so that it can be pasted. Unprintable characters are escaped, with a note saying so.
func (p *printer) command(indent int, cmd string) {
	if cmd == "" {
		return
	}
	shown := p.Screen.SanitizeLines(cmd)
	isEscaped := shown != cmd
	if p.shouldContinueLines() {
		shown = p.continueCommands(indent, shown)
	}
	for l := range strings.Lines(shown) {
		p.Line(strings.Repeat(" ", indent) + p.Screen.ApplyStyle(term.StyleBold, strings.TrimRight(l, "\n")))
	}
	if isEscaped {
		p.Line(strings.Repeat(" ", indent) + "# characters that this terminal cannot show are escaped; -o json has the exact command")
	}
}
