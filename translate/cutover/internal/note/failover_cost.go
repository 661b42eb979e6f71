package note

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// FailoverCost returns what losing the source now would cost, according to the summary of a diagnosis.
func FailoverCost(report *finding.Report) *cutover.FailoverCost {
	sum := report.Summary
	cost := &cutover.FailoverCost{
		Text:           sum.Text,
		ResumingGroups: sum.ResumingGroups,
		Duplicates:     sum.Duplicates,
		Unreplicated:   sum.Unreplicated,
	}
	namesLoss := sum.Outcome == finding.OutcomeSkipsRecords || sum.Outcome == finding.OutcomeRecordsMissing
	wouldAllResume := sum.ResumingGroups > 0 && sum.ResumingGroups >= sum.ExpectedGroups
	if !namesLoss && !wouldAllResume {
		cost.Headline = sum.Headline
	}
	return cost
}
