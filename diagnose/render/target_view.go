package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// rowOnTarget is the row of the groups with one finding.TargetState.
type rowOnTarget struct {
	state        finding.TargetState
	mark         pageState
	outcome, why string
}

const someOffsets = "some offsets"

// rowsOnTarget has the worst first. No row has the mark of success: without the source, no offset is confirmed.
var rowsOnTarget = []rowOnTarget{
	{finding.TargetHasNothing, stateBroken, "nothing", "no checkpoint was written"},
	{finding.TargetHasOnlyCheckpoints, stateBroken, "only checkpoints", "they were not committed"},
	{finding.TargetHasSomeOffsets, stateBroken, someOffsets, "some partitions have none"},
	{finding.TargetIsUnknown, stateUnknown, "unknown", "it could not be read"},
	{finding.TargetWasChanged, stateDegraded, "offsets", "not MirrorMaker 2's; maybe translate's"},
	{finding.TargetLacksCheckpoints, stateDegraded, "offsets", "some have no checkpoint"},
	{finding.TargetTrailsCheckpoints, stateNeutral, "offsets", "below their checkpoints"},
	{finding.TargetIsAtCheckpoints, stateNeutral, "offsets", "at their checkpoints"},
	{finding.TargetHasMembers, stateNeutral, "running", "has members"},
}

// showsTargetViews reports whether the report is about an unreachable source, and has what its targets know instead.
func (p *printer) showsTargetViews() bool {
	f := p.primaryFinding()
	isOfSource := func(v finding.TargetView) bool { return mm2.ParseFlowID(v.Flow).Source == f.Subject.Cluster }
	return f != nil && f.IsAboutConnection() && slices.ContainsFunc(p.report.TargetViews, isOfSource)
}

// targetRows returns a row for each flow and state. It leaves out the groups that have rows of their own, as after a failover.
func (p *printer) targetRows() (rows []*groupsRow) {
	isJudged := map[[2]string]bool{}
	for _, g := range p.report.Groups {
		isJudged[[2]string{g.Flow, g.Group}] = p.hasGroupRows()
	}
	for _, kind := range rowsOnTarget {
		for _, view := range p.report.TargetViews {
			row := &groupsRow{verdictOnGroups: verdictOnGroups{state: kind.mark, outcome: kind.outcome, why: kind.why}}
			if view.IsSyncOff && kind.state == finding.TargetHasOnlyCheckpoints {
				row.why = "group offset sync is disabled"
			}
			if len(p.report.TargetViews) > 1 {
				row.flow = p.clean(view.Flow)
			}
			for _, g := range view.Groups {
				if g.State == kind.state && !isJudged[[2]string{view.Flow, g.Group}] {
					row.addName(p.clean(g.Group), nil)
					if kind.outcome == "offsets" && g.WithOffset < g.Partitions {
						row.outcome = someOffsets
					}
				}
			}
			if row.total > 0 {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

func (p *printer) targetRowTitles() rowView {
	return rowView{Groups: "groups", Outcome: "on " + p.targetOfViews(), Why: "why"}
}

func (p *printer) targetOfViews() string {
	if len(p.report.TargetViews) > 1 {
		return "the target"
	}
	return p.clean(mm2.ParseFlowID(p.report.TargetViews[0].Flow).Target)
}

// printOverviewOfLostSource follows the heading. The target's groups replace the stages, all of which need the source.
func (p *printer) printOverviewOfLostSource(f *finding.Finding) {
	p.printCause(f)
	if p.hasGroupRows() { // those of other flows
		p.printGroupsRows()
	}
	if rows := p.targetRows(); len(rows) > 0 {
		p.printRows(p.targetRowTitles(), rows)
	}
	for _, line := range p.targetViewLines() {
		p.field(line.label, line.text)
	}
	p.printAction(f)
}

// targetViewLines says when MirrorMaker 2 last worked, and what the target cannot show.
func (p *printer) targetViewLines() (lines []briefLine) {
	for _, view := range p.report.TargetViews {
		prefix := ""
		if len(p.report.TargetViews) > 1 {
			prefix = p.clean(view.Flow) + ": "
		}
		if view.IsInferred {
			lines = append(lines, briefLine{"Flow", "inferred from the target's topics; make sure that --source is " + p.clean(mm2.ParseFlowID(view.Flow).Source)})
		}
		switch {
		case view.Unread != "":
			lines = append(lines, briefLine{"Not read", prefix + p.prose(view.Unread)})
		case len(view.Groups) == 0:
			lines = append(lines, briefLine{"Groups", prefix + "none has a checkpoint or an offset on " + p.targetOfViews()})
		}
		lines = append(lines, briefLine{"Seen", prefix + describeLastWork(&view)})
	}
	unseen := "records that never reached " + p.targetOfViews() + ", commits after the checkpoints, other groups of the source, " +
		"and whether the offsets skip records"
	return append(lines, briefLine{"Not seen", unseen})
}

func describeLastWork(view *finding.TargetView) string {
	ago := func(a *finding.MM2Activity) string { return finding.FormatAge(1000*a.AgeSeconds) + " ago" }
	parts := []string{"no sign of when replication last worked"}
	switch last := view.LastReplication; {
	case last == nil:
	case last.What == finding.ActivityRecord:
		parts[0] = "a record in the replicated topics " + ago(last)
	default:
		parts[0] = "replication about " + ago(last) + " (" + finding.MM2ActivityLabel(last.What) + ")"
	}
	if last := view.LastCheckpoint; last != nil {
		parts = append(parts, "a checkpoint "+ago(last))
	}
	return strings.Join(parts, ", ")
}
