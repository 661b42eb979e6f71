package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// assumedOffsets are the target offsets that rest on the same assumptions.
type assumedOffsets struct {
	first *finding.PartitionResult
	count int
}

func groupAssumedOffsets(rows []finding.PartitionResult) (groups []assumedOffsets) {
	for n := range rows {
		row := &rows[n]
		if row.Resume == nil || row.Resume.Assumptions == 0 {
			continue
		}
		i := slices.IndexFunc(groups, func(g assumedOffsets) bool { return g.first.Resume.Assumptions == row.Resume.Assumptions })
		if i < 0 {
			i, groups = len(groups), append(groups, assumedOffsets{first: row})
		}
		groups[i].count++
	}
	return groups
}

// printAssumedOffsets says which target offsets are only assumed to skip nothing, and on what condition.
func (p *printer) printAssumedOffsets() {
	const head = "assumed: "
	label := p.Screen.RenderSymbol(term.SymbolUnknown) + " " + p.Screen.ApplyStyle(term.StyleUnknown, head)
	for i, g := range groupAssumedOffsets(p.report.Partitions) {
		if i == 0 {
			p.Blank()
		}
		where := fmt.Sprintf("group %s, %s-%d", p.clean(g.first.Group), p.clean(g.first.TargetTopic), g.first.Partition)
		if g.count > 1 {
			where += fmt.Sprintf(" and %s more", finding.FormatCount(g.count-1))
		}
		condition := strings.Join(g.first.Resume.Assumptions.Descriptions(), ", and ")
		p.HangingIndent(label, p.Screen.SymbolWidth()+1+len(head), where+": the target offset skips nothing if "+condition)
	}
}
