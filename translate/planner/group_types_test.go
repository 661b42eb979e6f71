package planner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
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

// fromStateWith plans without the source, from a state file that shows a group app, but has no offsets for it.
func fromStateWith(kind kafka.GroupType, topic string) planner.Selection {
	return fromState(func(s *statefile.State) {
		s.Inventory = &saved.Inventory{
			ReadAt:   s.WrittenAt,
			Consumed: map[string][]string{"payments": orders, "app": {topic}},
			Types:    map[string]kafka.GroupType{"app": kind},
		}
	})
}

func TestAFailoverAccountsForShareAndStreamsGroups(t *testing.T) {
	ignoring, naming := fromStateWith(kafka.TypeShare, "orders"), fromStateWith(kafka.TypeShare, "orders")
	ignoring.Ignored, naming.Groups = ignoresGroupTypes, payments
	shareOnA := group(onA, "app", func(g *snapshot.Group) {
		g.Type, g.ProtocolType = snapshot.KnownFact(kafka.TypeShare), "share"
		g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{sharePosition("orders", 400, 100)})
	})
	fromSnapshot := func(app change) planner.Selection {
		return planner.Selection{SourceLost: true, SavedSnapshot: snapshotWith(oneOffset, app)}
	}
	// follow saves the offsets of a streams group as those of an excluded one.
	savedByFollow := fromStateWith(kafka.TypeStreams, "orders")
	entry := savedByFollow.State.Positions[0]
	entry.Group = "app"
	savedByFollow.State.Positions = slices.Insert(savedByFollow.State.Positions, 0, entry)
	savedByFollow.State.ExcludedGroups = []string{"app"}

	for name, c := range map[string]struct {
		sel            planner.Selection
		planned, unset string
	}{
		"a share group":                  {fromStateWith(kafka.TypeShare, "orders"), "payments", "app"},
		"a streams group":                {fromStateWith(kafka.TypeStreams, "orders"), "payments", "app"},
		"a topic that is not replicated": {fromStateWith(kafka.TypeShare, "audit"), "payments", ""},
		"an ignore entry":                {ignoring, "payments", ""},
		"another group is named":         {naming, "payments", ""},
		"saved offsets":                  {savedByFollow, "app payments", ""},
		"a share group in a snapshot":    {fromSnapshot(shareOnA), "payments", "app"},
		"a streams group in a snapshot":  {fromSnapshot(streamsGroupOnA("app")), "app payments", ""},
	} {
		p := build(t, snapshotWith(oneOffset, sourceLost, brokersOnB("4.2")), c.sel, nil)
		unset := strings.Join(p.Shortfalls().Open().Groups(), " ")
		isReported := slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return plan.ReportsShortfall(&f) })
		if ids(p) != c.planned || unset != c.unset || isReported != (c.unset != "") {
			t.Errorf("%s: planned %q, unset %q, want %q and %q\n%+v", name, ids(p), unset, c.planned, c.unset, p.Findings)
		}
	}
}
