package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Layout of the overview at the top of a report. Its verdict, cause, impact and fix must fit a 24-line terminal without scrolling.
const (
	overviewRows       = 16 // maximum height of the overview
	overviewLabelWidth = 9  // width of the label column
	maxOtherFindings   = 4  // additional findings listed, one line each
)

const pendingImpact = "Do not fail over yet: MirrorMaker 2 still has work to do."

func (p *printer) printOverview() {
	f := p.primaryFinding()
	p.field("Detail", p.heading(f), generousLineLimit)
	if f == nil {
		p.field("Evidence", p.prose(p.lastActivity()), 2)
		p.field("Not read", p.prose(strings.Join(p.report.Summary.NotRead, ", ")), 2)
		p.printWorkaround()
		if again := p.waitCommand(); again != "" {
			p.field("Impact", pendingImpact, 2)
			p.commandField("Wait", again)
		}
		return
	}
	p.field("Where", p.subjectsOf(f), 1)
	why := 3
	if finding.IsConnectionCode(f.Code) { // allow more lines for a connection error, whose text is the only evidence
		why = 6
	}
	p.field("Cause", p.prose(f.Cause), why)
	if finding.IsConnectionCode(f.Code) {
		p.field("Observed", strings.ReplaceAll(formatObserved(p.Screen, f.Observed), "\u00a0", " "), 2)
	}
	p.field("Log", p.prose(f.Log), 6)
	p.printConfigCause(f)
	p.field("Suspect", p.prose(f.Suspect), 3)
	p.field("Impact", p.prose(p.impact(f)), 3)
	p.printWorkaround()
	below := &printer{Printer: term.Printer{Screen: p.Screen}, report: p.report, opts: p.opts}
	below.alternativeFix(f)
	below.commandField("Verify", p.verifyCommand(f))
	p.firstFix(f, overviewRows-p.rows()-below.rows())
	p.Write(below.Bytes())
}

// printWorkaround prints the command that confirms the offsets by comparing records or, if none is needed, the report's
// workaround.
func (p *printer) printWorkaround() {
	if again := p.recordsCommand(); again != "" {
		p.commandField("Confirm", again)
	} else if n := p.report.Workaround; n != nil {
		p.field("For now", p.prose(n.Text), 2)
		p.Line(strings.Repeat(" ", overviewLabelWidth) + p.Screen.ApplyStyle(term.StyleBold, p.clean(n.Command)))
	}
}

// primaryFinding returns the finding that determines the verdict, or nil. Info findings count only if they are connection failures.
func (p *printer) primaryFinding() *finding.Finding {
	if len(p.report.Findings) > 0 && (p.report.Findings[0].Severity > finding.Info || finding.IsConnectionCode(p.report.Findings[0].Code)) {
		return &p.report.Findings[0]
	}
	return nil
}

func (p *printer) subjectsOf(f *finding.Finding) string {
	return describeSubjects(p.Screen, f.Subject, f.Subjects, f.SubjectCount)
}

// impact describes what a failover would cause now. If every group would resume correctly, it returns the finding's consequence instead.
// If the other groups only need --records to verify their offsets, it starts with the consequence of an error-severity finding.
func (p *printer) impact(f *finding.Finding) string {
	if s := p.report.Summary; s.NeedsRecords && s.Outcome == finding.OutcomeUnknown && f.Severity == finding.Error && f.Consequence != "" {
		return f.Consequence + " Separately: " + s.Headline + "."
	}
	// These are separate problems from pending offsets, so both are stated.
	isSeparate := f.Code == codes.AbortedRecordsReplicated || f.Code == codes.TargetKeepsLess ||
		f.Code == codes.ApplicationACLMissing
	if s := p.report.Summary; s.Outcome == finding.OutcomePending && isSeparate {
		return f.Consequence + " Separately: " + s.Headline + "."
	}
	if text := p.failoverSummary(); text != "" && !p.allGroupsResume() {
		return "If you fail over now: " + text
	}
	return f.Consequence
}

func (p *printer) failoverSummary() string { return p.report.Summary.Text }

func (p *printer) allGroupsResume() bool {
	return p.report.Summary.ResumingGroups == p.report.Summary.ExpectedGroups
}

func (p *printer) printConfigCause(f *finding.Finding) {
	for _, c := range f.CausedBy {
		if len(c.Subjects) > 0 && c.Subjects[0].File != "" {
			p.field("Config", fileLocation(p.Screen, c.Subjects[0])+": "+p.prose(c.Cause), 2)
			return
		}
	}
}
