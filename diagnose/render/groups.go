package render

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var outcomeLabels = map[finding.FailoverOutcome]string{
	finding.OutcomeResumes:        "resumes correctly",
	finding.OutcomePending:        "pending",
	finding.OutcomeDuplicates:     "too many duplicates",
	finding.OutcomeNoOffset:       "no usable offset",
	finding.OutcomeSkipsRecords:   "skips records",
	finding.OutcomeRecordsMissing: "records missing",
	finding.OutcomeWrongTopic:     "wrong topic",
	finding.OutcomeExcluded:       "lacks a topic",
}

func (p *printer) printGroupTable() error {
	asked := p.opts.ShowGroups && (len(p.report.Groups) > 0 || !p.showsTargetViews()) || p.opts.Verbose && len(p.report.Groups) > 0
	if !asked {
		return nil
	}
	several := len(p.report.Flows) > 1
	t := term.Table{Indent: 2, MoreHint: "(-o json)", Columns: []term.Column{{Title: "group", Shrinkable: true}}}
	if several {
		t.Columns = append(t.Columns, term.Column{Title: "flow"})
	}
	for i, title := range []string{"outcome", "partitions", "replication lag", "duplicates", "skipped"} {
		t.Columns = append(t.Columns, term.Column{Title: title, IsNumeric: i > 0})
	}
	problems := p.groupProblems()
	for i := range p.report.Groups {
		g := &p.report.Groups[i]
		cells := []string{p.clean(g.Group)}
		if several {
			cells = append(cells, p.clean(g.Flow))
		}
		t.Add(append(cells, outcomeLabel(g)+problems[[2]string{g.Flow, g.Group}], finding.FormatCount(g.Partitions),
			formatCount(g.Unreplicated), formatCount(g.Duplicates), formatCount(g.Skipped)+missingSuffix(p.Screen, g))...)
	}
	p.Blank()
	p.Line("Groups, if you fail over now: " + finding.FormatCount(t.Len()) + " (without those that a filter excludes)")
	return t.Render(&p.Buffer, p.Screen)
}

// groupProblems maps {flow, group} to the code of a finding about the group, in parentheses. It is shown whatever the failover outcome.
func (p *printer) groupProblems() map[[2]string]string {
	problems := map[[2]string]string{}
	for i := range p.report.Partitions {
		if row := &p.report.Partitions[i]; row.Disposition == finding.DispositionFaulty {
			problems[[2]string{row.Flow, row.Group}] = " (" + row.Status + ")"
		}
	}
	return problems
}

func outcomeLabel(g *finding.GroupOutcome) string {
	if g.AwaitsOffset && g.Outcome == finding.OutcomePending {
		return "pending (no offset)"
	}
	if g.Outcome == finding.OutcomePending && g.Stalled {
		return "pending (stalled?)"
	}
	if g.MayFitLimit {
		return "too many duplicates?"
	}
	if g.Moved && (g.Outcome == finding.OutcomeResumes || g.Outcome == finding.OutcomePending) {
		return "moved"
	}
	return cmp.Or(outcomeLabels[g.Outcome], "unknown")
}

// missingSuffix follows the number of skipped records, so that a 0 is not read as "nothing is lost".
func missingSuffix(s term.Screen, g *finding.GroupOutcome) string {
	if missing := g.Missing; !missing.IsUnknown() && !missing.IsZeroCount() {
		return " (" + formatCount(missing) + " missing)"
	}
	return ""
}

// formatCount formats a record count for a table cell: "12", "3-12", "3+" if there is no upper bound, or "?" if it is unknown.
func formatCount(c *finding.CountRange) string {
	switch {
	case c.IsUnknown():
		return "?"
	case c.Max == nil:
		return finding.FormatCount(c.Min) + "+"
	case c.IsExact():
		return finding.FormatCount(c.Min)
	}
	return finding.FormatCount(c.Min) + "-" + finding.FormatCount(*c.Max)
}
