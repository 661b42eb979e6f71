package obstacle

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestRewindToAnOlderStateFileOffersTheVersion(t *testing.T) {
	for origin, offersVersion := range map[plan.SourceOffsetOrigin]bool{plan.FromCheckpoint: true, plan.FromState: false} {
		row := plan.Row{RefusalCode: codes.PlanWouldRewind, SourceOrigin: origin, Basis: plan.ByState}
		p := &plan.Plan{
			Groups:   []plan.Group{{Rows: []plan.Row{row}}},
			Findings: []finding.Finding{{Code: codes.PlanWouldRewind, Severity: finding.Error}},
		}
		obstacles, _ := ofPlanFindings(p)
		if fix := obstacles[0].Fix.Text; strings.Contains(fix, "--mm2-version") != offersVersion {
			t.Errorf("source offset from the %s: %s", origin, fix)
		}
	}
}

func TestSuspectRecordsStopOnlyAPlannedMove(t *testing.T) {
	p := &plan.Plan{Findings: []finding.Finding{{Code: codes.PlanWouldSkip, Slug: slugs.SuspectRecords, Severity: finding.Warning}}}
	if obstacles, _ := ofPlanFindings(p); len(obstacles) != 1 || obstacles[0].ID != cutover.SuspectRecords || !obstacles[0].IsAcceptable {
		t.Errorf("cutover: %+v", obstacles)
	}
	p.From.Lost = true
	if obstacles, notes := ofPlanFindings(p); len(obstacles) != 0 || len(notes) != 1 {
		t.Errorf("failover: %+v, %q", obstacles, notes)
	}
}

func TestAdviceNamesTheCommandOfAFlagThatCutoverLacks(t *testing.T) {
	for _, c := range []struct {
		advice  string
		options []option.Option
		added   string
	}{
		{"add --allow-rewind", []option.Option{option.AllowRewind}, ""},
		{"use translate --no-records", nil, ""},
		{"stop the group named --from-file", nil, ""},
		{"specify it: --topic-map a=NAME", []option.Option{option.TopicMap}, " (with mm2doctor translate: cutover has no --topic-map)"},
	} {
		obstacles, notes := ofPlanFindings(&plan.Plan{
			Findings: []finding.Finding{{Severity: finding.Error, Fixes: []finding.Fix{{Text: c.advice, Options: c.options}}}},
			Caveats:  []plan.Caveat{{Kind: plan.CaveatExcludedGroups, Message: c.advice, Options: c.options}},
		})
		if want := c.advice + c.added; obstacles[0].Fix.Text != want || notes[0] != want {
			t.Errorf("got %q and %q, want %q", obstacles[0].Fix.Text, notes[0], want)
		}
	}
}
