package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// reportLoop reports the planned topics that are replicated in a loop. Their offsets are still set, because a failover
// may not be able to wait, but no count of duplicates holds for them.
func (d *Draft) reportLoop() {
	if d.sel.Move != nil || d.sel.SourceLost { // cutover has an obstacle for it, and a lost cluster ends it
		return
	}
	var topics []string
	for _, g := range d.groups {
		for _, x := range g.rows {
			if loops.Of(d.flow).RunsIn(x.row.Topic) {
				topics = append(topics, x.row.Topic)
			}
		}
	}
	if len(topics) > 0 {
		d.findings = append(d.findings, d.finding(DescribeLoop(d.flow, topics)))
	}
}

// DescribeLoop says what a loop of these topics means for translated offsets.
func DescribeLoop(f *flow.Flow, topics []string) *plan.Refusal {
	topics = slices.Compact(slices.Sorted(slices.Values(topics)))
	return &plan.Refusal{
		Code:   codes.FailbackReinjects,
		Topics: topics,
		Reason: fmt.Sprintf("%s and %s replicate %s in a loop, so consumers get duplicates without end, from any offset",
			f.Name(), loops.OppositeName(f), abbreviatedList(topics)),
		Fix: "end the loop first; mm2doctor diagnose shows how",
	}
}
