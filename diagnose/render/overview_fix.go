package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const scriptFlag = "-o script=fix.sh"

// sayRemedies gives each cause with its fix, and then what serves all of them.
func (p *printer) sayRemedies(s *statements) {
	offersWorkaround := p.offersWorkaround()
	for i, remedy := range p.remedies {
		p.sayCauses(s, remedy.Causes)
		if remedy.Fix == nil {
			continue
		}
		p.sayFix(s, remedy.Fix)
		if i == p.lastScriptedRemedy() {
			p.sayScript(s)
		}
		p.sayAlternatives(s, remedy, offersWorkaround)
	}
	if offersWorkaround {
		p.sayWorkaround(s)
	}
}

// sayAlternatives gives the second fix of each cause, unless the workaround does the same.
func (p *printer) sayAlternatives(s *statements, remedy answer.Remedy, offersWorkaround bool) {
	s.say(term.LabelOr, p.prose(remedy.Fix.Parts.Alternative))
	for _, f := range remedy.Causes {
		for i, x := range p.applicableFixes(f)[1:] {
			or := p.alternative(f, x)
			if slices.ContainsFunc(remedy.Causes, func(other *finding.Finding) bool { return other.ID != f.ID }) && len(x.Steps) == 0 {
				or.text = "For " + p.clean(codeOf(f)) + ": " + or.text
			}
			isSaid := slices.ContainsFunc(*s, func(said statement) bool { return said.text == or.text })
			if isWorkaround := offersWorkaround && setsExactOffsets(x); !isSaid && (p.showsAllCommands || x.Parts.IsChoice || i == 0 && !isWorkaround) {
				s.add(or)
			}
		}
	}
}

// offersWorkaround reports whether setting the offsets is another way out than the fixes.
func (p *printer) offersWorkaround() bool {
	if p.report.Workaround == nil {
		return false
	}
	isAnotherWay := false
	for _, remedy := range p.remedies {
		for _, f := range remedy.Causes {
			// A workaround would need the source, and must not be taken before the question of production is answered.
			if fixes := p.applicableFixes(f); len(fixes) > 1 && (FailoverAdviceIn(f) != "" || answersProduction(fixes[1])) {
				return false
			}
			row := p.answer.RowOf(f) // the fix of a skip sets the offsets
			isHelped := remedy.Fix == nil || row != nil && row.Harm != answer.LosesRecords && !setsExactOffsets(remedy.Fix) && p.workaroundHelps(f)
			isAnotherWay = isAnotherWay || isHelped
		}
	}
	return isAnotherWay
}

// workaroundHelps is false for a cause such as a consumer on the target, where the workaround exists only for other groups.
func (p *printer) workaroundHelps(f *finding.Finding) bool {
	groups := p.answer.GroupsOf(f)
	return slices.ContainsFunc(p.report.Workaround.Effects, func(effect gate.Effect) bool { return slices.Contains(groups, effect.Object.Name) })
}

func (p *printer) sayFix(s *statements, x *finding.Fix) {
	text := x.TextWithout(x.Parts.Alternative)
	switch rest, hasParaphrase := strings.CutPrefix(text, x.Parts.Paraphrase); {
	case len(x.Steps) == 0, p.isSaidWithoutSteps(x):
		s.say(term.LabelFix, p.prose(text))
	case hasParaphrase && x.Parts.Paraphrase != "":
		s.add(statement{label: term.LabelFix, steps: x})
		s.say(term.LabelFix, p.prose(strings.TrimSpace(rest)))
	default:
		s.add(statement{label: term.LabelFix, text: p.prose(x.TextWithout(x.Parts.Alternative, x.Parts.Confirmation)), steps: x})
	}
}

// lastScriptedRemedy returns the index of the last fix whose commands only the script has, or -1.
func (p *printer) lastScriptedRemedy() int {
	for i, remedy := range slices.Backward(p.remedies) {
		if remedy.Fix != nil && isShownAsScript(remedy.Fix) && !p.showsAllCommands {
			return i
		}
	}
	return -1
}

func (p *printer) sayScript(s *statements) {
	steps, comment := "these steps", "as a script"
	if len(p.shownFixes()) > 1 {
		steps, comment = "the steps of all fixes", "all fixes as a script"
	}
	if p.opts.SameInputCommand == "" {
		s.say(term.LabelFix, "For a script with "+steps+", give the same input again, and add "+nbsp(scriptFlag))
		return
	}
	s.add(statement{label: term.LabelFix, command: p.opts.SameInputCommand + " " + scriptFlag + "   # " + comment})
}

// isSaidWithoutSteps reports whether the only step of a fix adds nothing to its text and to the verification.
func (p *printer) isSaidWithoutSteps(x *finding.Fix) bool {
	if len(x.Steps) != 1 || x.Text == "" || p.showsAllCommands {
		return false
	}
	step := x.Steps[0]
	return step.IsVerification && p.opts.RerunCommand != "" || p.listSteps(x, withPlainCommands)[0].hasOnlyTitle() && !step.Destructive && step.Command == ""
}

// maxPlainCommands is the number of commands that are still easier to paste than to run as a script.
const maxPlainCommands = 4

func isShownAsScript(x *finding.Fix) bool {
	commands := slices.DeleteFunc(slices.Clone(x.Steps), func(st finding.FixStep) bool { return st.Command == "" })
	isTooLong := func(st finding.FixStep) bool { return len(st.PlainCommand()) > longText }
	hasLongList := len(x.OnlyIf) == 0 && slices.ContainsFunc(commands, namesManyGroups) // a script is not written for an alternative
	return x.NeedsScript() || hasLongList || slices.ContainsFunc(commands, isTooLong) || len(commands) > maxPlainCommands || len(x.Steps) > maxListedSteps
}

// maxNamedGroups is the number of groups that a command can name, and still be read.
const maxNamedGroups = 6

// namesManyGroups is true of a step whose title counts its groups. The script has the command that names them all.
func namesManyGroups(st finding.FixStep) bool {
	leavesOffsets := func(e gate.Effect) bool { return e.Action != gate.Set && e.Action != gate.Rewind }
	return st.SetsExactOffsets && len(slices.DeleteFunc(slices.Clone(st.Effects), leavesOffsets)) > maxNamedGroups
}

// verification says how to see that all fixes have worked.
func (p *printer) verification() statement {
	fixes := p.shownFixes()
	for _, remedy := range p.remedies {
		if all := p.applicableFixes(remedy.Causes[0]); len(all) > 1 && IsConditionalRewind(all[1]) {
			fixes = append(fixes, all[1])
		}
	}
	switch {
	case len(fixes) == 0:
		return statement{label: term.LabelVerify, command: p.recordsCommand()}
	case p.opts.RerunCommand != "":
		return statement{label: term.LabelVerify, command: p.verifyCommand(fixes)}
	case p.asksForPaste():
		return statement{}
	}
	text, last := "Run mm2doctor diagnose on new data", "the fix"
	if len(p.shownFixes()) > 1 {
		last = "the last fix"
	}
	if wait := longestWait(fixes); wait != "" {
		text += ", " + wait + " after " + last
	}
	return statement{label: term.LabelVerify, text: text + "."}
}

// alternative describes a second fix without its commands, which could be taken for those of the first. The
// exception is the failover from an unreachable cluster: the first fix has no steps then, and may be impossible.
// The two answers to a disputed move are equals too, as are those to the question which side is production. A rewind that
// depends on the group's home has its command, which shows a plan and asks before it writes.
func (p *printer) alternative(f *finding.Finding, x *finding.Fix) statement {
	or := statement{label: term.LabelOr, text: p.prose(x.Text)}
	isFailover := FailoverAdviceIn(f) != "" && len(f.Fixes[0].Steps) == 0
	hasCommand := slices.ContainsFunc(x.Steps, func(st finding.FixStep) bool { return st.PlainCommand() != "" })
	switch {
	case len(x.Steps) == 0:
	case isFailover, f.Code == codes.MoveDisputed:
		or.command = x.Steps[0].PlainCommand()
	case answersProduction(x) && hasCommand, p.showsAllCommands, IsConditionalRewind(x):
		or.steps = x
	case slices.ContainsFunc(x.Steps, isDestructive):
		or.text = "Add -v to see another fix, which deletes data." // its text alone may not say what
	}
	return or
}

// IsConditionalRewind reports whether a fix lowers offsets on the target, provided that their groups do not live there. It is the
// step for one answer to the question where they live, so a screen has its commands although it is an alternative.
func IsConditionalRewind(x *finding.Fix) bool {
	isMoreThanRewind := func(step finding.FixStep) bool {
		return step.Command != "" && !step.SetsExactOffsets || len(step.Change()) > 0
	}
	return len(x.OnlyIf) > 0 && setsExactOffsets(x) && !slices.ContainsFunc(x.Steps, isMoreThanRewind)
}

func answersProduction(x *finding.Fix) bool {
	return slices.ContainsFunc(x.OnlyIf, gate.Condition.IsAboutProduction)
}

func setsExactOffsets(x *finding.Fix) bool {
	return slices.ContainsFunc(x.Steps, func(step finding.FixStep) bool { return step.SetsExactOffsets })
}

// sayWorkaround offers to set the offsets before the cause is fixed.
func (p *printer) sayWorkaround(s *statements) {
	workaround, label := p.report.Workaround, term.LabelFix
	if workaround == nil {
		return
	}
	if slices.ContainsFunc(*s, func(x statement) bool { return x.label == term.LabelFix }) {
		label = term.LabelOr
	}
	s.add(statement{label: label, command: workaround.Command + "   # to fail over " + p.groupsOfWorkaround() + "now"})
}

// groupsOfWorkaround says what a command without --group covers: the groups that pass the flow's filters.
func (p *printer) groupsOfWorkaround() string {
	switch {
	case p.report.Summary.HasNamedGroups:
		return ""
	case slices.ContainsFunc(p.answer.Causes, func(f *finding.Finding) bool { return f.Code == codes.GroupFilteredOut }):
		return "all but the excluded groups "
	case len(p.report.Groups) > 1:
		return "all groups "
	}
	return ""
}
