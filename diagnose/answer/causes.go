package answer

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// precedence orders the causes of one severity.
type precedence int

const (
	losesRecords precedence = iota // no other fix would end that loss
	holdsUpAllGroups
	isFaultOfFlow // such as stalled replication, from which the harm of a row may follow
	explainsRow
	namesGroup // whose row has a worse cause
	harmsNoGroup
)

// causesAmong returns the warnings and errors that need a fix of their own, the worst first. The consequences of each are
// listed under it, so they are independent. A background warning is a cause only for lack of another.
func (a *Answer) causesAmong(findings []finding.Finding) []*finding.Finding {
	var causes []*finding.Finding
	for i, row := range a.Rows {
		if a.RowOf(row.Finding) == &a.Rows[i] {
			causes = append(causes, row.Finding)
		}
	}
	causes = append(causes, a.Faults...)
	ranks := map[*finding.Finding][]int{}
	for _, f := range causes {
		ranks[f] = a.rankOfCause(f, findings[0].Severity)
	}
	slices.SortStableFunc(causes, func(f, g *finding.Finding) int { return slices.Compare(ranks[f], ranks[g]) })
	return slices.DeleteFunc(slices.Clone(causes), func(f *finding.Finding) bool { return f != causes[0] && a.precedenceOf(f) == harmsNoGroup })
}

// Findings returns all findings as a report lists them: by severity, and the lead as the first of its own, for those who read
// only the first.
func (a *Answer) Findings() []finding.Finding {
	listed := make([]finding.Finding, 0, len(a.findings))
	for i := range a.findings {
		f := &a.findings[i]
		isFirstOfSeverity := i == 0 || f.Severity != a.findings[i-1].Severity
		if isFirstOfSeverity && a.Lead != nil && a.Lead.Severity == f.Severity {
			listed = append(listed, *a.Lead)
		}
		if f != a.Lead {
			listed = append(listed, *f)
		}
	}
	return listed
}

// rankOfCause is lower for a worse cause. gravest is the highest severity in the report.
func (a *Answer) rankOfCause(f *finding.Finding, gravest finding.Severity) []int {
	if f.Severity == gravest && (f.ComesFirst || f.IsAboutConnection()) {
		return []int{0}
	}
	severity, precedence := f.Severity, a.precedenceOf(f)
	if precedence == losesRecords && !slices.ContainsFunc(a.Faults, isErrorOfOwnSubject) {
		severity = gravest // the rows are in the order of their harm, which a doubt about the cause does not lessen
	}
	return []int{1, -int(severity), int(precedence)}
}

func isErrorOfOwnSubject(f *finding.Finding) bool {
	return f.Severity == finding.Error && !isOfWholeFlow(f)
}

func (a *Answer) precedenceOf(f *finding.Finding) precedence {
	switch row := a.RowOf(f); {
	case row != nil && (row.Harm == LosesRecords || row.Effect == MaySkip && !isOfWholeFlow(f)):
		return losesRecords
	case a.HoldsUpFlow(f):
		return holdsUpAllGroups
	case row != nil:
		return explainsRow
	case f.IsBackground:
		return harmsNoGroup
	case f.Subject.Group == "":
		return isFaultOfFlow
	}
	return namesGroup
}

// GroupsOf returns the groups that a finding harms: those of its rows, and then the others that it names.
func (a *Answer) GroupsOf(f *finding.Finding) (groups []string) {
	for _, row := range a.Rows {
		if row.Finding == f {
			groups = append(groups, row.Groups...)
		}
	}
	return sorted.ByFirstOccurrence(append(groups, groupsOf(f)...))
}
