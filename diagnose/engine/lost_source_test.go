package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func isUnreachable(cluster int) moveStep {
	return func(s *snapshot.Snapshot) {
		c := &s.Clusters[cluster]
		reason := &snapshot.UnknownReason{Code: "unreachable", Cluster: c.Alias, Why: "no answer"}
		*c = snapshot.Cluster{
			Alias:             c.Alias,
			Bootstrap:         c.Bootstrap,
			ConnectionFailure: &snapshot.ConnectionFailure{Code: 1, Summary: "down", Why: "no answer", Advice: "check"},
			ID:                snapshot.UnknownFact[string](reason),
			Topics:            snapshot.UnknownFact[[]snapshot.Topic](reason),
			Groups:            snapshot.UnknownFact[[]snapshot.Group](reason),
		}
		for i := range s.Flows {
			f := &s.Flows[i]
			if f.Target == c.Alias {
				f.CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](reason)
			}
			if f.SyncsCluster == c.Alias {
				f.Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](reason)
			}
		}
	}
}

func TestReturnFlowWithAClusterDown(t *testing.T) {
	isAlone := func(s *snapshot.Snapshot) { s.Flows = s.Flows[1:] }
	for name, steps := range map[string][]moveStep{
		"a is down":                  {isUnreachable(clusterA)},
		"a is down, only b->a given": {isUnreachable(clusterA), isAlone},
		"b is down, only b->a given": {isUnreachable(clusterB), isAlone},
	} {
		for _, file := range []string{"connect", "dedicated"} {
			if file == "dedicated" && len(steps) > 1 { // its file always has both flows
				continue
			}
			s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/failback/"+file+".json")
			for _, step := range steps {
				step(s)
			}
			r, _ := Run(s, Options{})
			isIntoA := func(g finding.GroupOutcome) bool { return g.Flow == "b->a" }
			isRight := r.Summary.Verdict == finding.VerdictUnknown && alarmsOf(r) == "MM2D-001"
			if !isRight || slices.ContainsFunc(r.Groups, isIntoA) {
				t.Errorf("%s, %s: %s [%s]: %s", file, name, r.Summary.Verdict, alarmsOf(r), r.Summary.Text)
			}
		}
	}
}

func TestMistypedPortGetsNoFailover(t *testing.T) {
	for isOtherService, wantFixes := range map[bool]int{false: 2, true: 1} {
		s := workingFlow(t)
		neverRanOnB(s)
		isUnreachable(clusterA)(s)
		s.Clusters[clusterA].ConnectionFailure.IsOtherService = isOtherService
		r, _ := Run(s, Options{})
		if fixes := flows.FindingOf(r, "MM2D-001").Fixes; len(fixes) != wantFixes {
			t.Errorf("another service answers: %t; got %+v, want %d fixes", isOtherService, fixes, wantFixes)
		}
	}
}

func TestFailoverIsNotOfferedTwice(t *testing.T) {
	const status = "mm2doctor cutover status mm2.properties"
	const failover = "mm2doctor cutover run failover mm2.properties --flow a:b --source-lost --accept missing-topics" // b has only a.orders
	billing := []string{"billing"}
	for _, tc := range []struct {
		name string
		step moveStep
		want string
	}{
		{"not moved", neverRanOnB, "mm2doctor translate mm2.properties --flow a:b --source-lost --apply"},
		{"failed back", isRecorded(snapshot.RecordedMoves{}), failover},
		{"failed over", isRecorded(snapshot.RecordedMoves{OnTarget: billing, FailedOver: billing}), status},
		{"members on b", runsOnB, ""},
		{"members on b, with a history", func(s *snapshot.Snapshot) { runsOnB(s); isRecorded(snapshot.RecordedMoves{})(s) }, status},
	} {
		s := workingFlow(t)
		tc.step(s)
		isUnreachable(clusterA)(s)
		r, _ := Run(s, Options{})
		var commands []string
		for _, fix := range flows.FindingOf(r, "MM2D-001").Fixes {
			for _, step := range fix.Steps {
				commands = append(commands, step.Command)
			}
		}
		if got := strings.Join(commands, "; "); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}
