package render

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func (p *printer) printOtherFindings() {
	rest := p.report.Findings
	if p.primaryFinding() != nil {
		rest = rest[1:]
	}
	type alike struct {
		*finding.Finding
		more int
	}
	var told []*alike // one entry per finding code and flow
	var notices []*finding.Finding
	remarks := 0
	for i := range rest {
		f := &rest[i]
		at := slices.IndexFunc(told, func(a *alike) bool { return a.ID == f.ID && a.Flow == f.Flow })
		switch {
		case f.Code == codes.GroupNotYetDiscovered && f.Severity == finding.Info && p.hasGroupRows():
			remarks++
		case f.Severity == finding.Info && f.Notice != "" && len(notices) < maxOtherFindings && !p.report.PastedInputs.IsOffline():
			notices = append(notices, f) // pastedEvidence prints the info findings of pasted input
		case f.Severity == finding.Info:
			remarks++
		case p.omits(omitRepeats) && p.isInGroupsRows(f):
		case at >= 0:
			told[at].more++
		default:
			told = append(told, &alike{f, 0})
		}
	}
	omitsRemarks := p.omits(omitRemarks) && p.primaryFinding() != nil // without a finding, they explain or limit the verdict
	if omitsRemarks {
		notices, remarks = nil, 0
	}
	excluded := slices.DeleteFunc(slices.Clone(p.report.SkippedGroups), func(g finding.SkippedGroups) bool {
		return g.IsDetail || g.Filter != 0 && p.hasGroupRows()
	})
	var more []string
	if n := len(told) - maxOtherFindings; n > 0 {
		more, told = append(more, finding.CountWithNoun(n, "more finding")), told[:maxOtherFindings]
	}
	if len(told)+len(notices)+remarks > 0 || !omitsRemarks && len(p.mainNotChecked())+len(excluded) > 0 {
		p.Blank()
	}
	for _, f := range told {
		style, _ := severityStyle(f.Severity)
		text := p.clean(f.ID) + " " + title(f.Finding)
		if who := p.subjectsOf(f.Finding); who != "" {
			text += ": " + who
		}
		if f.more > 0 {
			text += fmt.Sprintf("; and %s more (-v)", finding.FormatCount(f.more))
		}
		if len(p.busyFlows()) > 1 && f.Flow != "" {
			text = p.clean(f.Flow) + ": " + text
		}
		p.HangingIndent(p.Screen.ApplyStyle(style, term.PadRight(f.Severity.String(), overviewLabelWidth)), overviewLabelWidth, text)
	}
	for _, f := range notices {
		p.field("info", strings.TrimSpace(p.clean(f.ID)+" "+p.subjectsOf(f))+": "+p.prose(f.Notice))
	}
	if remarks > 0 {
		more = append(more, finding.CountWithNoun(remarks, "info finding"))
	}
	lacksPastedFacts := slices.ContainsFunc(p.report.Stages, func(s finding.StageStatus) bool { return s.NotPasted != "" })
	isOutage := p.primaryFinding() != nil && p.primaryFinding().Slug == slugs.ClusterPartlyDown
	switch count := len(p.mainNotChecked()); {
	case count == 0, omitsRemarks, p.showsTargetViews():
	case p.report.OpenQuestion != nil, lacksPastedFacts, isOutage:
		more = append(more, finding.CountWithNoun(count, "check")+" that could not run")
	default:
		p.firstNotChecked()
	}
	if !p.omits(omitRemarks) {
		for i := range excluded {
			p.field("excluded", p.describeExcludedGroups(&excluded[i]))
		}
	} else if len(excluded) > 0 && !omitsRemarks {
		more = append(more, "excluded groups")
	}
	if len(more) > 0 {
		p.Line(term.PadRight("more", overviewLabelWidth) + strings.Join(more, ", ") + ": -v")
	}
}

// mainNotChecked returns the checks that could not run, without those that only -v and JSON list.
func (p *printer) mainNotChecked() []finding.NotChecked {
	return slices.DeleteFunc(slices.Clone(p.report.NotChecked), func(n finding.NotChecked) bool { return n.IsDetail || p.isIdle(n.Flow) })
}

// firstNotChecked prints the reason for the first check that could not run, which may be why the verdict is unknown.
func (p *printer) firstNotChecked() {
	n := &p.mainNotChecked()[0]
	text := strings.TrimRight(p.prose(n.Why), ".")
	if more := len(p.mainNotChecked()) - 1; more > 0 {
		text += ". -v lists " + finding.CountWithNoun(more, "more check") + " that could not run"
	}
	p.field("unknown", text)
}

func (p *printer) collectedAt() (at time.Time, isKnown bool) {
	at, err := time.Parse(time.RFC3339, p.report.Collected.To)
	return at, err == nil && (p.report.PastedInputs == nil || !p.report.PastedInputs.Undated)
}

func (p *printer) printFooter() {
	var parts []string
	if to, isKnown := p.collectedAt(); isKnown {
		parts = append(parts, "Collected at "+to.UTC().Format("2006-01-02 15:04:05Z"))
	}
	if !p.opts.Verbose {
		parts = append(parts, "details: -v")
	}
	if f := p.primaryFinding(); f != nil && f.Code > 0 {
		parts = append(parts, explainCommand(f))
	}
	if p.opts.ExitCode >= 0 {
		parts = append(parts, p.describeExitCode())
	}
	if !p.omits(omitRepeats) {
		p.Blank()
	}
	if p.opts.FeedbackHint != "" && p.opts.Verbose && p.report.Summary.Verdict != finding.VerdictHealthy {
		p.HangingIndent("", 0, p.opts.FeedbackHint)
	}
	p.HangingIndent("", 0, joinUnbreakable(parts, " "+p.Screen.DotSeparator()+" "))
}

// describeExitCode gives the reason where the headline does not: DEGRADED exits with 0 unless something is unknown too.
func (p *printer) describeExitCode() string {
	const inconclusive = 3
	text := fmt.Sprintf("exit %d", p.opts.ExitCode)
	if p.opts.ExitCode == inconclusive && p.report.Summary.Verdict == finding.VerdictDegraded {
		text += " (also inconclusive)"
	}
	return text
}
