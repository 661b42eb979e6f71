package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Layout of the overview at the top of a report.
const (
	overviewLabelWidth = 9 // width of the label column
	maxOtherFindings   = 4 // additional findings listed, one line each
)

const pendingImpact = "Do not fail over yet: MirrorMaker 2 still has work to do."

func (p *printer) printOverview() {
	f := p.primaryFinding()
	detail := p.heading(f)
	if f == nil {
		p.printOverviewWithoutFinding(detail)
		return
	}
	if p.showsTargetViews() {
		p.printOverviewOfLostSource(f)
		return
	}
	p.field("Detail", detail)
	isOutage := f.Slug == slugs.ClusterPartlyDown // its title names the cluster, and MirrorMaker 2 cannot work without that
	if !isOutage {
		p.field("First", p.stopWarning())
		if p.hasGroupRows() {
			p.printGroupsRows()
		}
		p.field("Where", p.whereOf(f))
		p.printStageMarks(f)
	}
	isImpactInRows := p.isInGroupsRows(f) && !p.allGroupsResume() && !p.report.Summary.NeedsRecords && !isOutage && !p.saysWhatIsLeft(f)
	if !isImpactInRows || !p.omits(omitTotals) {
		p.field("Impact", p.prose(p.impact(f)))
	}
	p.printCause(f)
	p.printAction(f)
	if !isOutage {
		p.printStopBesideFinding()
	}
}

// printStopBesideFinding keeps a standing problem from hiding a new stop.
func (p *printer) printStopBesideFinding() {
	stop, q := p.report.SuspectedStop, p.report.OpenQuestion
	if stop == nil || q == nil {
		return
	}
	if stop.Holdup == finding.HoldupProcess { // stopWarning has said that
		p.commandField("Decide", q.Command)
		return
	}
	p.field("Also", p.prose(stop.Text+": "+stop.Why+". This decides:"))
	p.commandLine(q.Command)
}

func (p *printer) printOverviewWithoutFinding(detail string) {
	if stop := p.leadingStop(); stop != nil {
		p.printSuspectedStop(stop)
		return
	}
	if p.hasGroupRows() {
		p.printGroupsRows()
	}
	p.field("Detail", detail)
	p.field("First", p.stopWarning())
	if p.report.Summary.Verdict == finding.VerdictHealthy {
		p.field("Normal", p.describeTrailing())
	}
	p.printOpenQuestion()
	p.field("Evidence", p.prose(p.lastActivity()))
	p.printCluesOfStall()
	if p.report.OpenQuestion != nil {
		return
	}
	p.field("Not read", p.prose(strings.Join(p.report.Summary.NotRead, ", ")))
	p.printWorkaround()
	again := p.waitCommand()
	if p.report.AwaitsOnlyCheckpoints() {
		p.field("Impact", "Either traffic has just resumed, or this stage has stopped. The next checkpoint shows which.")
	} else if again != "" {
		p.field("Impact", pendingImpact)
	}
	if !p.printStartAdvice() {
		p.commandField("Wait", again)
	}
}

func (p *printer) printSuspectedStop(stop *finding.SuspectedStop) {
	if p.hasGroupRows() {
		p.printGroupsRows()
	}
	p.field("Evidence", p.prose(stop.Why))
	p.printCluesOfStall()
	if p.printStartAdvice() {
		p.commandField("Decide", p.report.OpenQuestion.Command)
		return
	}
	p.printOpenQuestion()
}

func (p *printer) printCluesOfStall() {
	p.printLogClues(p.field, "Repeats", p.report.Summary.Recurring)
	p.field("Suspect", p.prose(p.report.Summary.Suspect))
}

// printStartAdvice prints nothing unless MirrorMaker 2 may be down.
func (p *printer) printStartAdvice() (hasPrinted bool) {
	i := slices.IndexFunc(p.report.Flows, mayBeDown)
	if i >= 0 {
		p.field("Fix", "Check whether MirrorMaker 2 is running for "+p.clean(p.report.Flows[i].Name)+
			", and start it if it is not. Then run this command again.")
	}
	return i >= 0
}

func (p *printer) printOpenQuestion() {
	q := p.report.OpenQuestion
	if q == nil {
		return
	}
	label := "Likely"
	for _, cause := range q.LikelyCauses {
		p.field(label, p.prose(cause))
		label = "  or"
	}
	p.field("Decide", p.prose(q.Advice))
	p.commandLine(q.Command)
}

// stopWarning is shown beside any finding, because a stopped MirrorMaker 2 would explain most, and defeat their fixes.
func (p *printer) stopWarning() string {
	for _, f := range p.busyFlows() {
		isInferred := f.IsBeingLeft() && f.Purpose.Basis == mm2.ByClusters.String()
		isOfStop := func(fd finding.Finding) bool { return fd.Flow == f.Name && fd.Code == codes.SourceConnectorNotWorking }
		if isSaidByFinding := isInferred && slices.ContainsFunc(p.report.Findings, isOfStop); f.SignOfStop != "" && !isSaidByFinding {
			text := fmt.Sprintf("MirrorMaker 2 may be stopped for %s (MM2D-112): %s", p.clean(f.Name), p.prose(f.SignOfStop))
			switch isSaidByFix := p.primaryFinding() == nil && mayBeDown(f); {
			case isInferred:
				text += ". Start it only if production is still on " + p.clean(f.Source.Alias)
			case f.IsBeingLeft():
				text += ". Groups have failed over along this flow, and it would send them old records. Before you start " +
					"or restart it, see mm2doctor cutover status"
			case !isSaidByFix:
				text += ". If so, start it before anything else"
			}
			return text
		}
	}
	return ""
}

// whereOf names the subjects of a finding or, if it is about a whole flow, the partitions that it holds up. It returns ""
// if the rows of the groups show that.
func (p *printer) whereOf(f *finding.Finding) string {
	subjects := p.subjectsOf(f)
	if isAboutGroups := f.Subject.Group != "" && f.Subject.File == "" || subjects == ""; isAboutGroups && p.isInGroupsRows(f) {
		return ""
	}
	if subjects != "" {
		return subjects
	}
	var affected []finding.Subject
	for i := range p.report.Partitions {
		if row := &p.report.Partitions[i]; row.Flow == f.Flow && row.Status == f.CodeText {
			affected = append(affected, finding.Subject{Group: row.Group, Topic: row.Topic})
		}
	}
	return describeSubjects(p.Screen, f.Subject, affected, len(affected))
}

func (p *printer) isInGroupsRows(f *finding.Finding) bool {
	hasIt := func(g finding.GroupOutcome) bool { return g.Flow == f.Flow && g.Code == f.CodeText }
	return p.hasGroupRows() && slices.ContainsFunc(p.report.Groups, hasIt)
}

// causeWithSubject says which group and partition the cause speaks of, if no other line does.
func (p *printer) causeWithSubject(f *finding.Finding) string {
	s := f.Subject
	if s.Group == "" || p.whereOf(f) != "" || strings.HasPrefix(f.Cause, s.Group+" ") {
		return f.Cause
	}
	var subject []string
	if !strings.HasPrefix(f.Cause, "group "+s.Group+" ") {
		subject = append(subject, s.Group)
	}
	if s.Partition != nil && *s.Partition >= 0 {
		subject = append(subject, fmt.Sprintf("in %s-%d", s.Topic, *s.Partition))
	}
	return strings.TrimPrefix(strings.Join(subject, " ")+": "+f.Cause, ": ")
}

func (p *printer) printCause(f *finding.Finding) {
	cause := p.causeWithSubject(f)
	unnamed := slices.DeleteFunc(slices.Clone(f.Bugs), func(bug string) bool { return strings.Contains(cause, bug) })
	if len(unnamed) > 0 {
		cause = strings.TrimSuffix(cause, ".") + ". See " + joinFirst(p.Screen, unnamed, 3)
	}
	p.field("Cause", p.prose(cause))
	showsPastedValues := p.report.PastedInputs.IsOffline() && !p.opts.Verbose && (p.needsClues() || !p.omits(omitRepeats))
	repeatsCause := p.showsTargetViews() && len(f.Observed) == 1     // the address
	if showsPastedValues || f.IsAboutConnection() && !repeatsCause { // the text of a connection's error is the only evidence
		p.field("Observed", strings.ReplaceAll(formatObserved(p.Screen, f.Observed), "\u00a0", " "))
	}
	p.field("Log", p.prose(f.Log))
	p.printLogClues(p.field, "Repeats", f.Recurring)
	p.printConfigCause(f)
	p.field("Suspect", p.prose(f.Suspect))
}

// mayBeDown reports whether MirrorMaker 2 has been silent, but not yet for longer than a restart takes. After a
// failover it is meant to be stopped.
func mayBeDown(f finding.FlowInfo) bool { return f.Running == "unknown" && !f.IsBeingLeft() }

// primaryFinding returns the finding that determines the verdict, or nil. Info findings count only if they are connection
// failures. A suspected stop takes the place of its symptoms.
func (p *printer) primaryFinding() *finding.Finding {
	if p.leadingStop() != nil {
		return nil
	}
	if len(p.report.Findings) > 0 && (p.report.Findings[0].Severity > finding.Info || p.report.Findings[0].IsAboutConnection()) {
		return &p.report.Findings[0]
	}
	return nil
}

// leadingStop returns the suspected stop if it is the headline, or nil.
func (p *printer) leadingStop() *finding.SuspectedStop {
	if stop := p.report.SuspectedStop; stop != nil && stop.Leads {
		return stop
	}
	return nil
}

func (p *printer) subjectsOf(f *finding.Finding) string {
	text, isKnown := p.subjects[f]
	if !isKnown {
		text = describeSubjects(p.Screen, f.Subject, f.Subjects, f.SubjectCount)
	}
	if p.subjects != nil {
		p.subjects[f] = text
	}
	return text
}

// impact describes what a failover would cause now. If every group would resume correctly, it returns the finding's consequence instead.
// If the other groups only need --records to verify their offsets, it starts with the consequence of an error-severity finding.
func (p *printer) impact(f *finding.Finding) string {
	if f.Slug == slugs.ClusterPartlyDown { // the outcomes need the source, and a failover from the state file does not
		return f.Consequence
	}
	if p.saysWhatIsLeft(f) {
		return f.Consequence
	}
	if s := p.report.Summary; s.NeedsRecords && s.Outcome == finding.OutcomeUnknown && f.Severity == finding.Error && f.Consequence != "" {
		return f.Consequence + " Separately: " + s.Headline + "."
	}
	// These are separate problems from pending offsets, so both are stated.
	isSeparate := f.Code == codes.AbortedRecordsReplicated || f.Code == codes.TargetKeepsLess ||
		f.Code == codes.ApplicationACLMissing
	if s := p.report.Summary; s.Outcome == finding.OutcomePending && isSeparate {
		return f.Consequence + " Separately: " + s.Headline + "."
	}
	if text := p.failoverSummary(); text != "" && !p.allGroupsResume() && !f.IsLikely {
		if s := p.report.Summary; p.hasGroupRows() && s.Headline != "" {
			if s.Outcome == finding.OutcomePending && s.GroupsAwaitingOffset == 0 && f.Consequence != "" {
				return f.Consequence // "waiting" would play a fault down
			}
			text = s.Headline
			if s.Detail != "" && !p.omits(omitRemarks) {
				text += "; " + s.Detail
			}
		}
		return "If you fail over now, " + text
	}
	return f.Consequence
}

// saysWhatIsLeft reports whether the finding is about the stop of a flow that is being left. Nobody is about to fail over along it.
func (p *printer) saysWhatIsLeft(f *finding.Finding) bool {
	return f.Code == codes.SourceConnectorNotWorking && p.flowOf(f).IsBeingLeft()
}

func (p *printer) failoverSummary() string { return p.report.Summary.Text }

func (p *printer) allGroupsResume() bool {
	return p.report.Summary.ResumingGroups == p.report.Summary.ExpectedGroups
}

func (p *printer) printConfigCause(f *finding.Finding) {
	for _, c := range f.CausedBy {
		if len(c.Subjects) > 0 && c.Subjects[0].File != "" {
			p.field("Config", fileLocation(p.Screen, c.Subjects[0])+": "+p.prose(c.Cause))
			return
		}
	}
}
