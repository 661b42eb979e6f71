package engine

import (
	"encoding/json"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/report"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// A step that edits the value of an earlier one gives another result when it is repeated.
func TestNoStepEditsAnEarlierValue(t *testing.T) {
	text := func(value any) string {
		b, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	launched := report.Options{Launcher: "kubectl exec deploy/mm2doctor -- "}
	for _, f := range flows.SampleFixtures(t, 3) {
		problems := findProblems(f.Snap, Options{})
		withAllGroups := problemsOfAllGroups(f.Snap, Options{})
		ofChecks := text(problems.Findings())
		d := causes.Diagnose(problems, withAllGroups)
		diagnosed := text([]any{d.Findings, d.Results, d.NotChecked})
		want := text(report.Of(d, launched))

		if text(problems.Findings()) != ofChecks {
			t.Errorf("%s: a later step has changed the problems", f.Name)
		}
		if text([]any{d.Findings, d.Results, d.NotChecked}) != diagnosed {
			t.Errorf("%s: the report has changed the diagnosis", f.Name)
		}
		if text(report.Of(d, launched)) != want {
			t.Errorf("%s: a second report of one diagnosis differs", f.Name)
		}
		if text(report.Of(causes.Diagnose(problems, withAllGroups), launched)) != want {
			t.Errorf("%s: a second diagnosis of the same problems differs", f.Name)
		}
	}
}
