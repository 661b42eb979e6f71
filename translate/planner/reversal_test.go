package planner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Without records, a plan may not be surer than the diagnosis of the same snapshot. diagnose/engine describes the snapshots.
func TestPlanDoubtsWhatTheDiagnosisDoubts(t *testing.T) {
	const orphanedTasks = "formats/9/snapshot.json"
	for _, c := range []struct {
		snapshot     string
		options      plan.Options
		want, reason string
	}{
		{"snapshots/skips/exchanged-clusters.json.gz", plan.Options{}, "accepted, unknown: true", "up to 40 records that may never have reached b"},
		{"snapshots/skips/recreated-source-running.json.gz", plan.Options{}, "accepted, unknown: true", "up to 400 unconsumed records of the old topic"},
		{"snapshots/skips/recreated-source-aged.json.gz", plan.Options{}, "accepted, unknown: true", "300 to 502 of them in one partition"},
		{orphanedTasks, plan.Options{}, "refused, unknown: false", "offset 1344 of group app52842 in orders-0 on b seems to come from a->b"},
		{orphanedTasks, plan.Options{AllowSkip: true}, "accepted, unknown: true", ""},
	} {
		s := flows.ReadSnapshot(t, "fixtures/recorded/"+c.snapshot)
		draft := draftOf(t, s, planner.Selection{Options: c.options})
		p := planner.Build(draft, planner.TranslateOffline(s, draft.OffsetsToTranslate()), finding.ToolInfo{})
		row, reasons := &p.Groups[0].Rows[0], ""
		for _, f := range p.Findings {
			reasons += f.Cause + "\n"
		}
		got := fmt.Sprint(map[bool]string{true: "accepted", false: "refused"}[row.HasAcceptedOffset()], ", unknown: ", row.IsSkippedUnknown())
		if got != c.want || !strings.Contains(reasons, c.reason) {
			t.Errorf("%s: %s, want %s because of %q:\n%s", c.snapshot, got, c.want, c.reason, reasons)
		}
	}
}

func TestPlanCountsNoSkipsIfTheOppositeCheckpointsAreUnread(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/formats/9/snapshot.json")
	s.Flows[0].OppositeCheckpoints = snapshot.UnknownFact[[]snapshot.Checkpoint](&snapshot.UnknownReason{Code: snapshot.ReasonDenied})
	draft := draftOf(t, s, planner.Selection{})
	p := planner.Build(draft, planner.TranslateOffline(s, draft.OffsetsToTranslate()), finding.ToolInfo{})
	if row := &p.Groups[0].Rows[0]; !row.HasAcceptedOffset() || !row.IsSkippedUnknown() {
		t.Errorf("%+v", row)
	}
}
