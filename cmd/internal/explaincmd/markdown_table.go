package explaincmd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

const (
	columnGap = 2
	// minWrappedColumn is the least width at which a column of sentences is still easy to read.
	minWrappedColumn = 40
)

// addTable keeps the columns if they fit the screen with only the last one wrapped. Otherwise each row becomes a paragraph.
func (c *converter) addTable(table ast.Node, indent int) {
	var rows [][]string // the first has the titles
	for row := table.FirstChild(); row != nil; row = row.NextSibling() {
		var cells []string
		for cell := row.FirstChild(); cell != nil; cell = cell.NextSibling() {
			cells = append(cells, strings.TrimSpace(c.inlineText(cell)))
		}
		rows = append(rows, cells)
	}
	widths := make([]int, len(rows[0]))
	for _, cells := range rows {
		for i, cell := range cells {
			widths[i] = max(widths[i], term.DisplayWidth(cell))
		}
	}
	last := len(widths) - 1
	needed := indent + min(widths[last], minWrappedColumn)
	for _, width := range widths[:last] {
		needed += width + columnGap
	}
	if needed <= c.screen.TextWidth() {
		c.addColumns(rows, widths, indent)
		return
	}
	subject := ""
	for _, cells := range rows[1:] {
		subject = cmp.Or(cells[0], subject) // an empty first cell continues the row above
		cells[0] = subject
		c.addRowAsParagraph(rows[0], cells, indent)
	}
}

func (c *converter) addColumns(rows [][]string, widths []int, indent int) {
	var lines []string
	last := len(widths) - 1
	for n, cells := range rows {
		head := term.Spaces(indent)
		for i, cell := range cells[:last] {
			head += term.PadRight(cell, widths[i]+columnGap)
		}
		row := wrap(c.screen, head, cells[last])
		if n == 0 {
			row = c.bold(slices.DeleteFunc(row, func(line string) bool { return line == "" }))
		}
		lines = append(lines, row...)
	}
	c.add(lines...)
}

// addRowAsParagraph puts the first cell on a line of its own, and each other cell below it, behind its column's title.
func (c *converter) addRowAsParagraph(titles, cells []string, indent int) {
	lines := c.bold(wrap(c.screen, term.Spaces(indent), cells[0]))
	for i := 1; i < len(cells); i++ {
		text := cells[i]
		if text == "" {
			continue
		}
		if titles[i] != "" {
			text = titles[i] + ": " + text
		}
		wrapped := wrap(c.screen, term.Spaces(indent+4), text)
		wrapped[0] = wrapped[0][2:] // further lines hang, so that each cell's start stands out
		lines = append(lines, wrapped...)
	}
	c.add(lines...)
}
