package operations

import (
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// judgeShortfalls makes an outcome partial if a group would lack its offsets, a topic, or lost records that the source still
// has: "done" means that the groups can start. A drill moves no production.
func (e *Executor) judgeShortfalls(p *plan.Plan, out *apply.Outcome) {
	if out == nil || out.Result == apply.ResultRefused || e.IsDrill {
		return
	}
	out.Shortfalls = p.UnsetGroups.Ignoring(e.Ignored, p.MoveDirection())
	if !e.SourceLost { // otherwise there are no topics or records to wait for
		for _, g := range out.Groups {
			out.Shortfalls = append(out.Shortfalls, g.Shortfalls.Ignoring(e.Ignored, p.MoveDirection())...)
		}
	}
	if len(out.Shortfalls.Open()) > 0 {
		out.HasOnlyShortfalls = out.Result == apply.ResultDone
		out.Result, out.Partial = apply.ResultPartial, true
	}
}
