package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func (p *printer) applicableFixes(f *finding.Finding) []*finding.Fix {
	return answer.ApplicableFixes(p.report, f)
}

func (p *printer) nameProblem(f *finding.Finding) string {
	return strings.TrimPrefix(f.Flow+": ", ": ") + p.answer.Headline(f) + " (" + f.ID + ")"
}

// FixOfScreen returns all fixes of the first screen as one, or nil, and the problems that they solve. Beside others, a fix
// without steps becomes a step that a person carries out.
func FixOfScreen(r *finding.Report) (fix *finding.Fix, problems string) {
	p := newPrinter(r, Options{})
	var names []string
	for _, remedy := range p.remedies {
		for _, f := range remedy.Causes {
			if remedy.Fix != nil {
				names = append(names, p.nameProblem(f))
			}
		}
	}
	return inSequence(p.shownFixes()), strings.Join(names, "; ")
}

func (p *printer) shownFixes() (fixes []*finding.Fix) {
	for _, remedy := range p.remedies {
		if remedy.Fix != nil {
			fixes = append(fixes, remedy.Fix)
		}
	}
	return fixes
}

func inSequence(fixes []*finding.Fix) *finding.Fix {
	switch len(fixes) {
	case 0:
		return nil
	case 1:
		return fixes[0]
	}
	all := &finding.Fix{Mode: fixes[0].Mode}
	hasSteps := false
	for _, x := range fixes {
		steps := slices.DeleteFunc(slices.Clone(x.Steps), func(step finding.FixStep) bool { return step.IsVerification })
		if hasSteps = hasSteps || len(steps) > 0; len(steps) == 0 {
			steps = []finding.FixStep{{Text: x.Text}}
		}
		all.Text, all.Steps = joinSentences(all.Text, x.Text), append(all.Steps, steps...)
		all.WaitSeconds, all.Reminders = max(all.WaitSeconds, x.WaitSeconds), append(all.Reminders, x.Reminders...)
		all.Afterwards = cmp.Or(all.Afterwards, x.Afterwards)
	}
	if !hasSteps {
		all.Steps = nil
	}
	return all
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
