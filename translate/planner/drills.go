package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// reportGroupsAway names the selected groups that run away from their assigned home.
func (p *drafter) reportGroupsAway() {
	if !residence.HasAssignments(p.flow) {
		return
	}
	ids := slices.Clone(p.exclusions[excludedAsResident])
	for _, g := range p.draft.groups {
		ids = append(ids, g.group.Group)
	}
	if away := DescribeGroupsAway(p.flow, ids); away != nil {
		p.draft.caveats = append(p.draft.caveats, *away)
	}
}

// DescribeGroupsAway returns a caveat on those of the groups that run away from their assigned home, or nil if none does.
func DescribeGroupsAway(f *flow.Flow, ids []string) *plan.Caveat {
	ids = slices.DeleteFunc(slices.Sorted(slices.Values(ids)), func(id string) bool { return !residence.Of(f, id).IsAway() })
	if len(ids) == 0 {
		return nil
	}
	r := residence.Of(f, ids[0])
	text := fmt.Sprintf("group %s: %s. With a drill's offsets, it would skip records at home. If it has moved, %s",
		ids[0], r.Describe(f), r.HowToAssign())
	if len(ids) > 1 {
		text += ". Also away from home: " + abbreviatedList(ids[1:])
	}
	return &plan.Caveat{Kind: plan.CaveatGroupsAway, Message: text, Subjects: groupSubjects(ids)}
}

// withHomeFirst takes advice to stop or rewind a group on the cluster that is written. If the group may belong there, the
// result says so first. A wave is the operator's word that its groups have yet to arrive.
func (in *inputs) withHomeFirst(g *groupDraft, advice string) string {
	if in.sel.Move != nil || g.group.TargetGroup != g.group.Group {
		return advice
	}
	r, written := residence.Of(in.flow, g.group.Group), residence.OnTarget
	if in.sel.Reverse {
		written = residence.OnSource
	}
	switch {
	case r.Assigned == residence.Assignment{Home: written, By: residence.History} && !r.IsAway():
		return fmt.Sprintf("Leave the group as it is: %s. If it does not run there, %s", r.Describe(in.flow), r.HowToAssign())
	case r.Assigned.Home.Includes(written):
		return fmt.Sprintf("Leave the group as it is: %s. Only if you mean to replace its progress there: %s", r.Describe(in.flow), advice)
	case !in.sel.Reverse && r.MayBelongOnTarget():
		return fmt.Sprintf("The group may have moved to %s, so first %s. Go on only if that is %s. %s",
			in.to.Alias, r.HowToAssign(), in.from.Alias, advice)
	}
	return advice
}
