package render

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has what a plan and its outcome add if the source is lost: what to stop before the write, and what to start
// after it.

func (t *printer) isFailover() bool {
	return t.plan != nil && (t.plan.From.Lost || t.opts.IsSourceLost)
}

func (t *printer) writePrecautions() {
	p := t.plan
	if !t.isFailover() || p.Summary.ToCommit+p.Summary.AlreadyCorrect == 0 {
		return
	}
	text := fmt.Sprintf("MirrorMaker 2 for %s and the applications on %s; keep them stopped", p.Flow, p.From.Alias)
	if hasCaveat(p, plan.CaveatStateAge) {
		text += ". Also stop any mm2doctor follow"
	}
	t.label("Stop first", term.StyleWarning, text)
}

// startSteps says what to start on the target. unready has the groups whose offsets are not as planned.
func startSteps(p *plan.Plan, unready []string) []step {
	if len(unready) == len(p.Groups) {
		return nil
	}
	consumers := "start the consumers on " + p.To.Alias
	if r := firstRenamedRow(p); r != nil {
		consumers += fmt.Sprintf(", subscribed to both names of each topic (%s and %s)", r.TargetTopic, r.Topic)
	}
	if hasCaveat(p, plan.CaveatProducerTopics, plan.CaveatMissingProducerTopics, plan.CaveatUncommittedPartitions, plan.CaveatTopicsWithoutOffsets) {
		consumers += ", with auto.offset.reset=earliest"
	}
	if len(unready) > 0 {
		consumers += ". Do not start " + formatIDs(unready) + " yet"
	}
	steps := []step{{text: consumers}, {text: "then start the producers"}}
	if slices.ContainsFunc(p.Groups, mayBeOverwritten) {
		steps = slices.Insert(steps, 0, step{text: "make sure that MirrorMaker 2 is stopped: it can overwrite these offsets"})
	}
	return steps
}

func mayBeOverwritten(g plan.Group) bool {
	return g.Action != plan.ActionRefused && g.Persistence.MayBeOverwritten()
}

func firstRenamedRow(p *plan.Plan) *plan.Row {
	for _, r := range p.Rows() {
		if r.HasAcceptedOffset() && r.TargetTopic != r.Topic {
			return r
		}
	}
	return nil
}

func hasCaveat(p *plan.Plan, kinds ...plan.CaveatKind) bool {
	return slices.ContainsFunc(p.Caveats, func(c plan.Caveat) bool { return slices.Contains(kinds, c.Kind) })
}

// groupsUnreadyByPlan returns the groups for which the plan lacks an offset in some partition.
func groupsUnreadyByPlan(p *plan.Plan) (ids []string) {
	for i := range p.Groups {
		g := &p.Groups[i]
		isRefused := func(r plan.Row) bool { return r.Action == plan.ActionRefused }
		if g.Action == plan.ActionRefused || slices.ContainsFunc(g.Rows, isRefused) {
			ids = append(ids, g.TargetGroup)
		}
	}
	return ids
}

// groupsUnreadyAfterWrite returns the groups of which an offset was refused, or is not known to be written.
func groupsUnreadyAfterWrite(out *apply.Outcome) (ids []string) {
	ready := []apply.State{apply.StateWritten, apply.StateAlreadyCorrect, apply.StateUntouched}
	for _, g := range out.Groups {
		if !slices.Contains(ready, g.State) {
			ids = append(ids, g.TargetGroup)
		}
	}
	return ids
}
