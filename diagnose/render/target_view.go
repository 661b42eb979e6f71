package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// rowOnTarget is the row of the groups with one finding.TargetState.
type rowOnTarget struct {
	state        finding.TargetState
	mark         answer.State
	outcome, why string
}

const someOffsets = "some offsets"

// rowsOnTarget has the worst first. No row has the mark of success: without the source, no offset is confirmed.
var rowsOnTarget = []rowOnTarget{
	{finding.TargetHasNothing, answer.Broken, "nothing", "no checkpoint was written"},
	{finding.TargetHasOnlyCheckpoints, answer.Broken, "only checkpoints", "they were not committed"},
	{finding.TargetHasSomeOffsets, answer.Broken, someOffsets, "some partitions have none"},
	{finding.TargetIsUnknown, answer.Unknown, "unknown", "it could not be read"},
	{finding.TargetWasChanged, answer.Degraded, "offsets", "not MirrorMaker 2's; maybe translate's"},
	{finding.TargetLacksCheckpoints, answer.Degraded, "offsets", "some have no checkpoint"},
	{finding.TargetTrailsCheckpoints, answer.Neutral, "offsets", "below their checkpoints"},
	{finding.TargetIsAtCheckpoints, answer.Neutral, "offsets", "at their checkpoints"},
	{finding.TargetHasMembers, answer.Neutral, "running", "has members"},
}

// showsTargetViews reports whether the report is about an unreachable source, and has what its targets know instead.
func (p *printer) showsTargetViews() bool {
	f := p.answer.Lead
	isOfSource := func(v finding.TargetView) bool { return mm2.ParseFlowID(v.Flow).Source == f.Subject.Cluster }
	return f != nil && f.IsAboutConnection() && slices.ContainsFunc(p.report.TargetViews, isOfSource)
}

// targetTable has a row for each flow and state. It leaves out the groups that have rows of their own, as after a failover.
func (p *printer) targetTable() rowTable {
	table, isJudged := rowTable{Title: "on " + p.targetOfViews()}, map[[2]string]bool{}
	for _, g := range p.report.Groups {
		isJudged[[2]string{g.Flow, g.Group}] = true
	}
	if !p.showsRows() {
		clear(isJudged)
	}
	for _, kind := range rowsOnTarget {
		for _, view := range p.report.TargetViews {
			row := rowView{State: kind.mark, Outcome: kind.outcome, Why: kind.why}
			if view.IsSyncOff && kind.state == finding.TargetHasOnlyCheckpoints {
				row.Why = "group offset sync is disabled"
			}
			if len(p.report.TargetViews) > 1 {
				row.Why = p.clean(view.Flow) + ": " + row.Why
			}
			for _, g := range view.Groups {
				if g.State == kind.state && !isJudged[[2]string{view.Flow, g.Group}] {
					row.groups, row.total = append(row.groups, p.clean(g.Group)), row.total+1
					if kind.outcome == "offsets" && g.WithOffset < g.Partitions {
						row.Outcome = someOffsets
					}
				}
			}
			if row.total > 0 {
				table.Rows = append(table.Rows, row)
			}
		}
	}
	return table
}

func (p *printer) targetOfViews() string {
	if len(p.report.TargetViews) > 1 {
		return "the target"
	}
	return p.clean(mm2.ParseFlowID(p.report.TargetViews[0].Flow).Target)
}

// describeTargetViews says when MirrorMaker 2 last worked, and what the target cannot show.
func (p *printer) describeTargetViews() (notes []string) {
	if !p.showsTargetViews() {
		return nil
	}
	for _, view := range p.report.TargetViews {
		prefix := ""
		if len(p.report.TargetViews) > 1 {
			prefix = view.Flow + ": "
		}
		if view.IsInferred {
			notes = append(notes, "The flow is inferred from the target's topics; make sure that --source is "+mm2.ParseFlowID(view.Flow).Source)
		}
		switch {
		case view.Unread != "":
			notes = append(notes, "Not read: "+prefix+view.Unread)
		case len(view.Groups) == 0:
			notes = append(notes, prefix+"No group has a checkpoint or an offset on "+p.targetOfViews())
		}
		notes = append(notes, "Seen: "+prefix+describeLastWork(&view))
	}
	return append(notes, "Not seen: records that never reached "+p.targetOfViews()+", commits after the checkpoints, other groups of "+
		"the source, and whether the offsets skip records")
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
