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

// TestIncompleteGroupListIsReported: if a broker's response is missing, the plan reports that and names the missing groups it knows of.
func TestIncompleteGroupListIsReported(t *testing.T) {
	loading := &snapshot.UnknownReason{Code: "coordinator", Cluster: "a", API: "ListGroups broker 1", Why: "COORDINATOR_LOAD_IN_PROGRESS"}
	hidden := &snapshot.UnknownReason{Code: "denied", Cluster: "a", API: "ListGroups cluster", Why: "groups may be left out"}
	for _, c := range []struct {
		gap    *snapshot.UnknownReason
		groups []string
		told   bool
	}{{loading, nil, true}, {loading, []string{"pay*"}, true}, {loading, []string{"billing"}, false}, {hidden, nil, false}} {
		p := build(t, snapshotWith(drop(0, "payments"), func(s *snapshot.Snapshot) { s.Clusters[0].GroupsComplete = snapshot.UnknownFact[bool](c.gap) }), planner.Selection{Groups: c.groups}, nil)
		told := false
		for _, f := range p.Findings {
			if f.Slug == "groups-not-listed" {
				told = true
				if f.Code != 1 || f.Severity != finding.Error || !strings.Contains(f.Cause, "COORDINATOR_LOAD_IN_PROGRESS") || !strings.Contains(f.Cause, "checkpoints for payments") {
					t.Errorf("%+v", f)
				}
			}
		}
		if told != c.told {
			t.Errorf("%s %v: %+v", c.gap, c.groups, p.Findings)
		}
	}
}

func TestPlanSaysThatACLsMayHideGroups(t *testing.T) {
	hidden := snapshot.UnknownFact[bool](&snapshot.UnknownReason{Code: "denied", Cluster: "a", API: "ListGroups cluster"})
	for name, c := range map[string]struct {
		complete snapshot.Fact[bool]
		groups   []string
		want     bool
	}{
		"all groups":      {hidden, nil, true},
		"a pattern":       {hidden, []string{"bill*"}, true},
		"a name":          {hidden, []string{"billing"}, false},
		"a complete list": {snapshot.KnownFact(true), nil, false},
	} {
		s := snapshotWith(func(s *snapshot.Snapshot) { s.Clusters[0].GroupsComplete = c.complete })
		p := build(t, s, planner.Selection{Groups: c.groups}, nil)
		hasCaveat := slices.ContainsFunc(p.Caveats, func(c plan.Caveat) bool { return c.Kind == plan.CaveatUnknownGroups })
		if hasCaveat != c.want || hasCaveat && strings.Contains(p.Scope.Rule, "ACLs") {
			t.Errorf("%s: caveats %+v, rule %q", name, p.Caveats, p.Scope.Rule)
		}
	}
}
