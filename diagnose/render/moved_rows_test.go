package render

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestInferredMoveIsNotCountedAmongGroupsThatResume(t *testing.T) {
	r := &finding.Report{Groups: []finding.GroupOutcome{
		{Group: "billing", Outcome: finding.OutcomeResumes},
		{Group: "nightly", Outcome: finding.OutcomeResumes, IsIdle: true},
		{Group: "mailer", Outcome: finding.OutcomeUnknown, Code: 318, Moved: true, SkippedIfTest: finding.CountBetween(514, 614)},
	}}
	p := &printer{report: r, answer: answer.Of(r)}
	var rows []rowView
	for i := range p.answer.Rows {
		rows = append(rows, p.rowView(&p.answer.Rows[i], false))
	}
	rows = mergeFineRows(rows)
	if len(rows) != 2 || rows[1].total != 2 || rows[0].Outcome != "appears to have moved" || !slices.Equal(rows[0].groups, []string{"mailer"}) {
		t.Errorf("got %+v", rows)
	}
}
