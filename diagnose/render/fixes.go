package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// applicableFixes returns the fixes of f that suit the way MirrorMaker 2 is deployed or, if none does, its first fix.
func (p *printer) applicableFixes(f *finding.Finding) (fixes []*finding.Fix) {
	var mode mm2.DeploymentMode
	for _, info := range p.report.Flows {
		if info.Name == f.Flow || len(p.report.Flows) == 1 {
			mode = info.Mode
		}
	}
	for i := range f.Fixes {
		if x := &f.Fixes[i]; x.Mode == mode || x.Mode == mm2.ModeKafka || x.Mode == "" {
			fixes = append(fixes, x)
		}
	}
	if len(fixes) == 0 && len(f.Fixes) > 0 {
		return []*finding.Fix{&f.Fixes[0]}
	}
	return fixes
}

// LeadingFix returns the fix that the text report leads with, or nil, and one line that names the problem it solves.
func LeadingFix(r *finding.Report) (fix *finding.Fix, problem string) {
	p := newPrinter(r, Options{})
	f := p.answer.Lead
	if f == nil || len(f.Fixes) == 0 {
		return nil, ""
	}
	return p.applicableFixes(f)[0], strings.TrimPrefix(f.Flow+": ", ": ") + p.answer.Headline(f) + " (" + f.ID + ")"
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
	p.printSteps(labelWidth, x, withFullCommands)
}

func (p *printer) describeFix(x *finding.Fix, several bool) string {
	text := p.prose(x.Text)
	if several && x.Mode != "" {
		text = p.clean(string(x.Mode)) + ": " + text
	}
	if x.WaitSeconds == 0 {
		return text
	}
	wait := nbsp(finding.FormatAge(int64(x.WaitSeconds) * 1000))
	if len(x.Steps) > 0 { // the steps themselves may take minutes
		wait += " of the last step"
	}
	return text + " (takes effect within " + wait + ")"
}

func (p *printer) stepTitle(st *finding.FixStep) string {
	text := p.prose(st.Text)
	if st.Destructive {
		text += " (destroys data)"
	}
	return text
}

func (p *printer) describeStep(st *finding.FixStep) string {
	text := p.stepTitle(st)
	if len(st.Interrupts) > 0 {
		text += " (stops " + p.clean(strings.Join(st.Interrupts, ", ")) + ")"
	}
	return text
}

// settingLines returns the settings of a step in the format of the user's file, below the name of that file.
func (p *printer) settingLines(st *finding.FixStep) (lines []string) {
	if len(st.Properties) > 0 && st.File != "" {
		lines = append(lines, "# "+p.clean(st.File))
	}
	for _, line := range st.Change() {
		lines = append(lines, p.clean(line))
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
