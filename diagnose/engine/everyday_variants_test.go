package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// everydaySnapshot returns a recording of fixtures/lab/everyday, as --group would select from it.
func everydaySnapshot(t *testing.T, name string, groups ...string) *snapshot.Snapshot {
	t.Helper()
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/everyday/"+name+".tar.gz")
	s.Scope.Groups = groups
	return s
}

func groupIn(s *snapshot.Snapshot, cluster int, id string) *snapshot.Group {
	groups := s.Clusters[cluster].Groups.OrZero()
	return &groups[slices.IndexFunc(groups, func(g snapshot.Group) bool { return g.ID == id })]
}

func TestIdleGroupIsNotHealthyBesideAStoppedWorker(t *testing.T) {
	for name, change := range map[string]moveStep{
		"the broker has removed the workers' group": func(s *snapshot.Snapshot) { groupIn(s, clusterB, "workers").ProtocolType = "other" },
		"the source has a Connect cluster":          func(s *snapshot.Snapshot) { groupIn(s, clusterA, "other-a").ProtocolType = kafka.ConnectProtocol },
	} {
		for _, input := range []string{"files", "addresses"} {
			s := everydaySnapshot(t, "connect-stopped-3m-"+input, "app-ok-c")
			change(s)
			if r := wantVerdict(t, name+", with "+input, s, finding.VerdictUnknown); r.Flows[0].SignOfStop == "" {
				t.Errorf("%s, with %s: no sign of a stop", name, input)
			}
		}
	}
}

func TestMembersOnTheTargetNeedTheStateOnTheSource(t *testing.T) {
	s := workingFlow(t)
	runsOnB(s)
	billingGroup(s, clusterA).State = snapshot.UnknownFact[kafka.GroupState](&snapshot.UnknownReason{Code: "timeout", Why: "timed out"})
	wantVerdict(t, "members on b", s, finding.VerdictUnknown)
}

func TestAnswerCoversTheWholeSelection(t *testing.T) {
	r, _ := Run(everydaySnapshot(t, "connect-running-addresses", "app-late-a", "other-a"), Options{})
	if want := " --group app-late-a --group other-a --connect-url "; !strings.Contains(r.OpenQuestion.Command, want) {
		t.Errorf("%q lacks %q", r.OpenQuestion.Command, want)
	}
	r, _ = Run(everydaySnapshot(t, "dedicated-running-configuration", "app-uncommitted*"), Options{})
	if alarmsOf(r) != "MM2D-215" || !r.IsInconclusive() {
		t.Errorf("a pattern for a group without commits gets [%s]", alarmsOf(r))
	}
}

func TestFaultOnTheTargetLeadsAnUntranslatableOffset(t *testing.T) {
	for want, change := range map[string]moveStep{
		"MM2D-206": func(*snapshot.Snapshot) {},
		"MM2D-302": runsOnB,
		"MM2D-401": hasOffsets(clusterB, offsetIn("a.orders", 1040, -1)),
	} {
		s := shiftedFlow(t, 0, finding.OffsetPair{})
		s.Flows[0].CheckpointSummary.OrZero().Newest[0].Group = "other"
		syncs := &s.Flows[0].Syncs.OrZero().Partitions[0]
		syncs.Oldest, syncs.TwoPointerSlots = syncs.Newest, syncs.TwoPointerSlots[:1]
		syncs.GreedySlots = syncs.TwoPointerSlots
		hasOffsets(clusterA, offsetIn("orders", 1050, 0))(s)
		hasOffsets(clusterB)(s)
		change(s)
		if r, _ := Run(s, Options{}); r.Findings[0].CodeText != want {
			t.Errorf("%s leads, want %s", r.Findings[0].CodeText, want)
		}
	}
}

func TestNewTopicIsPendingAlthoughNoPartitionGrew(t *testing.T) {
	s := everydaySnapshot(t, "connect-running-configuration", "app-newtopic-a")
	s.Previous = everydaySnapshot(t, "connect-running-configuration", "app-newtopic-a")
	shiftClock(s.Previous, -2000)
	r, _ := Run(s, Options{})
	if g := r.Groups[0]; g.Outcome != finding.OutcomePending || g.Stalled {
		t.Errorf("%s, stalled: %v", g.Outcome, g.Stalled)
	}
}
