package render

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

type tableRow struct {
	g *plan.Group
	r *plan.Row
}

// rank returns the sort key of a row in the partition table. The worst problems have the lowest rank.
func (t tableRow) rank() int {
	switch {
	case t.r.Action == plan.ActionRefused:
		return 0
	case t.r.Skipped > 0:
		return 1
	case t.r.Action == plan.ActionLeaveUnchanged:
		return 2
	case t.r.DeletedOnTarget > 0 || t.r.Unreplicated > 0:
		return 3
	case t.r.MaxDuplicates > 0:
		return 4
	case t.r.Action == plan.ActionCommit:
		return 5
	}
	return 6
}

func (t *printer) writePartitionTable() error {
	var rows []tableRow
	for g, r := range t.plan.Rows() {
		rows = append(rows, tableRow{g, r})
	}
	if len(rows) == 0 {
		return nil
	}
	slices.SortStableFunc(rows, func(a, b tableRow) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.r.MaxDuplicates, a.r.MaxDuplicates))
	})
	table := term.Table{Indent: 2, MoreHint: "(-o csv)"}
	for _, column := range partitionColumns {
		table.Columns = append(table.Columns, column.Column)
	}
	from := "the committed offset on "
	if t.plan.From.Lost {
		from = "the last known offset on "
	}
	legend := fmt.Sprintf("names and offsets on %[1]s; from: %[2]s, now: the committed offset on %[1]s", t.plan.To.Alias, from+t.plan.From.Alias)
	if slices.ContainsFunc(rows, func(row tableRow) bool { return row.r.RefusedOffset != nil }) {
		legend += "; in parentheses: the offset that was refused"
	}
	for _, row := range rows {
		cells := make([]string, len(partitionColumns))
		for i, column := range partitionColumns {
			cells[i] = t.clean(column.cell(row.g, row.r))
		}
		table.Add(cells...)
	}
	t.Blank()
	t.writeWrapped("", 0, "Partitions ("+legend+"):")
	return table.Render(&t.Buffer, t.Screen)
}

// partitionColumns are the columns of the table of translate -v, from left to right.
var partitionColumns = []struct {
	term.Column
	cell func(*plan.Group, *plan.Row) string
}{
	{term.Column{Title: "group", Shrinkable: true}, func(g *plan.Group, _ *plan.Row) string {
		return g.TargetGroup
	}},
	{term.Column{Title: "topic", Shrinkable: true}, func(_ *plan.Group, r *plan.Row) string {
		return cmp.Or(r.TargetTopic, r.Topic)
	}},
	{term.Column{Title: "part", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		return strconv.Itoa(int(r.Partition))
	}},
	{term.Column{Title: "from", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		return formatCommit(r.SourceCommit)
	}},
	{term.Column{Title: "to", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		if r.RefusedOffset != nil {
			return "(" + numberOr(r.RefusedOffset, "-") + ")"
		}
		return numberOr(r.TargetOffset, "-")
	}},
	{term.Column{Title: "now", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		return unlessUnknown(r, "before", formatCommit(r.CurrentCommit))
	}},
	{term.Column{Title: "method"}, func(_ *plan.Group, r *plan.Row) string {
		return formatBasis(r)
	}},
	{term.Column{Title: "duplicates", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		return ifTranslated(r, FormatRange(r.Duplicates, r.MaxDuplicates))
	}},
	{term.Column{Title: "skipped", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		if r.IsSkippedUnknown() {
			return "?"
		}
		return ifTranslated(r, FormatRange(r.SkippedRange()))
	}},
	{term.Column{Title: "action"}, func(_ *plan.Group, r *plan.Row) string {
		return formatAction(r)
	}},
	{term.Column{Title: "MM2 offset", IsNumeric: true}, func(_ *plan.Group, r *plan.Row) string {
		return unlessUnknown(r, "mm2Expected", numberOr(r.MM2Offset, "none"))
	}},
	{term.Column{Title: "evidence"}, func(_ *plan.Group, r *plan.Row) string {
		return cmp.Or(string(r.Level), "-")
	}},
	{term.Column{Title: "details"}, func(_ *plan.Group, r *plan.Row) string {
		return strings.Join(nonEmpty(r.Reason, r.ClampNote, r.Evidence, formatAssumed(r), r.NoMM2OffsetReason), "; ")
	}},
}

// ifTranslated returns cost, a formatted count of duplicates or skipped records, or "-" if the row has no offset. A 0
// would wrongly suggest that there are none.
func ifTranslated(r *plan.Row, cost string) string {
	if r.TargetOffset == nil && r.RefusedOffset == nil {
		return "-"
	}
	return cost
}

func nonEmpty(parts ...string) []string {
	return slices.DeleteFunc(parts, func(x string) bool { return x == "" })
}

// unlessUnknown returns value, or "?" if r.Unknown lists the field named key.
func unlessUnknown(r *plan.Row, key, value string) string {
	if r.Unknown[key] != "" {
		return "?"
	}
	return value
}

func formatCommit(c *plan.CommittedOffset) string {
	if c == nil {
		return "none"
	}
	return strconv.FormatInt(c.Offset, 10)
}

func numberOr(n *int64, absent string) string {
	if n == nil {
		return absent
	}
	return strconv.FormatInt(*n, 10)
}

func formatBasis(r *plan.Row) string {
	switch {
	case r.Basis == "":
		return "-"
	case r.Verdict == "" || string(r.Verdict) == string(r.Basis):
		return r.Basis.Label()
	}
	return fmt.Sprintf("%s, %s", r.Basis.Label(), labelOf(r.Verdict))
}

func formatAction(r *plan.Row) string {
	out := labelOf(r.Action)
	if r.Action == plan.ActionAlreadyCorrect {
		out = keptLabelOfRow(r)
	}
	switch {
	case r.Action == plan.ActionRefused:
		out += " " + r.RefusalCode.String()
	case r.Action == plan.ActionLeaveUnchanged:
	case r.ClampNote != "" && r.DeletedOnTarget > 0:
		out += fmt.Sprintf(", %s%s deleted", upToPrefix(r), finding.FormatCount(r.DeletedOnTarget))
	case r.ClampNote != "":
		out += ", " + r.ClampNote
	}
	if r.Unreplicated > 0 {
		out += fmt.Sprintf(", %s unreplicated", finding.FormatCount(r.Unreplicated))
	}
	if r.SourceOffsetAgeMs > 0 && r.SourceOrigin != "committed" {
		out += fmt.Sprintf(", from %s (%s old)", labelOf(r.SourceOrigin), finding.FormatAge(r.SourceOffsetAgeMs))
	}
	return out
}
