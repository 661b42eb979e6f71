package render

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestHealthyScreenSaysThatAResourceWasNeverDeployed(t *testing.T) {
	resource := snapshot.InputFile{File: "kmm2/older", UsedLines: 1, Notes: []snapshot.InputNote{
		{Message: "it has no status: no operator has processed it"},
		{Line: 3, Message: "a remark on one line"},
	}}
	report := &finding.Report{PastedInputs: &snapshot.PastedInputs{Files: []snapshot.InputFile{resource}}}
	report.Summary.Verdict = finding.VerdictHealthy
	p := &printer{report: report, answer: answer.Of(report)}
	if got, want := p.describeInputFiles(), []string{"kmm2/older: it has no status: no operator has processed it"}; !slices.Equal(got, want) {
		t.Errorf("the notes are %q, want %q", got, want)
	}
}
