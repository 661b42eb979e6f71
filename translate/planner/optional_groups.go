package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// An optional group is one that an ignore entry without rules covers. It passes the same guards as any other group. What
// they refuse is taken out of the plan afterwards, so that it is named but neither written nor counted.

// isOptional reports whether the plan can do without a group. A move names all its groups, so there the caller knows which
// of them the operator has named.
func (in *inputs) isOptional(group string) bool {
	sel := &in.sel
	isAskedFor := len(sel.Groups) > 0 && sel.Move == nil || sel.givesOffsets() || sel.GroupMap[group] != ""
	return !isAskedFor && sel.Optional.Has(in.direction(), group)
}

// isIgnored reports whether the operator accepts a shortfall.
func (in *inputs) isIgnored(s plan.Shortfall) bool {
	return in.isOptional(s.Group) || in.sel.Ignored.Covers(in.direction(), s)
}

// omitUnplannedOptionalGroups records the optional groups of a move that have no offset to translate.
func (p *drafter) omitUnplannedOptionalGroups() {
	isPlanned := lists.SetOf(p.draft.groups, func(g *groupDraft) string { return g.group.Group })
	for _, id := range p.sel.Groups {
		if !isPlanned[id] && p.isOptional(id) {
			p.draft.omitted = append(p.draft.omitted, plan.Group{Group: id, RefusalCode: codes.Untranslatable})
		}
	}
}

// omitUnsetOptionalGroups takes out the offsets of optional groups that are refused, or that would not last.
func (d *Draft) omitUnsetOptionalGroups() {
	for _, g := range d.groups {
		g.group.IsOptional = d.isOptional(g.group.Group)
	}
	isPlanRefused := len(d.problems) > 0
	if isPlanRefused || !slices.ContainsFunc(d.groups, func(g *groupDraft) bool { return g.group.IsOptional }) {
		return
	}

	mustStopSync := slices.ContainsFunc(d.groups, func(g *groupDraft) bool {
		return !g.group.IsOptional && d.forecastOverwrite(g).MayBeOverwritten()
	})
	var kept []*groupDraft
	for _, g := range d.groups {
		if g.group.IsOptional {
			if code := d.codeAgainstGroup(g, mustStopSync); code != 0 {
				d.omit(g, g.rows, code)
				continue
			}
			d.omitRefusedRows(g)
		}
		kept = append(kept, g)
	}
	d.groups, d.scope.Groups = kept, len(kept)
}

// codeAgainstGroup returns why an optional group gets none of its offsets, or 0. mustStopSync is set if another group needs
// group offset sync to be stopped, which then protects this one too.
func (d *Draft) codeAgainstGroup(g *groupDraft, mustStopSync bool) finding.Code {
	refused, hasRefusedRow := lists.Find(g.rows, (*rowDraft).isRefused)
	takesWholeGroups := d.sel.Move != nil || d.sel.Options.AllOrNothing
	switch forecast := d.forecastOverwrite(g); {
	case g.group.Action == plan.ActionRefused:
		return g.group.RefusalCode
	case hasRefusedRow && takesWholeGroups:
		return refused.row.RefusalCode
	case len(g.rows) == 0:
		return codes.Untranslatable
	case forecast.Skips != nil, forecast.MayBeOverwritten() && !mustStopSync:
		return codes.WillBeOverwritten
	}
	return 0
}

func (d *Draft) omitRefusedRows(g *groupDraft) {
	if refused := lists.Filter(g.rows, (*rowDraft).isRefused); len(refused) > 0 {
		d.omit(g, refused, refused[0].row.RefusalCode)
		g.rows = slices.DeleteFunc(g.rows, (*rowDraft).isRefused)
	}
}

func (x *rowDraft) isRefused() bool { return x.row.Action == plan.ActionRefused }

// omit records rows that leave the plan, with the code that explains it.
func (d *Draft) omit(g *groupDraft, rows []*rowDraft, code finding.Code) {
	for _, x := range rows { // the state file keeps their offsets, and the risks are only reported for rows in the plan
		x.doubtSkipped("the group was ignored, so its offsets were not checked for skipped records")
	}
	omitted := g.group
	omitted.RefusalCode, omitted.Rows = code, lists.Map(rows, func(x *rowDraft) plan.Row { return *x.row })
	d.omitted = append(d.omitted, omitted)
}

// reportOmittedGroups names the optional groups that lack offsets in the plan.
func (d *Draft) reportOmittedGroups() {
	if len(d.omitted) > 0 {
		d.addCaveat(omittedGroupsCaveat(d.omitted))
	}
}
