package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

func TestFixDoesNotAnnounceItsSteps(t *testing.T) {
	r := broken()
	r.Findings[0].Fixes = []finding.Fix{{
		Text:  "First rule out that b has it. Allow the topic.",
		Parts: finding.FixTextParts{Confirmation: "First rule out that b has it."},
		Steps: []finding.FixStep{{Text: "rule out that b has it"}, {Text: "edit the filter"}},
	}}
	got := string(text(t, r, Options{}))
	if !strings.Contains(got, "Fix      Allow the topic.\n") || strings.Count(got, "rule out") != 1 {
		t.Error(got)
	}
}

func TestConditionalRewindHasItsCommand(t *testing.T) {
	const command = "mm2doctor translate mm2.properties --group g --allow-rewind --apply"
	r := broken()
	r.Workaround = nil
	r.Findings[0].Fixes = []finding.Fix{{Text: "Declare the group's home."}, {
		Text:   "This applies only if g does not live on b. Rewind g on b.",
		OnlyIf: gate.Conditions{{}},
		Steps:  []finding.FixStep{{Text: "set the offsets", Command: command, SetsExactOffsets: true}},
	}}
	if got := string(text(t, r, Options{})); !strings.Contains(got, "only if g does not live on b") || !strings.Contains(got, command) {
		t.Error(got)
	}
}
