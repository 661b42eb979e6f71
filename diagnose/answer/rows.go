package answer

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// unsyncedGroupCodes name groups that MirrorMaker 2 leaves out, and that therefore have no outcome.
var unsyncedGroupCodes = []finding.Code{codes.GroupFilteredOut, codes.GroupTopicFilteredOut, codes.GroupTypeNotTranslated}

// rowsOf returns a row for each outcome and cause, the worst first.
func rowsOf(b Basis) []Row {
	causes, t := indexCauses(b.Findings), table{byCase: map[markedCase]*growingRow{}}
	isListed := map[string]bool{} // with several flows, each usually excludes the groups of another
	for i := range b.Groups {
		g := &b.Groups[i]
		isListed[g.Group] = true
		t.add(rowOfGroup(g, causes.of(g)), g.NotArriving)
	}
	hasThirdCluster := slices.ContainsFunc(b.Groups, func(g finding.GroupOutcome) bool { return g.Standby != "" })
	for i := range b.Findings {
		if f := &b.Findings[i]; f.Severity > finding.Info && slices.Contains(unsyncedGroupCodes, f.Code) {
			row := Row{Case: Case{Flow: f.Flow, Effect: NotSynced, Finding: f}, Harm: HasStopped, State: stateOfFinding(f)}
			if hasThirdCluster { // a row for one standby says nothing about another
				t.addUnlisted(row, groupsOf(f), 0, t.groupsIn(f.Flow))
			} else {
				t.addUnlisted(row, groupsOf(f), 0, isListed)
			}
			for _, id := range groupsOf(f) {
				isListed[id] = true
			}
		}
	}
	for _, excluded := range b.SkippedGroups {
		if excluded.Filter != 0 {
			row := Row{Case: Case{Flow: excluded.Flow, Effect: NotSynced, Filter: excluded.Filter}, Harm: IsLeftOut, State: Neutral}
			if excluded.Filter == finding.IgnoreEntryFilter {
				row.Effect = NotJudged
			}
			t.addUnlisted(row, excluded.Examples, excluded.Count-len(excluded.Examples), isListed)
		}
	}
	rows := make([]Row, len(t.rows))
	for i, row := range t.rows {
		if rows[i] = row.Row; row.Effect == Duplicates && row.isRightButStopped {
			rows[i].Effect, rows[i].Count = NotRenewed, nil
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return slices.Compare(a.rank(causes), b.rank(causes)) })
	return rows
}

// rank is lower for a worse row. Lost records come first: those that cannot be counted, and then by their number. Of the other
// rows, those with an error come before the rest. So do a missing offset and a stop of the flow, which are only warnings if the
// operator may have meant them, and do no less harm for that.
func (row Row) rank(causes causeIndex) []int64 {
	var least, most int64
	if row.Count != nil {
		least, most = row.Count.Min, mostOf(row.Count)
	}
	place := int64(causes.place(row.Finding))
	switch {
	case row.Harm == LosesRecords && row.Count == nil:
		return []int64{0, place}
	case row.Harm == LosesRecords:
		return []int64{1, -least, -most, place}
	case row.State == Broken, row.State == Degraded && (row.Effect == NoOffset || row.isStoppedByFinding):
		return []int64{2, int64(row.Harm), place, -most}
	}
	return []int64{3, int64(row.Harm), place, -most}
}

func mostOf(c *finding.CountRange) int64 { return *cmp.Or(c.Max, &c.Min) }

// largerCount returns the range that contains the larger of two numbers.
func largerCount(a, b *finding.CountRange) *finding.CountRange {
	if a.Max == nil || b.Max == nil {
		return finding.CountAtLeast(max(a.Min, b.Min))
	}
	return finding.CountBetween(max(a.Min, b.Min), max(*a.Max, *b.Max))
}

// table merges the rows of single groups.
type table struct {
	rows   []*growingRow
	byCase map[markedCase]*growingRow
}

// markedCase keeps groups with too many duplicates, or that wait, apart from those that are fine.
type markedCase struct {
	Case
	State
}

type growingRow struct {
	Row
	largestPart int64
	isCounted   map[kafka.TopicPartition]bool // groups can wait for the same unreplicated records
}

func (t *table) add(one Row, notArriving map[kafka.TopicPartition]*finding.CountRange) {
	key := markedCase{one.Case, one.State}
	row := t.byCase[key]
	if row == nil {
		row = &growingRow{Row: Row{Case: one.Case, Harm: one.Harm, State: one.State}, isCounted: map[kafka.TopicPartition]bool{}}
		row.isRightButStopped = true
		if one.Count != nil || one.Effect == NotReplicated {
			row.Count = finding.CountBetween(0, 0)
		}
		t.byCase[key], t.rows = row, append(t.rows, row)
	}
	row.Harm = min(row.Harm, one.Harm)
	row.isAtRisk = row.isAtRisk || one.isAtRisk
	row.isStoppedByFinding = row.isStoppedByFinding || one.isStoppedByFinding
	row.isRightButStopped = row.isRightButStopped && one.isRightButStopped
	row.Groups, row.Total, row.DueSeconds = append(row.Groups, one.Groups...), row.Total+one.Total, max(row.DueSeconds, one.DueSeconds)
	switch {
	case one.Effect == Duplicates:
		row.Count = largerCount(row.Count, one.Count)
	case row.Count != nil && one.Effect != NotReplicated:
		row.Count.Add(one.Count)
	}
	if one.Count != nil && mostOf(one.Count) > row.largestPart { // a screen may have room for no other name
		last := len(row.Groups) - 1
		row.Groups[0], row.Groups[last], row.largestPart = row.Groups[last], row.Groups[0], mostOf(one.Count)
	}
	for partition, records := range notArriving {
		if one.Effect == NotReplicated && !row.isCounted[partition] {
			row.isCounted[partition] = true
			row.Count.Add(records)
		}
	}
}

// groupsIn returns the groups that have a row in a flow.
func (t *table) groupsIn(flow string) map[string]bool {
	groups := map[string]bool{}
	for _, row := range t.rows {
		if row.Flow != flow {
			continue
		}
		for _, id := range row.Groups {
			groups[id] = true
		}
	}
	return groups
}

// addUnlisted adds a row for those of the groups that have none yet. unnamed counts further ones.
func (t *table) addUnlisted(row Row, groups []string, unnamed int, isListed map[string]bool) {
	for _, id := range groups {
		if !isListed[id] {
			row.Groups, isListed[id] = append(row.Groups, id), true
		}
	}
	if row.Total = len(row.Groups) + unnamed; len(row.Groups) > 0 {
		t.add(row, nil)
	}
}

// causeIndex finds the warning or error of a group. Each key has the first finding that fits it.
type causeIndex struct {
	first  map[causeKey]*finding.Finding
	places map[*finding.Finding]int
}

// causeKey has a zero code or group for any.
type causeKey struct {
	flow  string
	code  finding.Code
	group string
}

func indexCauses(findings []finding.Finding) causeIndex {
	index := causeIndex{map[causeKey]*finding.Finding{}, map[*finding.Finding]int{}}
	for i := range slices.Backward(findings) {
		f := &findings[i]
		if f.Severity == finding.Info {
			continue
		}
		index.places[f] = i
		index.first[causeKey{f.Flow, f.Code, ""}], index.first[causeKey{"", f.Code, ""}] = f, f
		for _, group := range groupsOf(f) {
			if !isOfWholeFlow(f) { // that has one cause and one fix, however hard it has hit each group
				index.first[causeKey{f.Flow, f.Code, group}] = f
			}
			if !f.IsInconclusive() {
				index.first[causeKey{f.Flow, 0, group}] = f
			}
		}
	}
	return index
}

// of returns the finding that explains a group's outcome, or else one that names the group, or nil. A loop is reported
// for one of its two flows, and is the cause in both.
func (index causeIndex) of(g *finding.GroupOutcome) *finding.Finding {
	first, flow := index.first, cmp.Or(g.DecidingFlow, g.Flow)
	if g.Code == 0 {
		return first[causeKey{flow, 0, g.Group}]
	}
	return cmp.Or(first[causeKey{flow, g.Code, g.Group}], first[causeKey{flow, g.Code, ""}], first[causeKey{"", g.Code, ""}])
}

// place returns the position of a finding in the report, and a later one for nil.
func (index causeIndex) place(f *finding.Finding) int {
	if f == nil {
		return len(index.places)
	}
	return index.places[f]
}
