package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const scriptFlag = "-o script=fix.sh"

// printAction prints the leading fix in full, how to verify it, and then what else could be done.
func (p *printer) printAction(f *finding.Finding) {
	fixes := p.applicableFixes(f)
	if len(fixes) > 0 {
		p.printLeadingFix(fixes[0])
		p.printVerification(f, fixes[0])
		p.field("Or", p.prose(fixes[0].Parts.Alternative))
	}
	// A workaround would need the source, so it must not displace the failover.
	offersFailover := len(fixes) > 1 && FailoverAdviceIn(f) != ""
	asksForProduction := len(fixes) > 1 && answersProduction(fixes[1])
	if offersFailover || asksForProduction || len(fixes) > 1 && p.report.Workaround == nil {
		p.printAlternative(f, fixes[1])
	}
	if !offersFailover && !asksForProduction {
		p.printWorkaround()
	}
}

func (p *printer) printLeadingFix(x *finding.Fix) {
	text := x.TextWithout(x.Parts.Alternative)
	rest, hasParaphrase := strings.CutPrefix(text, x.Parts.Paraphrase)
	isSaidBySteps := hasParaphrase && x.Parts.Paraphrase != "" || text == ""
	if isSaidBySteps && len(x.Steps) > 0 && !isShownAsScript(x) && !p.opts.Verbose {
		p.printStepsAsFix(x)
		p.field("", p.prose(strings.TrimSpace(rest)))
		return
	}
	p.field("Fix", p.prose(text))
	if isShownAsScript(x) {
		p.printSteps(overviewLabelWidth, x, withoutCommands)
		p.printWayToScript()
		return
	}
	steps := p.listSteps(x, withPlainCommands)
	if repeatsText := len(steps) == 1 && steps[0].hasOnlyTitle() && !x.Steps[0].Destructive; !repeatsText {
		p.printSteps(overviewLabelWidth, x, withPlainCommands)
	}
}

// printStepsAsFix puts the label into the margin of the first step.
func (p *printer) printStepsAsFix(x *finding.Fix) {
	steps := &printer{Printer: term.Printer{Screen: p.Screen}, opts: p.opts, report: p.report, omitted: p.omitted}
	steps.printSteps(overviewLabelWidth, x, withPlainCommands)
	p.WriteString(p.Screen.ApplyStyle(term.StyleBold, term.PadRight("Fix", overviewLabelWidth)))
	p.WriteString(strings.TrimLeft(steps.String(), " \n"))
}

// maxPlainCommands is the number of commands that are still easier to paste than to run as a script.
const maxPlainCommands = 4

func isShownAsScript(x *finding.Fix) bool {
	commands := slices.DeleteFunc(slices.Clone(x.Steps), func(st finding.FixStep) bool { return st.Command == "" })
	return x.NeedsScript() || len(commands) > maxPlainCommands || len(x.Steps) > maxListedSteps
}

func (p *printer) printWayToScript() {
	if p.opts.SameInputCommand == "" {
		p.field("Script", "Give the same input again, and add "+nbsp(scriptFlag))
		return
	}
	p.commandField("Script", p.opts.SameInputCommand+" "+scriptFlag)
}

func (p *printer) printVerification(f *finding.Finding, x *finding.Fix) {
	if command := p.verifyCommand(f); command != "" {
		p.commandField("Verify", command)
		return
	}
	text := "Run mm2doctor diagnose on new data"
	if x.WaitSeconds > 0 {
		text += ", " + finding.FormatAge(int64(x.WaitSeconds)*1000) + " after the fix"
	}
	p.field("Verify", text+".")
}

// printAlternative describes a second fix without its commands, which could be taken for those of the first. The
// exception is the failover from an unreachable cluster: the first fix has no steps then, and may be impossible.
// The two answers to a disputed move are equals too, as are those to the question which side is production.
func (p *printer) printAlternative(f *finding.Finding, x *finding.Fix) {
	isFailover := FailoverAdviceIn(f) != "" && len(f.Fixes[0].Steps) == 0 && len(x.Steps) > 0
	switch {
	case isFailover, f.Code == codes.MoveDisputed && len(x.Steps) > 0:
		p.field("Or", p.prose(x.Text))
		p.command(overviewLabelWidth, x.Steps[0].PlainCommand())
	case answersProduction(x):
		p.field("Or", p.prose(x.Text))
		if slices.ContainsFunc(x.Steps, func(st finding.FixStep) bool { return st.PlainCommand() != "" }) {
			p.printSteps(overviewLabelWidth, x, withPlainCommands)
		}
	case p.omits(omitAlternatives), slices.ContainsFunc(x.Steps, isDestructive): // its text alone may not say what it destroys
		p.field("Or", "For other cases, see "+nbsp(explainCommand(f)+" --full"))
	default:
		p.field("Or", p.prose(x.Text))
	}
}

func answersProduction(x *finding.Fix) bool {
	return slices.ContainsFunc(x.OnlyIf, gate.Condition.IsAboutProduction)
}

func explainCommand(f *finding.Finding) string {
	return "mm2doctor explain " + strings.TrimPrefix(f.Code.String(), "MM2D-")
}

// printWorkaround prints the command that confirms the offsets by comparing records or, if none is needed, the report's
// workaround.
func (p *printer) printWorkaround() {
	switch again, workaround := p.recordsCommand(), p.report.Workaround; {
	case again != "":
		p.commandField("Confirm", again)
	case workaround == nil, p.isPartOfFix(workaround), p.omits(omitWorkaround) && p.hasFixWithSteps():
	case p.omits(omitAlternatives):
		p.commandField("For now", workaround.Command)
	default:
		p.field("For now", p.prose(workaround.Text))
		p.commandLine(workaround.Command)
	}
}

// isPartOfFix reports whether the fix of the only fault already shows the workaround's command.
func (p *printer) isPartOfFix(workaround *finding.FixStep) bool {
	fix, _ := LeadingFix(p.report)
	if s := p.report.Summary; fix == nil || isShownAsScript(fix) || s.Errors+s.Warnings != 1 {
		return false
	}
	return slices.ContainsFunc(fix.Steps, func(st finding.FixStep) bool { return strings.HasPrefix(st.Command, workaround.Command+" ") })
}

func (p *printer) hasFixWithSteps() bool {
	fix, _ := LeadingFix(p.report)
	return fix != nil && len(fix.Steps) > 0
}
