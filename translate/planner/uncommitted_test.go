package planner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestOnlyKnownAbsenceInReadTopicMakesOffsetStale(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*snapshot.Group)
		rows   int
	}{
		"stopped":      {func(*snapshot.Group) {}, 2},
		"subscribed":   {func(g *snapshot.Group) { g.Subscriptions = []string{"orders"} }, 2},
		"unsubscribed": {func(g *snapshot.Group) { g.Subscriptions = []string{"other"} }, 1},
		"unknown":      {func(g *snapshot.Group) { g.Partial = gap }, 1},
	} {
		s := snapshotWith(group(onA, "replay", offsets(at("orders", 1, 450))), group(onA, "replay", c.change),
			group(onB, "replay", offsets(at("a.orders", 0, 896901))))
		p := build(t, s, planner.Selection{Groups: []string{"replay"}, Options: plan.Options{AllowRewind: true}}, nil)
		rows := groupOf(t, p, "replay").Rows
		if len(rows) != c.rows || c.rows == 2 && rows[0].SourceOrigin != plan.FromLogStart {
			t.Errorf("%s: %+v", name, rows)
		}
	}
}

func TestRefusalAllowsForAnExpiredCommit(t *testing.T) {
	for protocolType, mayHaveExpired := range map[string]bool{"": true, "consumer": false} {
		s := snapshotWith(group(onA, "replay", offsets(at("orders", 1, 450))), group(onB, "replay", offsets(at("a.orders", 0, 896901))),
			group(onA, "replay", func(g *snapshot.Group) { g.ProtocolType = protocolType }))
		p := build(t, s, planner.Selection{Groups: []string{"replay"}}, nil)
		saysSo := slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return strings.Contains(f.Cause, "If that has expired") })
		row := groupOf(t, p, "replay").Rows[0]
		isCertain := row.CurrentImpact != nil && row.CurrentImpact.IsExact
		if row.Action != plan.ActionRefused || saysSo != mayHaveExpired || mayHaveExpired && isCertain {
			t.Errorf("protocol type %q: %+v, with %+v", protocolType, row, p.Findings)
		}
	}
}
