package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestWhatTheTargetHasWithoutTheSource(t *testing.T) {
	addCheckpoint := func(s *snapshot.Snapshot) {
		flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) {
			c.Newest = append(c.Newest, snapshot.Checkpoint{Group: "billing", Topic: "a.orders", Partition: 1})
		})
	}
	dropCheckpoints := func(s *snapshot.Snapshot) {
		flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Newest = nil })
		s.Flows[0].AssignedGroups = snapshot.KnownFact(snapshot.AssignedGroups{Groups: []string{"billing"}})
	}
	hideGroups := func(s *snapshot.Snapshot) {
		s.Clusters[clusterB].Groups = snapshot.UnknownFact[[]snapshot.Group](&snapshot.UnknownReason{Code: "denied", Why: "no ACL"})
	}
	for _, tc := range []struct {
		name  string
		steps []moveStep
		want  finding.TargetState
	}{
		{"synced", nil, finding.TargetIsAtCheckpoints},
		{"an earlier checkpoint", []moveStep{hasOffsets(clusterB, offsetIn("a.orders", 0, -1))}, finding.TargetTrailsCheckpoints},
		{"raised by a tool", []moveStep{hasOffsets(clusterB, offsetIn("a.orders", 40, -1))}, finding.TargetWasChanged},
		{"committed by a consumer", []moveStep{hasOffsets(clusterB, offsetIn("a.orders", 1, 0))}, finding.TargetWasChanged},
		{"the checkpoints are gone", []moveStep{dropCheckpoints}, finding.TargetLacksCheckpoints},
		{"not synced", []moveStep{hasOffsets(clusterB)}, finding.TargetHasOnlyCheckpoints},
		{"partly synced", []moveStep{addCheckpoint}, finding.TargetHasSomeOffsets},
		{"never checkpointed", []moveStep{dropCheckpoints, hasOffsets(clusterB)}, finding.TargetHasNothing},
		{"running", []moveStep{runsOnB}, finding.TargetHasMembers},
		{"groups denied", []moveStep{hideGroups}, finding.TargetIsUnknown},
	} {
		s := workingFlow(t)
		for _, step := range append(tc.steps, isUnreachable(clusterA)) {
			step(s)
		}
		r, _ := Run(s, Options{})
		if len(r.TargetViews) != 1 || len(r.TargetViews[0].Groups) != 1 || r.TargetViews[0].Groups[0].State != tc.want {
			t.Errorf("%s: got %+v, want %s", tc.name, r.TargetViews, tc.want)
		} else if age := r.TargetViews[0].LastCheckpoint.AgeSeconds; age != 30*60 {
			t.Errorf("%s: the last checkpoint is %d s old", tc.name, age)
		}
	}
}

// A failover asks for MirrorMaker 2 to be stopped, and it cannot start without its source.
func TestStoppedMirrorMakerIsNoFaultWithoutTheSource(t *testing.T) {
	for _, isSourceLost := range []bool{false, true} {
		s := workingFlow(t)
		s.Flows[0].LastHeartbeat = snapshot.KnownFact(s.TakenAt - 25*flows.Minute)
		wantSeverity, want := finding.Error, finding.VerdictBroken
		if isSourceLost {
			isUnreachable(clusterA)(s)
			wantSeverity, want = finding.Info, finding.VerdictUnknown
		}
		r, _ := Run(s, Options{})
		if stopped := flows.FindingOf(r, "MM2D-112"); stopped == nil || stopped.Severity != wantSeverity || r.Summary.Verdict != want {
			t.Errorf("source lost %t: %s, with %+v", isSourceLost, r.Summary.Verdict, stopped)
		}
	}
}

func TestPartitionWithoutACheckpointCountsAsLackingAnOffset(t *testing.T) {
	s := workingFlow(t)
	orders := &s.Clusters[clusterB].Topics.OrZero()[0]
	orders.Partitions = append(orders.Partitions, snapshot.Partition{ID: 1})
	isUnreachable(clusterA)(s)
	r, _ := Run(s, Options{})
	want := finding.GroupOnTarget{Group: "billing", State: finding.TargetHasSomeOffsets, Partitions: 2, WithOffset: 1}
	if got := r.TargetViews[0].Groups[0]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestOffsetWithoutCommitIsInDoubtIfItsLogIsUnknown(t *testing.T) {
	s := workingFlow(t)
	hasOffsets(clusterB, offsetIn("a.orders", 1, -1), snapshot.CommittedOffset{Topic: "a.orders", Partition: 1, Offset: 80, LeaderEpoch: -1})(s)
	neverRanOnB(s)
	for cluster := range s.Clusters {
		orders := &s.Clusters[cluster].Topics.OrZero()[0]
		orders.Partitions = append(orders.Partitions, snapshot.Partition{ID: 1})
	}
	if r, _ := Run(s, Options{}); r.Groups[0].Outcome != finding.OutcomeUnknown || r.Summary.Verdict == finding.VerdictHealthy {
		t.Errorf("%s: %s", r.Summary.Verdict, r.Summary.Text)
	}
}
