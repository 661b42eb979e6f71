package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// applicableFixes splits the indexes of f.Fixes into those that suit the way MirrorMaker 2 is deployed, and the others.
func (p *printer) applicableFixes(f *finding.Finding) (show, other []int) {
	var mode mm2.DeploymentMode
	for _, info := range p.report.Flows {
		if info.Name == f.Flow || len(p.report.Flows) == 1 {
			mode = info.Mode
		}
	}
	for i := range f.Fixes {
		if p.opts.Verbose || f.Fixes[i].Mode == mode || f.Fixes[i].Mode == mm2.ModeKafka || f.Fixes[i].Mode == "" {
			show = append(show, i)
		} else {
			other = append(other, i)
		}
	}
	if len(show) == 0 && len(other) > 0 {
		show, other = other[:1], other[1:]
	}
	return show, other
}

func (p *printer) printFixes(f *finding.Finding) {
	label := "fix"
	for i := range f.Fixes {
		p.printFix(label, &f.Fixes[i], len(f.Fixes) > 1)
		label = "or"
	}
}

func (p *printer) printFix(label string, x *finding.Fix, several bool) {
	p.label(label, p.describeFix(x, several))
	for i := range x.Steps {
		p.printStep(i+1, &x.Steps[i], len(x.Steps) > 1)
	}
}

func (p *printer) describeFix(x *finding.Fix, several bool) string {
	text := p.prose(x.Text)
	if several && x.Mode != "" {
		text = p.clean(string(x.Mode)) + ": " + text
	}
	if x.WaitSeconds > 0 {
		text += " (takes effect within " + nbsp(finding.FormatAge(int64(x.WaitSeconds)*1000)) + ")"
	}
	return text
}

func (p *printer) describeStep(st *finding.FixStep) string {
	text := p.prose(st.Text)
	if st.Destructive {
		text += " (destroys data)"
	}
	if len(st.Interrupts) > 0 {
		text += " (stops " + p.clean(strings.Join(st.Interrupts, ", ")) + ")"
	}
	return text
}

// settingLines returns the settings of a step as lines of a properties file, below the name of that file.
func (p *printer) settingLines(st *finding.FixStep) (lines []string) {
	if len(st.Properties) > 0 && st.File != "" {
		lines = append(lines, "# "+p.clean(st.File))
	}
	for _, kv := range st.Properties {
		lines = append(lines, p.clean(kv.Name)+" = "+p.clean(fmt.Sprint(kv.Value)))
	}
	return lines
}

// undoNote returns what to say about a step's undo, apart from its command. It is empty if there is nothing to say.
func undoNote(st *finding.FixStep) string {
	if st.Undo == st.UndoCommand || st.Undo == finding.UndoNotNeeded {
		return ""
	}
	return st.Undo
}

func (p *printer) printStep(n int, st *finding.FixStep, several bool) {
	indent := labelWidth
	head := strings.Repeat(" ", indent)
	if several {
		number := fmt.Sprintf("%d. ", n)
		head, indent = head+number, indent+len(number)
	}
	p.HangingIndent(head, indent, p.describeStep(st))
	p.command(indent, st.Command)
	for _, l := range p.settingLines(st) {
		p.Line(strings.Repeat(" ", indent) + l)
	}
	p.printUndo(indent, st)
}

// printUndo prints a step's undo as shell comments, so that pasting the whole step does not take it back.
func (p *printer) printUndo(indent int, st *finding.FixStep) {
	note := undoNote(st)
	if note == "" && st.UndoCommand == "" {
		return
	}
	head := strings.Repeat(" ", indent) + "# "
	for _, line := range term.WrapText(strings.TrimSpace("undo: "+p.prose(note)), p.Screen.TextWidth()-len(head)) {
		p.Line(head + strings.ReplaceAll(line, "\u00a0", " "))
	}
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

// command prints a command without wrapping. Unprintable characters are escaped, with a note saying so.
func (p *printer) command(indent int, cmd string) {
	if cmd == "" {
		return
	}
	shown := p.Screen.SanitizeLines(cmd)
	for l := range strings.Lines(shown) {
		p.Line(strings.Repeat(" ", indent) + p.Screen.ApplyStyle(term.StyleBold, strings.TrimRight(l, "\n")))
	}
	if shown != cmd {
		p.Line(strings.Repeat(" ", indent) + "(characters that this terminal cannot show are escaped; -o json has the exact command)")
	}
}
