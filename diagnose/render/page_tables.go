package render

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type groupRow struct {
	State                             answer.State
	Name, Flow, Outcome, Text         string
	Partitions                        int
	Unreplicated, Duplicates, Skipped string
}

type topicRow struct {
	State              answer.State
	Name, Flow, Status string
	Partitions         int
	Records, Age       string
}

// outcomeCount is the number of groups with one failover outcome, including the groups that do not fit in the table.
type outcomeCount struct {
	State  answer.State
	Label  string
	Groups int
}

func (p *printer) countOutcomes() (counts []outcomeCount) {
	rows := p.rowsByGroup()
	for i := range p.report.Groups {
		g := &p.report.Groups[i]
		label := outcomeLabel(g)
		at := slices.IndexFunc(counts, func(c outcomeCount) bool { return c.Label == label })
		if at < 0 {
			at, counts = len(counts), append(counts, outcomeCount{State: rows[[2]string{g.Flow, g.Group}].State, Label: label})
		}
		counts[at].Groups++
	}
	return counts
}

func (p *printer) groupRows() excerpt[groupRow] {
	rows := p.rowsByGroup()
	count := func(c *finding.CountRange) string {
		if c.IsUnknown() {
			return "unknown"
		}
		return formatCount(c)
	}
	// List the groups with a problem first. The report sorts groups by failover outcome alone, but a group that resumes
	// correctly can still have a finding.
	var notable, rest []finding.GroupOutcome
	for _, g := range p.report.Groups {
		if rows[[2]string{g.Flow, g.Group}].State != answer.OK {
			notable = append(notable, g)
		} else {
			rest = append(rest, g)
		}
	}
	return excerptOf(append(notable, rest...), maxPageRows, func(g *finding.GroupOutcome) groupRow {
		own := rows[[2]string{g.Flow, g.Group}]
		row := groupRow{State: own.State, Name: p.pageName(g.Group), Flow: p.flowIfSeveral(g.Flow), Outcome: outcomeLabel(g) + codeSuffix(own),
			Partitions: g.Partitions, Unreplicated: count(g.Unreplicated), Duplicates: count(g.Duplicates), Skipped: count(g.Skipped)}
		row.Skipped += missingSuffix(p.Screen, g)
		if g.Outcome != finding.OutcomeResumes {
			row.Text = p.prose(g.Text)
		}
		return row
	})
}

func (p *printer) flowIfSeveral(flow string) string {
	if len(p.report.Flows) > 1 {
		return p.pageName(flow)
	}
	return ""
}

func (p *printer) topicRow(t *finding.TopicLag) topicRow {
	row := topicRow{State: answer.OK, Status: "caught up", Name: p.pageName(t.Topic), Flow: p.flowIfSeveral(t.Flow), Partitions: t.Partitions}
	row.Records, row.Age = formatLag(t)
	switch {
	case t.StalledPartitions > 0:
		row.State, row.Status = answer.Broken, finding.CountWithNoun(t.StalledPartitions, "partition")+" stalled"
	case t.GrowingPartitions > 0:
		row.State, row.Status = answer.Degraded, "lag is growing"
	case t.UnknownPartitions > 0:
		row.State, row.Status = answer.Unknown, finding.CountWithNoun(t.UnknownPartitions, "partition")+" unknown"
	case t.Records.ValueOr(0) > 0:
		row.State, row.Status = answer.Pending, "behind"
	}
	return row
}

// formatLag formats a topic's replication lag, in records and as an age, for table cells. If the lag of some partitions
// is unknown, the values start with "at least".
func formatLag(t *finding.TopicLag) (records, age string) {
	records, age = "unknown", "unknown"
	bound := ""
	if t.UnknownPartitions > 0 {
		bound = "at least "
	}
	if n, st := t.Records.Get(); st == snapshot.Known {
		records = bound + finding.FormatCount(n)
	}
	if ms, st := t.AgeMs.Get(); st == snapshot.Known {
		age = bound + finding.FormatAge(ms)
	}
	return records, age
}

func describeLag(t *finding.TopicLag) string {
	records, age := formatLag(t)
	if !t.Records.Known() {
		return records
	}
	if records += " " + nounFor("record", int(t.Records.ValueOr(0))); t.AgeMs.Known() {
		return records + ", " + age
	}
	return records
}
