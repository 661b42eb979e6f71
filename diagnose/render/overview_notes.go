package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// maxOtherFindings is the number of findings that get a note of their own.
const maxOtherFindings = 4

// sayNotes adds what the headline is not about. Beside a fault, that is only what needs an action or may lose records.
func (p *printer) sayNotes(s *statements) {
	notes := slices.Concat(p.describeOtherFaults(), p.describeOtherRows(), p.describeTargetViews())
	if lead := p.answer.Lead; lead != nil {
		if records := p.flowNamed(lead.Flow).Records; records != nil && records.LagRecords.OrZero() > 0 { // no row shows the lag
			notes = append(notes, records.DescribeLag())
		}
	}
	cautions := p.report.Summary.Cautions
	isOpen := p.answer.HasGroupAtRisk() || p.report.Summary.Verdict == finding.VerdictUnknown
	asksForRead := p.answer.Lead == nil && p.report.Summary.NeedsRead && p.answer.HasGroupAtRisk()
	asksForFix := p.report.Summary.Verdict == finding.VerdictBroken || p.answer.Lead != nil && isOpen || asksForRead
	if p.opts.Verbose || !asksForFix { // otherwise nothing is promised that they could limit
		cautions = slices.Concat(cautions, p.report.Summary.Reservations)
	}
	for _, caution := range cautions { // none begins with a name
		notes = append(notes, strings.ToUpper(caution[:1])+caution[1:])
	}
	if p.answer.Lead == nil {
		notes = slices.Concat(notes, p.report.Summary.Remarks, p.describeNotices())
	}
	notes = append(notes, p.describeMissingGroups())
	if p.answer.Lead == nil && p.answer.Stop == nil && p.report.OpenQuestion == nil && !p.answer.IsPending(p.report) && !asksForRead {
		notes = append(notes, p.describeActivity(), withPrefix("Not checked: ", strings.Join(p.listNotChecked(), "; ")))
	}
	for _, note := range slices.Concat(notes, p.describePastedInput()) {
		s.say(term.LabelNote, p.prose(withFullStop(note)))
	}
}

// describeOtherFaults gives a line to each kind of warning and error that has no Cause on the screen.
func (p *printer) describeOtherFaults() (notes []string) {
	if p.needsClues() && len(p.report.Findings) <= maxOtherFindings { // each gets a note with its evidence
		return nil
	}
	for rest := slices.Clone(p.postponed); len(rest) > 0; {
		f, before := rest[0], len(rest)
		rest = slices.DeleteFunc(rest, func(other *finding.Finding) bool { return answer.IsSameMistake(f, other) })
		note := p.describeOtherFault(f)
		if more := before - len(rest) - 1; more > 0 {
			note += ", and " + finding.FormatCount(more) + " more like it"
		}
		notes = append(notes, note)
	}
	type kind struct{ flow, id string }
	isNamed := map[kind]bool{}
	for _, f := range p.answer.Causes {
		isNamed[kind{f.Flow, f.ID}] = p.hasCause(f) || slices.Contains(p.postponed, f)
	}
	unnamed := 0
	for _, f := range p.answer.Faults {
		switch {
		case isNamed[kind{f.Flow, f.ID}]:
		case len(notes) >= maxOtherFindings:
			unnamed++
		default:
			notes = append(notes, p.describeOtherFault(f))
		}
		isNamed[kind{f.Flow, f.ID}] = true
	}
	if unnamed > 0 {
		notes = append(notes, "-v has "+finding.CountWithNoun(unnamed, "more finding")+".")
	}
	return notes
}

func (p *printer) describeOtherFault(f *finding.Finding) string {
	if len(p.busyFlows()) > 1 && f.Flow != "" {
		return fmt.Sprintf("Another %s, in %s: %s", f.Severity, f.Flow, p.headlineOf(f))
	}
	return fmt.Sprintf("Another %s: %s", f.Severity, p.headlineOf(f))
}

// describeOtherRows says what to do about the rows that have no finding.
func (p *printer) describeOtherRows() (notes []string) {
	lead, hasHeadline := p.answer.Lead, p.answer.Lead != nil || p.answer.Stop != nil
	has := func(matches func(answer.Row) bool) bool { return slices.ContainsFunc(p.answer.Rows, matches) }
	isExcluded := func(row answer.Row) bool {
		return row.Finding == nil && row.Effect == answer.NotSynced
	}
	if has(isExcluded) && !p.opts.Verbose && !hasHeadline {
		notes = append(notes, "If a failover needs what is excluded, --group NAME shows the fix.")
	}
	if hasHeadline && p.report.Summary.Verdict != finding.VerdictBroken && has(awaitsOffset) {
		notes = append(notes, "Do not fail over while a group has no offset yet.")
		notes = append(notes, p.describePendingOneOffGroups()...)
	}
	if lead != nil && len(lead.Fixes) > 0 && p.recordsCommand() != "" {
		notes = append(notes, "Add --records to see whether the offsets in doubt are safe.")
	}
	isGrantedByFix := slices.ContainsFunc(p.shownFixes(), setsExactOffsets) // its first step does that
	if lead != nil && len(lead.Fixes) > 0 && p.report.Summary.NeedsRead && !isGrantedByFix {
		notes = append(notes, readAdvice)
	}
	return notes
}

// describeNotices returns the info findings that have a phrase for the first screen.
func (p *printer) describeNotices() (notes []string) {
	for i := range p.report.Findings {
		f := &p.report.Findings[i]
		isInRows := f.Code == codes.GroupNotYetDiscovered && len(p.report.Groups) > 1
		if f.Severity == finding.Info && f.Notice != "" && !isInRows && len(notes) < maxOtherFindings && !p.report.PastedInputs.IsOffline() {
			subjects := describeSubjects(p.Screen, f.Subject, f.Subjects, f.SubjectCount)
			notes = append(notes, strings.TrimPrefix(subjects+": ", ": ")+f.Notice+" "+nbsp("("+f.ID+")"))
		}
	}
	return notes
}

// describeMissingGroups says that the report may not cover every group. It is empty if it does, or if a stage says so.
func (p *printer) describeMissingGroups() string {
	var clusters []string
	lacks, isOfMM2 := "lacks", true
	for _, list := range p.report.Summary.IncompleteGroupLists {
		if list.IsInStages {
			continue
		}
		clusters, isOfMM2 = append(clusters, list.Cluster), isOfMM2 && list.UsesMM2Credentials
		if list.Cause == finding.GroupListUnconfirmed {
			lacks = "may lack"
		}
	}
	if len(clusters) == 0 {
		return ""
	}
	note := "Groups may be missing: this principal " + lacks + " Describe on cluster " + strings.Join(clusters, " and ") + "."
	if isOfMM2 {
		note += " MirrorMaker 2 would miss them too."
	}
	return note + " --group NAME checks one that is not listed."
}

// describeActivity says when MirrorMaker 2 was last seen working, and how far the records are behind.
func (p *printer) describeActivity() string {
	s, text := &p.report.Summary, p.lastActivity()
	if s.Verdict == finding.VerdictHealthy && s.Unreplicated != nil && s.Unreplicated.Min > 0 {
		text = strings.TrimPrefix(text+"; replication lag is "+s.Unreplicated.WithNoun("record"), "; ")
	}
	return text
}

// lastActivity is about the flow that has been silent longest. Among equals the name decides, and not the order of the inputs.
func (p *printer) lastActivity() string {
	var oldest *finding.FlowInfo
	byName := func(a, b finding.FlowInfo) int { return strings.Compare(a.Name, b.Name) }
	for _, f := range slices.SortedFunc(slices.Values(p.busyFlows()), byName) {
		if f.LastActivity != nil && (oldest == nil || f.LastActivity.AgeSeconds > oldest.LastActivity.AgeSeconds) {
			oldest = &f
		}
	}
	switch {
	case oldest == nil && p.report.PastedInputs.IsOffline() && p.report.Summary.Verdict == finding.VerdictHealthy:
		return "Pasted output covers only the groups that it shows, and does not show whether MirrorMaker 2 is still running"
	case oldest == nil:
		return ""
	}
	text := "MirrorMaker 2 was active " + finding.FormatAge(oldest.LastActivity.AgeSeconds*1000) + " ago"
	if len(p.busyFlows()) > 1 {
		text += " in " + p.clean(oldest.Name)
	}
	if oldest.Running == finding.ProcessUntold {
		text += ", and it is unknown whether it runs now"
	}
	return text
}

// listNotChecked names what the verdict does not cover.
func (p *printer) listNotChecked() []string {
	items := slices.Clone(p.report.Summary.NotRead)
	for i := range p.report.SkippedGroups {
		if g := &p.report.SkippedGroups[i]; !g.IsDetail && g.Filter == 0 { // the others have a row
			items = append(items, describeLeftOut(p.Screen, g))
		}
	}
	open := slices.DeleteFunc(slices.Clone(p.report.NotChecked), func(n finding.NotChecked) bool { return n.IsDetail || p.flowNamed(n.Flow).IsIdle })
	lacksPastedFacts := slices.ContainsFunc(p.report.Stages, func(s finding.StageStatus) bool { return s.NotPasted != "" })
	switch text := finding.CountWithNoun(len(open), "check") + " that could not run"; {
	case len(open) == 0 || lacksPastedFacts:
	case p.report.Summary.Verdict == finding.VerdictHealthy:
		items = append(items, text)
	default: // its reason may be why the verdict is unknown
		items = append(items, text+" ("+open[0].Why+")")
	}
	return items
}

func describeLeftOut(screen term.Screen, g *finding.SkippedGroups) string {
	if g.Count > len(g.Examples) || g.Count == 0 {
		return finding.CountWithNoun(g.Count, "group") + " (" + g.Reason + ")"
	}
	return joinFirst(screen, g.Examples, 2) + " (" + g.Reason + ")"
}

// isOutage reports whether a cluster has lost brokers. MirrorMaker 2 cannot work without them, and no outcome can be known.
func isOutage(f *finding.Finding) bool { return f != nil && f.Slug == slugs.ClusterPartlyDown }
