package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func streamsGroupOnA(id string) change {
	return group(onA, id, func(g *snapshot.Group) {
		g.Type, g.ProtocolType = snapshot.KnownFact(kafka.TypeStreams), "streams"
		offsets(at("orders", 1, 450))(g)
	})
}

func brokersOnB(version string) change {
	return func(s *snapshot.Snapshot) { s.Clusters[onB].Version = snapshot.KnownFact(version) }
}

func ignoresGroupTypes(_ mm2.FlowID, s plan.Shortfall) bool {
	return s.Code == codes.GroupTypeNotTranslated
}

func TestAStreamsGroupIsSetOrRefusedUnlessExcused(t *testing.T) {
	const leftOut plan.Action = ""
	named := []string{"app"}
	streamsOnB := group(onB, "app", func(g *snapshot.Group) {
		g.Type = snapshot.KnownFact(kafka.TypeStreams)
		offsets(at("a.orders", 1, 100))(g)
	})
	for name, c := range map[string]struct {
		id     string
		change change
		sel    planner.Selection
		want   plan.Action
	}{
		"without a flag":             {"app", brokersOnB("4.2"), planner.Selection{}, plan.ActionCommit},
		"named":                      {"app", brokersOnB("4.2"), planner.Selection{Groups: named}, plan.ActionCommit},
		"it has run on the target":   {"app", streamsOnB, planner.Selection{}, plan.ActionCommit},
		"the default groups.exclude": {"connect-app", brokersOnB("4.2"), planner.Selection{}, plan.ActionCommit},
		"another group is named":     {"app", brokersOnB("4.2"), planner.Selection{Groups: payments}, leftOut},
		"old brokers":                {"app", brokersOnB("4.1"), planner.Selection{}, plan.ActionRefused},
		"old brokers, ignored":       {"app", brokersOnB("4.1"), planner.Selection{Ignored: ignoresGroupTypes}, leftOut},
		"ignored, but named":         {"app", brokersOnB("4.1"), planner.Selection{Groups: named, Ignored: ignoresGroupTypes}, plan.ActionRefused},
		"ignored, but it can be set": {"app", brokersOnB("4.2"), planner.Selection{Ignored: ignoresGroupTypes}, plan.ActionCommit},
	} {
		got := leftOut
		for _, g := range build(t, snapshotWith(oneOffset, streamsGroupOnA(c.id), c.change), c.sel, nil).Groups {
			if g.Group == c.id {
				got = g.Action
			}
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestANamedGroupOfWorkersIsAnError(t *testing.T) {
	workers := group(onA, "workers", func(g *snapshot.Group) { g.ProtocolType = "connect" })
	p := build(t, snapshotWith(oneOffset, workers), planner.Selection{Groups: []string{"payments", "workers"}}, nil)
	if len(p.Findings) != 1 || p.Findings[0].Severity != finding.Error || p.Findings[0].Code != codes.Untranslatable {
		t.Errorf("%+v", p.Findings)
	}
}
