package term

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/pkg/twwidth"
	"github.com/olekukonko/tablewriter/tw"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// MaxTableRows limits the rows that a table displays. More are unreadable, and tablewriter takes seconds for 100,000 rows.
const MaxTableRows = 50

// Column describes a table column. Title may span several lines.
type Column struct {
	Title      string
	IsNumeric  bool // right-aligned and never truncated
	Shrinkable bool // cells may be shortened in the middle on a narrow terminal
	Optional   bool // dropped on a narrow terminal, before any cell is shortened
}

// Table collects rows and prints them without borders, with two spaces between columns.
type Table struct {
	Columns  []Column
	Indent   int
	MaxRows  int    // 0 means MaxTableRows
	MoreHint string // hint printed after "… N more" if rows were omitted, such as "(-o csv)"

	rows    [][]string
	omitted int
}

// Add appends a row of already sanitised cells. Rows beyond MaxRows are only counted.
func (t *Table) Add(cells ...string) {
	if len(t.rows) >= cmp.Or(t.MaxRows, MaxTableRows) {
		t.omitted++
		return
	}
	t.rows = append(t.rows, cells)
}

func (t *Table) Len() int { return len(t.rows) + t.omitted }

// Render writes the table to w, or nothing if it is empty. It fails on a write error or a row with the wrong number of cells.
func (t *Table) Render(w io.Writer, s Screen) error {
	if len(t.rows) == 0 {
		return nil
	}
	for i, row := range t.rows {
		if len(row) != len(t.Columns) {
			return fmt.Errorf("table row %d has %d cells for %d columns", i, len(row), len(t.Columns))
		}
	}
	shown := t.WithinWidth(s.MaxTableWidth)
	var b strings.Builder
	if err := shown.draw(&b, shown.shortenCellsToFit(s)); err != nil {
		return err
	}
	if t.omitted > 0 {
		fmt.Fprintf(&b, "\n%s %d more %s", s.Ellipsis(), t.omitted, t.MoreHint)
	}
	for line := range strings.Lines(b.String()) {
		line = strings.TrimRight(line, " \n")
		if line == "" {
			continue
		}
		if _, err := fmt.Fprintf(w, "%s%s\n", Spaces(t.Indent), line); err != nil {
			return err
		}
	}
	return nil
}

func (t *Table) draw(b *strings.Builder, rows [][]string) error {
	// tablewriter derives character widths from the locale by default, which would make the output machine-dependent.
	twwidth.SetCondition(widths)
	align := make([]tw.Align, len(t.Columns))
	titles := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		align[i], titles[i] = tw.AlignLeft, c.Title
		if c.IsNumeric {
			align[i] = tw.AlignRight
		}
	}
	table := tablewriter.NewTable(b,
		tablewriter.WithRendition(tw.Rendition{
			Borders:  tw.BorderNone,
			Settings: tw.Settings{Separators: tw.SeparatorsNone, Lines: tw.LinesNone},
		}),
		tablewriter.WithHeaderAutoFormat(tw.Off),
		tablewriter.WithRowAutoFormat(tw.Off),
		tablewriter.WithHeaderAutoWrap(tw.WrapNone),
		tablewriter.WithRowAutoWrap(tw.WrapNone),
		tablewriter.WithTrimSpace(tw.Off),
		tablewriter.WithPadding(tw.Padding{Left: "", Right: "  ", Overwrite: true}),
		tablewriter.WithAlignment(align),
	)
	table.Header(titles)
	if err := table.Bulk(rows); err != nil {
		return err
	}
	return table.Render()
}

// WithinWidth returns a copy of the table with optional columns dropped, from the right, until it fits. 0 is no limit.
func (t *Table) WithinWidth(width int) *Table {
	out := *t
	for i := len(t.Columns) - 1; i >= 0 && width > 0; i-- {
		if _, total := out.widths(); total <= width {
			break
		}
		if !t.Columns[i].Optional {
			continue
		}
		out.Columns = without(out.Columns, i)
		rows := lists.Map(out.rows, func(row []string) []string { return without(row, i) })
		out.rows = rows
	}
	return &out
}

func without[T any](list []T, i int) []T {
	return append(append(make([]T, 0, len(list)-1), list[:i]...), list[i+1:]...)
}

func (t *Table) widths() (width []int, total int) {
	width = make([]int, len(t.Columns))
	total = t.Indent + 2*(len(t.Columns)-1)
	for i, c := range t.Columns {
		for l := range strings.Lines(c.Title) {
			width[i] = max(width[i], DisplayWidth(strings.TrimRight(l, "\n")))
		}
		for _, row := range t.rows {
			width[i] = max(width[i], DisplayWidth(row[i]))
		}
		total += width[i]
	}
	return width, total
}

// shortenCellsToFit returns the rows with cells shortened so that the table fits the screen. The widest shrinkable column loses characters first, but
// keeps at least 12.
func (t *Table) shortenCellsToFit(s Screen) [][]string {
	if s.MaxTableWidth <= 0 {
		return t.rows
	}
	width, total := t.widths()
	const least = 12
	for total > s.MaxTableWidth {
		widest := -1
		for i, c := range t.Columns {
			if c.Shrinkable && width[i] > least && (widest < 0 || width[i] > width[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		width[widest]--
		total--
	}
	out := make([][]string, len(t.rows))
	for r, row := range t.rows {
		out[r] = append([]string(nil), row...)
		for i, c := range t.Columns {
			if c.Shrinkable {
				out[r][i] = s.TruncateMiddle(row[i], width[i])
			}
		}
	}
	return out
}
