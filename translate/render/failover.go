package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has what a plan and its outcome add if the source is lost: what to stop before the write, and what to start
// after it.

func (t *printer) isFailover() bool {
	return t.plan != nil && (t.plan.From.Lost || t.opts.IsSourceLost)
}

// needsPrecautions reports whether something must be stopped before the write. Without one, that is the first of startSteps.
func (t *printer) needsPrecautions() bool { return t.isFailover() && t.plan.Summary.ToCommit > 0 }

func whatToStop(p *plan.Plan) string {
	text := fmt.Sprintf("MirrorMaker 2 (%s) and %s's applications; keep them stopped", p.Flow, p.From.Alias)
	if hasCaveat(p, plan.CaveatStateAge) {
		text += ". Also stop any mm2doctor follow"
	}
	return text
}

// failoverResultRows returns the height of the result that follows a plan if all goes well.
func failoverResultRows(p *plan.Plan, o Options) int {
	const verdictRows, undoRows = 1, 3
	t := newPrinter(p, o)
	t.writeSteps(startSteps(p, groupsUnreadyByPlan(p)))
	if p.Summary.ToCommit == 0 {
		return verdictRows + t.LineCount()
	}
	return verdictRows + undoRows + t.LineCount()
}

// startSteps says what to start on the target. unready has the groups whose offsets are not as planned.
func startSteps(p *plan.Plan, unready []string) []step {
	if len(unready) == len(p.Groups) {
		return nil
	}
	consumers := "start the consumers on " + p.To.Alias
	if isSelection := len(p.Groups) < p.Scope.TotalGroups; isSelection {
		consumers = "start the consumers of " + formatIDs(readyGroups(p, unready)) + " on " + p.To.Alias
	}
	if r := firstRenamedRow(p); r != nil {
		consumers += fmt.Sprintf(", subscribed to both names of each topic (%s and %s)", r.TargetTopic, r.Topic)
	}
	if mayLackOffsets(p) {
		consumers += ", with auto.offset.reset=earliest"
	}
	if len(unready) > 0 {
		consumers += ". Do not start " + formatIDs(unready) + " yet"
	}
	var steps []step
	if p.Summary.ToCommit == 0 {
		steps = append(steps, step{text: "stop " + whatToStop(p)})
	}
	if slices.ContainsFunc(p.Groups, mayBeOverwritten) {
		steps = append(steps, step{text: "make sure that MirrorMaker 2 is stopped: it can overwrite these offsets"})
	}
	if topics := missingTopics(p); len(topics) > 0 {
		steps = append(steps, step{text: "create on " + p.To.Alias + ", with their partition counts: " + strings.Join(topics, ", ")})
	}
	return append(steps, step{text: consumers}, step{text: "then start the producers"})
}

// missingTopics returns the topics that producers will need, such as "orders (3)". A broker would create them with its default
// number of partitions, and consumers that start before that notice them only minutes later.
func missingTopics(p *plan.Plan) (topics []string) {
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			if c.Kind == plan.CaveatMissingProducerTopics && len(s.Partitions) > 0 {
				topics = append(topics, fmt.Sprintf("%s (%d)", s.Topic, len(s.Partitions)))
			}
		}
	}
	return sorted.Set(topics)
}

func readyGroups(p *plan.Plan, unready []string) (ids []string) {
	for i := range p.Groups {
		if id := p.Groups[i].TargetGroup; !slices.Contains(unready, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// mayLackOffsets reports whether a group may consume a partition in which the plan sets no offset. That is always so if only
// checkpoints say what it consumes.
func mayLackOffsets(p *plan.Plan) bool {
	for _, r := range p.Rows() {
		if r.SourceOrigin == plan.FromCheckpoint && !hasCaveat(p, plan.CaveatStateAge) || r.Action == plan.ActionLeaveUnchanged {
			return true
		}
	}
	return hasCaveat(p, plan.CaveatProducerTopics, plan.CaveatMissingProducerTopics, plan.CaveatUncommittedPartitions)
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
