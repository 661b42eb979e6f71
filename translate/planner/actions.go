package planner

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// decideActions sets the action of each group from its problems, and from those of the plan and of its partitions.
func (d *Draft) decideActions() {
	for _, g := range d.groups {
		d.decideGroupAction(g)
	}
	d.omitUnsetOptionalGroups()
	if d.sel.Options.AllOrNothing {
		d.refuseAllIfAnyIsRefused()
	}
}

// decideGroupAction refuses each of a group's rows (its offsets, one per partition) that has a problem, and then sets
// the action of the group. A group without any accepted row takes the refusal of its first refused row, unless
// partitions are refused individually.
func (d *Draft) decideGroupAction(g *groupDraft) {
	var firstOfRows *statement
	for _, x := range g.rows {
		if x.problem != nil {
			x.refusal = &statement{x.problem.class(), d.describeRow(x)} // while the row still has its offset
			x.refuse(x.refusal.code, x.refusal.reason)
			firstOfRows = cmp.Or(firstOfRows, x.refusal)
		}
	}

	switch refusal := d.refusalOfGroup(g); {
	case refusal != nil:
		g.refuse(*refusal, refusedWithGroup)
	case g.hasRowWith(plan.ActionCommit):
		g.group.Action = plan.ActionCommit
	case g.hasRowWith(plan.ActionAlreadyCorrect):
		g.group.Action = plan.ActionAlreadyCorrect
	case firstOfRows != nil && !d.sel.RefusePerPartition:
		g.refuse(*firstOfRows, refusedWithGroup)
	default:
		g.group.Action = plan.ActionLeaveUnchanged
	}
}

// refusalOfGroup returns the first reason to commit none of a group's offsets, or nil.
func (d *Draft) refusalOfGroup(g *groupDraft) *statement {
	if problems := slices.Concat(d.problems, g.problems); len(problems) > 0 {
		return new(d.state(problems[0]))
	}
	// Offsets given with --position and no group are never committed, so one refusal need not affect the others.
	if g.isUnnamed {
		return nil
	}
	for _, x := range g.rows {
		if x.problem != nil && (g.isShare || d.refusesGroup(x.problem)) {
			return x.refusal
		}
	}
	return nil
}

func (g *groupDraft) hasRowWith(action plan.Action) bool {
	return slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return x.row.Action == action })
}

// refuse refuses a group. Its accepted partitions are refused too, with the short rowReason.
func (g *groupDraft) refuse(s statement, rowReason string) {
	g.group.Action, g.group.RefusalCode = plan.ActionRefused, s.code
	g.group.Reason, g.group.Fix = s.reason, s.fix.text
	for _, x := range g.rows {
		if x.row.HasAcceptedOffset() {
			x.refuse(s.code, rowReason)
		}
	}
}

// refuse marks a row as refused, and moves its offset to RefusedOffset, where it can be shown but is not committed. An
// offset that was translated for the wrong cluster or direction is discarded.
func (x *rowDraft) refuse(code finding.Code, reason string) {
	r := x.row
	r.Action = plan.ActionRefused
	r.RefusalCode = code
	r.Reason = reason
	r.RefusedOffset, r.TargetOffset = r.TargetOffset, nil
	if isOffsetMeaningless := code == codes.WrongCluster || code == codes.WrongDirection; isOffsetMeaningless {
		r.RefusedOffset = nil
	}
}

// otherGroupRefused is the problem of all other groups if one group or partition is refused under --all-or-nothing.
type otherGroupRefused struct {
	group  string
	code   finding.Code
	reason string
}

// refuseAllIfAnyIsRefused implements --all-or-nothing: it refuses the remaining groups, citing the first refusal.
func (d *Draft) refuseAllIfAnyIsRefused() {
	first := d.firstRefused()
	if first == nil {
		return
	}
	for _, g := range d.groups {
		if g.group.Action != plan.ActionRefused {
			g.refuse(d.state(first), refusedWithOtherGroup)
		}
	}
}

// firstRefused returns an otherGroupRefused for the first refused partition or group, or nil if nothing is refused.
func (d *Draft) firstRefused() problem {
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.row.Action == plan.ActionRefused {
				return otherGroupRefused{g.group.Group, x.row.RefusalCode, x.row.Reason}
			}
		}
		if g.group.Action == plan.ActionRefused {
			return otherGroupRefused{g.group.Group, g.group.RefusalCode, g.group.Reason}
		}
	}
	return nil
}
