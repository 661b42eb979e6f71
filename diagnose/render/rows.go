package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// rowTable is a table of groups, in words.
type rowTable struct {
	Title string // of the column of outcomes
	Rows  []rowView
}

// rowView is a row of groups. Its texts are safe for a terminal.
type rowView struct {
	State        answer.State
	Outcome, Why string

	place        string   // where the groups run and would fail over to; Outcome begins with it
	groups       []string // the first of them
	total        int
	losesRecords bool
	hasMoved     bool
	ownText      string // what the report says about its only group, if that has more than Outcome
}

const afterFailover = "after a failover"

// rowTables returns no table beside that of --show-groups, or if a cluster cannot be read and nothing is known of any group.
func (p *printer) rowTables() (tables []rowTable) {
	if rows := p.answer.Rows; len(rows) > 0 && p.showsRows() {
		table := rowTable{Title: afterFailover}
		hasSeveralFlows := slices.ContainsFunc(rows, func(row answer.Row) bool { return row.Flow != rows[0].Flow })
		for i := range rows {
			namesFlow := hasSeveralFlows
			if lead := p.answer.Lead; lead != nil && lead.Flow != "" { // the headline names that one
				namesFlow = rows[i].Flow != lead.Flow
			}
			table.Rows = append(table.Rows, p.rowView(&rows[i], namesFlow && p.describePlace(&rows[i]) == ""))
		}
		if p.answer.Lead != nil || p.answer.Stop != nil {
			table.Rows = mergeFineRows(table.Rows)
		}
		tables = append(tables, table)
	}
	if p.showsTargetViews() {
		if table := p.targetTable(); len(table.Rows) > 0 {
			tables = append(tables, table)
		}
	}
	return tables
}

func (p *printer) showsRows() bool {
	lead := p.answer.Lead
	knowsAnyGroup := slices.ContainsFunc(p.report.Groups, func(g finding.GroupOutcome) bool { return g.Outcome != finding.OutcomeUnknown })
	isCutOff := lead != nil && lead.IsAboutConnection() && lead.Severity == finding.Error && !knowsAnyGroup
	isSwapped := lead != nil && lead.Slug == slugs.SourceTargetExchanged && len(p.report.Flows) == 1 // the groups are the target's
	return !p.opts.ShowGroups && !isCutOff && !isSwapped && !isOutage(lead)
}

func (p *printer) rowView(row *answer.Row, namesFlow bool) rowView {
	v := rowView{State: row.State, Outcome: p.describeEffect(row), total: row.Total, losesRecords: row.Harm == answer.LosesRecords}
	v.place = p.describePlace(row)
	v.Outcome = v.place + v.Outcome
	v.hasMoved = row.Harm == answer.IsElsewhere
	for _, id := range row.Groups[:min(len(row.Groups), maxNamesInRow)] {
		v.groups = append(v.groups, p.clean(id))
	}
	if groups := p.report.Groups; len(groups) == 1 && v.place == "" {
		hasCostOfReset := row.Effect == answer.NoOffset && groups[0].Outcome == finding.OutcomeNoOffset
		if hasCostOfReset || row.Effect == answer.Undecided && row.HasOwnDoubt {
			v.ownText = p.prose(groups[0].Text)
		}
	}
	v.Why = strings.Join(p.reasonsOf(row), "; ")
	if namesFlow {
		v.Why = strings.TrimSuffix(p.clean(row.Flow)+": "+v.Why, ": ")
	}
	return v
}

// describePlace is empty with two clusters, where the headline names both.
func (p *printer) describePlace(row *answer.Row) string {
	switch {
	case row.RunsOn == "" && row.Standby == "":
		return ""
	case row.RunsOn == "":
		return "to " + p.clean(row.Standby) + ": "
	case row.Standby == "":
		return "on " + p.clean(row.RunsOn) + ": "
	}
	return "from " + p.clean(row.RunsOn) + " to " + p.clean(row.Standby) + ": "
}

var effectTexts = map[answer.Effect]string{
	answer.NoStandby:         "no standby",
	answer.ReadsAnotherTopic: "reads another topic",
	answer.LacksRecords:      "misses records",
	answer.NoOffset:          "no usable offset",
	answer.NoOffsetYet:       "no offset yet",
	answer.NotSynced:         "offsets not synced",
	answer.NotRenewed:        "right today, not renewed",
	answer.Undecided:         "unknown",
	answer.HasMoved:          "has moved",
	answer.MayHaveMoved:      "appears to have moved",
	answer.NotJudged:         "not judged",
	answer.IsReset:           "auto.offset.reset",
}

// describeEffect keeps the column narrow: of a range, it gives the most duplicates, or the least unreplicated records.
func (p *printer) describeEffect(row *answer.Row) string {
	count := row.Count
	switch row.Effect {
	case answer.Misses:
		return describeCount("misses %s", count, "record")
	case answer.Skips:
		return describeCount("skips %s", count, "record")
	case answer.MaySkip:
		return describeCount("may skip %s", count, "record")
	case answer.NotReplicated:
		if !count.IsExact() && count.Min > 0 {
			return finding.FormatCount(count.Min) + "+ records not replicated"
		}
		return describeCount("%s not replicated", count, "record")
	case answer.Duplicates:
		return describeRowDuplicates(count, row.Total > 1)
	case answer.NotRenewed:
		if row.Finding == nil { // the stop is only suspected
			return "right today, may go stale"
		}
	case answer.LacksTopic:
		return p.describeLackedTopics(row)
	case answer.NotSynced:
		if row.Filter == finding.TopicFilter || row.Finding != nil && row.Finding.Code == codes.GroupTopicFilteredOut {
			return "topics not replicated"
		}
	}
	return effectTexts[row.Effect]
}

// describeRowDuplicates says that a count is that of the worst group, if the row has several.
func describeRowDuplicates(count *finding.CountRange, hasSeveralGroups bool) string {
	switch {
	case count.IsUnknown(), count.IsZeroCount():
	case count.Max == nil && hasSeveralGroups:
		return describeCount("%s in one group", count, "duplicate")
	case hasSeveralGroups:
		return describeCount("%s each", finding.CountBetween(0, *count.Max), "duplicate")
	case count.Max != nil && !count.IsExact():
		count = finding.CountBetween(0, *count.Max)
	}
	return describeCount("%s", count, "duplicate")
}

func describeCount(format string, count *finding.CountRange, noun string) string {
	switch {
	case count.IsUnknown():
		return fmt.Sprintf(format, noun+"s") + ", number unknown"
	case count.Min == 0 && count.Max != nil && *count.Max == 1:
		return fmt.Sprintf(format, "up to 1 "+noun)
	}
	return fmt.Sprintf(format, count.WithNoun(noun))
}

func (p *printer) describeLackedTopics(row *answer.Row) string {
	text := "lacks " + p.clean(row.LackedTopic)
	if row.LackedTopics > 1 {
		text += " +" + finding.FormatCount(row.LackedTopics-1)
	}
	return text
}

// reasonsOf says why the groups of a row have their outcome, unless the headline does.
func (p *printer) reasonsOf(row *answer.Row) (reasons []string) {
	stop := p.answer.Stop
	switch {
	case row.LacksCheckpoint:
		reasons = append(reasons, "has no checkpoint")
	case row.HasOwnDoubt && row.Effect == answer.MaySkip:
		reasons = append(reasons, mayBeTooHigh)
	}
	waitsForStop := row.Finding == nil && stop != nil && row.OpenLink == stop.Link
	switch isInHeadline := row.Finding != nil && row.Finding == p.answer.Lead || waitsForStop; {
	case isInHeadline:
	case row.Finding != nil:
		reasons = append(reasons, answer.Label(row.Finding.Code))
	case row.Effect == answer.LacksTopic:
		reasons = append(reasons, answer.Label(codes.GroupTopicFilteredOut))
	case row.Effect == answer.IsReset:
		reasons = append(reasons, "idle; records expired")
	case row.OpenLink.Wait == finding.ForDiscovery && row.OpenLink.Stage == finding.StageCheckpoints && row.DueSeconds > 0:
		reasons = append(reasons, "new; due within "+finding.FormatAge(row.DueSeconds*1000))
	case row.Effect == answer.MaySkip:
		reasons = append(reasons, cmp.Or(describeWait(row.OpenLink), mayBeTooHigh))
	default:
		reasons = appendUnique(reasons, cmp.Or(describeWait(row.OpenLink), filterLabels[row.Filter]))
	}
	if row.LackedTopics > 0 && row.Effect != answer.LacksTopic {
		reasons = append(reasons, p.describeLackedTopics(row))
	}
	if row.NeedsCutover {
		reasons = append(reasons, "only through cutover")
	}
	if row.IsIdle { // it may be abandoned as well as a nightly job
		reasons = append(reasons, "no members")
	}
	return reasons
}

// sayQuestionOfRow gives the command that decides for a group which the leading finding is not about.
func (p *printer) sayQuestionOfRow(s *statements) {
	q := p.report.OpenQuestion
	if q == nil || p.report.SuspectedStop != nil {
		return
	}
	doubt := "No cause is known for " + q.Subject.Group
	if !p.answer.HasGroupAtRisk() {
		doubt = "It is not confirmed that the offset of " + q.Subject.Group + " is still renewed"
	}
	s.add(statement{label: term.LabelNote, text: p.prose(joinSentences(doubt, q.Advice)), command: q.Command})
}

const mayBeTooHigh = "offset may be too high"

// describeWait returns "" if no link is open.
func describeWait(link finding.OpenLink) string {
	switch link.Wait {
	case finding.ForStoppedJob:
		return stopLabels[link.Stage]
	case finding.ForDiscovery:
		if link.Stage == finding.StageReplication {
			return "not on the target yet"
		}
		return "new; not discovered yet"
	case finding.ForOwnTurn:
		return "waits for a checkpoint"
	case finding.ForComparison:
		return mayBeTooHigh
	}
	return ""
}

var stopLabels = map[finding.Stage]string{
	finding.StageNone:        "MirrorMaker 2 is silent",
	finding.StageReplication: "records are late",
	finding.StageOffsetSyncs: "offset syncs are late",
	finding.StageCheckpoints: "checkpoints are late",
	finding.StageCommit:      "commits are late",
}

var filterLabels = map[finding.ExcludingFilter]string{
	finding.DefaultGroupFilter:   "default groups.exclude",
	finding.GroupFilter:          "groups or groups.exclude",
	finding.GroupFilterOfRunning: "running; groups or groups.exclude",
	finding.TopicFilter:          "topics or topics.exclude",
	finding.IgnoreEntryFilter:    "ignored in .mm2doctor.yaml",
}

func (v rowView) wouldResume() bool { return v.State == answer.OK && !v.hasMoved }

// mergeFineRows gives all groups that would resume one row, since their figures matter little beside a fault.
func mergeFineRows(rows []rowView) (merged []rowView) {
	for _, v := range rows {
		last := len(merged) - 1
		if last < 0 || !v.wouldResume() || !merged[last].wouldResume() || v.place != merged[last].place {
			merged = append(merged, v)
			continue
		}
		merged[last] = rowView{State: answer.OK, Outcome: v.place + "would resume", place: v.place,
			groups: slices.Concat(merged[last].groups, v.groups), total: merged[last].total + v.total}
	}
	return merged
}

// limitedTo merges the mildest rows until at most so many are left. Rows that need an action stay apart from the others,
// since a row has only one mark.
func (t rowTable) limitedTo(most int) rowTable {
	if len(t.Rows) <= most {
		return t
	}
	split := slices.IndexFunc(t.Rows, func(v rowView) bool { return v.State == answer.OK || v.State == answer.Neutral })
	if split < 0 {
		return rowTable{t.Title, mergeLastRows(t.Rows, most)}
	}
	faulty := mergeLastRows(t.Rows[:split], most-1)
	return rowTable{t.Title, slices.Concat(faulty, mergeLastRows(t.Rows[split:], most-len(faulty)))}
}

func mergeLastRows(rows []rowView, most int) []rowView {
	if len(rows) <= most {
		return rows
	}
	rest := rowView{State: rows[most-1].State, Outcome: "various", Why: "see --show-groups"}
	for _, v := range rows[most-1:] {
		rest.groups, rest.total = append(rest.groups, v.groups...), rest.total+v.total
		if v.losesRecords {
			rest.Outcome = "some lose records"
		}
		if rest.State == answer.OK || v.State != answer.OK && slices.Index(statesWorstFirst, v.State) < slices.Index(statesWorstFirst, rest.State) {
			rest.State = v.State
		}
	}
	return append(slices.Clone(rows[:most-1]), rest)
}

const (
	maxNamesInRow = 6
	maxNameWidth  = 20 // of the first name in a row, if the screen is narrow
	// The formats without a fixed width have room for more.
	wideNamesWidth, maxWideRows = 60, 20
)

// Names is for the formats that have no fixed width.
func (v rowView) Names() string { return v.namesWithin(term.Screen{Unicode: true}, wideNamesWidth) }

// namesWithin lists as many groups as fit into width. The first is listed in any case.
func (v rowView) namesWithin(s term.Screen, width int) string {
	list := func(shown int) string {
		text := strings.Join(v.groups[:shown], ", ")
		if shown == 1 {
			text = s.TruncateMiddle(text, max(width, maxNameWidth))
		}
		if shown < v.total {
			text += " +" + finding.FormatCount(v.total-shown)
		}
		return text
	}
	for shown := min(len(v.groups), maxNamesInRow); shown > 1; shown-- {
		if text := list(shown); term.DisplayWidth(text) <= width {
			return text
		}
	}
	return list(1)
}
