package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// harm orders the rows of the groups, the worst first.
type harm int

const (
	losesRecords harm = iota
	lacksOffset
	hasStopped
	isUnknown
	hasExcessDuplicates
	lacksTopic
	isWaiting
	resumes
	hasMoved
	isLeftOut
)

// verdictOnGroups is what the groups of one row have in common.
type verdictOnGroups struct {
	harm    harm
	state   pageState
	flow    string
	outcome string // a %s in it stands for the total of the groups' counts, with noun
	noun    string
	why     string
}

// groupsRow is a row of the report's answer for every group. Its texts are safe for a terminal.
type groupsRow struct {
	verdictOnGroups
	groups []string // the first of them
	total  int
	most   int64 // the largest part of count
	count  *finding.CountRange

	counted map[kafka.TopicPartition]bool // the partitions whose unreplicated records are in count
}

// addName keeps the group with the largest count in front, since the row may have room for no other.
func (r *groupsRow) addName(name string, count *finding.CountRange) {
	r.groups, r.total = append(r.groups, name), r.total+1
	if count != nil && mostOf(count) > r.most {
		last := len(r.groups) - 1
		r.groups[0], r.groups[last], r.most = name, r.groups[0], mostOf(count)
	}
}

// addNotArriving counts each partition once, however many groups wait for it.
func (r *groupsRow) addNotArriving(g *finding.GroupOutcome) {
	if r.counted == nil {
		r.counted = map[kafka.TopicPartition]bool{}
	}
	for partition, records := range g.NotArriving {
		if !r.counted[partition] {
			r.counted[partition] = true
			r.count.Add(records)
		}
	}
}

// outcomeText keeps the column narrow: of a range, it gives the most duplicates, or the least unreplicated records.
func (r *groupsRow) outcomeText() string {
	count := r.count
	if r.noun == "" {
		return r.outcome
	}
	if r.noun == duplicateNoun && !count.IsExact() && count.Max != nil {
		count = finding.CountBetween(0, *count.Max)
	}
	if r.outcome == notReplicated && !count.IsExact() && count.Min > 0 {
		return fmt.Sprintf(notReplicated, fmt.Sprintf("%s+ records", finding.FormatCount(count.Min)))
	}
	if count.Min == 0 && mostOf(count) == 1 {
		return strings.Replace(r.outcome, "%s", "up to 1 "+r.noun, 1)
	}
	if count.IsUnknown() {
		return strings.Replace(r.outcome, "%s", r.noun+"s", 1) + ", number unknown"
	}
	return strings.Replace(r.outcome, "%s", count.WithNoun(r.noun), 1)
}

// names lists as many groups as fit into width. The first is listed in any case.
func (r *groupsRow) names(s term.Screen, width int) string {
	list := func(shown int) string {
		text := strings.Join(r.groups[:shown], ", ")
		if shown == 1 {
			text = s.TruncateMiddle(text, max(width, maxNameWidth))
		}
		if shown < r.total {
			text += fmt.Sprintf(" +%s", finding.FormatCount(r.total-shown))
		}
		return text
	}
	for shown := min(len(r.groups), maxNamesInRow); shown > 0; shown-- {
		if text := list(shown); term.DisplayWidth(text) <= width {
			return text
		}
	}
	return list(1)
}

const (
	maxNamesInRow = 6
	maxNameWidth  = 24 // of the first name in a row, if the screen is narrow
	// maxSingleRows is the number of groups up to which each gets a row of its own, if there is room.
	maxSingleRows = 6
)

// hasGroupRows is false for one group, which is better served by its chain, and beside the table of --show-groups.
// If a cluster cannot be read, nothing is known of any group.
func (p *printer) hasGroupRows() bool {
	findings := p.report.Findings
	isCutOff := len(findings) > 0 && findings[0].IsAboutConnection() && findings[0].Severity == finding.Error && !p.knowsAnyGroup()
	return len(p.report.Groups) > 1 && !p.opts.ShowGroups && !isCutOff
}

func (p *printer) knowsAnyGroup() bool {
	return slices.ContainsFunc(p.report.Groups, func(g finding.GroupOutcome) bool { return g.Outcome != finding.OutcomeUnknown })
}

// groupsRows returns a row for each outcome and cause, or one for each group.
func (p *printer) groupsRows(isOneEach bool) (rows []*groupsRow) {
	byVerdict := map[verdictOnGroups]*groupsRow{}
	for i := range p.report.Groups {
		g := &p.report.Groups[i]
		verdict, count := p.verdictOn(g, isOneEach)
		key := verdict
		if g.Code != "" { // one fault is one row, however hard it has hit each group so far
			key.harm, key.state = 0, ""
		}
		row := byVerdict[key]
		if row == nil || isOneEach {
			row = &groupsRow{verdictOnGroups: verdict, count: finding.CountBetween(0, 0)}
			byVerdict[key], rows = row, append(rows, row)
		}
		if row.harm = min(row.harm, verdict.harm); verdict.state == stateBroken {
			row.state = stateBroken
		}
		row.addName(p.clean(g.Group), count)
		if verdict.outcome == notReplicated {
			row.addNotArriving(g)
		} else {
			row.count.Add(count)
		}
	}
	for i := range p.report.SkippedGroups {
		if row := p.rowOfExcluded(&p.report.SkippedGroups[i]); row != nil {
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b *groupsRow) int {
		if a.harm == resumes && b.harm == resumes {
			return cmp.Compare(mostOf(b.count), mostOf(a.count))
		}
		return cmp.Compare(a.harm, b.harm)
	})
	return rows
}

func mostOf(c *finding.CountRange) int64 { return *cmp.Or(c.Max, &c.Min) }

// rowOfExcluded returns nil unless a filter keeps the groups from resuming. With several flows, each usually excludes the
// groups of another.
func (p *printer) rowOfExcluded(excluded *finding.SkippedGroups) *groupsRow {
	if excluded.Filter == 0 {
		return nil
	}
	row := &groupsRow{total: excluded.Count, verdictOnGroups: verdictOnGroups{
		harm: isLeftOut, state: stateNeutral, flow: p.flowOfRow(excluded.Flow), outcome: "no offset", why: filterLabels[excluded.Filter],
	}}
	for _, id := range excluded.Examples {
		isJudged := slices.ContainsFunc(p.report.Groups, func(g finding.GroupOutcome) bool { return g.Group == id })
		if isJudged {
			row.total--
		} else {
			row.groups = append(row.groups, p.clean(id))
		}
	}
	if len(row.groups) == 0 {
		return nil
	}
	return row
}

// flowOfRow returns "" if all groups are judged along one flow.
func (p *printer) flowOfRow(flow string) string {
	if p.hasGroupsOfSeveralFlows == nil {
		isOfOther := func(g finding.GroupOutcome) bool { return g.Flow != p.report.Groups[0].Flow }
		p.hasGroupsOfSeveralFlows = new(slices.ContainsFunc(p.report.Groups, isOfOther))
	}
	if !*p.hasGroupsOfSeveralFlows && flow == p.report.Groups[0].Flow {
		return ""
	}
	return p.clean(flow)
}

const notReplicated, duplicateNoun = "%s not replicated", "duplicate"

// verdictOn returns a group's row, and its part of the row's count. isAlone allows for details that would split a shared row.
func (p *printer) verdictOn(g *finding.GroupOutcome, isAlone bool) (verdictOnGroups, *finding.CountRange) {
	v := verdictOnGroups{flow: p.flowOfRow(g.Flow), state: groupState(g), why: causeLabel(g)}
	var count *finding.CountRange
	set := func(h harm, outcome string, c *finding.CountRange, noun string) {
		v.harm, v.outcome, v.noun, count = h, outcome, noun, c
	}
	isStopped := slices.Contains(finding.Stops, g.Holdup) || g.Stalled
	maySkip := g.Outcome == finding.OutcomeUnknown && !g.Skipped.IsUnknown() && !g.Skipped.IsZeroCount()
	switch {
	case g.Outcome == finding.OutcomeWrongTopic:
		set(losesRecords, "reads another topic", nil, "")
	case g.Outcome == finding.OutcomeRecordsMissing && !g.Missing.IsUnknown() && !g.MayBeHarmless:
		set(losesRecords, "misses %s", g.Missing, "record")
	case g.Outcome == finding.OutcomeSkipsRecords:
		set(losesRecords, "skips %s", g.Skipped, "record")
	case maySkip && g.Code != "":
		set(losesRecords, "may skip %s", g.Skipped, "record")
	case maySkip && (len(g.NotArriving) == 0 || g.Holdup == finding.HoldupComparison):
		set(isUnknown, "may skip %s", g.Skipped, "record")
		v.why = cmp.Or(v.why, holdupLabels[finding.HoldupComparison])
	case len(g.NotArriving) > 0:
		set(min(harmOfOutcome[g.Outcome], hasStopped), notReplicated, nil, "record")
	case g.Outcome == finding.OutcomeRecordsMissing:
		set(losesRecords, "lacks records", nil, "")
	case g.Outcome == finding.OutcomeNoOffset:
		set(lacksOffset, "no usable offset", nil, "")
	case g.AwaitsOffset && g.Outcome == finding.OutcomePending:
		set(lacksOffset, "no offset yet", nil, "")
	case g.Outcome == finding.OutcomeUnknown && g.Duplicates.IsUnknown(), g.Outcome == finding.OutcomeUnknown && !isStopped:
		set(isUnknown, "unknown", nil, "")
	case g.Moved && !isStopped:
		set(hasMoved, "has moved", nil, "")
	case g.Outcome == finding.OutcomeResumes && isAbandoned(g):
		set(isLeftOut, "is reset", nil, "")
		v.why = cmp.Or(v.why, "no members; below the log start")
	case len(g.ExcludedTopics) > 0 && (g.Code == "" && !isStopped || g.Outcome == finding.OutcomeExcluded):
		set(lacksTopic, p.lackOf(g), nil, "")
		v.why = labelOfCode(codes.GroupTopicFilteredOut.String())
		return v, nil
	default:
		set(harmOfOutcome[g.Outcome], "%s", g.Duplicates, duplicateNoun)
	}
	if isStopped && v.harm >= hasStopped {
		v.harm, v.state = hasStopped, stateUnknown
	}
	if g.Code != "" {
		v.harm = min(v.harm, hasExcessDuplicates)
		v.state = p.stateOfFaulty(g)
	}
	if len(g.ExcludedTopics) > 0 {
		v.why = strings.TrimPrefix(v.why+"; "+p.lackOf(g), "; ")
	}
	if v.harm == resumes && v.why == "" {
		v.why = noteOnResuming(g, isAlone)
	}
	return v, count
}

func (p *printer) lackOf(g *finding.GroupOutcome) string {
	return "lacks " + joinFirst(p.Screen, p.cleanAll(g.ExcludedTopics), 1)
}

func (p *printer) stateOfFaulty(g *finding.GroupOutcome) pageState {
	isItsError := func(f finding.Finding) bool {
		return f.Severity == finding.Error && f.CodeText == g.Code && f.Flow == g.Flow
	}
	if groupState(g) == stateBroken || g.Outcome != finding.OutcomeResumes && slices.ContainsFunc(p.report.Findings, isItsError) {
		return stateBroken
	}
	return stateDegraded
}

var harmOfOutcome = map[finding.FailoverOutcome]harm{
	finding.OutcomeRecordsMissing: losesRecords,
	finding.OutcomeSkipsRecords:   losesRecords,
	finding.OutcomeNoOffset:       lacksOffset,
	finding.OutcomeUnknown:        isUnknown,
	finding.OutcomeDuplicates:     hasExcessDuplicates,
	finding.OutcomeExcluded:       lacksTopic,
	finding.OutcomePending:        isWaiting,
	finding.OutcomeResumes:        resumes,
}

func (p *printer) cleanAll(names []string) (cleaned []string) {
	for _, name := range names {
		cleaned = append(cleaned, p.clean(name))
	}
	return cleaned
}

// isAbandoned reports whether auto.offset.reset decides in all partitions, on the source as on the target.
func isAbandoned(g *finding.GroupOutcome) bool {
	return g.BelowLogStart > 0 && g.BelowLogStart+g.EmptyWithoutOffset == g.Partitions
}

// noteOnResuming says that a group has no members, since it may be abandoned as well as a nightly job.
func noteOnResuming(g *finding.GroupOutcome, isAlone bool) string {
	var notes []string
	switch {
	case g.NeedsCutover:
		notes = append(notes, "only through cutover")
	case isAlone && g.DuplicatesFrom != "":
		notes = append(notes, originLabels[g.DuplicatesFrom])
	}
	if g.IsIdle {
		notes = append(notes, "no members")
	}
	return strings.Join(notes, "; ")
}
