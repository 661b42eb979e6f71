package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// rowView is a row of the groups with its cells ready for a terminal, Markdown or the page.
type rowView struct {
	State                      pageState
	Groups, Flow, Outcome, Why string
}

// maxGroupsRows is the number of rows that remain if the screen is short. The last one then counts the other groups.
const maxGroupsRows = 6

func (p *printer) shownRows() []*groupsRow {
	rows := p.groupsRows(len(p.report.Groups) <= maxSingleRows && !p.omits(omitSingleRows))
	if p.omits(omitMildRows) {
		return mergeMildRows(rows, maxGroupsRows)
	}
	return rows
}

func (p *printer) viewsOf(rows []*groupsRow, namesWidth int) (views []rowView) {
	for _, r := range rows {
		views = append(views, rowView{r.state, r.names(p.Screen, namesWidth), r.flow, r.outcomeText(), r.why})
	}
	return views
}

// mergeMildRows puts all groups that resume into one row, and then cuts the list.
func mergeMildRows(rows []*groupsRow, most int) (merged []*groupsRow) {
	for _, r := range rows {
		last := len(merged) - 1
		if last < 0 || r.harm != resumes || merged[last].harm != resumes {
			merged = append(merged, r)
			continue
		}
		merged[last].absorb(r)
		merged[last].count.Add(r.count)
	}
	if len(merged) <= most {
		return merged
	}
	split := slices.IndexFunc(merged, func(r *groupsRow) bool { return r.harm >= resumes })
	if split < 0 {
		return mergeLastRows(merged, most)
	}
	faulty := mergeLastRows(merged[:split:split], most-1)
	return append(faulty, mergeLastRows(merged[split:], most-len(faulty))...)
}

// mergeLastRows takes either rows with a fault or rows without, since the merged row has only one mark.
func mergeLastRows(rows []*groupsRow, most int) []*groupsRow {
	if len(rows) <= most {
		return rows
	}
	rest := rows[most-1]
	for _, r := range rows[most:] {
		rest.absorb(r)
		if r.state != rest.state && rest.harm >= resumes {
			rest.state = stateNeutral
		}
	}
	rest.outcome, rest.noun, rest.why = "various", "", "--show-groups"
	return rows[:most]
}

func (r *groupsRow) absorb(other *groupsRow) {
	r.groups, r.total, r.why = append(r.groups, other.groups...), r.total+other.total, ""
	if r.flow != other.flow {
		r.flow = ""
	}
}

var rowTitles = rowView{Groups: "groups", Outcome: "after a failover", Why: "why"}

// Cause returns the last cell of a row, with the flow if the report has several.
func (v rowView) Cause() string {
	if v.Flow != "" {
		return strings.TrimSuffix(v.Flow+": "+v.Why, ": ")
	}
	return v.Why
}

func (v rowView) sentence() string {
	return strings.TrimSuffix(v.Groups+": "+v.Outcome+"; "+v.Cause(), "; ")
}

func (p *printer) printGroupsRows() { p.printRows(rowTitles, p.shownRows()) }

func (p *printer) printRows(titles rowView, rows []*groupsRow) {
	const gap, indent, minNamesWidth, maxNamesWidth = 2, 2, 16, 44
	margin := indent + p.Screen.SymbolWidth() + 1
	outcomes, causes := term.DisplayWidth(titles.Outcome), 0
	for _, r := range rows {
		outcomes = max(outcomes, term.DisplayWidth(r.outcomeText()))
		causes = max(causes, term.DisplayWidth(rowView{Flow: r.flow, Why: r.why}.Cause()))
	}
	room := p.Screen.TextWidth() - margin - outcomes - 2*gap
	views := append([]rowView{titles}, p.viewsOf(rows, min(max(room-causes, minNamesWidth), maxNamesWidth))...)
	names := 0
	for _, v := range views {
		names = max(names, term.DisplayWidth(v.Groups))
	}
	if causes == 0 || room-names < minNoteWidth { // in the second case, the causes get lines of their own
		views[0].Why = ""
	}
	p.blankIfRoom()
	for _, v := range views {
		// The mark is indented, or an ASCII one would look like a verdict.
		head := strings.Repeat(" ", indent) + p.rowMark(v.State) + " " + term.PadRight(v.Groups, names)
		if margin+names+gap+outcomes > p.Screen.TextWidth() {
			p.printCellsAndNote(head, strings.TrimSuffix(v.Outcome+": "+v.Cause(), ": "))
			continue
		}
		p.printCellsAndNote(head+strings.Repeat(" ", gap)+term.PadRight(v.Outcome, outcomes), v.Cause())
	}
	p.blankIfRoom()
}

func (p *printer) blankIfRoom() {
	if !p.omits(omitRepeats) {
		p.Blank()
	}
}

func (p *printer) rowMark(state pageState) string {
	if state == stateNeutral {
		return p.linkMark(finding.LinkIdle)
	}
	return p.linkMark(finding.LinkState(state))
}

// wideRowViews is for the formats that have no fixed width.
func (p *printer) wideRowViews() []rowView {
	const namesWidth, mostRows = 60, 20
	if p.hasOnlyTargetRows() {
		return p.viewsOf(p.targetRows(), namesWidth)
	}
	if !p.hasGroupRows() {
		return nil
	}
	rows := p.shownRows()
	if len(rows) > mostRows {
		rows = mergeMildRows(rows, mostRows)
	}
	return p.viewsOf(rows, namesWidth)
}

func (p *printer) hasOnlyTargetRows() bool { return p.showsTargetViews() && !p.hasGroupRows() }

// wideRowTitles returns the titles for wideRowViews.
func (p *printer) wideRowTitles() rowView {
	if p.hasOnlyTargetRows() {
		return p.targetRowTitles()
	}
	return rowTitles
}

// describeTrailing gives the size of what is normal: how far offsets and records are behind under traffic.
func (p *printer) describeTrailing() string {
	var facts []string
	hasIntervals := func(g finding.GroupOutcome) bool { return g.DuplicatesFrom == finding.FromIntervals }
	if at := slices.IndexFunc(p.report.Groups, hasIntervals); at >= 0 {
		for _, f := range p.report.Flows {
			if seconds := f.CheckpointSeconds + f.GroupSyncSeconds; f.Name == p.report.Groups[at].Flow && seconds > 0 {
				facts = append(facts, "offsets trail by up to "+finding.FormatAge(1000*seconds)+" of traffic "+nbsp("(explain 402)"))
			}
		}
	}
	if waiting := p.report.Summary.Unreplicated; waiting != nil && waiting.Min > 0 {
		facts = append(facts, "replication lag of "+waiting.WithNoun("record"))
	}
	return strings.Join(facts, "; ")
}
