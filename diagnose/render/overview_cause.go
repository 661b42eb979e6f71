package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// sayCauses takes the causes of one fix. It speaks of a mistake once, however many findings its groups have.
func (p *printer) sayCauses(s *statements, causes []*finding.Finding) {
	for rest := slices.Clone(causes); len(rest) > 0; {
		f := rest[0]
		var otherGroups []string
		rest = slices.DeleteFunc(rest, func(other *finding.Finding) bool {
			if group := other.Subject.Group; group != f.Subject.Group && answer.IsSameMistake(f, other) {
				otherGroups = appendUnique(otherGroups, group)
				return true
			}
			isOfSameGroup := f.Subject.Group != "" && f.Subject.Group == other.Subject.Group && f.Flow == other.Flow
			return other == f || other.ID == f.ID && isOfSameGroup && f.Subject.Partition != nil // in another partition
		})
		p.sayCause(s, f, otherGroups)
	}
}

// sayCause gives the evidence for a finding, and its consequence unless a row shows that. otherGroups have the same cause.
func (p *printer) sayCause(s *statements, f *finding.Finding, otherGroups []string) {
	cause := p.placeOf(f) + f.Cause
	if isFirst := f == p.remedies[0].Causes[0]; f != p.answer.Lead || !isFirst { // otherwise the headline names it
		cause = p.nameCause(f) + ": " + cause
	}
	if unnamed := slices.DeleteFunc(slices.Clone(f.Bugs), func(bug string) bool { return strings.Contains(cause, bug) }); len(unnamed) > 0 {
		cause = joinSentences(cause, "See "+joinFirst(p.Screen, unnamed, 3))
	}
	if !p.showsHarmOf(f) {
		cause = joinSentences(cause, f.Consequence)
	}
	cause = joinSentences(cause, withPrefix("The same holds for ", joinFirst(p.Screen, otherGroups, maxGroupsOfCause)))
	s.add(statement{label: term.LabelCause, text: p.prose(withFullStop(cause)), isApart: true})
	// The text of a connection's error is the only evidence. The address alone adds nothing.
	isOnlyEvidence := f.IsAboutConnection() && !(p.showsTargetViews() && len(f.Observed) == 1)
	isOpenPaste := p.needsClues() || p.report.PastedInputs.IsOffline() && p.report.Summary.Verdict != finding.VerdictBroken
	if isOnlyEvidence || isOpenPaste && !p.opts.Verbose {
		s.say(term.LabelCause, p.describeObserved(f))
	}
	s.say(term.LabelCause, withPrefix("MirrorMaker 2 reports ", p.prose(f.Log)))
	if i := slices.IndexFunc(f.CausedBy, func(c finding.RelatedFinding) bool { return len(c.Subjects) > 0 && c.Subjects[0].File != "" }); i >= 0 {
		s.say(term.LabelCause, fileLocation(p.Screen, f.CausedBy[i].Subjects[0])+": "+p.prose(f.CausedBy[i].Cause))
	}
	p.sayClues(s, f.Recurring, f.Suspect)
}

// hasCause reports whether the first screen gives the cause of a finding.
func (p *printer) hasCause(f *finding.Finding) bool {
	return slices.ContainsFunc(p.remedies, func(remedy answer.Remedy) bool { return slices.Contains(remedy.Causes, f) })
}

const maxGroupsOfCause = 2

// nameCause returns a text such as "MM2D-203 (billing)". It adds the flow, unless the headline has that.
func (p *printer) nameCause(f *finding.Finding) string {
	name := codeOf(f)
	if lead := p.answer.Lead; f.Flow != "" && len(p.busyFlows()) > 1 && (lead == nil || lead.Flow != f.Flow) {
		name += " in " + f.Flow
	}
	if groups := p.answer.GroupsOf(f); len(groups) > 0 {
		name += " (" + joinFirst(p.Screen, groups, maxGroupsOfCause) + ")"
	}
	if f.IsLikely {
		name += ", probably"
	}
	return name
}

// placeOf says which line of a file a cause speaks of, since the headline has no room for it.
func (p *printer) placeOf(f *finding.Finding) string {
	if s := f.Subject; s.File != "" && s.Group == "" {
		return fileLocation(p.Screen, finding.Subject{File: s.File, Line: s.Line, Key: s.Key}) + ": "
	}
	return ""
}

// showsHarmOf reports whether the tables say what a finding costs. A row of groups that would still resume does not.
func (p *printer) showsHarmOf(f *finding.Finding) bool {
	row := p.answer.RowOf(f)
	if row == nil || p.flowNamed(f.Flow).MayBeLeft && f.Code == codes.SourceConnectorNotWorking { // that says what is left behind
		return p.showsTargetViews()
	}
	looksHarmless := slices.Contains([]answer.Effect{answer.Duplicates, answer.Undecided, answer.HasMoved, answer.MayHaveMoved, answer.IsReset}, row.Effect)
	return !looksHarmless || f.Code == codes.TooManyDuplicates
}

func (p *printer) sayClues(s *statements, recurring []finding.LogClue, suspect string) {
	for _, clue := range recurring {
		s.say(term.LabelCause, "The log repeats "+p.clean(describeLogClue(clue)))
	}
	s.say(term.LabelCause, withPrefix("Suspect: ", p.prose(suspect)))
}

// sayOpenQuestion stands in for a finding's cause and fix. It says nothing about a healthy flow.
func (p *printer) sayOpenQuestion(s *statements) {
	q, summary := p.report.OpenQuestion, &p.report.Summary
	down := slices.IndexFunc(p.report.Flows, mayBeDown)
	cause := p.describeDoubt()
	if q != nil && down < 0 {
		cause = joinSentences(cause, withPrefix("Likely: ", strings.Join(q.LikelyCauses, "; or ")))
	}
	s.say(term.LabelCause, p.prose(withFullStop(cause)))
	if stop := p.answer.Stop; stop == nil || !stop.IsOfProcess() || down < 0 {
		s.say(term.LabelCause, p.stopWarning())
	}
	p.sayClues(s, summary.Recurring, summary.Suspect)
	wait := p.waitCommand()
	switch {
	case down >= 0:
		s.say(term.LabelFix, "Check whether MirrorMaker 2 is running for "+p.clean(p.report.Flows[down].Name)+". "+
			"Start it if it is not, and restart it if it hangs.")
	case q == nil && p.report.AwaitsOnlyCheckpoints():
		s.say(term.LabelFix, "Wait for the next checkpoint. It shows whether traffic has just resumed, or checkpoints have stopped.")
	case q == nil && wait != "":
		s.say(term.LabelFix, "Wait, and do not fail over yet: MirrorMaker 2 still has work to do.")
		for _, line := range p.describePendingOneOffGroups() {
			s.say(term.LabelOr, p.prose(line))
		}
	}
	if len(p.remedies) > 0 { // they stand beside a suspected stop
		p.sayRemedies(s)
	}
	switch {
	case q != nil:
		s.add(statement{label: term.LabelVerify, text: p.prose(q.Advice), command: q.Command})
	case len(p.remedies) > 0:
		s.add(p.verification())
	case p.report.Summary.NeedsRead:
		s.say(term.LabelFix, readAdvice)
		s.add(statement{label: term.LabelVerify, command: p.opts.RerunCommand})
	case p.recordsCommand() != "":
		s.add(statement{label: term.LabelVerify, command: p.recordsCommand()})
	case down >= 0:
		s.add(statement{label: term.LabelVerify, command: p.opts.RerunCommand})
	default:
		s.add(statement{label: term.LabelVerify, command: wait})
		p.sayWorkaround(s)
	}
}

// describeDoubt says what keeps a report without a finding from being healthy.
func (p *printer) describeDoubt() string {
	if stop := p.answer.Stop; stop != nil {
		return stop.Why
	}
	isHealthy := p.report.Summary.Verdict == finding.VerdictHealthy || p.report.Summary.IsOnlyPending
	isOpen := func(g finding.GroupOutcome) bool {
		if isHealthy { // the rows explain the other waits, but do not name a partition
			return g.OpenLink.Wait == finding.ForDiscovery && g.OpenLink.Stage == finding.StageReplication
		}
		return g.Outcome != finding.OutcomeResumes && g.Outcome != finding.OutcomeExcluded
	}
	if i := slices.IndexFunc(p.report.Groups, isOpen); i >= 0 {
		return p.report.Groups[i].Group + " " + p.report.Groups[i].Text
	}
	if isHealthy {
		return ""
	}
	return strings.Join(p.describeUnknownStages(), "; ")
}

// describeUnknownStages returns each reason once, with the stages that it keeps open.
func (p *printer) describeUnknownStages() []string {
	var reasons []string
	stagesOf := map[string][]string{}
	for i := range p.report.Stages {
		stage := &p.report.Stages[i]
		hasReason := !stage.HasOnlyCounts && stage.NotPasted == ""
		if stage.Status == finding.StageUnknown && hasReason && !p.flowNamed(stage.Flow).IsIdle {
			name, reason := p.describeStage(stage)
			reasons, stagesOf[reason] = appendUnique(reasons, reason), appendUnique(stagesOf[reason], name)
		}
	}
	return lists.Map(reasons, func(reason string) string { return strings.Join(stagesOf[reason], ", ") + ": " + reason })
}

// sayStopBesideLead comes before the cause, because a stop would explain much, and defeat most fixes.
func (p *printer) sayStopBesideLead(s *statements) {
	if p.answer.Lead.IsAboutConnection() && p.showsTargetViews() || isOutage(p.answer.Lead) {
		return
	}
	note := statement{label: term.LabelNote, text: p.stopWarning()}
	if stop, q := p.report.SuspectedStop, p.report.OpenQuestion; stop != nil && q != nil && !confirmsStop(p.answer.Lead, stop) {
		if !stop.IsOfProcess() {
			note.text = joinSentences(note.text, p.prose("Besides, "+stop.Text+": "+stop.Why))
		}
		note.text, note.command = joinSentences(note.text, "This decides:"), q.Command
	}
	s.add(note)
}

// confirmsStop reports whether a finding has proved what is only suspected of other groups' records.
func confirmsStop(f *finding.Finding, stop *finding.SuspectedStop) bool {
	isOfSameTopic := f.Flow == stop.Flow && f.Subject.Topic == stop.Subject.Topic
	return f.Code == codes.ReplicationStalled && stop.Link.Stage == finding.StageReplication && isOfSameTopic
}

// stopWarning says that MirrorMaker 2 may be stopped, and whether to start it. It returns "" without a sign of that.
func (p *printer) stopWarning() string {
	for _, f := range p.busyFlows() {
		isInferred := f.MayBeLeft && f.Purpose.Basis != mm2.ByHistory.String()
		isOfStop := func(fd finding.Finding) bool { return fd.Flow == f.Name && fd.Code == codes.SourceConnectorNotWorking }
		if isSaidByFinding := isInferred && slices.ContainsFunc(p.report.Findings, isOfStop); f.SignOfStop == "" || isSaidByFinding {
			continue
		}
		text := fmt.Sprintf("MirrorMaker 2 may be stopped for %s (MM2D-112): %s", p.clean(f.Name), p.prose(f.SignOfStop))
		switch isSaidByFix := p.answer.Lead == nil && mayBeDown(f); {
		case isInferred:
			text += ". Start it only if production is still on " + p.clean(f.Source.Alias) + "."
		case f.MayBeLeft:
			text += ". Groups have failed over along this flow, and it would send them old records. Before you start " +
				"or restart it, see mm2doctor cutover status."
		case !isSaidByFix:
			text += ". If so, start it before anything else."
		}
		return text
	}
	return ""
}

// mayBeDown reports whether MirrorMaker 2 has been silent, but not yet for longer than a restart takes. After a
// failover it is meant to be stopped.
func mayBeDown(f finding.FlowInfo) bool { return f.Running == finding.ProcessSilent && !f.MayBeLeft }
