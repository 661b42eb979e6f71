package render

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Without Verbose, a table has at most maxRows rows. That of the groups shrinks to minRows, so that a plan fits the screen.
const (
	maxRows = 10
	minRows = 3
)

// rowLimit returns the value for term.Table.MaxRows.
func (t *printer) rowLimit(unlessVerbose int) int {
	if t.opts.Verbose {
		return term.MaxTableRows
	}
	return unlessVerbose
}

type groupRow struct {
	group *plan.Group
	impact
}

// maySkip reports whether the group is known to skip records now, or is not certain to skip none after the plan.
func (r groupRow) maySkip() bool {
	return r.skippedNow.low > 0 || r.evidence.skippedCell(r.skipped) != "0"
}

// groupRows returns the groups that the plan changes or leaves to skip records, the worst first. Verbose adds the others.
func (t *printer) groupRows() (rows []groupRow) {
	for i := range t.plan.Groups {
		row := groupRow{&t.plan.Groups[i], groupImpact(&t.plan.Groups[i])}
		isAtRisk := row.skipped != countRange{} || row.evidence.Unverified > 0
		if showsLag := t.plan.From.Lost && row.duplicates.UncountedLag > 0; row.set > 0 || isAtRisk || showsLag || t.opts.Verbose {
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b groupRow) int {
		return cmp.Or(
			cmp.Compare(b.skipped.high, a.skipped.high),
			cmp.Compare(b.evidence.Unverified, a.evidence.Unverified),
			cmp.Compare(a.optionalRank(), b.optionalRank()),
			cmp.Compare(b.skippedNow.low, a.skippedNow.low),
			cmp.Compare(b.duplicates.UncountedLag, a.duplicates.UncountedLag),
			cmp.Compare(b.evidence.Assumed, a.evidence.Assumed),
			cmp.Compare(b.withoutOffset, a.withoutOffset),
			cmp.Compare(b.duplicates.Max, a.duplicates.Max),
			cmp.Compare(min(b.set, 1), min(a.set, 1)),
		)
	})
	return rows
}

// optionalRank puts the groups that the operator ignores last, since a table may end before them.
func (r groupRow) optionalRank() int {
	if r.group.IsOptional {
		return 1
	}
	return 0
}

func (r groupRow) hasOffsets() bool {
	return r.group.Action != plan.ActionRefused && r.set+r.correct > 0
}

func (r groupRow) toSetCell() string {
	if r.group.Action == plan.ActionRefused {
		return "refused"
	}
	return finding.FormatCount(r.set)
}

// duplicatesCell shows a change only from a number of duplicates: "no offset -> 0" would read as an offset.
func (r groupRow) duplicatesCell() string {
	if r.hasNoOffsetYet() {
		return r.formatDuplicates()
	}
	return formatChange(r.formatCurrentDuplicates(), r.formatDuplicates())
}

func (r groupRow) nowCell() string {
	if r.hasNoOffsetYet() {
		return "no offset"
	}
	return ""
}

func (r groupRow) lagCell() string { return finding.FormatCount(r.duplicates.Lag) }

// ageCell gives the age of the group's oldest source offset.
func (r groupRow) ageCell() string {
	var ageMs int64
	for i := range r.group.Rows {
		ageMs = max(ageMs, r.group.Rows[i].SourceOffsetAgeMs)
	}
	return finding.FormatAge(ageMs) + " ago"
}

func (r groupRow) skippedCell() string {
	skipped := r.evidence.skippedCell(r.skipped)
	if r.skippedNow.low > 0 {
		return formatChange(r.skippedNow.String(), skipped)
	}
	return skipped
}

// figureColumn is a column of the groups' table that is empty for a group without offsets.
type figureColumn struct {
	title string
	cell  func(groupRow) string
}

// figureColumns returns the columns that say something about these rows.
func (t *printer) figureColumns(rows []groupRow) (columns []figureColumn) {
	isCounted := func(r groupRow) bool { return r.hasOffsets() && (r.duplicates.AreCounted() || r.duplicates.Min > 0) }
	isUncounted := func(r groupRow) bool { return !r.duplicates.AreCounted() }
	showsLag := slices.ContainsFunc(rows, isUncounted)
	if !showsLag || !t.plan.From.Lost && slices.ContainsFunc(rows, isCounted) {
		columns = append(columns, figureColumn{"duplicates", groupRow.duplicatesCell})
	}
	if showsLag {
		columns = append(columns, figureColumn{"lag on " + t.clean(t.plan.To.Alias), groupRow.lagCell})
	}
	if showsLag && t.plan.From.Lost {
		columns = append(columns, figureColumn{"as of", groupRow.ageCell})
	}
	isNews := func(r groupRow) bool { return r.maySkip() && (!t.plan.From.Lost || r.skippedCell() != assumedZero) }
	if slices.ContainsFunc(rows, isNews) {
		columns = append(columns, figureColumn{"skipped", groupRow.skippedCell})
	}
	if !t.plan.From.Lost && slices.ContainsFunc(rows, func(r groupRow) bool { return r.hasNoOffsetYet() }) {
		columns = append(columns, figureColumn{"now on " + t.clean(t.plan.To.Alias), groupRow.nowCell})
	}
	return columns
}

func formatChange(now, afterPlan string) string {
	if now == afterPlan {
		return now
	}
	return now + " -> " + afterPlan
}

// writeGroupTable returns the rows that it has shown.
func (t *printer) writeGroupTable(limit int) ([]groupRow, error) {
	if limit == 0 {
		return nil, nil
	}
	rows := t.groupRows()
	if len(rows) == limit+1 { // the row is no longer than the hint
		limit++
	}
	table := term.Table{Indent: tableIndent, MaxRows: t.rowLimit(limit), MoreHint: t.moreHint(), Columns: []term.Column{
		{Title: "group", Shrinkable: true}, {Title: "to set", IsNumeric: true},
	}}
	figures := t.figureColumns(rows)
	for _, column := range figures {
		table.Columns = append(table.Columns, term.Column{Title: column.title, IsNumeric: true})
	}
	for _, row := range rows {
		cells := []string{t.clean(row.group.TargetGroup), row.toSetCell()}
		for _, column := range figures {
			cell := "-"
			if row.hasOffsets() {
				cell = column.cell(row)
			}
			cells = append(cells, cell)
		}
		table.Add(cells...)
	}
	t.Blank()
	if err := table.Render(&t.Buffer, t.Screen); err != nil {
		return nil, err
	}
	if s := &t.plan.Summary; s.ToCommit > 0 && s.AlreadyCorrect > 0 {
		t.Line(term.Spaces(tableIndent) + keptSentence(t.plan))
	}
	return rows[:min(len(rows), table.MaxRows)], nil
}

// moreHint says how to see the rows that a table leaves out.
func (t *printer) moreHint() string {
	if t.opts.Verbose {
		return "(-o json)"
	}
	return "(-v, or -o json for all)"
}

func (t *printer) writeProblemTable(limit int) error {
	var rows []tableRow
	for g, r := range t.plan.Rows() {
		if g.Action != plan.ActionRefused && describeProblems(r) != "" {
			rows = append(rows, tableRow{g, r})
		}
	}
	slices.SortStableFunc(rows, func(a, b tableRow) int { return cmp.Compare(a.rank(), b.rank()) })
	table := term.Table{Indent: tableIndent, MaxRows: limit, MoreHint: t.moreHint(), Columns: []term.Column{
		{Title: "group", Shrinkable: true}, {Title: "topic", Shrinkable: true}, {Title: "part", IsNumeric: true},
		{Title: "now", IsNumeric: true}, {Title: "to", IsNumeric: true}, {Title: "problem"},
	}}
	for _, row := range rows {
		r := row.r
		table.Add(t.clean(row.g.TargetGroup), t.clean(cmp.Or(r.TargetTopic, r.Topic)), strconv.Itoa(int(r.Partition)),
			unlessUnknown(r, "before", formatCommit(r.CurrentCommit)), numberOr(r.TargetOffset, "-"), t.clean(describeProblems(r)))
	}
	t.Blank()
	return table.Render(&t.Buffer, t.Screen)
}
