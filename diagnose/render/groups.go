package render

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// outcomeLabels have the words of the first screen's rows, so that an outcome has one name.
var outcomeLabels = map[finding.FailoverOutcome]string{
	finding.OutcomeResumes:        "resumes correctly",
	finding.OutcomePending:        "pending",
	finding.OutcomeDuplicates:     "too many duplicates",
	finding.OutcomeNoOffset:       effectTexts[answer.NoOffset],
	finding.OutcomeSkipsRecords:   "skips records",
	finding.OutcomeRecordsMissing: effectTexts[answer.LacksRecords],
	finding.OutcomeWrongTopic:     effectTexts[answer.ReadsAnotherTopic],
	finding.OutcomeNoStandby:      effectTexts[answer.NoStandby],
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
	rows := p.rowsByGroup()
	for i := range p.report.Groups {
		g := &p.report.Groups[i]
		cells := []string{p.clean(g.Group)}
		if several {
			cells = append(cells, p.clean(g.Flow))
		}
		t.Add(append(cells, outcomeLabel(g)+codeSuffix(rows[[2]string{g.Flow, g.Group}]), finding.FormatCount(g.Partitions),
			formatCount(g.Unreplicated), formatCount(g.Duplicates), formatCount(g.Skipped)+missingSuffix(p.Screen, g))...)
	}
	p.Blank()
	p.Line("Groups, if you fail over now: " + finding.FormatCount(t.Len()) + " (without those that a filter excludes)")
	return t.Render(&p.Buffer, p.Screen)
}

// rowsByGroup returns the row of the answer in which each group stands, by flow and group.
func (p *printer) rowsByGroup() map[[2]string]*answer.Row {
	rows := map[[2]string]*answer.Row{}
	for i, row := range p.answer.Rows {
		for _, id := range row.Groups {
			rows[[2]string{row.Flow, id}] = &p.answer.Rows[i]
		}
	}
	return rows
}

// codeSuffix returns the code of a row's finding in parentheses, or "".
func codeSuffix(row *answer.Row) string {
	if row.Finding == nil {
		return ""
	}
	return " (" + row.Finding.CodeText + ")"
}

func outcomeLabel(g *finding.GroupOutcome) string {
	if g.AwaitsOffset && g.Outcome == finding.OutcomePending {
		return effectTexts[answer.NoOffsetYet]
	}
	if g.Outcome == finding.OutcomePending && g.Stalled {
		return "pending (stalled?)"
	}
	if g.MayFitLimit {
		return "too many duplicates?"
	}
	if g.Moved && (g.Outcome == finding.OutcomeResumes || g.Outcome == finding.OutcomePending) {
		return effectTexts[answer.HasMoved]
	}
	if g.Outcome == finding.OutcomeResumes && (g.Code != 0 || g.OpenLink.IsStop()) {
		return effectTexts[answer.NotRenewed]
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
