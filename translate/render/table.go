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
	tab := term.Table{Indent: 2, MoreHint: "(-o csv)", Columns: []term.Column{{Title: "group", Shrinkable: true}, {Title: "topic", Shrinkable: true}, {Title: "part", IsNumeric: true},
		{Title: "from", IsNumeric: true}, {Title: "to", IsNumeric: true}, {Title: "now", IsNumeric: true}, {Title: "method"}, {Title: "duplicates", IsNumeric: true}, {Title: "skipped", IsNumeric: true}, {Title: "action"},
		{Title: "MM2 offset", IsNumeric: true}, {Title: "evidence"}, {Title: "details"}}}
	would := ""
	for _, e := range rows {
		r := e.r
		cells := []string{t.clean(e.g.TargetGroup), t.clean(cmp.Or(r.TargetTopic, r.Topic)), strconv.Itoa(int(r.Partition)), formatCommit(r.SourceCommit), numberOrDash(r.TargetOffset), unlessUnknown(r, "before", formatCommit(r.CurrentCommit)), t.clean(formatBasis(r)), "-", "-", t.clean(formatAction(r))}
		if r.TargetOffset != nil || r.RefusedOffset != nil {
			cells[7], cells[8] = FormatRange(r.Duplicates, r.MaxDuplicates), FormatRange(r.SkippedRange())
		}
		if r.RefusedOffset != nil {
			cells[4] = "(" + numberOrDash(r.RefusedOffset) + ")"
			would = "; in parentheses: the offset that was refused"
		}
		cells = append(cells, unlessUnknown(r, "mm2Expected", numberOrNone(r.MM2Offset)), t.clean(cmp.Or(string(r.Level), "-")), t.clean(strings.Join(nonEmpty(r.Reason, r.ClampNote, r.Evidence, formatAssumed(r), r.NoMM2OffsetReason), "; ")))
		tab.Add(cells...)
	}
	t.blank()
	t.writeWrapped("", 0, fmt.Sprintf("Partitions (names and offsets on %s; from: the committed offset on %s, now: the committed offset on %s%s):", t.plan.To.Alias, t.plan.From.Alias, t.plan.To.Alias, would))
	return tab.Render(&t.buf, t.screen)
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

func numberOrNone(n *int64) string {
	if n == nil {
		return "none"
	}
	return strconv.FormatInt(*n, 10)
}

func formatCommit(c *plan.CommittedOffset) string {
	if c == nil {
		return "none"
	}
	return strconv.FormatInt(c.Offset, 10)
}

func numberOrDash(n *int64) string {
	if n == nil {
		return "-"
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
	switch {
	case r.Action == plan.ActionRefused:
		out += " " + r.RefusalCode.String()
	case r.Action == plan.ActionLeaveUnchanged:
	case r.ClampNote != "" && r.DeletedOnTarget > 0:
		out += fmt.Sprintf(", %s%d deleted", upToPrefix(r), r.DeletedOnTarget)
	case r.ClampNote != "":
		out += ", " + r.ClampNote
	}
	if r.Unreplicated > 0 {
		out += fmt.Sprintf(", %d unreplicated", r.Unreplicated)
	}
	if r.SourceOffsetAgeMs > 0 && r.SourceOrigin != "committed" {
		out += fmt.Sprintf(", from %s (%s old)", labelOf(r.SourceOrigin), finding.FormatAge(r.SourceOffsetAgeMs))
	}
	return out
}
