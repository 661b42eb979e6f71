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

// sayFixes gives the leading fix in full, what else could be done, and how to verify the result.
func (p *printer) sayFixes(s *statements, f *finding.Finding) {
	fixes := p.applicableFixes(f)
	if len(fixes) == 0 {
		p.sayWorkaround(s)
		s.add(statement{label: term.LabelVerify, command: p.recordsCommand()})
		return
	}
	p.sayLeadingFix(s, fixes[0])
	s.say(term.LabelOr, p.prose(fixes[0].Parts.Alternative))
	// A workaround would need the source, and must not be taken before the question of production is answered.
	isOpenChoice := len(fixes) > 1 && (FailoverAdviceIn(f) != "" || answersProduction(fixes[1]))
	row := p.answer.RowOf(f)
	isAnotherWay := row != nil && row.Harm != answer.LosesRecords && !setsExactOffsets(fixes[0]) // the fix of a skip sets the offsets
	offersWorkaround := p.report.Workaround != nil && isAnotherWay && !isOpenChoice
	for i, x := range fixes[1:] {
		if isWorkaround := offersWorkaround && setsExactOffsets(x); p.showsAllCommands || i == 0 && !isWorkaround {
			s.add(p.alternative(f, x))
		}
	}
	if offersWorkaround {
		p.sayWorkaround(s)
	}
	s.add(p.verification(f, fixes[0]))
}

func (p *printer) sayLeadingFix(s *statements, x *finding.Fix) {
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
	switch {
	case !isShownAsScript(x) || p.showsAllCommands:
	case p.opts.SameInputCommand == "":
		s.say(term.LabelFix, "For a script with these steps, give the same input again, and add "+nbsp(scriptFlag))
	default:
		s.add(statement{label: term.LabelFix, command: p.opts.SameInputCommand + " " + scriptFlag + "   # as a script"})
	}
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
	return x.NeedsScript() || slices.ContainsFunc(commands, isTooLong) || len(commands) > maxPlainCommands || len(x.Steps) > maxListedSteps
}

func (p *printer) verification(f *finding.Finding, x *finding.Fix) statement {
	if command := p.verifyCommand(f); command != "" {
		return statement{label: term.LabelVerify, command: command}
	}
	if p.asksForPaste() {
		return statement{}
	}
	text := "Run mm2doctor diagnose on new data"
	if x.WaitSeconds > 0 {
		text += ", " + finding.FormatAge(int64(x.WaitSeconds)*1000) + " after the fix"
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
	isConditionalRewind := len(x.OnlyIf) > 0 && len(x.Steps) == 1 && setsExactOffsets(x)
	switch {
	case len(x.Steps) == 0:
	case isFailover, f.Code == codes.MoveDisputed:
		or.command = x.Steps[0].PlainCommand()
	case answersProduction(x) && hasCommand, p.showsAllCommands, isConditionalRewind:
		or.steps = x
	case slices.ContainsFunc(x.Steps, isDestructive):
		or.text = "Add -v to see another fix, which deletes data." // its text alone may not say what
	}
	return or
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
	s.add(statement{label: label, command: workaround.Command + "   # to fail over now"})
}
