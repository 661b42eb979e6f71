package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// isPending reports whether nothing is known to be wrong, but some group still waits for its offset or a checkpoint.
func (p *printer) isPending() bool {
	lacksOffset := p.report.Summary.Verdict == finding.VerdictHealthy && p.report.Summary.GroupsAwaitingOffset > 0
	lacksCheckpoint := p.report.Summary.Outcome == finding.OutcomePending && p.primaryFinding() == nil && p.report.AwaitsOnlyCheckpoints()
	return lacksOffset || lacksCheckpoint && p.leadingStop() == nil || p.report.Summary.AwaitsAllOffsets
}

// heading prints a line such as "BROKEN a->b: what is wrong (MM2D-302)". It returns any text about a failover that did not fit there.
func (p *printer) heading(f *finding.Finding) (detail string) {
	word, style := p.verdictLabel()
	indent := max(overviewLabelWidth, len(word)+1)
	text, detail := p.headingText(f, p.Screen.TextWidth()-indent)
	p.HangingIndent(p.Screen.ApplyStyle(style, term.PadRight(word, overviewLabelWidth)), indent, text)
	return detail
}

// headingText returns what follows the verdict. A summary of the failover that is wider than width is split into text and detail.
func (p *printer) headingText(f *finding.Finding, width int) (text, detail string) {
	text = p.flowPrefix()
	switch stop := p.leadingStop(); {
	case stop != nil:
		text = p.clean(stop.Flow) + ": " + stop.Text
		if stop.Holdup == finding.HoldupProcess {
			text += " " + nbsp("("+codes.SourceConnectorNotWorking.String()+")")
		}
	case f != nil && p.report.Summary.Verdict != finding.VerdictHealthy:
		if f.Flow != "" {
			text = p.clean(f.Flow) + ": "
		}
		text += cmp.Or(p.lossOf(f), title(f)) + " " + nbsp("("+p.clean(f.ID)+")")
		if records := p.flowOf(f).Records; records != nil && records.LagRecords.OrZero() > 0 { // no row of a group shows the lag
			detail = records.DescribeLag()
		}
	case p.failoverSummary() != "":
		summary := p.prose(p.failoverSummary())
		s := &p.report.Summary
		if repeatsRows := p.hasGroupRows() && s.Example != ""; s.Headline != "" && (repeatsRows || term.DisplayWidth(text+summary) > width) {
			summary, detail = p.prose(s.Headline), p.prose(s.Detail)
			if !p.hasGroupRows() {
				detail = strings.Trim(p.prose(s.Example)+"; "+detail, "; ")
			}
		}
		text += summary
	case p.report.Summary.Verdict == finding.VerdictHealthy:
		text += fmt.Sprintf("no problems found in %s, %s", finding.CountWithNoun(p.report.Summary.Groups, "group"), finding.CountWithNoun(p.report.Summary.Partitions, "partition"))
	default:
		text += "not everything could be checked"
	}
	return text, detail
}

// flowOf returns the zero value for a finding that is about no flow.
func (p *printer) flowOf(f *finding.Finding) finding.FlowInfo {
	if i := slices.IndexFunc(p.report.Flows, func(info finding.FlowInfo) bool { return info.Name == f.Flow }); i >= 0 {
		return p.report.Flows[i]
	}
	return finding.FlowInfo{}
}

// lossOf returns the records that a group of a warning may skip, or "". DEGRADED sounds milder than that, so the loss
// takes the place of the title.
func (p *printer) lossOf(f *finding.Finding) string {
	if p.report.Summary.Verdict != finding.VerdictDegraded || len(p.report.Groups) == 0 {
		return ""
	}
	worst := p.report.Groups[0]
	isWorst := func(s finding.Subject) bool { return s.Group == worst.Group }
	isAboutIt := worst.Flow == f.Flow && (isWorst(f.Subject) || slices.ContainsFunc(f.Subjects, isWorst))
	maySkip := worst.Outcome == finding.OutcomeSkipsRecords || worst.Outcome == finding.OutcomeUnknown && worst.SkippedIfTest != nil
	if !isAboutIt || !maySkip || worst.Skipped == nil {
		return ""
	}
	return fmt.Sprintf("group %s may skip %s", p.clean(worst.Group), worst.Skipped.WithNoun("record"))
}

func (p *printer) verdictLabel() (string, term.Style) {
	if p.isPending() {
		return "PENDING", term.StyleUnknown
	}
	word, style := strings.ToUpper(string(p.report.Summary.Verdict)), term.StyleUnknown
	switch p.report.Summary.Verdict {
	case finding.VerdictHealthy:
		style = term.StyleSuccess
	case finding.VerdictDegraded:
		style = term.StyleWarning
	case finding.VerdictBroken:
		style = term.StyleError
	}
	return word, style
}

func (p *printer) flowPrefix() string {
	flows := p.busyFlows()
	switch len(flows) {
	case 0:
		return ""
	case 1:
		return p.clean(flows[0].Name) + ": "
	}
	return finding.CountWithNoun(len(flows), "flow") + ": "
}

// title returns the one-line title of the finding or its code, or the words of its slug if the code is unknown.
func title(f *finding.Finding) string {
	if f.IsLikely {
		return "Likely: " + plainTitle(f)
	}
	return plainTitle(f)
}

func plainTitle(f *finding.Finding) string {
	if f.Title != "" {
		return f.Title
	}
	for _, e := range finding.Codes {
		if e.Code == f.Code {
			return e.Title
		}
	}
	return strings.ReplaceAll(string(f.Slug), "-", " ")
}
