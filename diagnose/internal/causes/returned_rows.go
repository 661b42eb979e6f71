package causes

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// buildReturnedRows writes the result of each of f.ReturnedPartitions to the first elements of into.
func (e *Explainer) buildReturnedRows(f *flow.Flow, into []finding.PartitionResult) []Row {
	var ofFlow *candidate
	ofGroup := map[string]*candidate{}
	for _, c := range e.candidates {
		switch {
		case c.subject.Flow != f:
		case c.finding.Slug == slugs.NoStandbyOffset:
			ofFlow = c.rootCause()
		case c.finding.Code == codes.GroupHomeUnknown && c.subject.Group != "":
			ofGroup[c.subject.Group] = c.rootCause()
		}
	}
	rows := make([]Row, len(f.ReturnedPartitions))
	usual := map[string]string{"exact": notCompared}
	for i, returned := range f.ReturnedPartitions {
		decision := outcome.DecideReturned(returned)
		a, row := decision.Assessment, &into[i]
		*row = baseRow(f, returned.Row, a, usual)
		reason := f.ReasonToIgnore(slugs.NoStandbyOffset, row.Group, row.Topic)
		switch cause := cmp.Or(ofGroup[row.Group], ofFlow); {
		case decision.IsFault() && reason != "":
			accept(row, a, codes.CommitOnForeignRemoteTopic, reason)
		case decision.IsFault() && cause != nil:
			attachCause(row, a, cause)
		case a.Status == finding.PartitionUnknown:
			e.recordUnknownRow(f, returned.Row, a)
		}
		setOutcome(row, decision)
		rows[i] = Row{Result: row, Partition: returned.Row, Stage: a.Stage}
	}
	return rows
}
