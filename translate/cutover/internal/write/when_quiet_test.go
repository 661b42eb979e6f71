package write

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestFinalPlanIsChecked(t *testing.T) {
	finds := func(f finding.Finding) func(*plan.Plan) {
		return func(p *plan.Plan) {
			row := &p.Groups[0].Rows[0]
			p.Findings, row.Missing, row.Action, row.TargetOffset = []finding.Finding{f}, 1, plan.ActionAlreadyCorrect, new(int64(0))
		}
	}
	for name, c := range map[string]struct {
		change           func(*plan.Plan)
		id               string
		want, ifAccepted error
	}{
		"sound":               {func(*plan.Plan) {}, "", nil, nil},
		"unknown lag":         {func(p *plan.Plan) { p.LogEnds[0].IsKnown = false }, cutover.UnknownReplication, cutover.ErrUnknown, nil},
		"expired offset":      {func(p *plan.Plan) { p.Groups = nil }, cutover.LostOffsets, cutover.ErrNotReady, nil},
		"missing records":     {finds(finding.Finding{Slug: slugs.RecordsMissing}), cutover.MissingRecords, cutover.ErrNotReady, nil},
		"target-only records": {finds(finding.Finding{Slug: slugs.ForeignRecords}), cutover.MissingRecords, cutover.ErrNotReady, nil},
		"rewind": {
			finds(finding.Finding{Code: codes.PlanWouldRewind, Severity: finding.Error}),
			"MM2D-704",
			cutover.ErrNotReady,
			cutover.ErrNotReady,
		},
		"active group": {
			finds(finding.Finding{Code: codes.RefusedActiveGroup, Severity: finding.Error}),
			"MM2D-701",
			cutover.ErrNotReady,
			cutover.ErrNotReady,
		},
	} {
		s, rec := runOf(testwaves.Of("w", testwaves.Pending, "billing"))
		rec.Store.Dir, rec.OnEvent = t.TempDir(), func(cutover.Event) {}
		in := &read.Reader{Store: rec.Store}
		saved := &statefile.State{Flow: "a->b", Positions: []statefile.Entry{{Group: "billing", Topic: "orders", TargetTopic: "a.orders"}}}
		must(t, rec.Store.SaveState(s.Wave, saved))
		p := &plan.Plan{
			Groups:  []plan.Group{{Group: "billing", Rows: []plan.Row{{Topic: "orders", SourceOrigin: plan.FromCommit}}}},
			LogEnds: []plan.LogEnd{{From: kafka.TopicPartition{Topic: "orders"}, IsKnown: true}},
		}
		c.change(p)
		for _, want := range []error{c.want, c.ifAccepted} {
			seen := &sighting.Observation{From: sighting.Activity{Ends: map[string][]int64{"orders": {7}}}}
			err := checkFinalPlan(t.Context(), in, s, rec, p, seen)
			if err != want {
				t.Errorf("%s, accepting %v: got %v, want %v", name, s.Accept, err, want)
			}
			s.Accept = words(c.id)
		}
	}
}
