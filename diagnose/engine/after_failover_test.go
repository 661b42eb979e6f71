package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Captured on Strimzi with Kafka 4.3.1 and IdentityReplicationPolicy: billing and web have failed over to b, a->b is
// stopped, and the script of cutover run --reverse has handed all its topics to b->a.
const handedOverSnapshot = "fixtures/recorded/snapshots/failback/return-flow-has-all-topics.tar.gz"

func recordFailover(s *snapshot.Snapshot) {
	groups, topics := []string{"billing", "web"}, []string{"orders", "payments"}
	s.Flows[0].Moves = &snapshot.RecordedMoves{OnTarget: groups, FailedOver: groups, ProducedOnTarget: topics}
	s.Flows[1].Moves = &snapshot.RecordedMoves{Returned: groups, ProducedOnSource: topics, IsReturnFlow: true}
}

func TestFlowThatWasStoppedForAFailoverIsNoFault(t *testing.T) {
	for name, c := range map[string]struct {
		isRecorded bool
		membersOn  []int // clusters
		want       finding.Severity
	}{
		"recorded":           {true, nil, finding.Info},
		"runs on the target": {true, []int{1}, finding.Info},
		"no history":         {false, nil, finding.Warning},
		"runs on the source": {false, []int{0}, finding.Error},
	} {
		s := flows.ReadSnapshot(t, handedOverSnapshot)
		if c.isRecorded {
			recordFailover(s)
		}
		for _, i := range c.membersOn {
			for _, groups := range [][]snapshot.Group{s.Clusters[i].Groups.OrZero(), s.Clusters[i].GroupsBeforeCheckpoints.OrZero()} {
				groups[0].State, groups[0].Members = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact([]snapshot.Member{{ID: "m"}})
			}
		}
		r, _ := Run(s, Options{})
		if found := flows.FindingOf(r, "MM2D-112"); found == nil || found.Severity != c.want {
			t.Errorf("%s: want %s, got %+v", name, c.want, found)
		}
	}
}

func TestExpectationsFollowTheHistory(t *testing.T) {
	expect := lint.Expectations{Groups: []string{"billing", "web"}, Topics: []string{"orders"}, ActiveCluster: "a"}
	isUnmet := func(f finding.Finding) bool { return strings.Contains(f.Cause, "`expect`") }
	for _, isRecorded := range []bool{false, true} {
		for _, firstFlow := range []int{0, 1} { // a failback reads only the return flow
			s := flows.ReadSnapshot(t, handedOverSnapshot)
			if isRecorded {
				recordFailover(s)
			}
			s.Flows = s.Flows[firstFlow:]
			r, _ := Run(s, Options{Expect: expect})
			if slices.ContainsFunc(r.Findings, isUnmet) == isRecorded {
				t.Errorf("history %v, %d flows: %v", isRecorded, len(s.Flows), problemCodes(r))
			}
		}
	}
}
