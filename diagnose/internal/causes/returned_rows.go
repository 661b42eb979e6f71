package causes

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// returnedRows returns one row for each of the flow's ReturnedPartitions.
func (j *rowJudge) returnedRows() []Row {
	f := j.flow
	var ofFlow *candidate
	ofGroup := map[string]*candidate{}
	for _, c := range j.candidates {
		switch {
		case c.subject.Flow != f:
		case c.finding.Slug == slugs.NoStandbyOffset:
			ofFlow = c.rootCause()
		case c.finding.Code == codes.GroupHomeUnknown && c.subject.Group != "":
			ofGroup[c.subject.Group] = c.rootCause()
		}
	}
	rows := make([]Row, len(f.ReturnedPartitions))
	for i, returned := range f.ReturnedPartitions {
		row, decision := returned.Row, outcome.DecideReturned(returned)
		r := rulingOfFacts(decision.Assessment)
		reason := f.ReasonToIgnore(slugs.NoStandbyOffset, row.Group, row.Topic)
		switch cause := cmp.Or(ofGroup[row.Group], ofFlow); {
		case decision.IsFault() && reason != "":
			r = acceptedRuling(codes.CommitOnForeignRemoteTopic, reason)
		case decision.IsFault() && cause != nil:
			r = rulingByCause(decision.Assessment, cause, j.severityOf(cause))
		}
		rows[i] = j.newRow(row, decision, r)
	}
	return rows
}
