package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// withRunningGroup adds the group "stats", which consumes a topic on the source.
func withRunningGroup(t *testing.T, kind kafka.GroupType, topic string) *snapshot.Snapshot {
	s := workingFlow(t)
	g := snapshot.Group{
		ID: "stats", Type: snapshot.KnownFact(kind), ProtocolType: string(kind),
		State: snapshot.KnownFact(kafka.StateStable), Members: snapshot.KnownFact([]snapshot.Member{{ClientID: "app"}}),
	}
	if kind == kafka.TypeShare {
		g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{{Topic: topic}})
	} else {
		g.Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: topic, Offset: 150}})
	}
	flows.EditFact(&s.Clusters[0].Groups, func(groups *[]snapshot.Group) { *groups = append(*groups, g) })
	s.Clusters[1].Version = snapshot.KnownFact("4.2")
	return s
}

func saveOffsetOfStats(s *snapshot.Snapshot, ageMs int64) {
	f := &s.Flows[0]
	f.StateWrittenAt = s.TakenAt - ageMs
	f.SavedOffsets = []snapshot.SavedOffset{{Group: "stats", Topic: "orders", SourceOffset: 140, TargetOffset: 140, Time: f.StateWrittenAt}}
}

func TestRunningShareOrStreamsGroupGetsAQuestion(t *testing.T) {
	for kind, saver := range map[kafka.GroupType]string{kafka.TypeStreams: "mm2doctor watch ", kafka.TypeShare: "mm2doctor translate "} {
		name, s := string(kind), withRunningGroup(t, kind, "orders")
		fixes := flows.FindingOf(wantVerdict(t, name, s, finding.VerdictUnknown), "MM2D-219").Fixes
		if run := fixes[0].Steps[0].Command; !strings.HasPrefix(run, saver) || !strings.HasSuffix(run, " --state-out state.json") {
			t.Errorf("%s: %s", kind, run)
		}
		if !strings.Contains(fixes[1].Text, "`ignore: [{rules: [MM2D-219], flow: a->b, group: stats, reason: no-failover}]`") {
			t.Errorf("%s: %s", kind, fixes[1].Text)
		}

		saveOffsetOfStats(s, flows.Minute)
		wantVerdict(t, name+", saved", s, finding.VerdictHealthy)
		s.Clusters[1].Version = snapshot.KnownFact("4.1")
		fixes = flows.FindingOf(wantVerdict(t, name+", old brokers", s, finding.VerdictUnknown), "MM2D-219").Fixes
		if len(fixes) != 1 || len(fixes[0].Steps) > 0 {
			t.Errorf("%s, old brokers: %+v", kind, fixes)
		}
		s.Clusters[1].Version = snapshot.KnownFact("4.2")
		saveOffsetOfStats(s, 10*flows.Minute)
		wantVerdict(t, name+", saved long ago", s, finding.VerdictUnknown)

		running := s.Clusters[0].Groups.OrZero()[1]
		flows.EditFact(&s.Clusters[1].Groups, func(groups *[]snapshot.Group) { *groups = append(*groups, running) })
		wantVerdict(t, name+", also on the target", s, finding.VerdictHealthy)
		wantVerdict(t, name+", on no replicated topic", withRunningGroup(t, kind, "local.internal"), finding.VerdictHealthy)

		s = withRunningGroup(t, kind, "orders")
		stopped := &s.Clusters[0].Groups.OrZero()[1]
		stopped.State, stopped.Members = snapshot.KnownFact(kafka.StateEmpty), snapshot.KnownFact([]snapshot.Member{})
		wantVerdict(t, name+", stopped", s, finding.VerdictHealthy)
	}
}

func TestSavedStreamsGroupMayBeTheOnlyOne(t *testing.T) {
	s := withRunningGroup(t, kafka.TypeStreams, "orders")
	s.Scope.Groups = []string{"stats"}
	wantVerdict(t, "not saved", s, finding.VerdictUnknown)
	saveOffsetOfStats(s, flows.Minute)
	if r := wantVerdict(t, "saved", s, finding.VerdictHealthy); r.IsInconclusive() {
		t.Errorf("inconclusive: %+v", r.Stages)
	}
}
