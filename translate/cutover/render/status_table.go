package render

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// rowKey is what the groups in one row of the status table have in common.
type rowKey struct{ flow, state, wave, group string }

func rowPerGroup(g history.GroupStatus) rowKey { return rowKey{g.Flow, labelOf(g), g.Wave, g.Group} }

func rowPerWave(g history.GroupStatus) rowKey {
	return rowKey{flow: g.Flow, state: labelOf(g), wave: g.Wave}
}

func rowPerState(g history.GroupStatus) rowKey { return rowKey{flow: g.Flow, state: labelOf(g)} }

// statusRows returns the groups of each row, in the order of their first ones.
func statusRows(groups []history.GroupStatus, keyOf func(history.GroupStatus) rowKey) (rows [][]history.GroupStatus) {
	index := map[rowKey]int{}
	for _, g := range groups {
		key := keyOf(g)
		if _, exists := index[key]; !exists {
			index[key] = len(rows)
			rows = append(rows, nil)
		}
		rows[index[key]] = append(rows[index[key]], g)
	}
	return rows
}

func statusTable(rows [][]history.GroupStatus, isLive bool, screen term.Screen) *term.Table {
	table := &term.Table{MoreHint: "(-o json)", Columns: []term.Column{
		{Title: "wave"},
		{Title: "group", Shrinkable: true},
		{Title: "state"},
		{Title: "since", Optional: true},
	}}
	if isLive {
		table.Columns = append(table.Columns,
			term.Column{
				Title:     "members\non source",
				IsNumeric: true,
			}, term.Column{Title: "members\non target", IsNumeric: true})
	}
	for _, groups := range rows {
		table.Add(statusCells(groups, screen)[:len(table.Columns)]...)
	}
	return table.WithinWidth(screen.TextWidth())
}

func statusCells(groups []history.GroupStatus, screen term.Screen) []string {
	var waves []string
	var times []time.Time
	var onSource, onTarget []*int
	for _, g := range groups {
		waves = append(waves, g.Wave)
		times = append(times, g.Since)
		onSource = append(onSource, g.SourceMembers)
		onTarget = append(onTarget, g.TargetMembers)
	}
	wave, name, since := cmp.Or(waves[0], "-"), screen.Sanitize(groups[0].Group), "-"
	if len(slices.Compact(waves)) > 1 {
		wave = "(several)"
	}
	if len(groups) > 1 {
		name = fmt.Sprintf("%s groups (-v)", finding.FormatCount(len(groups)))
	}
	if last := slices.MaxFunc(times, time.Time.Compare); !last.IsZero() {
		since = last.UTC().Format("2006-01-02 15:04Z")
	}
	return []string{wave, name, labelOf(groups[0]), since, formatMembers(onSource), formatMembers(onTarget)}
}

func formatMembers(counts []*int) string {
	sum := 0
	for _, n := range counts {
		if n == nil {
			return "?"
		}
		sum += *n
	}
	return finding.FormatCount(sum)
}
